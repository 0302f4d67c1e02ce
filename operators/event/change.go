package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Substitute is a product that was shipped instead of one that was ordered.
type Substitute struct {
	SKU      string `v:"sku" privacy:"shown" rules:"required,key"`           // the substitute product
	Quantity int64  `v:"quantity" privacy:"shown" rules:"required,quantity"` // the units, above 0
	Decimals int64  `v:"decimals"`                                           // the substitute product's `decimals`
	// The substitute's unit price; default: the total price of the replaced units ÷ `quantity`.
	UnitPrice state.Decimal `v:"unit_price" privacy:"shown"`
	Replaces  string        `v:"replaces" privacy:"shown" rules:"required,key"` // the SKU that was ordered
	// How many ordered units the substitute replaces; default: `quantity`.
	ReplacesQuantity int64 `v:"replaces_quantity" privacy:"shown" rules:"quantity"`
}

// ShipmentVoided ("shipment.voided") reverses a shipment whose goods did not actually leave.
type ShipmentVoided struct {
	_ operators.Input `type:"shipment.voided"`

	Order    string `v:"order" privacy:"shown" rules:"required,key"` // the order number
	Document string `v:"document" privacy:"shown" rules:"key"`       // the voided shipment's `document`
	// The shipping location. Required if a line was allocated to several stock pools, or more than 7 days ago.
	Location string `v:"location" privacy:"shown" rules:"key"`
	// The voided shipment's lines; default: the goods that the order lists under `document`.
	Lines []Line `v:"lines" rules:"discounts,zero"`
}

// OrderProgress ("order.picking", "order.ready") reports that a location has started (`order.picking`) or finished
// (`order.ready`) picking an order.
type OrderProgress struct {
	_ operators.Input `type:"order.picking"`
	_ operators.Input `type:"order.ready"`

	Order string `v:"order" privacy:"shown" rules:"required,key"` // the order number
	// The picking location; default: every location where the order has reserved stock.
	Location string `v:"location" privacy:"shown" rules:"key"`
}

// OrderCollected ("order.collected") says that the customer has collected an order at its store.
type OrderCollected struct {
	_ operators.Input `type:"order.collected"`

	Order string `v:"order" privacy:"shown" rules:"required,key"` // the order number
	// The handover number, which distinguishes otherwise identical handovers.
	Document string `v:"document" privacy:"shown" rules:"key"`
	// The handover location; default: the order's pickup store.
	Location    string       `v:"location" privacy:"shown" rules:"key"`
	Lines       []Line       `v:"lines" rules:"discounts,zero"` // the collected goods; default: all reserved units
	Substitutes []Substitute `v:"substitutes"`                  // products that were handed over instead of ordered ones
}

// OrderChanged ("order.changed") reports a change to an order other than a sourcing decision.
type OrderChanged struct {
	Order    string        `v:"order"`    // the order number
	Change   string        `v:"change"`   // the type of change; see docs/reference/topics/allocations.md#orderchanged
	At       state.Time    `v:"at"`       // the event time of the change
	Document string        `v:"document"` // the related shipment or reservation number, if any
	Location string        `v:"location"` // the affected location, if any
	Because  string        `v:"because"`  // a human-readable explanation
	Until    state.Time    `v:"until"`    // for the change `ready`, the pickup deadline
	Lines    []ChangedLine `v:"lines"`    // the affected lines

	// For a manual intervention, the person who intervened. `document` is then the `id` of the `order.intervened`
	// event.
	Author string `v:"author" since:"feature.Interventions" rare:"true"`
	// The reason given for moving the order, putting it on hold or releasing it.
	Reason string `v:"reason" since:"feature.Interventions" rare:"true"`
	// For `sent_to_store`, the number of the transfer to the pickup store.
	Transfer string `v:"transfer" since:"feature.ShipToStore" rare:"true"`
	// For a manual intervention, the authenticated identity that sent it; absent if none was verified.
	VerifiedAuthor *VerifiedAuthor `v:"verified_author" since:"feature.VerifiedAuthors" rare:"true"`
}

// Outcome is the kind of change, by which metrics count the record.
func (e *OrderChanged) Outcome() string { return e.Change }

// ChangedLine is what a change has done to units of one line.
type ChangedLine struct {
	Line      int64  `v:"line"`      // the line's number
	SKU       string `v:"sku"`       // the product
	Quantity  int64  `v:"quantity"`  // the affected units
	Parts     []Part `v:"parts"`     // the affected units by stock pool
	Excess    int64  `v:"excess"`    // shipped units that were never ordered
	Cancelled int64  `v:"cancelled"` // shipped units that had been cancelled
}

// Changes in an order's history.
const (
	ChangeShipped       = "shipped"
	ChangeReleased      = "released"
	ChangeSubstituted   = "substituted"
	ChangeVoided        = "voided"
	ChangeReaddressed   = "readdressed"
	ChangeReopened      = "reopened"
	ChangePicking       = "picking"
	ChangeSentToStore   = "sent_to_store"
	ChangeReady         = "ready"
	ChangeCollected     = "collected"
	ChangePickupExpired = "pickup_expired"
	ChangeTakenOver     = "taken_over"
)
