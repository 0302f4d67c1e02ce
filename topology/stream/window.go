package stream

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Windows are spans of event time that start at multiples of Advance since the Unix epoch.
type Windows struct {
	Size    state.Time
	Advance state.Time // below Size for hopping windows; 0 for tumbling ones
	Grace   state.Time // how long to wait beyond the cluster's lateness
}

// maxOverlap bounds the windows that one event is added to.
//
// Limit (operators): Windows that one event belongs to.
// Beyond (refusal): Building the topology fails.
const maxOverlap = 1024

// Windowed is the final aggregate of a key's events from Start until before End. For a session,
// End is the time of its last event.
type Windowed[A any] struct {
	Key        string
	Start, End state.Time
	Value      A
}

// Visit lists the fields of w.
func (w *Windowed[A]) Visit(v state.Visitor) {
	v.BeginStruct("window")
	v.String("key", &w.Key)
	v.Time("start", &w.Start)
	v.Time("end", &w.End)
	v.EndStruct()
	visitValue(v, "value", &w.Value)
}

// Aggregate emits one result for each key and window with events, dated at the window's last
// microsecond. add starts from the zero value and is called in order of arrival, which must not
// matter to it. An event is late, and counts nowhere, if any of its windows has closed.
func Aggregate[E, A any, PE ptr[E], PA ptr[A]](s *Stream[E], name string, w Windows, add func(A, *E) A) *Stream[Windowed[A]] {
	w.Advance = cmp.Or(w.Advance, w.Size)
	if w.Advance <= 0 || w.Advance > w.Size || w.Size/w.Advance > maxOverlap {
		topology.Faultf(s.builder, "stage %q: windows need a positive size, of 1 to %d times their advance", name, maxOverlap)
	}
	out := addOrderedStage[Windowed[A]](s.builder, name, w.Grace)
	open := operators.Keeps[Windowed[A]](out.decl, "windows", operators.MaxRows(maxRows))
	closing := operators.OnTimer(out.decl, "close", operators.EventClock, func(c operators.Context, row string) error {
		out.emitEvent(c, c.Key(), open.Stored(c, row))
		open.Delete(c, row)
		return nil
	})
	feedStage[E, PE](s, out.decl, "event", func(c operators.Context, e *E) error {
		at := c.EventTime()
		for start := roundDown(at, w.Advance); start+w.Size > at; start -= w.Advance {
			row, end := formatKey(start), start+w.Size
			if err := checkOpen(c, end-1); err != nil {
				return err
			}
			window, known := open.Get(c, row)
			if !known {
				window = Windowed[A]{Key: c.Key(), Start: start, End: end}
				setFinalTimer(c, closing, row, end-1)
			}
			window.Value = add(window.Value, e)
			open.Put(c, row, &window)
		}
		return nil
	})
	return out
}

func roundDown(t, step state.Time) state.Time { return t - (t%step+step)%step }

// Sessions are runs of a key's events that follow each other within Gap, inclusive.
type Sessions struct {
	Gap   state.Time
	Grace state.Time // as in [Windows]
}

// AggregateSessions is [Aggregate] for sessions, whose results are dated Gap after their last event.
// merge unites two sessions that an event has bridged.
func AggregateSessions[E, A any, PE ptr[E], PA ptr[A]](s *Stream[E], name string, w Sessions,
	add func(A, *E) A, merge func(earlier, later A) A) *Stream[Windowed[A]] {
	if w.Gap <= 0 {
		topology.Faultf(s.builder, "stage %q: sessions need a positive gap", name)
	}
	out := addOrderedStage[Windowed[A]](s.builder, name, w.Grace)
	o := &sessions[E, A]{gap: w.Gap, add: add, merge: merge, out: out}
	o.open = operators.Keeps[Windowed[A]](out.decl, "sessions", operators.MaxRows(maxRows))
	o.closing = operators.OnTimer(out.decl, "close", operators.EventClock, o.closeSession)
	feedStage[E, PE](s, out.decl, "event", o.addEvent)
	return out
}

type sessions[E, A any] struct {
	gap     state.Time
	add     func(A, *E) A
	merge   func(A, A) A
	out     *Stream[Windowed[A]]
	open    operators.Table[Windowed[A]]
	closing operators.Timer
}

// rowOf rounds a session's end, so that most events move neither its row nor its timer. No two
// sessions end within one gap.
func (o *sessions[E, A]) rowOf(end state.Time) string { return formatKey(roundDown(end, o.gap)) }

func (o *sessions[E, A]) addEvent(c operators.Context, e *E) error {
	at := c.EventTime()
	if err := checkOpen(c, at); err != nil {
		return err
	}
	if !o.extendOnlySession(c, e, at) {
		o.mergeSessions(c, e, at)
	}
	return nil
}

// extendOnlySession is the usual case of mergeSessions, without its scan.
func (o *sessions[E, A]) extendOnlySession(c operators.Context, e *E, at state.Time) bool {
	row := o.rowOf(at)
	s := o.open.Stored(c, row)
	if s == nil || o.open.Count(c) > 1 {
		return false
	}
	o.open.Put(c, row, &Windowed[A]{s.Key, min(s.Start, at), max(s.End, at), o.add(s.Value, e)})
	return true
}

// mergeSessions makes one session of an event and those within its gap.
func (o *sessions[E, A]) mergeSessions(c operators.Context, e *E, at state.Time) {
	session, rows := Windowed[A]{Key: c.Key(), Start: at, End: at}, []string(nil)
	o.open.ScanFrom(c, "", o.rowOf(at-o.gap), func(row string, s *Windowed[A]) bool {
		switch {
		case s.Start > at+o.gap:
			return false
		case s.End < at-o.gap:
			return true
		case rows == nil:
			session.Value = s.Value
		default:
			session.Value = o.merge(session.Value, s.Value)
		}
		session.Start, session.End, rows = min(session.Start, s.Start), max(session.End, s.End), append(rows, row)
		return true
	})
	session.Value = o.add(session.Value, e)
	row := o.rowOf(session.End)
	for _, old := range rows {
		if old != row {
			o.open.Delete(c, old)
			o.closing.Clear(c, old)
		}
	}
	if o.open.Stored(c, row) == nil {
		o.closing.Set(c, row, session.End+o.gap)
	}
	o.open.Put(c, row, &session)
}

func (o *sessions[E, A]) closeSession(c operators.Context, row string) error {
	s := o.open.Stored(c, row)
	if s.End+o.gap > c.EventTime() {
		o.closing.Set(c, row, s.End+o.gap)
		return nil
	}
	o.out.emitEvent(c, c.Key(), s)
	o.open.Delete(c, row)
	return nil
}
