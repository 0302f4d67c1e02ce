package intake

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// Edit is what a new version of an order says besides its lines.
type Edit struct {
	Number      int64              `v:"number"` // of the order's edits, from 1
	Destination *event.Destination `v:"destination"`
	PromisedBy  state.Time         `v:"promised_by"`
	Backorder   bool               `v:"backorder"`

	Pickup      *event.Pickup `v:"pickup" since:"feature.OrderOptions" rare:"true"`
	Service     string        `v:"service" since:"feature.OrderOptions" rare:"true"`
	Reservation string        `v:"reservation" since:"feature.OrderOptions" rare:"true"`
	Reopen      bool          `v:"reopen" since:"feature.OrderOptions" rare:"true"`

	LocationGroup string `v:"location_group" since:"feature.LocationGroups" rare:"true"`
}

// StoreTerms writes the terms that an edit replaces. Its lines are those of the parked event.
func (e *Edit) StoreTerms(t *terms.Terms) {
	e.Destination, e.PromisedBy, e.Backorder = t.Destination, t.PromisedBy, t.Backorder
	e.Pickup, e.Service, e.Reservation, e.LocationGroup = t.Pickup, t.Service, t.Reservation, t.LocationGroup
}

// ReadTerms replaces those terms in t.
func (e *Edit) ReadTerms(t *terms.Terms) {
	t.Destination, t.PromisedBy, t.Backorder = e.Destination, e.PromisedBy, e.Backorder
	t.Pickup, t.Service, t.Reservation, t.LocationGroup = e.Pickup, e.Service, e.Reservation, e.LocationGroup
}
