package wire

import (
	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/tracecontext"
)

// Header names of W3C Trace Context, and of CloudEvents' extension for it.
const (
	headerTrace           = tracecontext.ParentHeader
	headerTraceState      = tracecontext.StateHeader
	headerEventTrace      = "ce_" + headerTrace
	headerEventTraceState = "ce_" + headerTraceState
)

// ReadTrace returns the trace context in a record's headers, in the form of [operators.Event.Trace], or "". The
// record's context takes precedence over the event's. Of a repeated header the last counts, as is usual in Kafka.
func ReadTrace(list []connectors.Header) string {
	var parent, state, eventParent, eventState string
	for _, h := range list {
		switch respellHeader(h.Key) {
		case headerTrace:
			parent = tracecontext.Prefer(tracecontext.Parse(string(h.Value), ""), parent)
		case headerTraceState:
			state = string(h.Value)
		case headerEventTrace:
			eventParent = string(h.Value)
		case headerEventTraceState:
			eventState = string(h.Value)
		}
	}
	return tracecontext.Prefer(tracecontext.Parse(parent, state), tracecontext.Parse(eventParent, eventState))
}

// readStructuredTrace falls back on the trace context inside a structured CloudEvent.
func (tx *txn) readStructuredTrace() {
	if parent := tx.uncheckedField(headerTrace, nil); len(parent) > 0 {
		inside := tracecontext.Parse(string(parent), string(tx.uncheckedField(headerTraceState, nil)))
		tx.headers.trace = tracecontext.Prefer(tx.headers.trace, inside)
	}
}
