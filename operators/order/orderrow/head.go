package orderrow

import (
	"cmp"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// Head is the main row of an order.
type Head struct {
	State       string             `v:"state"`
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

func (h *Head) IsReservation() bool { return h.ReadExtras().Owner != "" }

// Expand returns the head that a row stands for. From feature.CompactOrders on a row leaves out the usual state.
func (h *Head) Expand() Head {
	head := *h
	head.State = cmp.Or(head.State, Decided)
	return head
}

// Small is what a small order keeps in its head; see [Rows].
type Small struct {
	Lines     []Line     `v:"lines"`     // by number
	Demands   []Demand   `v:"demands"`   // by SKU and line
	Resources []Resource `v:"resources"` // by key
	Plan      []byte     `v:"plan"`      // packed facts of the running round
}

// States of an order.
const (
	Starting  = "starting"  // an attempt is about to begin
	Taking    = "taking"    // waits for a reservation to hand its units over
	Asking    = "asking"    // waits for SKUs to say what could be promised
	Measuring = "measuring" // waits for capacities of the places in question
	Holding   = "holding"   // waits for claims to be granted
	Importing = "importing" // waits for SKUs to hold what an imported order has reserved
	Decided   = "decided"   // nothing is open
)

// BeginOrder fills the empty head of a new order. It counts as decided until an attempt begins.
func (h *Head) BeginOrder(t *terms.Terms, placed state.Time, lines int) {
	h.State, h.Placed, h.Lines, h.Known = Decided, placed, int64(lines), t.HasBuyer()
	h.StoreTerms(t)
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

// IsInherited reports whether an import has brought a part. Another system gave it to its location, on terms of its own.
func (h *Head) IsInherited(p *ReservedPart) bool {
	return h.ReadExtras().Imported != "" && p.Since == 0
}

// WasMoved reports whether a place has lost units to another, and may ship them all the same.
func (x *Extras) WasMoved() bool { return x.MovedAt != 0 }
