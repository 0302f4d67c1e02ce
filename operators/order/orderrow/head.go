package orderrow

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/state"
)

// Head is the main row of an order.
type Head struct {
	Phase       Phase              `v:"state"` // only phase.go assigns it
	Channel     string             `v:"channel"`
	Location    string             `v:"location"`
	Staff       string             `v:"staff"`
	Currency    string             `v:"currency"`
	Destination *event.Destination `v:"destination"`
	PromisedBy  state.Time         `v:"promised_by"`
	Backorder   bool               `v:"backorder"`
	Placed      state.Time         `v:"placed"` // event time
	Lines       int64              `v:"lines"`
	Attempt     int64              `v:"attempt"`
	Round       int64              `v:"round"`
	Pending     int64              `v:"pending"` // answers that are still out
	Refused     int64              `v:"refused"` // refusals in this round
	Started     state.Time         `v:"started"` // log time of the running attempt: the day whose capacity it takes
	Request     string             `v:"request"` // API command that waits for the first decision
	Reserved    int64              `v:"reserved"`
	Expiry      state.Time         `v:"expiry"`                            // when the next reservations may expire, 0 for none
	Small       *Small             `v:"small"`                             // nil: lines, demands and resources have rows of their own
	Known       bool               `v:"known"`                             // the customer has left an identifier
	Releases    int64              `v:"releases"`                          // of parts of claims, so far
	Policy      int64              `v:"policy"`                            // version of the attempt, fixed once all SKUs have answered
	Source      string             `v:"source" since:"feature.OrderEdits"` // of the event that placed it: only that source may edit it
	Event       uint64             `v:"event" since:"feature.OrderEdits"`  // hash of that event's id

	Extras *Extras `v:"extras" since:"feature.OrderOptions" rare:"true"`

	OnlyParcel *OnlyParcel `v:"only_parcel" since:"feature.Parcels" rare:"true"`
}

// OnlyParcel is the shipment of an order that has left as decided, from one stock pool. The order's lines tell the rest.
// It costs less than a row of its own, and outlasts the order's decision and document numbers.
type OnlyParcel struct {
	Document string `v:"document"`
	Location string `v:"location"`
	Pool     string `v:"pool"`
}

var noExtras Extras

// ReadExtras returns the head's, which must not be changed.
func (h *Head) ReadExtras() *Extras {
	if h.Extras == nil {
		return &noExtras
	}
	return h.Extras
}

// EditExtras returns a copy to be changed, since the stored row shares them.
func (h *Head) EditExtras() *Extras {
	h.Extras = new(*h.ReadExtras())
	return h.Extras
}

// Small is what a small order keeps in its head; see [Rows].
type Small struct {
	Lines     []Line     `v:"lines"`     // by number
	Demands   []Demand   `v:"demands"`   // by SKU and line
	Resources []Resource `v:"resources"` // by key
	Plan      []byte     `v:"plan"`      // packed facts of the running round
}

// DescribeSubject returns what the order's decisions leave to it.
func (h *Head) DescribeSubject() *explanation.Subject {
	return &explanation.Subject{Origin: event.Origin{Channel: h.Channel, Location: h.Location, Staff: h.Staff}, Currency: h.Currency, Placed: h.Placed}
}

// MarkLine notes whether a line is part of a bundle or without stock.
func (h *Head) MarkLine(l *Line, as *event.ResolvedLine) {
	l.Bundle, l.WithoutStock = as.Bundle, as.WithoutStock
	if l.Bundle != nil || l.WithoutStock {
		x := h.EditExtras()
		x.Bundles, x.WithoutStock = x.Bundles || l.Bundle != nil, x.WithoutStock || l.WithoutStock
	}
}

// IsInherited reports whether an import has brought a part. Another system gave it to its location, on terms of its own.
func (h *Head) IsInherited(p *ReservedPart) bool {
	return h.IsImported() && p.Since == 0
}

// WasMoved reports whether a place has lost units to another, and may ship them all the same.
func (x *Extras) WasMoved() bool { return x.MovedAt != 0 }
