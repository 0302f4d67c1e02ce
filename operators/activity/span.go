package activity

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// SpanPatience is how long to wait by log time for events of a stream that is replayed.
const SpanPatience = 30 * state.Second

// Span is a stretch of time in which something went on.
//
// The stretches are the same whatever order events come in, as long as none is over
// before the last has come. A stretch is over when the event clock has passed its pause;
// where that clock was ahead of the events from the start, because a stream is replayed,
// when none has come for a while of log time. See [Span.Wait].
type Span struct {
	From  state.Time `v:"from"`
	Until state.Time `v:"until"`
	Count int64      `v:"count"` // events
	Kind  string     `v:"kind"`  // what it began with
	Told  bool       `v:"told"`  // that it has begun
	Heard state.Time `v:"heard"` // log time of the event that came last
}

// AddSpan returns sorted spans with s among them. Those with no more than pause between
// them become one, whose place in the result is at.
func AddSpan(spans []Span, s Span, pause state.Time) (all []Span, at int) {
	all = make([]Span, 0, len(spans)+1)
	for _, o := range spans {
		if o.Until+pause < s.From || s.Until+pause < o.From {
			all = append(all, o)
			continue
		}
		s = joinSpans(o, s)
	}
	at, _ = slices.BinarySearchFunc(all, s, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	return slices.Insert(all, at, s), at
}

func joinSpans(a, b Span) Span {
	kind := a.Kind
	if cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.Kind, b.Kind)) > 0 {
		kind = b.Kind
	}
	return Span{From: min(a.From, b.From), Until: max(a.Until, b.Until), Count: a.Count + b.Count,
		Kind: kind, Told: a.Told || b.Told, Heard: max(a.Heard, b.Heard)}
}

// Wait is how long it takes at least until the span is over; it is, at 0.
func (s *Span) Wait(c operators.Context, pause state.Time) state.Time {
	return SpanWait(c, s.Until, s.Heard, pause)
}

// spanRecheck is when to look again at an event clock that is behind. It may stand still.
const spanRecheck = 5 * state.Second

// SpanWait is how long it takes at least until nothing more can belong to what was until
// last, and was heard of at log time heard.
func SpanWait(c operators.Context, last, heard, pause state.Time) state.Time {
	wait := max(0, heard+SpanPatience-c.LogTime())
	if behind := last + pause + 1 - c.Watermark(); behind > 0 {
		wait = max(wait, behind, spanRecheck)
	}
	return wait
}

// SplitEndedSpans takes the spans that are over out of sorted spans, and says how long to wait
// for the next, 0 for none.
func SplitEndedSpans(c operators.Context, spans []Span, pause state.Time) (over, left []Span, wait state.Time) {
	for _, s := range spans {
		w := s.Wait(c, pause)
		if w == 0 {
			over = append(over, s)
			continue
		}
		left = append(left, s)
		if wait == 0 || w < wait {
			wait = w
		}
	}
	return over, left, wait
}
