package order

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// An order's terms are stored or answered in three places: the answer to a lookup, which is here, its head, in package orderrow, and
// a parked edit, in package terms. Their layouts are released, so each has fields of its own for the terms.
// A new term gets a field in [Extras], [Edit] and [State], and a line in the two functions that follow each of them.
// A term that is a string or a list must also be counted by [Head.MostBytes].

// State answers a [Question].
type State struct {
	Order      string       `v:"order"`
	State      string       `v:"state"`
	Attempt    int64        `v:"attempt"`
	Round      int64        `v:"round"`
	Placed     state.Time   `v:"placed"`
	Currency   string       `v:"currency"`
	Origin     event.Origin `v:"origin"`
	PromisedBy state.Time   `v:"promised_by"`
	// Destination is nil if the order named none.
	Destination *event.Destination `v:"destination"`
	Backorder   bool               `v:"backorder"`
	Reserved    int64              `v:"reserved"`
	Lines       []Line             `v:"lines"`
	Decisions   []DecisionRow      `v:"decisions"` // the kept ones, oldest first

	Pickup      *PickupState         `v:"pickup" since:"feature.OrderOptions" rare:"true"`
	Service     string               `v:"service" since:"feature.OrderOptions" rare:"true"`
	Reservation string               `v:"reservation" since:"feature.OrderOptions" rare:"true"`
	History     []event.OrderChanged `v:"history" since:"feature.OrderOptions" rare:"true"`  // oldest first
	Parked      int64                `v:"parked" since:"feature.OrderOptions" rare:"true"`   // events that wait for the running attempt
	Imported    string               `v:"imported" since:"feature.OrderOptions" rare:"true"` // history or open, if an import has brought it

	LocationGroup string `v:"location_group" since:"feature.LocationGroups" rare:"true"`

	Deadlines []deadline.Deadline `v:"deadlines" since:"feature.Deadlines" rare:"true"` // the open ones
	Risks     []string            `v:"risks" since:"feature.Deadlines" rare:"true"`     // why it needs a person
	Hold      *orderrow.Hold      `v:"hold" since:"feature.Interventions" rare:"true"`
}

// StoreTerms shows all terms but the lines and the buyer.
func (s *State) StoreTerms(t *terms.Terms) {
	s.Origin, s.Currency = event.Origin{Channel: t.Channel, Location: t.Location, Staff: t.Staff}, t.Currency
	s.Destination, s.PromisedBy, s.Backorder = t.Destination, t.PromisedBy, t.Backorder
	s.Pickup, s.Service, s.Reservation, s.LocationGroup = newPickupState(t.Pickup), t.Service, t.Reservation, t.LocationGroup
}

// ReadTerms sets all terms but the lines and the buyer to those that are shown.
func (s *State) ReadTerms(t *terms.Terms) {
	t.Channel, t.Currency, t.Location, t.Staff = s.Origin.Channel, s.Currency, s.Origin.Location, s.Origin.Staff
	t.Destination, t.PromisedBy, t.Backorder = s.Destination, s.PromisedBy, s.Backorder
	t.Pickup, t.Service, t.Reservation, t.LocationGroup = s.Pickup.asPlaced(), s.Service, s.Reservation, s.LocationGroup
}
