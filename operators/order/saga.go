package order

import (
	"slices"

	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// Ids of the order's timers, of which there is one each.
const (
	timerOrder   = "order"
	timerStep    = "step"
	timerExpiry  = "expiry"
	timerParked  = "parked"
	timerPromise = "promise"
)

// beginAttempt starts the next attempt over the demand rows: it asks every SKU once.
func (o *Order) beginAttempt() {
	o.head.Attempt++
	o.head.Round, o.head.Refused, o.head.Pending = 0, 0, 0
	o.head.State, o.head.Started = Asking, o.c.LogTime()
	sc := o.scratch
	sc.demands = o.listDemands(sc.demands[:0], "")
	for i := 0; i < len(sc.demands); {
		ask := event.AvailabilityRequested{Order: o.c.Key(), Attempt: o.head.Attempt, Resource: sc.demands[i].SKU}
		if to := o.head.Destination; to != nil {
			ask.Lat, ask.Lon = to.Lat, to.Lon
		}
		for ; i < len(sc.demands) && sc.demands[i].SKU == ask.Resource; i++ {
			ask.Quantity += sc.demands[i].Quantity
		}
		row := sc.texts.New(append(append(make([]byte, 0, 64), kindStock...), ask.Resource...))
		o.setResource(&Resource{Key: row, State: resourceAsked})
		o.requestAvailability(o.AskStock, row, ask)
		o.head.Pending++
	}
	if o.first == nil {
		o.setOrderTimer()
	}
}

func (o *Order) setOrderTimer() {
	o.orderTimer.Set(o.c, timerOrder, o.c.LogTime()+o.loadShared().policy.Allocation.OrderTimeout)
}

// measureCapacity asks for the capacity of places that are limited and could serve.
func (o *Order) measureCapacity() {
	a := o.loadUnderPolicy(o.pinPolicy(), 0, true)
	var keys []string
	for i := 0; a.anyLimited && i < len(a.places); i++ {
		if p := &a.places[i]; p.capacity != "" && p.why == "" && p.offers > 0 {
			keys = append(keys, p.capacity)
		}
	}
	if len(keys) == 0 {
		a.optimistic = false // it affects only capacities, and none is known
		o.startRound(a)
		return
	}
	o.askCapacities(keys)
}

// measureLater requests the next day's capacity of stocked places that are full, and reports
// whether there are any.
func (o *Order) measureLater(a *attempt) bool {
	var keys []string
	for i := range a.places {
		p := &a.places[i]
		if p.why != whyCapacity || !a.hasStock(i) {
			continue
		}
		if _, asked := o.readResource(kindCapacity + p.capacity); !asked {
			keys = append(keys, p.capacity)
		}
	}
	if len(keys) > 0 {
		o.askCapacities(keys)
	}
	return len(keys) > 0
}

// hasStock reports whether a place has anything that is wanted.
func (a *attempt) hasStock(place int) bool {
	for i := range a.skus {
		for j := range a.skus[i].offers {
			if f := &a.skus[i].offers[j]; f.place == place && potentialATP(f.at) > 0 {
				return true
			}
		}
	}
	return false
}

func (o *Order) askCapacities(keys []string) {
	o.head.State, o.head.Pending = Measuring, int64(len(keys))
	for _, key := range keys {
		row := kindCapacity + key
		o.setResource(&Resource{Key: row, State: resourceAsked})
		o.requestAvailability(o.AskCapacity, row, event.AvailabilityRequested{Order: o.c.Key(), Attempt: o.head.Attempt, Resource: key})
	}
}

// nextRound chooses again from what is known now.
func (o *Order) nextRound() {
	if o.isPolicyDropped() {
		o.head.State = Asking
		o.measureCapacity()
		return
	}
	o.startRound(o.loadAttempt(0, false))
}

// startRound chooses a plan and claims it, or decides at once if there is nothing to claim. If
// undecided holds of other orders would fill more, it queues behind them.
func (o *Order) startRound(a *attempt) {
	result := a.choosePlan()
	if result.best.filled < a.wantedUnits() && o.measureLater(a) {
		return
	}
	first := o.head.Round == 0
	o.head.Round++
	o.head.Refused, o.head.Pending = 0, 0
	if result.best.filled < a.wantedUnits() {
		b := o.loadAttempt(1, true)
		if more := b.choosePlan(); more.best.filled > result.best.filled {
			a, result = b, more
			o.head.Round = max(2, o.head.Round)
		}
	}
	o.setPlan(a.explainPlan(result))
	none := a.assignParts(result) == 0 || a.mustFail()
	if none {
		a.clearParts()
	}
	if first {
		a.compareShadow()
	}
	if none {
		o.decideAttempt(a)
		return
	}
	a.storeClaims()
	o.head.State = Holding
	if o.head.Round > 1 {
		o.claimNext("")
		return
	}
	if o.first != nil {
		o.first.claiming = a
	}
	for _, row := range a.claimedRows() {
		o.sendClaim(row, a)
		o.head.Pending++
	}
}

// claimNext sends the next claim at or after a row, in the global order. After the last it ends
// the round.
func (o *Order) claimNext(from string) {
	next := o.claimFrom(from)
	if next == "" {
		o.stepTimer.Set(o.c, timerStep, o.c.LogTime())
		return
	}
	o.head.Pending = 1
	o.sendClaim(next, nil)
}

// sendClaim asks a resource for this round's parts.
func (o *Order) sendClaim(row string, a *attempt) {
	r, known := o.readResource(row)
	ask := event.HoldRequested{Order: o.c.Key(), Attempt: o.head.Attempt, Round: o.head.Round, Final: r.Final, Resource: resourceOf(row)}
	if isStock(row) {
		ask.Parts = o.claimedParts(ask.Resource)
		o.requestHold(o.HoldStock, row, ask)
		return
	}
	location := ""
	if a != nil {
		location = a.locationOf(ask.Resource)
	} else if known && len(r.Places) > 0 {
		location = r.Places[0].Location
	}
	ask.Parts = []event.HoldPart{{Location: location, Quantity: 1}}
	o.requestHold(o.HoldCapacity, row, ask)
}

// claimedParts are this round's parts of an SKU, all its lines together.
func (o *Order) claimedParts(sku string) []event.HoldPart {
	sc := o.scratch
	sc.demands = o.listDemands(sc.demands[:0], sku)
	n := 0
	for _, d := range sc.demands {
		n += len(d.Parts)
	}
	parts := sc.heldParts.Make(n)[:0]
	for _, d := range sc.demands {
		for i := range d.Parts {
			p := &d.Parts[i]
			parts = append(parts, event.HoldPart{Line: d.Line, Location: p.Location, Pool: p.Pool, Quantity: p.Quantity})
		}
	}
	return parts
}

// advanceRound continues after an answer. Round 1 waits for all; later rounds claim one by one, and all
// but the last stop at the first refusal.
func (o *Order) advanceRound(row string) {
	o.head.Pending--
	switch {
	case o.head.Round > 1 && o.head.Refused > 0 && o.head.Round < MaxRounds:
		o.stepTimer.Set(o.c, timerStep, o.c.LogTime())
	case o.head.Round > 1:
		o.claimNext(row)
	case o.head.Pending == 0:
		o.endRound()
	}
}

// endRound decides, or retries if a claim was refused and rounds are left or the attempt's policy
// is no longer kept.
func (o *Order) endRound() {
	if o.head.Refused > 0 && o.head.Round < MaxRounds || o.isPolicyDropped() {
		o.releaseClaims(resourceGranted)
		o.nextRound()
		return
	}
	o.decideAttempt(o.loadClaimed())
}

// endQueuedRound ends a round after the first. It is a timer, due at once, because such a
// round often ends when another order decides: a queue of orders must not become
// a chain of causes as long as the queue.
func (o *Allocation) endQueuedRound(c operators.Context, _ string) error {
	order, known := o.openOrder(c)
	if !known || order.head.State != Holding || order.head.Round < 2 || order.head.Pending > 0 {
		return nil
	}
	order.endRound()
	order.save()
	return nil
}

// releaseClaims releases this round's claims that are in one of the states.
func (o *Order) releaseClaims(states ...string) {
	for _, r := range o.listResources(nil, "") {
		if r.Round == o.head.Round && slices.Contains(states, r.State) {
			o.releaseClaim(r.Key, reasonReplan, nil)
		}
	}
}

// releaseClaim gives a claim of this round back, or parts of it.
func (o *Order) releaseClaim(row, reason string, parts []event.HoldPart) {
	e := &event.HoldReleased{
		Order: o.c.Key(), Attempt: o.head.Attempt, Round: o.head.Round,
		Resource: resourceOf(row), Reason: reason, Parts: parts,
	}
	if len(parts) > 0 {
		o.head.Releases++
		e.Number = o.head.Releases
	}
	if isStock(row) {
		o.ReleaseStock.Emit(o.c, e.Resource, e)
		return
	}
	o.ReleaseCapacity.Emit(o.c, e.Resource, e)
}

// forceDecision forces the decision with what has been granted so far.
func (o *Allocation) forceDecision(c operators.Context, _ string) error {
	order, known := o.openOrder(c)
	if !known || order.head.State == Decided {
		return nil
	}
	if order.head.State == Holding && order.isPolicyDropped() {
		order.releaseClaims(resourceGranted, resourceClaimed)
		order.setPlan(nil)
		order.head.State = Asking
	}
	if order.head.State == Asking || order.isPolicyDropped() {
		order.pinPolicy()
	}
	a := order.loadAttempt(0, false)
	a.timedOut = true
	if order.head.State != Holding {
		order.head.Round = 0
		a.clearParts()
	}
	order.decideAttempt(a)
	order.save()
	return nil
}

// An attempt uses the version of the policy that is in force in its group when all SKUs have
// answered, for all rounds. Recently replaced versions stay broadcast for this. If its version is
// dropped, the attempt chooses again under the current one.

// pinPolicy binds the attempt to the version in force.
func (o *Order) pinPolicy() *event.Policy {
	p := o.loadShared().policy
	o.head.Policy = p.Version
	return p
}

// attemptPolicy returns the attempt's version, or nil if it is no longer kept.
func (o *Order) attemptPolicy() *event.Policy {
	if p := o.loadShared().policy; p.Version == o.head.Policy || planted.Is("allocation: policy changes in an attempt") {
		return p
	}
	return policy.AllocationVersion(o.c, o.Policies, o.head.Policy)
}

func (o *Order) isPolicyDropped() bool {
	return o.attemptPolicy() == nil
}
