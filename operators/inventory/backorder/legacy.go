package backorder

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Below feature.FittingWakes lines have no terms, and are woken for the units of all shelves together.

// Ids of the supply timers that rescan all lines. The empty id resumes where the last call stopped.
const (
	timerRetry    = "retry"
	timerTomorrow = "tomorrow" // a place may send parcels again, or a rule may have gone
)

// stepRescanned is how many lines one call wakes.
const stepRescanned = 256

func (w *Waker) queueWithoutTerms(key string, e *event.BackorderRequested) {
	c := w.c
	b, waits := w.lines.Get(c, key)
	if e.Quantity == 0 {
		if waits {
			w.deleteLine(key, &b)
			return
		}
		w.SupplyTimer.Set(c, "", c.LogTime()) // it may have been woken for supply that the next can have
		return
	}
	if !waits {
		if _, told := w.woken.Get(c, key); told { // and could not use the supply today
			w.SupplyTimer.Set(c, timerTomorrow, c.LogTime()+state.Day)
		}
		b = Line{Order: e.Order, Line: e.Line, Number: w.assignTurn(key)}
		w.turns.Set(c, operators.RowNumber(b.Number), Turn{Backorder: key})
	}
	w.q.Units += e.Quantity - b.Quantity
	b.Quantity = e.Quantity
	w.lines.Set(c, key, b)
	w.SupplyTimer.Set(c, "", c.LogTime()) // supply may have come while the order was deciding
}

func (w *Waker) wakeForSupply(isReplan bool) {
	c := w.c
	if isReplan {
		if w.q.Retry <= c.LogTime() {
			w.beginPause()
			w.SupplyTimer.Set(c, timerRetry, w.q.Retry)
			w.storeBacklog()
		}
		return
	}
	w.q.Served, w.q.Pause, w.q.Retry = 0, 0, c.LogTime()+firstRetryPause
	w.SupplyTimer.Set(c, timerRetry, w.q.Retry) // for orders that return after others were woken
	if !operators.IsImport(c) {
		w.wakeInTurn()
		return
	}
	w.rewriteBacklog()
	w.SupplyTimer.Set(c, "", c.LogTime()) // the orders are live, so they are woken in a call of their own
}

func (w *Waker) rescanLines(timer string) {
	if timer != "" {
		w.q.Served = 0
	}
	w.wakeInTurn()
}

// wakeInTurn wakes lines until they use up the ATP.
func (w *Waker) wakeInTurn() {
	units := w.Stock.SumGroup("")
	var keys []string
	if units > 0 {
		w.turns.ScanFrom(w.c, "", operators.RowNumber(w.q.Served+1), func(_ string, t *Turn) bool {
			keys = append(keys, t.Backorder)
			return len(keys) < stepRescanned
		})
	}
	for _, key := range keys {
		if units <= 0 {
			break
		}
		b, _ := w.lines.Get(w.c, key)
		units -= b.Quantity
		w.q.Served = b.Number
		w.tellOrder(&b, Woken{Number: b.Number})
	}
	if units > 0 && len(keys) == stepRescanned {
		w.SupplyTimer.Set(w.c, "", w.c.LogTime())
	}
	w.rewriteBacklog()
}

// rewriteBacklog stores the backlog even if it is unchanged or empty, as the released levels do.
func (w *Waker) rewriteBacklog() {
	w.backlog.Set(w.c, "", w.q)
	w.stored = w.q
}
