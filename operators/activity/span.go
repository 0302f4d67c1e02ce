package activity

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Span is a session window: a run of events with no gap longer than a given pause.
//
// Spans do not depend on the order of events, as long as none ends before its last event
// arrives. One ends when the watermark has passed its pause and no event has come for
// [SpanGrace]; the second condition covers replays, where the watermark is ahead from the
// start.
type Span struct {
	From      state.Time `v:"from"`
	Until     state.Time `v:"until"`
	Count     int64      `v:"count"` // events
	Kind      string     `v:"kind"`  // of the first event
	Announced bool       `v:"told"`  // its start was emitted
	Heard     state.Time `v:"heard"` // log time of the last arrival
}

// SpanGrace is how long, in log time, a span waits for more events of a replayed stream.
const SpanGrace = 30 * state.Second

// AddSpan returns a copy of sorted spans with s merged in, and the index of the span that
// holds it.
func AddSpan(spans []Span, s Span, pause state.Time) (all []Span, at int) {
	all = make([]Span, 0, len(spans)+1)
	for _, o := range spans {
		switch {
		case o.Until+pause < s.From:
			all, at = append(all, o), at+1
		case s.Until+pause < o.From:
			all = append(all, o)
		default:
			s = joinSpans(o, s)
		}
	}
	if at == len(all) {
		return append(all, s), at
	}
	return slices.Insert(all, at, s), at
}

func joinSpans(a, b Span) Span {
	kind := a.Kind
	if b.From < a.From || b.From == a.From && b.Kind < a.Kind {
		kind = b.Kind
	}
	return Span{From: min(a.From, b.From), Until: max(a.Until, b.Until), Count: a.Count + b.Count,
		Kind: kind, Announced: a.Announced || b.Announced, Heard: max(a.Heard, b.Heard)}
}

// spanRecheck is the shortest wait for a lagging watermark, which may be stalled.
const spanRecheck = 5 * state.Second

// SpanWait returns the least time until a span can end, or 0 if it has. last is the event time
// of its end, heard the log time of its last arrival.
func SpanWait(c operators.Context, last, heard, pause state.Time) state.Time {
	wait := max(0, heard+SpanGrace-c.LogTime())
	if behind := last + pause + 1 - c.Watermark(); behind > 0 {
		wait = max(wait, behind, spanRecheck)
	}
	return wait
}

// splitEndedSpans separates ended from open spans, and returns the shortest wait of the open
// ones, or 0.
func splitEndedSpans(c operators.Context, spans []Span, pause state.Time) (over, left []Span, wait state.Time) {
	for i, s := range spans {
		switch w := SpanWait(c, s.Until, s.Heard, pause); {
		case w == 0:
			over = append(over, s)
		case over == nil:
			left, wait = spans[:i+1:i+1], ShorterWait(wait, w)
		default:
			left, wait = append(left, s), ShorterWait(wait, w)
		}
	}
	return over, left, wait
}

// ShorterWait returns the shorter of two waits, where 0 means none.
func ShorterWait(a, b state.Time) state.Time {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}
