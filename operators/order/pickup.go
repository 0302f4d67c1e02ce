package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// Codes of pickups, and of news about picking, that can't be applied.
const (
	CodePickupInvalid   = "pickup_invalid"   // no store can be meant
	CodeNotAPickup      = "not_a_pickup"     // the order is to be shipped, or has no store
	CodeNothingReserved = "nothing_reserved" // at the location that picks
	CodeOrderPicked     = "order_picked"     // too late to change its store or service
)

// checkOptions refuses a pickup or a delivery service that can't be had.
func (o *Order) checkOptions(t *terms.Terms) error {
	switch {
	case t.Reservation != "" && len(t.Reservation) > maxReservationBytes:
		return event.CheckKey("reservation", t.Reservation, maxReservationBytes)
	case t.Pickup == nil && t.Service != "" && o.Services.Get(o.c, t.Service) == nil:
		return operators.Rejectf(CodeServiceUnknown, "no delivery service %s is described", t.Service)
	case t.Pickup == nil:
		return nil
	case t.Service != "":
		return operators.Rejectf(CodePickupInvalid, "a pickup has no delivery service, but this names %s", t.Service)
	case t.Pickup.Location == "" && (t.Destination == nil || t.Destination.Lat == 0 && t.Destination.Lon == 0):
		return operators.Rejectf(CodePickupInvalid, "name pickup.location, or destination.lat and lon to find the nearest store")
	case t.Pickup.Location == "":
		return nil
	}
	switch l := o.Locations.Get(o.c, t.Pickup.Location); {
	case l == nil:
		return operators.Rejectf(CodePickupInvalid, "no location %s is described", t.Pickup.Location)
	case l.Kind == "web":
		return operators.Rejectf(CodePickupInvalid, "location %s is a web shop", l.Location)
	}
	return nil
}

// setDelivery notes how the order is to reach its customer.
func (h *Head) setDelivery(pickup *event.Pickup, service string) {
	x := h.editExtras()
	x.Pickup, x.Service, x.Store = pickup, service, ""
	if pickup != nil {
		x.Store = pickup.Location
	}
}

// leaveStore lets an order whose store was chosen for it have another, once it has nothing there any more.
func (o *Order) leaveStore() {
	if x := o.head.extras(); x.Pickup != nil && x.Pickup.Location == "" && o.head.Reserved == 0 && (o.head.isReservation() || !o.hasShipped()) {
		o.head.editExtras().Store = ""
	}
}

func (o *Order) hasShipped() bool {
	return slices.ContainsFunc(o.listLines(nil), func(l *Line) bool { return l.Shipped > 0 && !l.WithoutStock })
}

// Progress is how far a location has got with the units that the attempts up to one have reserved there.
type Progress struct {
	Attempt int64 `v:"attempt"`
	Ready   bool  `v:"ready"`
}

func (o *Order) isPicked(location string, attempt int64) bool {
	p := o.progress.Stored(o.r, location)
	return p != nil && attempt <= p.Attempt
}

// hasPicked reports whether anything that is reserved is being picked.
func (o *Order) hasPicked() bool {
	return o.progress.Count(o.r) > 0 && slices.ContainsFunc(o.listLines(nil), func(l *Line) bool {
		return slices.ContainsFunc(l.Parts, func(p ReservedPart) bool { return o.isPicked(p.Location, p.decidedBy()) })
	})
}

func (o *Allocation) beginPicking(c operators.Context, e *event.OrderProgress) error {
	return o.applyOrPark(c, &Parked{Kind: kindPicking, Location: e.Location})
}

func (o *Allocation) finishPicking(c operators.Context, e *event.OrderProgress) error {
	return o.applyOrPark(c, &Parked{Kind: kindPicked, Location: e.Location})
}

// defaultPickupWindow is how long a ready order waits for its customer, unless the policy says otherwise.
const defaultPickupWindow = 7 * state.Day

