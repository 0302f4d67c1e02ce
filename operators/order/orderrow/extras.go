package orderrow

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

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

	// Of the running attempt.
	Held      bool       `v:"held"`      // some demands have held units
	Preferred string     `v:"preferred"` // the place that serves, if it has everything
	Now       state.Time `v:"now"`       // from when dates count; 0: Started

	Imported string `v:"imported" since:"feature.Imports" rare:"true"` // [ImportedPast] or [ImportedOpen]

	LocationGroup string `v:"location_group" since:"feature.LocationGroups" rare:"true"`
	IndexedFrom   int64  `v:"indexed_from" since:"feature.SteppedScans" rare:"true"` // the first entry of its history that is indexed; 0 if none is
	// All shipments after its first [maxInferredAttempts] attempts have entered the history. An order that was beyond it below the level lacks this.
	ListsShipments bool `v:"lists_shipments" since:"feature.SteppedScans" rare:"true"`

	Consigned int64      `v:"consigned" since:"feature.ShipToStore" rare:"true"` // shipments to the store of its pickup
	Arrived   int64      `v:"arrived" since:"feature.ShipToStore" rare:"true"`   // of those, the first ones
	ReadyAt   state.Time `v:"ready_at" since:"feature.ShipToStore" rare:"true"`  // when the store is expected to have all ready

	IsDelayed bool `v:"delayed" since:"feature.DelayedOrders" rare:"true"` // its attempt may be, or is, postponed; see ../delayed.go

	WasOverdue bool  `v:"was_overdue" since:"feature.Deadlines" rare:"true"` // a place has lost units for a missed deadline
	Move       *Move `v:"move" since:"feature.Deadlines" rare:"true"`        // of the running attempt
	Hold       *Hold `v:"hold" since:"feature.Interventions" rare:"true"`

	Discounts *Discounts `v:"discounts" since:"feature.SpreadDiscounts" rare:"true"`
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
	x.Pickup, x.Service, x.Store = pickup, service, ""
	if pickup != nil {
		x.Store = pickup.Location
	}
}

// MarkLine notes whether a line is part of a bundle or without stock.
func (h *Head) MarkLine(l *Line, as *event.ResolvedLine) {
	l.Bundle, l.WithoutStock = as.Bundle, as.WithoutStock
	if l.Bundle != nil || l.WithoutStock {
		x := h.EditExtras()
		x.Bundles, x.WithoutStock = x.Bundles || l.Bundle != nil, x.WithoutStock || l.WithoutStock
	}
}

// MarkDelayed lets the next attempt be postponed. A shopper waits for a reservation, so that never is.
func (h *Head) MarkDelayed() {
	if !h.IsReservation() {
		h.EditExtras().IsDelayed = true
	}
}

func (h *Head) IsPostponed() bool { return h.State == Starting && h.ReadExtras().IsDelayed }

// How an order was imported.
const (
	ImportedPast = "history"
	ImportedOpen = "open"
)
