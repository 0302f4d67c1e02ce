package order

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
)

// Ids of the order's timers, of which there is one each.
const (
	timerOrder   = "order"
	timerStep    = "step"
	timerExpiry  = "expiry"
	timerPromise = "promise"
)

// saga takes an attempt from its questions (ask.go) through its rounds of claims to its decision.
type saga struct {
	*call
	notifier  *notifier
	requester *requester
	planner   *planner
	decision  *decision

	Resume     operators.Out[Resumed]
	orderTimer operators.Timer
	steps      *operators.Steps

	// Memory that calls reuse.
	demands     []*orderrow.Demand
	explainer   explanation.Writer
	firstMemory firstCall
	texts       operators.TextSlab
}

// measureCapacity follows the answers of the SKUs. It asks each place that has stock and a daily
// limit how many parcels it has left. If there is no such place, the round starts at once.
//
// The simple way is to load the attempt here to find those places, and again for the round. But loading
// assesses every place, and most orders meet no limit. So one load serves both. It counts goods as a round does:
// only those that are free. It counts parcels hopefully, because a day that other orders have claimed but not
// decided is still worth asking. If no capacity is to be asked, no limited place can serve the order, so the
// choice does not depend on how parcels were counted.
func (sg *saga) measureCapacity() {
	a := sg.planner.loadUnderPolicy(sg.planner.pinPolicy(), slotInForce, sourcing.Undecided{Parcels: true})
	if a.market.IsTrimmed && sg.level >= feature.PlaceSearch {
		sg.rows.OpenSearch()
		sg.beginSearch()
		return
	}
	if keys := a.market.ListCapacities(); len(keys) > 0 {
		sg.askCapacities(keys)
		return
	}
	sg.startRound(a)
}

func (sg *saga) askCapacities(keys []string) {
	sg.head.BecomeMeasuring(len(keys))
	for _, key := range keys {
		row := orderrow.KindCapacity + key
		sg.rows.SetResource(&orderrow.Resource{Key: row, State: orderrow.ResourceAsked})
		sg.requester.requestAvailability(row, event.AvailabilityRequested{Order: sg.c.Key(), Attempt: sg.head.Attempt, Resource: key})
	}
}

// nextRound starts a round with the latest answers. If the attempt's policy is no longer kept, it
// first measures capacities again under the current one.
func (sg *saga) nextRound() {
	if sg.rows.Search != nil {
		sg.searchAgain()
		return
	}
	if sg.planner.isPolicyDropped() {
		sg.head.BecomeAsking()
		sg.measureCapacity()
		return
	}
	sg.startRound(sg.planner.loadAttempt(slotInForce, countFree))
}

// startRound chooses a plan and claims it, or decides at once if there is nothing to claim. If
// undecided holds of other orders would fill more, it queues behind them.
func (sg *saga) startRound(a *attempt) {
	result := a.choosePlan()
	if result.Best.Filled < a.market.Wanted || a.market.NeedsLastRanked { // a place that is full today may do better
		if keys := sg.listLaterCapacities(a); len(keys) > 0 {
			sg.askCapacities(keys)
			return
		}
	}
	sg.claimPlan(a, result)
}

// comparesShadow reports whether the next round is the one that a shadow policy is compared with.
func (sg *saga) comparesShadow() bool {
	return sg.head.Round == 0 && sg.head.ReadAttempt().Purpose == orderrow.ToSource && !sg.head.IsReservation()
}

// claimPlan is startRound once the plan is chosen.
func (sg *saga) claimPlan(a *attempt, result *sourcing.Choice) {
	if result.Best.Filled < a.market.Wanted && a.mayReadmit() {
		sg.head.ReadmitPlaces()
		sg.nextRound()
		return
	}
	if result.Best.Filled < a.market.Wanted && sg.head.ReadAttempt().MayPostpone {
		sg.postponeAttempt()
		return
	}
	comparesShadow := sg.comparesShadow()
	sg.head.Round++
	if result.Best.Filled < a.market.Wanted {
		b := sg.planner.loadAttempt(slotHopeful, countUndecided)
		if more := b.choosePlan(); more.Best.Filled > result.Best.Filled {
			a, result = b, more
			sg.head.Round = max(2, sg.head.Round)
		}
	}
	sg.rows.SetPlan(a.explainPlan(&sg.explainer, result))
	assigned := a.assignParts(result)
	none := assigned == 0 || a.mustFail()
	if none {
		a.clearParts()
	}
	if comparesShadow {
		sg.planner.compareShadow(a)
	}
	if none {
		sg.decision.decideAttempt(a)
		return
	}
	claims := a.storeClaims()
	if claims == 0 { // the plan needs only held units
		sg.decision.decideAttempt(a)
		return
	}
	sg.head.BecomeHolding()
	if sg.head.Round > 1 {
		sg.claimNext("")
		return
	}
	if sg.first != nil {
		sg.first.claiming = a
	}
	for _, row := range a.claimedRows() {
		sg.requester.sendClaim(row, a)
		sg.head.Pending++
	}
}

// listLaterCapacities returns the next day's capacity of each stocked place that is full, unless that has been asked.
func (sg *saga) listLaterCapacities(a *attempt) (keys []string) {
	for i := range a.market.Places {
		p := &a.market.Places[i]
		if p.Why != sourcing.WhyCapacity || !a.market.HasStock(i) {
			continue
		}
		if !sg.rows.HasAskedCapacity(p.Capacity) {
			keys = append(keys, p.Capacity)
		}
	}
	return keys
}

