package event

import (
	"strconv"

	"anabranch.dev/state"
)

// ConsignmentMoved ("consignment.moved", order → SKU) follows the goods that one shipment takes to the store of a pickup.
// They travel as a transfer, and whatever receives it reserves them for the order in the same step.
type ConsignmentMoved struct {
	Order    string          `v:"order"`
	Claim    int64           `v:"claim"` // stands for the attempt of the claim at the store; above [ConsignmentClaims]
	Step     string          `v:"step"`
	Location string          `v:"location"` // the store
	Pool     string          `v:"pool"`
	Parts    []ConsignedPart `v:"parts"` // where the goods have left, or return to
	Time     state.Time      `v:"time"`

	Document string `v:"document" since:"feature.Parcels" rare:"true"` // of the shipment, when the goods are sent
}

// Steps of a consignment.
const (
	ConsignmentSent    = "sent"
	ConsignmentArrived = "arrived"
	ConsignmentVoided  = "voided"
)

// ConsignedPart is some units of a consignment.
type ConsignedPart struct {
	From    HoldPart `v:"from"`
	Attempt int64    `v:"attempt"` // whose claim has held them there, or 0
	IsSpare bool     `v:"spare"`   // the order no longer wants them, so they arrive as free stock
}

// ConsignmentClaims is above the number of any attempt, so a release or settlement shows whether it is about a consignment.
const ConsignmentClaims int64 = 1 << 32

// NameConsignment returns the number of a consignment's transfer. It must fit into a stock event, so a long order number is hashed.
func NameConsignment(order string, claim int64) string {
	const longest = 100
	if len(order) > longest {
		order = strconv.FormatUint(HashContent(nil, order), 16)
	}
	return "pickup-" + order + "-" + strconv.FormatInt(claim-ConsignmentClaims, 10)
}
