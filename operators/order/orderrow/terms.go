package orderrow

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// An order's terms are stored or answered in three places: its head and the answer to a lookup, which are here, and
// a parked edit, in package terms. Their layouts are released, so each has fields of its own for the terms.
// A new term gets a field in [Extras], [terms.ParkedEdit] and [State], and a line in the two functions that follow each of them.
// A term that is a string or a list must also be counted by [Head.MostBytes].

// Extras is the part of a head that most orders do without.
type Extras struct {
	Pickup       *event.Pickup `v:"pickup"`        // as it was placed
	Store        string        `v:"store"`         // of the pickup, once it is known
	Service      string        `v:"service"`       // the only one that may deliver
	Reservation  string        `v:"reservation"`   // the last that it was to take over
	Owner        string        `v:"owner"`         // of a reservation; empty in an order
	Bundles      bool          `v:"bundles"`       // it has had lines that are parts of one
	WithoutStock bool          `v:"without_stock"` // it has had such lines
	Changes      int64         `v:"changes"`       // rows of its history
	Credited     bool          `v:"credited"`      // it was placed while credit was on
	Unrefunded   state.Decimal `v:"unrefunded"`    // if it is credited: by how much returns were paid back below the ordered price

	// These three store an [Attempt], with IsDelayed, Readmits and Move. Use [Head.ReadAttempt].
	Held      bool       `v:"held"`
	Preferred string     `v:"preferred"`
	Now       state.Time `v:"now"`

	Imported string `v:"imported" since:"feature.Imports" rare:"true"` // [ImportedPast] or [ImportedOpen]

	LocationGroup string `v:"location_group" since:"feature.LocationGroups" rare:"true"`
	IndexedFrom   int64  `v:"indexed_from" since:"feature.SteppedScans" rare:"true"` // the first entry of its history that is indexed; 0 if none is
	// All shipments after its first order.maxInferredAttempts attempts have entered the history. An order that was beyond it below the level lacks this.
	ListsShipments bool `v:"lists_shipments" since:"feature.SteppedScans" rare:"true"`

	Consigned int64      `v:"consigned" since:"feature.ShipToStore" rare:"true"` // shipments to the store of its pickup
	Arrived   int64      `v:"arrived" since:"feature.ShipToStore" rare:"true"`   // of those, the first ones
	ReadyAt   state.Time `v:"ready_at" since:"feature.ShipToStore" rare:"true"`  // when the store is expected to have all ready

	IsDelayed bool `v:"delayed" since:"feature.DelayedOrders" rare:"true"`

	Readmits   bool       `v:"readmits" since:"feature.Deadlines" rare:"true"`
	MovedAt    state.Time `v:"moved_at" since:"feature.Deadlines" rare:"true"`    // when units were first moved
	WasOverdue bool       `v:"was_overdue" since:"feature.Deadlines" rare:"true"` // some were moved for a missed deadline
	Move       *Move      `v:"move" since:"feature.Deadlines" rare:"true"`
	Hold       *Hold      `v:"hold" since:"feature.Interventions" rare:"true"`

	Discounts *Discounts `v:"discounts" since:"feature.SpreadDiscounts" rare:"true"`

	// StoreWaits remembers [Rows.AwaitsSource], so that the end of the wait is noticed.
	StoreWaits bool `v:"store_waits" since:"feature.Deadlines" rare:"true"`

	FormerStore string     `v:"former_store" since:"feature.Parcels" rare:"true"` // see [Head.LeaveStore]
	Proration   *Proration `v:"proration" since:"feature.MinorUnits" rare:"true"`

	// SalesArea is 1 more than the area in which reports count the order. It is set only if the destination or the
	// delivery has changed after a shipment.
	SalesArea int64 `v:"sales_area" since:"feature.BrokenPromises" rare:"true"`
}

