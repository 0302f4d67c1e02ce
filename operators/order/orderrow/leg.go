package orderrow

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
)

// Leg is how far a reserved part has come on its way to the store of a pickup.
type Leg int

// The legs, in their order.
const (
	NoPickup Leg = iota // it leaves its location for the customer
	ToBeSent            // its location has yet to ship it to the store
	OnItsWay            // its location is the store, which has not said that it is ready
	AtStore
)

// FindLeg returns the leg of one of the order's parts.
func (h *Head) FindLeg(p *ReservedPart) Leg {
	switch x := h.ReadExtras(); {
	case x.Pickup == nil:
		return NoPickup
	case x.IsOnItsWay(p.Attempt):
		return OnItsWay
	case x.Pickup.ShipToStore && p.Location != x.Store:
		return ToBeSent
	}
	return AtStore
}

// LeaveStore frees a pickup from its store. The order remembers that store until it has a new one, because the
// customer must be told if the two differ.
func (h *Head) LeaveStore(level uint8) {
	x := h.EditExtras()
	if x.Store != "" && level >= feature.Parcels {
		x.FormerStore = x.Store
	}
	x.Store = ""
}

// IsOnItsWay reports whether a claim is that of a consignment which has not arrived.
func (x *Extras) IsOnItsWay(claim int64) bool { return claim > event.ConsignmentClaims+x.Arrived }

// AwaitsSource reports whether a source has yet to ship to the store of a pickup, which can't call the customer until then.
func (w *Rows) AwaitsSource() bool {
	return w.Head.ReadExtras().Pickup.MayBeShipped() && w.HasLeg(ToBeSent)
}

// HasLeg reports whether any reserved part is on one of some legs.
func (w *Rows) HasLeg(legs ...Leg) bool {
	return slices.ContainsFunc(w.ListLines(nil), func(l *Line) bool {
		return slices.ContainsFunc(l.Parts, func(p ReservedPart) bool { return slices.Contains(legs, w.Head.FindLeg(&p)) })
	})
}

// IsConsigned reports whether a part was sent to the store of a pickup.
func (p *ReservedPart) IsConsigned() bool { return p.Attempt > event.ConsignmentClaims }

// CountConsigned returns the reserved units that were sent to the store of a pickup.
func (l *Line) CountConsigned() int64 { return l.SumMatching((*ReservedPart).IsConsigned) }
