package stream

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Table configures an operator that keeps one value for each key.
type Table struct {
	Grace    state.Time // as in [Windows]
	Lifetime state.Time // of a value since it last changed, in log time; 0 for ever
}

func declareValue[V any, P ptr[V]](s stage, t Table) operators.Table[V] {
	if t.Lifetime < 0 {
		topology.Faultf(s.builder, "stage %q: lifetime is negative", s.decl.Stage)
	}
	return operators.Keeps[V, P](s.decl, "value", operators.MaxRows(1), operators.Lifetime(t.Lifetime))
}

// sortEvents holds each event of s until the stage's clock reaches it, and then calls release. last
// says that the key has no further event of that time.
func sortEvents[E any, P ptr[E]](s *Stream[E], d *operators.Declaration, release func(c operators.Context, e *E, at state.Time, last bool)) {
	legacy := declareWaitingRows[E](d)
	due := operators.OnTimer(d, "release", operators.EventClock, func(c operators.Context, row string) error {
		queue := operators.EngineOf(c)
		if row != "" {
			e, at, last := legacy.takeEvent(c, row)
			release(c, e, at, last && !queue.HasTiedTimer())
			return nil
		}
		e := new(E)
		queue.ReadTimerEvent(P(e))
		release(c, e, c.EventTime(), !queue.HasTiedTimer())
		return nil
	})
	feedStage[E, P](s, d, "event", func(c operators.Context, e *E) error {
		if err := checkOpen(c, c.EventTime()); err != nil {
			return err
		}
		if !operators.EngineOf(c).EnqueueTimer(due.TimerPort, "", c.EventTime(), P(e)) {
			legacy.holdEvent(c, due, e)
		}
		return nil
	})
}

// Fold keeps a running aggregate for each key, adding events in the order of their times, and
// emits each new value. Events of equal time are added in order of arrival and give one result.
func Fold[E, A any, PE ptr[E], PA ptr[A]](s *Stream[E], name string, t Table, add func(A, *E) A) *Stream[A] {
	out := addOrderedStage[A](s.builder, name, t.Grace)
	values := declareValue[A, PA](out.stage, t)
	sortEvents[E, PE](s, out.decl, func(c operators.Context, e *E, _ state.Time, last bool) {
		value, _ := values.Get(c, "")
		value = add(value, e)
		values.Put(c, "", &value)
		if last {
			out.emitEvent(c, c.Key(), &value)
		}
	})
	return out
}

// JoinTable joins each event with its key's value at the event's time: the latest of updates up
// to then, and of equal ones the last to arrive. It drops events without a value, and nil results.
//
// Updates are never late, so that a table can be loaded from old records. One that comes behind
// the stage's clock affects only events that are still to be joined.
func JoinTable[E, V, R any, PE ptr[E], PV ptr[V]](s *Stream[E], updates *Stream[V], name string, t Table, join func(*E, *V) *R) *Stream[R] {
	return LeftJoinTable[E, V, R, PE, PV](s, updates, name, t, func(e *E, v *V) *R {
		if v == nil {
			return nil
		}
		return join(e, v)
	})
}

// LeftJoinTable is [JoinTable], but joins an event without a value with nil.
func LeftJoinTable[E, V, R any, PE ptr[E], PV ptr[V]](s *Stream[E], updates *Stream[V], name string, t Table, join func(*E, *V) *R) *Stream[R] {
	out := addOrderedStage[R](s.builder, name, t.Grace)
	values := declareValue[timed[V]](out.stage, t)
	pending := operators.Keeps[timed[V]](out.decl, "updates", operators.MaxRows(maxRows))
	due := operators.OnTimer(out.decl, "update", operators.EventClock, func(c operators.Context, row string) error {
		update := pending.Stored(c, row) // nil for all but the first of several updates with one time
		if old := values.Stored(c, ""); update != nil && (old == nil || old.time <= update.time) {
			values.Put(c, "", update)
		}
		pending.Delete(c, row)
		return nil
	})
	feedStage[V, PV](updates, out.decl, "update", func(c operators.Context, v *V) error {
		row := formatKey(c.EventTime())
		pending.Set(c, row, timed[V]{c.EventTime(), *v})
		setFinalTimer(c, due, row, c.EventTime())
		return nil
	})
	sortEvents[E, PE](s, out.decl, func(c operators.Context, e *E, at state.Time, _ bool) {
		v := values.Stored(c, "")
		if pending.Count(c) > 0 { // the timer of an update with the event's time may fire after this one
			v = cmp.Or(pending.Stored(c, formatKey(at)), v)
		}
		var value *V
		if v != nil {
			value = &v.event
		}
		out.emitEvent(c, c.Key(), join(e, value))
	})
	return out
}
