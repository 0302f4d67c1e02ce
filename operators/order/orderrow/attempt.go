package orderrow

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Purpose says what an attempt does with its units.
type Purpose uint8

// The purposes of an attempt.
const (
	ToSource     Purpose = iota // find places for units that have none
	ToReconsider                // choose again, starting with units that the order holds; see ../held.go
	ToMove                      // find another place before giving the old one up; see ../move.go
)

// Attempt says why and how the running or scheduled attempt chooses. It is zero in a decided order, and in a plain
// attempt. Its fields are stored among the [Extras], whose layout is released.
type Attempt struct {
	Purpose     Purpose
	MayPostpone bool       // it may wait once for delayed stock events, or is waiting; see ../delayed.go
	Readmits    bool       // it may use the places that units were moved away from
	Move        *Move      // nil unless the purpose is [ToMove]
	Preferred   string     // the place that serves, if it has everything
	Now         state.Time // from when dates count; 0: [Head.Started]
}

// ReadAttempt returns the running or scheduled attempt.
func (h *Head) ReadAttempt() (a Attempt) {
	x := h.Extras
	if x == nil {
		return a
	}
	a = Attempt{MayPostpone: x.IsDelayed, Readmits: x.Readmits, Move: x.Move, Preferred: x.Preferred, Now: x.Now}
	if x.Move != nil {
		a.Purpose = ToMove
	} else if x.Held {
		a.Purpose = ToReconsider
	}
	return a
}

// SetAttempt describes the attempt that is scheduled next. A plain attempt allocates no [Extras].
func (h *Head) SetAttempt(a Attempt) {
	if a == h.ReadAttempt() {
		return
	}
	x := h.EditExtras()
	x.Held, x.Move, x.Preferred = a.Purpose == ToReconsider, a.Move, a.Preferred
	x.IsDelayed, x.Readmits, x.Now = a.MayPostpone, a.Readmits, a.Now
}

func (h *Head) clearAttempt() {
	if h.Extras == &onlyDelayed {
		h.Extras = nil
		return
	}
	h.SetAttempt(Attempt{})
	if *h.Extras == (Extras{}) {
		h.Extras = nil
	}
}

// MarkDelayed lets the next attempt be postponed. A shopper waits for a reservation, so that never is.
func (h *Head) MarkDelayed() {
	switch {
	case h.Extras == nil:
		h.Extras = &onlyDelayed
	case !h.IsReservation():
		h.EditExtras().IsDelayed = true
	}
}

// onlyDelayed spares every order of a backlog two copies of [Extras]. It can be shared because an edit makes a copy.
var onlyDelayed = Extras{IsDelayed: true}

// EndDelay keeps the attempt from being postponed again.
func (h *Head) EndDelay() { h.EditExtras().IsDelayed = false }

// ReadmitPlaces sets [Attempt.Readmits].
func (h *Head) ReadmitPlaces() { h.EditExtras().Readmits = true }

// CountDatesFrom sets [Attempt.Now].
func (h *Head) CountDatesFrom(now state.Time) { h.EditExtras().Now = now }

// Demand is what the running attempt wants for one line, and what is claimed
// for it in this round.
type Demand struct {
	SKU      string       `v:"sku"`
	Line     int64        `v:"line"`
	Quantity int64        `v:"quantity"`
	Waited   bool         `v:"waited"` // was backordered
	Parts    []event.Part `v:"parts"`
	Decimals int64        `v:"decimals" since:"feature.Decimals"` // of Quantity and Parts

	Held    []ReservedPart `v:"held" since:"feature.OrderChanges" rare:"true"`    // of Quantity: what the order holds already; see ../held.go
	Kept    []ReservedPart `v:"kept" since:"feature.OrderChanges" rare:"true"`    // of Held: what this round's plan uses, beside Parts
	Forgone int64          `v:"forgone" since:"feature.OrderChanges" rare:"true"` // of Quantity: what this round does not try for; see ../bundle.go
}

func (d *Demand) AssignedUnits() int64 { return SumParts(d.Parts) + SumReserved(d.Kept) }

// ListUnkept returns the held units of a demand that are not kept.
func (d *Demand) ListUnkept() []ReservedPart {
	rest := slices.Clone(d.Held)
	for _, k := range d.Kept {
		for i := range rest {
			if rest[i].Attempt == k.Attempt && rest[i].Decision == k.Decision && rest[i].IsAt(k.Place()) {
				k.Quantity -= TakeUnits(&rest[i].Quantity, k.Quantity)
			}
		}
	}
	return slices.DeleteFunc(rest, func(p ReservedPart) bool { return p.Quantity == 0 })
}

// States of a resource in the running attempt.
const (
	ResourceAsked    = "asked"
	ResourceKnown    = "known"    // its availability is known, nothing is claimed
	ResourceClaimed  = "claimed"  // this round's claim is out
	ResourceGranted  = "granted"  // this round's claim is granted
	ResourceRefused  = "refused"  // this round's claim is refused
	ResourceUnusable = "unusable" // it can't answer
)

// Resource is an SKU, or a place's capacity, in the running attempt.
type Resource struct {
	Key     string            `v:"key"` // kind and key
	State   string            `v:"state"`
	Round   int64             `v:"round"` // of its claim
	Final   bool              `v:"final"` // the grant decides it
	Fault   string            `v:"fault"`
	Places  []event.Available `v:"places"`
	Inbound []event.Inbound   `v:"inbound"`

	Survey *event.StockSurvey `v:"survey" since:"feature.PlaceSearch" rare:"true"` // of an SKU whose Places are only the named ones
	Loads  []string           `v:"loads" since:"feature.PlaceSearch" rare:"true"`  // of a [hold.LoadsKey]
}

// IsClaimed reports whether this round's claim is out.
func (r *Resource) IsClaimed(h *Head) bool { return r.State == ResourceClaimed && r.Round == h.Round }

// Plan holds the packed facts of the running round's plan.
type Plan struct {
	Facts []byte `v:"facts"`
}

// TakeUnits takes up to units from a bucket and returns how many.
func TakeUnits(bucket *int64, units int64) int64 {
	units = min(units, *bucket)
	*bucket -= units
	return units
}

func SumParts(parts []event.Part) int64 {
	var n int64
	for i := range parts {
		n += parts[i].Quantity
	}
	return n
}

// AddPart adds a part's units to the one of the same place, or else appends it.
func AddPart(parts []event.Part, p event.Part) []event.Part {
	if at := slices.IndexFunc(parts, func(q event.Part) bool { return q.Location == p.Location && q.Pool == p.Pool }); at >= 0 {
		parts[at].Quantity += p.Quantity
		return parts
	}
	return append(parts, p)
}

// AddHeld adds a part to the held units of a line's demand, which must exist. The purpose becomes [ToReconsider].
func (w *Rows) AddHeld(sku string, line int64, part ReservedPart) {
	d, _ := w.readDemand(sku, line)
	d.Held = append(slices.Clip(d.Held), part)
	w.SetDemand(&d)
	w.Head.EditExtras().Held = true
}
