package order

import (
	"slices"

	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
)

// Ids of the order's timers, of which there is one each.
const (
	timerOrder   = "order"
	timerStep    = "step"
	timerExpiry  = "expiry"
	timerParked  = "parked"
	timerPromise = "promise"
)

// measureCapacity follows the answers of the SKUs. It asks each place that has stock and a daily
// limit how many parcels it has left. If there is no such place, the round starts at once.
//
// The simple way is to load the attempt here to find those places, and again for the round. But loading
// assesses every place, and most orders meet no limit. So one load serves both. It counts goods as a round does:
// only those that are free. It counts parcels hopefully, because a day that other orders have claimed but not
// decided is still worth asking. If no capacity is to be asked, no limited place can serve the order, so the
// choice does not depend on how parcels were counted.
func (o *Order) measureCapacity() {
	a := o.loadUnderPolicy(o.pinPolicy(), 0, sourcing.Undecided{Parcels: true})
	if keys := a.market.ListCapacities(); len(keys) > 0 {
		o.askCapacities(keys)
		return
	}
	o.startRound(a)
}

func (o *Order) askCapacities(keys []string) {
	o.head.State, o.head.Pending = Measuring, int64(len(keys))
	for _, key := range keys {
		row := kindCapacity + key
		o.setResource(&Resource{Key: row, State: resourceAsked})
		o.requestAvailability(o.AskCapacity, row, event.AvailabilityRequested{Order: o.c.Key(), Attempt: o.head.Attempt, Resource: key})
	}
}

// nextRound starts a round with the latest answers. If the attempt's policy is no longer kept, it
// first measures capacities again under the current one.
func (o *Order) nextRound() {
	if o.isPolicyDropped() {
		o.head.State = Asking
		o.measureCapacity()
		return
	}
	o.startRound(o.loadAttempt(0, countFree))
}

