package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Substitute is a product that was shipped instead of one that was ordered.
type Substitute struct {
	SKU              string        `v:"sku" privacy:"shown" rules:"required,key"`           // what has left
	Quantity         int64         `v:"quantity" privacy:"shown" rules:"required,quantity"` // above 0
	Decimals         int64         `v:"decimals"`                                           // as in its product
	UnitPrice        state.Decimal `v:"unit_price" privacy:"shown"`                         // default: what the replaced units cost together, divided by `quantity`
	Replaces         string        `v:"replaces" privacy:"shown" rules:"required,key"`      // the SKU that was ordered
	ReplacesQuantity int64         `v:"replaces_quantity" privacy:"shown" rules:"quantity"` // how many of it are no longer to be shipped; default: `quantity`
}

// ShipmentVoided ("shipment.voided") takes a shipment back: its goods have not left after all.
type ShipmentVoided struct {
	_ operators.Input `type:"shipment.voided"`

	Order    string `v:"order" privacy:"shown" rules:"required,key"` // the order number
	Document string `v:"document" privacy:"shown" rules:"key"`       // that of the shipment
	Location string `v:"location" privacy:"shown" rules:"key"`       // where the shipment was booked; needed if a line was allocated to several places, or more than 7 days ago
	Lines    []Line `v:"lines" rules:"discounts"`                    // those of the shipment; needed if the order has had another one
}

// OrderProgress ("order.picking", "order.ready") says that a location has begun to pick what is reserved there, or has finished.
type OrderProgress struct {
	_ operators.Input `type:"order.picking"`
	_ operators.Input `type:"order.ready"`

	Order    string `v:"order" privacy:"shown" rules:"required,key"` // the order number
	Location string `v:"location" privacy:"shown" rules:"key"`       // default: every location at which the order has a reservation
}

// OrderCollected ("order.collected") says that the customer has collected an order at its store.
type OrderCollected struct {
	_ operators.Input `type:"order.collected"`

	Order       string       `v:"order" privacy:"shown" rules:"required,key"` // the order number
	Document    string       `v:"document" privacy:"shown" rules:"key"`       // the handover's own number, which tells it from an equal one
	Location    string       `v:"location" privacy:"shown" rules:"key"`       // where it was handed over; default: the order's store
	Lines       []Line       `v:"lines" rules:"discounts"`                    // default: everything that is reserved
	Substitutes []Substitute `v:"substitutes"`                                // products that were handed over instead of ordered ones
}

// OrderChanged ("order.changed") says what has happened to an order besides its decisions.
type OrderChanged struct {
	Order    string        `v:"order"`    // the order number
	Change   string        `v:"change"`   // what has happened; see docs/reference/topics/allocations.md#orderchanged
	At       state.Time    `v:"at"`       // when it happened, in event time
	Document string        `v:"document"` // the shipment or reservation, if the change has one
	Location string        `v:"location"` // the location, if the change has one
	Because  string        `v:"because"`  // a short explanation for people to read
	Until    state.Time    `v:"until"`    // for `ready`, how long the store keeps the goods
	Lines    []ChangedLine `v:"lines"`    // the lines that the change is about

	Author   string `v:"author" since:"feature.Interventions" rare:"true"` // the person who has stepped in. `document` is then the id of their event
	Reason   string `v:"reason" since:"feature.Interventions" rare:"true"` // why the order was to be moved, held or released
	Transfer string `v:"transfer" since:"feature.ShipToStore" rare:"true"` // for `sent_to_store`, the number of the transfer in which the goods travel
}

// Outcome is the kind of change, by which metrics count the record.
func (e *OrderChanged) Outcome() string { return e.Change }

// ChangedLine is what a change has done to units of one line.
type ChangedLine struct {
	Line      int64  `v:"line"`      // the line's number
	SKU       string `v:"sku"`       // the product
	Quantity  int64  `v:"quantity"`  // the units that the change is about
	Parts     []Part `v:"parts"`     // those units by place
	Excess    int64  `v:"excess"`    // of shipped units, those that were never ordered
	Cancelled int64  `v:"cancelled"` // of shipped units, those that had been cancelled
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
