package retailapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/lib/spans"
)

// tracedShop is a shop with stock, whose requests and records have trace headers.
type tracedShop struct {
	*indextest.Shop
	broker kafka.Config
}

// openTracedShop exports spans unless endpoint is empty.
func openTracedShop(t *testing.T, nodes, groups int, endpoint string) *tracedShop {
	s := &tracedShop{}
	s.Shop = openShop(t, nodes, func(cfg *assembly.Config) {
		cfg.Groups, s.broker = groups, cfg.Kafka
		cfg.Lateness = 100 * time.Millisecond // so that a timer is due soon
		if endpoint != "" {
			cfg.Tracing = &spans.Config{Endpoint: endpoint}
		}
	})
	s.SendEvent("stock.received", "'sku':'coat','location':'W','quantity':100,'document':'D'")
	return s
}

const callerSpan = "00f067aa0ba902b7"

func makeTraceID(n int) string { return fmt.Sprintf("4bf92f3577b34da6%016d", n) }

// makeParent returns the traceparent of a numbered, sampled trace.
func makeParent(n int) string { return "00-" + makeTraceID(n) + "-" + callerSpan + "-01" }

// makeHeaders returns the standard headers of a numbered trace.
func makeHeaders(n int) []string {
	return []string{"traceparent", makeParent(n), "tracestate", "shop=7"}
}

const coats = "'channel':'own_online','currency':'EUR','lines':[{'line':1,'sku':'coat','quantity':1,'unit_price':'9'}]"

// makeOrderEvent returns JSON with single quotes.
func makeOrderEvent(order string) string {
	return fmt.Sprintf("{'source':'shop','id':'%s','type':'order.placed','time':'%s','order':'%[1]s',%[3]s}",
		order, time.Now().Format(time.RFC3339), coats)
}

// request takes JSON with single quotes, and the names and values of headers. It must succeed.
func (s *tracedShop) request(route, body string, headers ...string) string {
	s.Helper()
	method, path, _ := strings.Cut(route, " ")
	r := httptest.NewRequest(method, path, strings.NewReader(strings.ReplaceAll(body, "'", `"`)))
	r.Header.Set("Authorization", "Bearer all")
	r.Header.Set("Content-Type", "application/json")
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Add(pair[0], pair[1])
	}
	w := httptest.NewRecorder()
	s.APIs[s.Node].ServeHTTP(w, r)
	if w.Code >= http.StatusMultipleChoices {
		s.Fatalf("%s %s = %d %s", route, body, w.Code, w.Body)
	}
	return w.Body.String()
}

func (s *tracedShop) placeOrder(order string, headers ...string) string {
	s.Helper()
	body := "{'order':'" + order + "','customer':[{'type':'loyalty','value':'HUSH-card'}]," + coats + "}"
	return s.request("POST /v1/orders", body, append(headers, "Idempotency-Key", order)...)
}

func (s *tracedShop) produceSale(value string, headers ...string) {
	s.Helper()
	producer, err := kafka.NewProducer(s.broker)
	s.Check(err)
	defer producer.Close()
	r := connectors.OutRecord{Topic: "retail.sales", Value: []byte(strings.ReplaceAll(value, "'", `"`))}
	for pair := range slices.Chunk(headers, 2) {
		r.Headers = append(r.Headers, connectors.Header{Key: pair[0], Value: []byte(pair[1])})
	}
	s.Check(producer.Produce(s.Context(), r, 0))
	s.Check(producer.Flush(s.Context()))
}

// wantTrace waits for the first record of a type whose value contains a text, and compares its headers.
func (s *tracedShop) wantTrace(recordType, text, parent, state string) {
	s.Helper()
	var found map[string]string
	s.Await(recordType+" with "+text, func() bool {
		topics := []string{"retail.allocations", "retail.dead-letters"}
		s.Check(kafka.ReadSince(s.Context(), s.broker, topics, 0, func(_ connectors.PartitionID, r *connectors.RawRecord) error {
			headers := map[string]string{}
			for _, h := range r.Headers {
				headers[h.Key] = string(h.Value)
			}
			if found == nil && headers["ce_type"] == recordType && strings.Contains(string(r.Value), text) {
				found = headers
			}
			return nil
		}))
		return found != nil
	})
	if found["traceparent"] != parent || found["tracestate"] != state || found["incarnation"] != "1" {
		s.Errorf("%s with %s has the headers %v; want the trace %q, %q and incarnation 1", recordType, text, found, parent, state)
	}
}

