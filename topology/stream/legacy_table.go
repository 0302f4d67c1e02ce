package stream

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// waitingRows holds events below feature.Blocks, where timers carry none: each has a row, and a
// timer with the row's key as its id.
type waitingRows[E any] struct {
	table    operators.Table[timed[E]]
	arrivals arrivals
}

func declareWaitingRows[E any](d *operators.Declaration) waitingRows[E] {
	return waitingRows[E]{operators.Keeps[timed[E]](d, "waiting", operators.MaxRows(maxRows)), declareArrivals(d)}
}

func (w waitingRows[E]) holdEvent(c operators.Context, due operators.Timer, e *E) {
	_, row := w.arrivals.holdEvent(c)
	w.table.Set(c, row, timed[E]{c.EventTime(), *e})
	due.Set(c, row, c.EventTime())
}

// takeEvent also reports whether no further row has the event's time.
func (w waitingRows[E]) takeEvent(c operators.Context, row string) (e *E, at state.Time, last bool) {
	held := w.table.Stored(c, row)
	w.table.Delete(c, row)
	w.arrivals.releaseEvent(c)
	_, following := operators.Seek(c, w.table, formatKey(held.time), row)
	return &held.event, held.time, following == nil
}
