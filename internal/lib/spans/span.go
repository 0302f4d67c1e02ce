// Package spans exports OpenTelemetry spans to a collector, over OTLP/HTTP.
//
// A span is reported when it has ended, as a child of the span of an event's sender. Reporting never blocks: spans that
// can't be queued or sent are dropped and counted. [Exporter.Run] sends them on its caller's goroutine.
//
// Start at [New] and [Exporter.Add].
package spans

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"time"

	commonpb "go.opentelemetry.io/proto/slim/otlp/common/v1"
	tracepb "go.opentelemetry.io/proto/slim/otlp/trace/v1"

	"anabranch.dev/internal/lib/tracecontext"
)

// Span is one finished step of an event or an output record. It must not contain anything that a sender has chosen,
// apart from the trace context, because ids and keys may identify a person.
type Span struct {
	Trace      string // as package tracecontext packs it; not empty
	Step       Step
	Type       string // of the event or record
	Start, End time.Time
	Failed     bool
	Attributes []Attribute
}

// Step says what a span covers.
type Step int

// The steps of an event, and of the records that it causes.
const (
	Submit  Step = iota // from the API to the reply, on the node that got the request
	Receive             // from a fetch of Kafka records until the leader has applied the event
	Commit              // from the proposal of a log entry until the leader has applied it
	Deliver             // the write of an output record to Kafka
)

var steps = [...]struct {
	name string
	kind tracepb.Span_SpanKind
}{
	Submit:  {"submit", tracepb.Span_SPAN_KIND_SERVER},
	Receive: {"receive", tracepb.Span_SPAN_KIND_CONSUMER},
	Commit:  {"commit", tracepb.Span_SPAN_KIND_INTERNAL},
	Deliver: {"deliver", tracepb.Span_SPAN_KIND_PRODUCER},
}

// Attribute is a named text or number.
type Attribute struct {
	key, text string
	number    int64
	isNumber  bool
}

// Text returns an attribute that is left out if its value is empty.
func Text(key, value string) Attribute { return Attribute{key: key, text: value} }

// Number returns a numeric attribute.
func Number(key string, value int64) Attribute {
	return Attribute{key: key, number: value, isNumber: true}
}

// encodeSpan gives a span a new id.
func encodeSpan(s *Span) (*tracepb.Span, error) {
	traceID, parentID := tracecontext.IDs(s.Trace)
	ids, err := hex.DecodeString(traceID + parentID)
	if err != nil {
		return nil, fmt.Errorf("trace context of a %s span: %w", steps[s.Step].name, err)
	}
	out := &tracepb.Span{
		TraceId: ids[:16], ParentSpanId: ids[16:], SpanId: make([]byte, 8), TraceState: tracecontext.State(s.Trace),
		Name: steps[s.Step].name + " " + s.Type, Kind: steps[s.Step].kind, Attributes: encodeAttributes(s.Attributes...),
		StartTimeUnixNano: uint64(s.Start.UnixNano()), EndTimeUnixNano: uint64(s.End.UnixNano()),
	}
	rand.Read(out.SpanId) // never fails
	if s.Failed {
		out.Status = &tracepb.Status{Code: tracepb.Status_STATUS_CODE_ERROR}
	}
	return out, nil
}

func encodeAttributes(attributes ...Attribute) (list []*commonpb.KeyValue) {
	for _, a := range attributes {
		value := &commonpb.AnyValue{}
		switch {
		case a.isNumber:
			value.Value = &commonpb.AnyValue_IntValue{IntValue: a.number}
		case a.text != "":
			value.Value = &commonpb.AnyValue_StringValue{StringValue: a.text}
		default:
			continue
		}
		list = append(list, &commonpb.KeyValue{Key: a.key, Value: value})
	}
	return list
}