// claimNext sends the next claim at or after a resource key, or ends the round if none is left. All
// orders claim in the order of these keys, so no two can wait for each other.
func (sg *saga) claimNext(from string) {
	next := sg.claimFrom(from)
	if next == "" {
		sg.steps.Set(sg.c, timerStep, sg.c.LogTime())
		return
	}
	sg.head.Pending = 1
	sg.requester.sendClaim(next, nil)
}

// claimFrom returns the first key at or after from with an open claim of this round, or "".
func (sg *saga) claimFrom(from string) (key string) {
	sg.rows.ScanResources(from, func(r *orderrow.Resource) bool {
		if r.IsClaimed(&sg.head) {
			key = r.Key
		}
		return key == ""
	})
	return key
}

// applyHoldAnswer records a grant or refusal.
func (sg *saga) applyHoldAnswer(row string, e *event.HoldAnswered) bool {
	if sg.head.Phase != orderrow.Holding || sg.head.Attempt != e.Attempt || sg.head.Round != e.Round {
		sg.requester.answerStaleGrant(e, row)
		return false
	}
	res := sg.rows.EditResource(row)
	if res == nil || res.State != orderrow.ResourceClaimed || res.Round != e.Round {
		return false
	}
	res.State = orderrow.ResourceGranted
	if !e.Granted {
		res.State, res.Places = orderrow.ResourceRefused, e.Places
		sg.head.Refused++
	}
	sg.rows.SetResource(res)
	sg.advanceRound(row)
	return true
}

// advanceRound continues after an answer. Round 1 waits for all; later rounds claim one by one, and all
// but the last stop at the first refusal.
func (sg *saga) advanceRound(row string) {
	sg.head.Pending--
	switch {
	case sg.head.Round > 1 && sg.head.Refused > 0 && sg.head.Round < sg.limits().rounds:
		sg.steps.Set(sg.c, timerStep, sg.c.LogTime())
	case sg.head.Round > 1:
		sg.claimNext(row)
	case sg.head.Pending == 0:
		sg.endRound()
	}
}

// endRound decides, or retries if a claim was refused and rounds are left or the attempt's policy
// is no longer kept.
func (sg *saga) endRound() {
	if sg.head.Refused > 0 && sg.head.Round < sg.limits().rounds || sg.planner.isPolicyDropped() {
		sg.requester.releaseClaims(orderrow.ResourceGranted)
		sg.nextRound()
		return
	}
	sg.decision.decideAttempt(sg.loadClaimed())
}

// loadClaimed returns the attempt once all claims are answered. If this call sent the claims, it
// reuses what was loaded then, unless the claims have changed it: they can change a place's
// capacity, and which of more than [sourcing.MaxPlaces] places are kept.
func (sg *saga) loadClaimed() *attempt {
	if sg.first != nil && sg.head.Round == 1 && !sg.rows.IsLarge {
		if a := sg.first.claiming; len(a.market.Places) < sourcing.MaxPlaces && !a.market.AnyLimited {
			return a
		}
	}
	return sg.planner.loadAttempt(slotInForce, countFree)
}

// continueAttempt ends the wait of a delayed order, the pause of a search, or a round after the first. Such a round often ends because another order has
// decided. It runs from a timer that is due at once, since a long queue of orders that wake each
// other by message would exceed the core's limit on the depth of messages.
func (o *Allocation) continueAttempt(c operators.Context, _ string) (operators.Progress, error) {
	order, known := o.openOrder(c)
	switch {
	case !known || order.head.Pending > 0:
		return operators.Done(), nil
	case order.head.IsPostponed():
		order.saga.resumeAttempt()
	case order.head.Phase == orderrow.Asking && order.rows.Search != nil:
		order.saga.resumeSearch()
	case order.head.Phase == orderrow.Holding && order.head.Round >= 2:
		order.saga.endRound()
	default:
		return operators.Done(), nil
	}
	order.save()
	return operators.Done(), nil // the saga schedules its next step itself, often only after a response
}

// forceDecision handles the order's timeout.
func (o *Allocation) forceDecision(c operators.Context, _ string) error {
	order, known := o.openOrder(c)
	switch {
	case !known || order.head.IsDecided() || order.head.IsPostponed():
		return nil
	case order.head.Phase == orderrow.Taking:
		order.handover.endHandover(&event.HandedOver{Because: "has not answered in time"})
	default:
		order.saga.decideNow()
	}
	order.save()
	return nil
}

// decideNow decides with what has been granted so far.
func (sg *saga) decideNow() {
	if sg.head.Phase == orderrow.Holding && sg.planner.isPolicyDropped() {
		sg.requester.releaseClaims(orderrow.ResourceGranted, orderrow.ResourceClaimed)
		sg.rows.SetPlan(nil)
		sg.head.BecomeAsking()
	}
	if sg.head.Phase == orderrow.Asking || sg.planner.isPolicyDropped() {
		sg.planner.pinPolicy()
	}
	a := sg.planner.loadAttempt(slotInForce, countFree)
	a.timedOut = true
	if sg.head.Phase != orderrow.Holding {
		sg.head.Round = 0
		a.clearParts()
	}
	sg.decision.decideAttempt(a)
}