// applyProgress notes that locations pick their part of the order, or have it ready. News that the
// shipment has overtaken, and news of an earlier step, changes nothing.
func (o *Order) applyProgress(p *Parked) error {
	newest, ready := map[string]int64{}, p.Kind == kindPicked
	var locations []string
	for _, l := range o.listLines(nil) {
		for _, part := range l.Parts {
			if newest[part.Location] == 0 && (p.Location == "" || p.Location == part.Location) {
				locations = append(locations, part.Location)
			}
			newest[part.Location] = max(newest[part.Location], part.decidedBy())
		}
	}
	if len(locations) == 0 && (o.head.Reserved > 0 || !o.hasShipped()) {
		return operators.Rejectf(CodeNothingReserved, "nothing is reserved at %s", cmp.Or(operators.Public(p.Location), "any location"))
	}
	for _, location := range locations {
		if old, _ := o.progress.Get(o.c, location); old.Attempt >= newest[location] && (old.Ready || !ready) {
			continue
		}
		o.progress.Set(o.c, location, Progress{Attempt: o.head.Attempt, Ready: ready})
		change := event.OrderChanged{Change: event.ChangePicking, At: p.Time, Location: location}
		if ready {
			change.Change = event.ChangeReady
		}
		if ready && o.head.extras().Pickup != nil {
			o.observeDeadline(location, p.Time)
		}
		if !ready || o.head.extras().Pickup == nil {
			o.recordChange(change)
			continue
		}
		change.Until = operators.Present(o.c) + cmp.Or(o.loadShared().policy.Allocation.PickupWindow, defaultPickupWindow)
		o.setExpiry(change.Until)
		o.publishChange(change)
	}
	return nil
}

// setExpiry makes all that is reserved expire at one time.
func (o *Order) setExpiry(at state.Time) {
	for _, l := range o.copyLines() {
		l.Parts = slices.Clone(l.Parts)
		for i := range l.Parts {
			l.Parts[i].Expires = at
		}
		o.setLine(&l)
	}
	if o.head.Reserved > 0 {
		o.head.Expiry = at
		o.expiryTimer.Set(o.c, timerExpiry, at)
	}
}

// collectOrder leads to [Order.applyCollection], once the order is decided.
func (o *Allocation) collectOrder(c operators.Context, e *event.OrderCollected) error {
	return o.applyOrPark(c, &Parked{Kind: kindShipped, Document: e.Document, Location: e.Location, Lines: e.Lines, Substitutes: e.Substitutes, Collected: true})
}

// applyCollection books a pickup as a shipment from its store.
func (o *Order) applyCollection(p *Parked) error {
	if p.Location = cmp.Or(p.Location, o.head.extras().Store); o.head.extras().Pickup == nil {
		return operators.Rejectf(CodeNotAPickup, "the order was placed without pickup: report it as order.shipped")
	}
	if p.Location == "" {
		return operators.Rejectf(CodeNotAPickup, "no store was found for the order: name the location at which it was collected")
	}
	if err := o.applyShipment(p); err != nil {
		return err
	}
	o.publishChange(event.OrderChanged{Change: event.ChangeCollected, At: p.Time, Document: p.Document, Location: p.Location})
	return nil
}

// PickupState is where a pickup stands.
type PickupState struct {
	Location  string     `v:"location"` // empty if no store was found
	Nearest   bool       `v:"nearest"`  // the order has named no store
	State     string     `v:"state"`    // deciding, reserved, picking, ready, collected, expired, backordered, cancelled or failed
	CollectBy state.Time `v:"collect_by"`
}

// newPickupState shows a pickup as it was placed. It returns nil for none.
func newPickupState(p *event.Pickup) *PickupState {
	if p == nil {
		return nil
	}
	return &PickupState{Location: p.Location, Nearest: p.Location == ""}
}

// asPlaced undoes [newPickupState].
func (s *PickupState) asPlaced() *event.Pickup {
	switch {
	case s == nil:
		return nil
	case s.Nearest:
		return &event.Pickup{}
	}
	return &event.Pickup{Location: s.Location}
}

// describePickup adds where the order's pickup stands.
func (o *Order) describePickup(s *PickupState) {
	s.Location, s.State = o.head.extras().Store, o.describeFate(event.ChangeCollected)
	if o.hasPicked() {
		s.State = event.ChangePicking
		if p, _ := o.progress.Get(o.r, s.Location); p.Ready {
			s.State, s.CollectBy = event.ChangeReady, o.head.Expiry
		}
	}
}

// Deciding is the state of a pickup or reservation while an attempt runs.
const Deciding = "deciding"

// describeFate sums up the order's goods in a word. gone is that for units that have left.
func (o *Order) describeFate(gone string) string {
	var all Line
	for _, l := range o.listLines(nil) {
		if !l.WithoutStock {
			all.Backordered, all.Expired, all.Shipped, all.Cancelled = all.Backordered+l.Backordered, all.Expired+l.Expired, all.Shipped+l.Shipped, all.Cancelled+l.Cancelled
		}
	}
	switch {
	case o.head.State != Decided:
		return Deciding
	case o.head.Reserved > 0:
		return "reserved"
	case all.Backordered > 0:
		return event.Backordered
	case all.Shipped > 0:
		return gone
	case all.Expired > 0:
		return reasonExpired
	case all.Cancelled > 0:
		return reasonCancelled
	}
	return event.Failed
}

// CodeServiceUnknown refuses an order that names a delivery service which is not described.
const CodeServiceUnknown = "service_unknown"