func TestOutputContinuesTheCallersTrace(t *testing.T) {
	s := openTracedShop(t, 1, 2, "")
	s.placeOrder("placed", makeHeaders(1)...)
	s.wantTrace("allocation.decided", `"placed"`, makeParent(1), "shop=7")

	var retry, first struct{ Decision struct{ ID string } }
	s.Check(json.Unmarshal([]byte(s.placeOrder("plain")), &first))
	s.Check(json.Unmarshal([]byte(s.placeOrder("plain", makeHeaders(2)...)), &retry))
	if first.Decision.ID == "" || retry != first {
		t.Errorf("a retry under another trace got the decision %q; want %q", retry.Decision.ID, first.Decision.ID)
	}
	s.wantTrace("allocation.decided", `"plain"`, "", "")

	batch := "[" + makeOrderEvent("member") + ",{'source':'shop','id':'faulty','type':'order.placed'}]"
	s.request("POST /v1/events", batch, append(makeHeaders(3), "tracestate", "proxy=1")...)
	s.wantTrace("allocation.decided", `"member"`, makeParent(3), "shop=7,proxy=1")
	s.wantTrace("message.dead_lettered", `"faulty"`, makeParent(3), "shop=7,proxy=1")
	if got := s.request("GET /v1/dead-letters", ""); !strings.Contains(got, `"trace":"`+makeParent(3)+`"`) {
		t.Errorf("dead letters = %s; want the traceparent alone as the trace", got)
	}
	if got := s.request("POST /v1/events", makeOrderEvent("member"), makeHeaders(4)...); !strings.Contains(got, "duplicate") {
		t.Errorf("the same event under another trace = %s; want a duplicate", got)
	}

	expires := time.Now().Add(2 * time.Second).Format(time.RFC3339Nano)
	s.request("POST /v1/reservations", "{'reservation':'cart','owner':'web','expires':'"+expires+"',"+coats+"}", makeHeaders(5)...)
	s.wantTrace("reservation.released", `"cart"`, makeParent(5), "shop=7") // by a timer

	s.produceSale(makeOrderEvent("produced"), makeHeaders(6)...)
	s.wantTrace("allocation.decided", `"produced"`, makeParent(6), "shop=7")
}

func TestPrecedenceOfTraceHeaders(t *testing.T) {
	s := openTracedShop(t, 1, 1, "")
	own, standard := makeParent(1), makeParent(2)
	for order, c := range map[string]struct {
		headers       []string
		parent, state string
	}{
		"paired":    {[]string{"ce-traceparent", own, "ce-tracestate", "a=%20b"}, own, "a= b"},
		"unpaired":  {[]string{"ce-traceparent", own}, own, ""},
		"copied":    {[]string{"ce-traceparent", standard}, standard, "shop=7"},
		"malformed": {[]string{"ce-traceparent", "x", "ce-tracestate", "a=1"}, standard, "shop=7"},
		"repeated":  {[]string{"traceparent", own}, "", ""},
	} {
		s.placeOrder(order, append(c.headers, makeHeaders(2)...)...)
		s.wantTrace("allocation.decided", `"`+order+`"`, c.parent, c.state)
	}
	structured := "{'specversion':'1.0','source':'shop','id':'1','type':'order.placed','traceparent':'" + own +
		"','tracestate':'in=1','data':{'order':'inside'," + coats + "}}"
	s.request("POST /v1/events", structured, makeHeaders(2)...)
	s.wantTrace("allocation.decided", `"inside"`, own, "in=1")
}
