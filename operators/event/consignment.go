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

	Document string `v:"document" since:"feature.Parcels" rare:"true"` // of the shipment
	Tracking uint64 `v:"tracking" since:"feature.Parcels" rare:"true"` // see [HashTracking]
	// The earliest time at which the goods can have left, if no shipment was reported. Time is then the latest.
	Earliest state.Time `v:"earliest" since:"feature.Parcels" rare:"true"`
}

// Steps of a consignment.
const (
	ConsignmentSent    = "sent"
	ConsignmentArrived = "arrived"
	ConsignmentVoided  = "voided"

	// These two move no goods, and have no claim.
	ConsignmentNamed   = "named"   // goods that were sent without a document have got one
	ConsignmentTracked = "tracked" // the goods with the document have got a tracking number
)

// HashTracking returns what an SKU may know of a tracking number. The erasure of a buyer does not reach SKUs.
func HashTracking(number string) uint64 { return HashContent(nil, number) }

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
