package stream

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// JoinWindow says how long before and after a left event a right one may be, inclusive.
type JoinWindow struct {
	Before, After state.Time
	Grace         state.Time // as in [Windows]
}

// pairsPerCall keeps a call within its bound of effects. A timer continues with the rest.
//
// Limit (operators): Pairs of matching events that a stream join emits per handler call.
// Beyond (steps): A timer emits the remaining pairs.
const pairsPerCall = 256

// Join emits a result, unless it is nil, for each pair of events with one key within the window.
// It has the later of their times. Pairs that arrive in order are joined at once, others when the
// stage's clock reaches them.
func Join[L, R, J any, PL ptr[L], PR ptr[R]](left *Stream[L], right *Stream[R], name string, w JoinWindow, join func(*L, *R) *J) *Stream[J] {
	return LeftJoin[L, R, J, PL, PR](left, right, name, w, func(l *L, r *R) *J {
		if r == nil {
			return nil
		}
		return join(l, r)
	})
}

// LeftJoin is [Join], but also joins each left event that found no partner with nil, dated just
// after its window.
func LeftJoin[L, R, J any, PL ptr[L], PR ptr[R]](left *Stream[L], right *Stream[R], name string, w JoinWindow, join func(*L, *R) *J) *Stream[J] {
	if w.Before < 0 || w.After < 0 {
		topology.Faultf(left.builder, "stage %q: the join's window is negative", name)
	}
	out := addOrderedStage[J](left.builder, name, w.Grace)
	d := out.decl
	lefts := operators.Keeps[candidate[L]](d, "left", operators.MaxRows(maxRows))
	rights := operators.Keeps[candidate[R]](d, "right", operators.MaxRows(maxRows))
	l := &side[L, R]{own: lefts, other: rights, arrivals: declareArrivals(d), before: w.Before, after: w.After,
		emitPair: func(c operators.Context, l *L, r *R) { out.emitEvent(c, c.Key(), join(l, r)) }, emitsUnmatched: true}
	r := &side[R, L]{own: rights, other: lefts, arrivals: l.arrivals, before: w.After, after: w.Before,
		emitPair: func(c operators.Context, r *R, e *L) { l.emitPair(c, e, r) }}
	l.timer = operators.OnTimer(d, "left", operators.EventClock, l.resumeEvent)
	r.timer = operators.OnTimer(d, "right", operators.EventClock, r.resumeEvent)
	feedStage[L, PL](left, d, "left", l.addEvent)
	feedStage[R, PR](right, d, "right", r.addEvent)
	return out
}

// candidate is an event whose window is open. Of a pair, the second to arrive emits the result.
type candidate[E any] struct {
	timed[E]
	number  int64  // of arrival
	next    string // the other side's row to continue at; "" when done
	matched bool
}

func (e *candidate[E]) Visit(v state.Visitor) {
	e.timed.Visit(v)
	v.Int("number", &e.number)
	v.String("next", &e.next)
	v.Bool("matched", &e.matched)
}

// side is one half of a join. Each of its rows has a timer, for its next pair or its removal.
type side[E, O any] struct {
	own            operators.Table[candidate[E]]
	other          operators.Table[candidate[O]]
	arrivals       arrivals
	timer          operators.Timer
	before, after  state.Time
	emitPair       func(operators.Context, *E, *O)
	emitsUnmatched bool
}

func (s *side[E, O]) addEvent(c operators.Context, e *E) error {
	at := c.EventTime()
	if err := checkOpen(c, at); err != nil {
		return err
	}
	number, row := s.arrivals.holdEvent(c)
	s.emitPairs(c, row, candidate[E]{timed: timed[E]{at, *e}, number: number, next: formatKey(at - s.before)})
	return nil
}

func (s *side[E, O]) resumeEvent(c operators.Context, row string) error {
	e := s.own.Stored(c, row)
	if e.next != "" {
		s.emitPairs(c, row, *e)
		return nil
	}
	if s.emitsUnmatched && !e.matched {
		s.emitPair(c, &e.event, nil)
	}
	s.own.Delete(c, row)
	s.arrivals.releaseEvent(c)
	return nil
}

// emitPairs emits those of e's pairs that have the call's time, since results inherit it, and stores e.
func (s *side[E, O]) emitPairs(c operators.Context, row string, e candidate[E]) {
	var partners []string
	from, due := e.next, e.time+s.after+1
	e.next = ""
	s.other.ScanFrom(c, "", from, func(row string, p *candidate[O]) bool {
		switch {
		case p.time > e.time+s.after:
			return false
		case p.number > e.number:
		case p.time > c.EventTime() || len(partners) == pairsPerCall:
			e.next, due = row, max(e.time, p.time)
			return false
		default:
			partners = append(partners, row)
		}
		return true
	})
	for _, row := range partners {
		p, _ := s.other.Get(c, row)
		if !p.matched {
			p.matched = true
			s.other.Set(c, row, p)
		}
		e.matched = true
		s.emitPair(c, &e.event, &p.event)
	}
	s.own.Put(c, row, &e)
	setFinalTimer(c, s.timer, row, due)
}
