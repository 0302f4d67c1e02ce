// Package otlp receives spans in tests, on loopback. A [Recorder] keeps them for comparisons. A [Viewer] is a real
// program that is built on the OpenTelemetry Collector. Both end with the test.
//
// Start at [StartRecorder].
package otlp

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"

	collectorpb "go.opentelemetry.io/proto/slim/otlp/collector/trace/v1"
	commonpb "go.opentelemetry.io/proto/slim/otlp/common/v1"
	tracepb "go.opentelemetry.io/proto/slim/otlp/trace/v1"
	"google.golang.org/protobuf/proto"
)

// Span is a received span, with the attributes of its resource.
type Span struct {
	*tracepb.Span
	Resource []*commonpb.KeyValue
}

// FindText returns a text attribute of the span or its resource, or "".
func (s Span) FindText(key string) string {
	for _, a := range slices.Concat(s.Attributes, s.Resource) {
		if a.Key == key {
			return a.Value.GetStringValue()
		}
	}
	return ""
}

// Recorder is an OTLP/HTTP endpoint that accepts every span.
type Recorder struct {
	Endpoint string

	t     testing.TB
	mu    sync.Mutex // guards spans
	spans []Span
}

// StartRecorder serves until the test ends.
func StartRecorder(t testing.TB) *Recorder {
	r, mux := &Recorder{t: t}, http.NewServeMux()
	mux.HandleFunc("POST /v1/traces", r.recordSpans)
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	r.Endpoint = server.URL
	return r
}

func (r *Recorder) recordSpans(w http.ResponseWriter, q *http.Request) {
	var request collectorpb.ExportTraceServiceRequest
	body, err := io.ReadAll(q.Body)
	if err == nil {
		err = proto.Unmarshal(body, &request)
	}
	if err != nil {
		r.t.Errorf("read spans: %v", err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, resource := range request.ResourceSpans {
		for _, scope := range resource.ScopeSpans {
			for _, s := range scope.Spans {
				r.spans = append(r.spans, Span{s, resource.Resource.GetAttributes()})
			}
		}
	}
	w.Header().Set("Content-Type", "application/x-protobuf")
}

// Spans returns what has arrived so far.
func (r *Recorder) Spans() []Span {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.spans)
}
