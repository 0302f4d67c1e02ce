package backorder

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A review tries every stocked shelf for every line, so supply causes one only now and then.
const (
	// reviewDelay gives time to pass to what has kept a woken order from the units, such as a timeout.
	reviewDelay = state.Minute
	reviewPause = 15 * state.Minute // since the last began
)

// timerReview is the id of the supply timer from feature.FittingWakes on.
const timerReview = "review"

// scheduleReview has a review begin no later than at some time.
func (w *Waker) scheduleReview(by state.Time) { w.q.Review = min(cmp.Or(w.q.Review, by), by) }

func (w *Waker) scheduleReviewSoon() {
	now := w.c.LogTime()
	w.scheduleReview(max(now+reviewDelay, min(w.q.Reviewed, now)+reviewPause))
}

// setReviewTimer also sets a timer again that is overdue, since its call may have failed.
func (w *Waker) setReviewTimer() {
	if due := w.q.Review; due != 0 && (due != w.stored.Review || due <= w.c.LogTime()) {
		w.SupplyTimer.Set(w.c, timerReview, due)
	}
}

// beginReview never starts one again that is under way, or a long one would not come to its last shelves.
func (w *Waker) beginReview() {
	now := w.c.LogTime()
	if w.q.IsReviewing {
		w.q.Review = now + reviewDelay
		return
	}
	w.q.Supplies++ // the woken lines are in no queue, and must review the shelves when they return
	w.q.Review, w.q.Reviewed = 0, now
	if w.lines.HasRows(w.c) {
		w.q.Review, w.q.IsReviewing = now+state.Day, true
	}
}

// continueReview offers one shelf after the other, for the rest of the step.
func (w *Waker) continueReview() {
	shelves, next := w.Stock.ListStocked("", w.q.NextShelf)
	for i := range shelves {
		at := placeOf(&shelves[i])
		if w.isSpent() {
			next = at.Key()
			break
		}
		f, isOpen := w.renewOffer(at)
		if isOpen {
			w.advanceOffer(f)
		}
	}
	w.q.NextShelf, w.q.IsReviewing = next, next != ""
	if w.q.IsReviewing {
		w.tries = stepTries // reading the shelves was a step, even if none had an offer to make
	}
}

// reviewLine has the shelves offered to a line that it could take from. It goes through many in steps.
func (w *Waker) reviewLine(key string, b Line) {
	var shelves []event.Available
	next, t := "", cmp.Or(b.Terms, &event.BackorderTerms{})
	if t.NamedStore() != "" || w.Stock.SumGroup(t.LocationGroup) > 0 {
		shelves, next = w.Stock.ListStocked(t.NamedStore(), b.NextShelf)
	}
	for i := range shelves {
		s := &shelves[i]
		if i > 0 && w.Screen.IsSpent() {
			next = placeOf(s).Key()
			break
		}
		parcels := w.watchCapacity(s.Location, w.q.Supplies)
		if w.canTake(&b, s, parcels.fullDays) {
			f := w.loadOffer(placeOf(s))
			f.rewind(b.Number)
			w.scheduleOffer(f)
		}
	}
	// The order in which timers are set is stored, so this must precede [Waker.finish].
	w.LineSteps.Continue(w.c, operators.MoreIf(next != "", key))
	if next != b.NextShelf {
		b.NextShelf = next
		w.lines.Set(w.c, key, b)
	}
}

// ContinueLineReview takes the next step of a line that reviews the shelves. key is its row.
func (w *Waker) ContinueLineReview(c operators.Context, key string) {
	if b, waits := w.lines.Get(c, key); waits {
		w.begin(c)
		w.reviewLine(key, b)
		w.finish()
	}
}
