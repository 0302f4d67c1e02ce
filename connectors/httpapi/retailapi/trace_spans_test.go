package retailapi_test

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/otlp"
)

// listSpans returns "NAME on NODE" for each span of a numbered trace.
func listSpans(r *otlp.Recorder, trace int) (list []string) {
	for _, s := range r.Spans() {
		if hex.EncodeToString(s.TraceId) == makeTraceID(trace) {
			list = append(list, s.Name+" on "+s.FindText("service.instance.id"))
		}
	}
	return list
}

func TestSpansOfACluster(t *testing.T) {
	recorder := otlp.StartRecorder(t)
	s := openTracedShop(t, 3, 1, recorder.Endpoint)
	leader := s.Cluster.Leader(0)
	s.Node = (slices.Index(s.Cluster.Nodes, leader) + 1) % 3 // so that requests are forwarded
	receiver := s.Cluster.Nodes[s.Node]

	s.placeOrder("HUSH-1", makeHeaders(1)...)
	s.produceSale(makeOrderEvent("HUSH-2"), makeHeaders(2)...)
	s.produceSale("{'source':'HUSH','id':'HUSH-3','type':'HUSH'}", makeHeaders(3)...)
	unsampled := strings.TrimSuffix(makeParent(4), "1") + "0"
	s.placeOrder("HUSH-4", "traceparent", unsampled)
	// This endpoint makes its event itself, and not with the decoder.
	s.request("POST /v1/epcis/capture", "{'type':'EPCISDocument','epcisBody':{'eventList':[]}}", makeHeaders(5)...)
	s.wantTrace("allocation.decided", `"HUSH-1"`, makeParent(1), "shop=7")
	s.wantTrace("allocation.decided", `"HUSH-2"`, makeParent(2), "shop=7")
	s.wantTrace("message.dead_lettered", `"HUSH-3"`, makeParent(3), "shop=7")
	s.wantTrace("allocation.decided", `"HUSH-4"`, unsampled, "")

	// A node sends its last spans when it stops. Applying the log again must add none.
	s.Stop()
	s.StartNodes()
	s.AwaitDecisions()
	s.Stop()

	for trace, names := range map[int][]string{
		1: {"submit order.placed", "commit order.placed", "deliver allocation.decided"},
		2: {"receive order.placed", "commit order.placed", "deliver allocation.decided"},
		3: {"receive unknown", "commit unknown", "deliver message.dead_lettered"},
		5: {"submit epcis.job", "commit epcis.job"},
	} {
		all := listSpans(recorder, trace)
		for _, name := range names {
			node := leader.ID
			if strings.HasPrefix(name, "submit") {
				node = receiver.ID
			}
			got := slices.DeleteFunc(slices.Clone(all), func(s string) bool { return !strings.HasPrefix(s, name+" ") })
			if want := []string{name + " on " + node}; !slices.Equal(got, want) {
				t.Errorf("trace %d has the spans %q; want %q once", trace, all, want)
			}
		}
	}
	if got := listSpans(recorder, 4); len(got) > 0 {
		t.Errorf("an unsampled trace has the spans %q", got)
	}
	for _, span := range recorder.Spans() {
		isTimed := 0 < span.StartTimeUnixNano && span.StartTimeUnixNano <= span.EndTimeUnixNano
		if text := fmt.Sprint(span.Span); strings.Contains(text, "HUSH") || !isTimed ||
			hex.EncodeToString(span.ParentSpanId) != callerSpan {
			t.Errorf("span %s; want a child of the caller's span, with a duration and no text of the event", text)
		}
	}
}
