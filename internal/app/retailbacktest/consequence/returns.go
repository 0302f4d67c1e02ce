package consequence

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/order/intake"
)

// A return that overtakes its shipment waits. In a trial it waits exactly as long as in history, whatever the trial
// has shipped. Otherwise the trial could book a return that history rejects, or reject one that history books.

// waitingReturn identifies a return that waits in history.
type waitingReturn struct {
	order string
	id    stepID
}

// noteReturn applies a return in history, and notes whether it waits.
func (r *Rules) noteReturn(c operators.Context, s *step, p *intake.Parked, apply func(*intake.Parked) error) error {
	parking := r.history.orders.Parking()
	if s.hasWaited = p.WaitsUntil != 0; s.hasWaited && r.hasBegun() {
		for _, t := range r.trials {
			t.retriedReturns.addNote(c.Key(), s)
		}
	}
	before := len(parking.ListWaitingReturns(c))
	err := apply(p)
	s.waits = err == nil && len(parking.ListWaitingReturns(c)) > before
	return err
}

// takeLastTry skips the notes of tries that the trial has missed, and reports whether the return still waits in
// history. first is the oldest note of the return, or nil.
func (t *trial) takeLastTry(c operators.Context, p *intake.Parked, first *step) (last *step, waits bool) {
	key := waitingReturn{c.Key(), identifyEvent(p)}
	isDue := func(s *step) bool { return s.id == key.id && s.at <= c.LogTime() }
	last = first
	if last != nil && p.WaitsUntil != 0 && !t.readOrder(c).isSame(last.before) {
		for last.waits && t.steps.findNote(c.Key(), isDue) != nil {
			last = t.steps.takeNote(c.Key(), isDue)
		}
	}
	switch {
	case last == nil:
	case last.waits:
		t.waitingReturns[key] = true
	default:
		delete(t.waitingReturns, key)
	}
	return last, t.waitingReturns[key]
}

// keepWaiting sets a return aside until history has tried it again.
func (t *trial) keepWaiting(c operators.Context, p *intake.Parked) error {
	if p.WaitsUntil <= c.LogTime() {
		p.WaitsUntil = 0
	}
	return t.orders.Parking().SetAside(c, p)
}

// hasRetriedReturn reports whether history has tried a waiting return again, and the trial has not.
func (t *trial) hasRetriedReturn(order string) bool {
	return t.steps.findNote(order, func(s *step) bool { return s.hasWaited }) != nil
}

// wakeReturns wakes the orders that have such a return at the end of an entry.
func (t *trial) wakeReturns() {
	t.retriedReturns.drainNotes(func(order string, newest *step) {
		if t.hasRetriedReturn(order) {
			t.wakeOrder(order, newest.at)
		}
	})
}