// startRound chooses a plan and claims it, or decides at once if there is nothing to claim. If
// undecided holds of other orders would fill more, it queues behind them.
func (o *Order) startRound(a *attempt) {
	result := a.choosePlan()
	if result.Best.Filled < a.market.Wanted || a.market.NeedsLowScore { // a place that is full today may do better
		if keys := o.listLaterCapacities(a); len(keys) > 0 {
			o.askCapacities(keys)
			return
		}
	}
	first := o.head.Round == 0
	o.head.Round++
	o.head.Refused, o.head.Pending = 0, 0
	if result.Best.Filled < a.market.Wanted {
		b := o.loadAttempt(1, countUndecided)
		if more := b.choosePlan(); more.Best.Filled > result.Best.Filled {
			a, result = b, more
			o.head.Round = max(2, o.head.Round)
		}
	}
	o.setPlan(a.explainPlan(&o.scratch.explainer, result))
	none := a.assignParts(result) == 0 || a.mustFail()
	if none {
		a.clearParts()
	}
	if first && !a.extras.Held && !o.head.isReservation() {
		a.compareShadow()
	}
	if none {
		o.decideAttempt(a)
		return
	}
	claims := a.storeClaims()
	if claims == 0 { // the plan needs only held units
		o.decideAttempt(a)
		return
	}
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

// listLaterCapacities returns the next day's capacity of each stocked place that is full, unless that has been asked.
func (o *Order) listLaterCapacities(a *attempt) (keys []string) {
	for i := range a.market.Places {
		p := &a.market.Places[i]
		if p.Why != sourcing.WhyCapacity || !a.market.HasStock(i) {
			continue
		}
		if _, asked := o.readResource(kindCapacity + p.Capacity); !asked {
			keys = append(keys, p.Capacity)
		}
	}
	return keys
}

// storeClaims writes the round's parts into the demands and marks their resources as claimed. An only
// claim is final: no other can be refused, so its grant needs no confirmation. It returns how many there are.
func (a *attempt) storeClaims() (claims int) {
	for i := range a.skus {
		if a.skus[i].hasParts() {
			claims++
		}
	}
	places := a.usedPlaces()
	for _, k := range places {
		if a.market.Places[k].Capacity != "" {
			claims++
		}
	}
	for i := range a.skus {
		s := &a.skus[i]
		for j := range s.lines {
			a.o.setDemand(&s.lines[j])
		}
		if s.hasParts() {
			a.markClaimed(a.o.editResource(s.resource.Key), claims == 1)
		}
	}
	for _, k := range places {
		if key := a.market.Places[k].Capacity; key != "" {
			r, _ := a.o.readResource(kindCapacity + key)
			a.markClaimed(&r, false)
		}
	}
	return claims
}

func (a *attempt) markClaimed(r *Resource, final bool) {
	if r.State != resourceGranted || !planted.Is("allocation: a claim given back counts in the next round") {
		r.State = resourceClaimed
	}
	r.Round, r.Final = a.head.Round, final
	a.o.setResource(r)
}

// claimedRows are the resources this round claims, in row order.
func (a *attempt) claimedRows() []string {
	sc := a.o.scratch
	sc.resources, sc.keys = a.o.listResources(sc.resources[:0], ""), sc.keys[:0]
	for _, r := range sc.resources {
		if r.isClaimed(a.head) {
			sc.keys = append(sc.keys, r.Key)
		}
	}
	return sc.keys
}

// claimNext sends the next claim at or after a resource key, or ends the round if none is left. All
// orders claim in the order of these keys, so no two can wait for each other.
func (o *Order) claimNext(from string) {
	next := o.claimFrom(from)
	if next == "" {
		o.stepTimer.Set(o.c, timerStep, o.c.LogTime())
		return
	}
	o.head.Pending = 1
	o.sendClaim(next, nil)
}

// claimFrom returns the first key at or after from with an open claim of this round, or "".
func (o *Order) claimFrom(from string) (key string) {
	o.resources.scan(itemKey{name: from}, func(r *Resource) bool {
		if r.isClaimed(&o.head) {
			key = r.Key
		}
		return key == ""
	})
	return key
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

// requestHold sends a claim to the resource with a row key.
func (o *Order) requestHold(out operators.Out[event.HoldRequested], row string, e event.HoldRequested) {
	if first := o.first; first != nil {
		if first.claim = e; askDirectly[event.HoldAnswered](o, out, row, &first.claim) {
			return
		}
	}
	out.Emit(o.c, e.Resource, new(e))
}

// applyHoldAnswer records a grant or refusal.
func (o *Order) applyHoldAnswer(row string, e *event.HoldAnswered) bool {
	if o.head.State != Holding || o.head.Attempt != e.Attempt || o.head.Round != e.Round {
		o.answerStaleGrant(e, row)
		return false
	}
	res := o.editResource(row)
	if res == nil || res.State != resourceClaimed || res.Round != e.Round {
		return false
	}
	res.State = resourceGranted
	if !e.Granted {
		res.State, res.Places = resourceRefused, e.Places
		o.head.Refused++
	}
	o.setResource(res)
	o.advanceRound(row)
	return true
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

// loadClaimed returns the attempt once all claims are answered. If this call sent the claims, it
// reuses what was loaded then, unless the claims have changed it: they can change a place's
// capacity, and which of more than [sourcing.MaxPlaces] places are kept.
func (o *Order) loadClaimed() *attempt {
	if o.first != nil && o.head.Round == 1 && !o.large {
		if a := o.first.claiming; len(a.market.Places) < sourcing.MaxPlaces && !a.market.AnyLimited {
			return a
		}
	}
	return o.loadAttempt(0, countFree)
}

// endQueuedRound ends a round after the first. Such a round often ends because another order has
// decided. It runs from a timer that is due at once, since a long queue of orders that wake each
// other by message would exceed the core's limit on the depth of messages.
func (o *Allocation) endQueuedRound(c operators.Context, _ string) error {
	order, known := o.openOrder(c)
	if !known || order.head.State != Holding || order.head.Round < 2 || order.head.Pending > 0 {
		return nil
	}
	order.endRound()
	order.save()
	return nil
}

// forceDecision handles the order's timeout: it decides with what has been granted so far.
func (o *Allocation) forceDecision(c operators.Context, _ string) error {
	order, known := o.openOrder(c)
	if !known || order.head.State == Decided {
		return nil
	}
	if order.head.State == Taking {
		order.endHandover(&event.HandedOver{Because: "has not answered in time"})
		order.save()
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
	a := order.loadAttempt(0, countFree)
	a.timedOut = true
	if order.head.State != Holding {
		order.head.Round = 0
		a.clearParts()
	}
	order.decideAttempt(a)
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
