// Package tracecontext reads W3C Trace Context, and packs it into the one string that an event and its causes store:
//
//	traceparent (55 bytes, version 00) [ "," tracestate ]
//
// The empty string means no trace. Feature levels below feature.TraceStates store only the traceparent.
//
// Start at [Parse].
package tracecontext

import (
	"context"
	"strings"
)

// Header names, in HTTP and in Kafka.
const (
	ParentHeader = "traceparent"
	StateHeader  = "tracestate"
)

// Positions in a traceparent: VERSION-TRACEID-SPANID-FLAGS, all in lowercase hexadecimal.
const (
	traceIDAt   = 3
	spanIDAt    = 36
	flagsAt     = 53
	parentBytes = 55
)

const (
	hexDigits = "0123456789abcdef"
	blanks    = " \t"
)

// Parse returns the packed form of two header values. As the standard requires, an invalid traceparent gives no trace,
// and an invalid tracestate is dropped.
func Parse(traceparent, tracestate string) string {
	parent := parseParent(strings.Trim(traceparent, blanks))
	if parent == "" || tracestate == "" {
		return parent
	}
	if state := parseState(tracestate); state != "" {
		return parent + "," + state
	}
	return parent
}

// parseParent returns a traceparent of version 00, or "".
func parseParent(s string) string {
	if len(s) < parentBytes || s[traceIDAt-1] != '-' || s[spanIDAt-1] != '-' || s[flagsAt-1] != '-' {
		return ""
	}
	version, flags := s[:traceIDAt-1], s[flagsAt:parentBytes]
	traceID, spanID := IDs(s)
	switch {
	case !isHex(version) || version == "ff" || !isID(traceID) || !isID(spanID) || !isHex(flags):
		return ""
	case version == "00" && len(s) == parentBytes:
		return s
	case version == "00" || len(s) > parentBytes && s[parentBytes] != '-':
		return ""
	case IsSampled(s): // a later version, of whose flags the standard keeps only this one
		return "00" + s[traceIDAt-1:flagsAt] + "01"
	}
	return "00" + s[traceIDAt-1:flagsAt] + "00"
}

func isHex(s string) bool {
	for i := range len(s) {
		if c := s[i]; (c < '0' || c > '9') && (c < 'a' || c > 'f') {
			return false
		}
	}
	return true
}

func isID(s string) bool { return isHex(s) && strings.TrimLeft(s, "0") != "" }

// Parent returns the traceparent of a packed trace.
func Parent(trace string) string { return trace[:min(len(trace), parentBytes)] }

// State returns the tracestate of a packed trace, or "".
func State(trace string) string { return trace[min(len(trace), parentBytes+1):] }

// IDs returns the hexadecimal ids of a trace and of the caller's span. The trace must not be empty.
func IDs(trace string) (traceID, spanID string) {
	return trace[traceIDAt : spanIDAt-1], trace[spanIDAt : flagsAt-1]
}

// IsSampled reports whether there is a trace, and the caller records it.
func IsSampled(trace string) bool {
	return len(trace) >= parentBytes && strings.IndexByte(hexDigits, trace[parentBytes-1])&1 == 1
}

// Prefer returns first, unless it is empty, or second is the same traceparent with a tracestate that first lacks.
func Prefer(first, second string) string {
	if first == "" || first == Parent(second) {
		return second
	}
	return first
}

type contextKey struct{}

// NewContext returns a context that carries a request's packed trace.
func NewContext(ctx context.Context, trace string) context.Context {
	return context.WithValue(ctx, contextKey{}, trace)
}

// FromContext returns the trace that [NewContext] has stored, or "".
func FromContext(ctx context.Context) string {
	trace, _ := ctx.Value(contextKey{}).(string)
	return trace
}
