package badday

import (
	"cmp"

	"anabranch.dev/state"
)

// This file reckons when an order is behind schedule, by docs/reference/features/deadlines.md.

const (
	riskAccept  = "accept_overdue"
	riskShip    = "ship_overdue"
	riskReady   = "ready_overdue"
	riskCollect = "collect_overdue"
	riskSupply  = "supply_overdue"
	riskFailed  = "failed"
	riskExpired = "expired"
	riskHeld    = "held"
	riskPromise = "promise_passed"
)

type period struct{ from, until state.Time }

// concern is a risk that an order has or will have, unless something happens. The shop knows only a period in which it
// begins, since a decision is made at some time between its record's and when that is read.
type concern struct {
	risk     string
	location string
	begins   period
}

// noteConcerns records that the order's present concerns have lasted until now.
func (s *shop) noteConcerns(o *order) {
	for _, c := range s.listConcerns(o) {
		s.noteConcern(o, c)
	}
}

func (s *shop) noteConcern(o *order, c concern) {
	o.concerns[c] = period{cmp.Or(o.concerns[c].from, s.now), s.now}
}

func (s *shop) listConcerns(o *order) (list []concern) {
	for _, l := range o.listOpenGoods() {
		if o.isHeld {
			list = append(list, concern{risk: riskHeld, begins: o.heldFrom})
		}
		if !l.isOwed() {
			list = append(list, concern{risk: l.lack, begins: l.lackFrom})
			continue
		}
		if l.lack == "backordered" {
			halfway := func(decided state.Time) state.Time { return (max(decided, s.start+supplyAt) + o.promise) / 2 }
			list = append(list, concern{risk: riskSupply, begins: period{halfway(l.lackFrom.from), halfway(l.lackFrom.until)}})
		}
		if l.task == nil || !l.task.isReady {
			list = append(list, concern{risk: riskPromise, begins: period{o.promise, o.promise}})
		}
		if l.task != nil && !l.task.isRejected && !o.isHeld {
			list = append(list, s.listDeadlines(o, l, l.task)...)
		}
	}
	return list
}

func (s *shop) listDeadlines(o *order, l *line, t *task) (list []concern) {
	after := func(within state.Time) period { return period{t.since.from + within, t.since.until + within} }
	switch {
	case t.isCalled:
		return []concern{{riskCollect, t.location, after(s.deadlines.CollectWithin)}, {risk: riskExpired, begins: after(pickupWindow)}}
	case t.isReady || l.leftFrom != "": // a parcel to a store has two days
		return nil
	}

	risk, within := riskShip, s.deadlines.ShipWithin
	if o.goesToStore() { // the decision's own dates hold, which are hours away
		within = 0
	} else if o.pickup != nil {
		risk, within = riskReady, s.deadlines.ReadyWithin
	}
	if closed := s.closedAt[t.location]; closed != 0 {
		// The store can no longer keep the promise. The order learns of that at its next deadline.
		learns := s.findDue(o, t.since.until, within)
		return []concern{{risk, t.location, period{closed, learns}}}
	}
	due := period{s.findDue(o, t.since.from, within), s.findDue(o, t.since.until+skew, within)}
	if !t.isAccepted && s.deadlines.AcceptWithin > 0 {
		accept := after(s.deadlines.AcceptWithin)
		if accept.until+skew >= due.from { // the deadline for the last step may take its place
			accept.until += state.Day
		}
		list = append(list, concern{riskAccept, t.location, accept})
	}
	return append(list, concern{risk, t.location, due})
}

// findDue returns when the last step of a task is due: after the policy's time, or early enough for the promise.
func (s *shop) findDue(o *order, since, within state.Time) state.Time {
	due := since + state.Day
	if within > 0 {
		due = since + within
	}
	if left := o.promise - since; left > 0 {
		due = min(due, o.promise-min(left/4, s.deadlines.Lead)-min(left/8, s.deadlines.Grace))
	}
	return due
}