// StoreTerms writes terms into the head. Lines, buyer and reservation are stored when they are acted on.
// Extras are touched only for a term that changes, so that most orders have none.
func (h *Head) StoreTerms(t *terms.Terms) {
	h.Channel, h.Currency, h.Location, h.Staff = t.Channel, t.Currency, t.Location, t.Staff
	h.Destination, h.PromisedBy, h.Backorder = t.Destination, t.PromisedBy, t.Backorder
	x := h.ReadExtras()
	if !t.HasDelivery(x.Pickup, x.Service) {
		h.setDelivery(t.Pickup, t.Service)
	}
	if t.LocationGroup != x.LocationGroup {
		h.EditExtras().LocationGroup = t.LocationGroup
	}
}

// ReadTerms sets all terms but the lines and the buyer to those of the head. It fills t in place because
// every attempt does so.
func (h *Head) ReadTerms(t *terms.Terms) {
	x := h.ReadExtras()
	t.Channel, t.Currency, t.Location, t.Staff = h.Channel, h.Currency, h.Location, h.Staff
	t.Destination, t.PromisedBy, t.Backorder = h.Destination, h.PromisedBy, h.Backorder
	t.Pickup, t.Service, t.Reservation, t.LocationGroup = x.Pickup, x.Service, x.Reservation, x.LocationGroup
}

// setDelivery notes how the order is to reach its customer.
func (h *Head) setDelivery(pickup *event.Pickup, service string) {
	x := h.EditExtras()
	x.Pickup, x.Service, x.Store, x.FormerStore = pickup, service, "", ""
	if pickup != nil {
		x.Store = pickup.Location
	}
}

// State is the answer to the lookup of an order.
type State struct {
	Order      string       `v:"order"`
	State      Phase        `v:"state"` // the phase of the order's allocation
	Attempt    int64        `v:"attempt"`
	Round      int64        `v:"round"`
	Placed     state.Time   `v:"placed"` // when the order was placed
	Currency   string       `v:"currency"`
	Origin     event.Origin `v:"origin"`      // where the order was placed
	PromisedBy state.Time   `v:"promised_by"` // the promised delivery time, if any
	// Where the goods go; null if the order has no destination.
	Destination *event.Destination        `v:"destination"`
	Backorder   bool                      `v:"backorder"` // whether the order may wait for supply
	Reserved    int64                     `v:"reserved"`  // the units that are reserved for the order
	Lines       []Line                    `v:"lines"`     // the order's lines
	Decisions   []explanation.DecisionRow `v:"decisions"` // the kept ones, oldest first

	// The pickup, if the customer collects the order.
	Pickup *PickupState `v:"pickup" since:"feature.OrderOptions" rare:"true"`
	// The requested delivery service, if any.
	Service     string               `v:"service" since:"feature.OrderOptions" rare:"true"`
	Reservation string               `v:"reservation" since:"feature.OrderOptions" rare:"true"`
	History     []event.OrderChanged `v:"history" since:"feature.OrderOptions" rare:"true"`  // oldest first
	Parked      int64                `v:"parked" since:"feature.OrderOptions" rare:"true"`   // events that wait for the running attempt
	Imported    string               `v:"imported" since:"feature.OrderOptions" rare:"true"` // `history` or `open`, if the order was imported

	// The group of locations that the order is limited to, if any.
	LocationGroup string `v:"location_group" since:"feature.LocationGroups" rare:"true"`

	Deadlines []Deadline `v:"deadlines" since:"feature.Deadlines" rare:"true"` // the open ones
	Risks     []string   `v:"risks" since:"feature.Deadlines" rare:"true"`     // why it needs a person
	Hold      *Hold      `v:"hold" since:"feature.Interventions" rare:"true"`  // the hold, if the order is paused

	Shipments []Shipment `v:"shipments" since:"feature.Parcels" rare:"true"` // oldest first
	Returns   []Return   `v:"returns" since:"feature.Parcels" rare:"true"`   // oldest first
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
