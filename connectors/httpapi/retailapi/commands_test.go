package retailapi_test

import (
	"context"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

const orderBody = `{"order":"W-1","channel":"own_online","location":"web","currency":"CNY",
	"customer":[{"type":"phone","value":"+86 138 0013 8000"}],
	"lines":[{"line":1,"sku":"glasses-7","quantity":2,"unit_price":"899.00"}]}`

// shop answers every order with decision d-1.
func shop(reply connectors.Reply) *fake {
	return &fake{
		OnSubmit: func(operators.Event, bool) (connectors.Reply, error) { return reply, nil },
		OnFind:   func(string) (string, string, error) { return "allocation", "W-1", nil },
		OnAsk: func(_, query, _ string, q state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
			if query == "decision" {
				return &order.DecisionState{Order: "W-1", Decision: explanation.DecisionRow{ID: q.(*order.DecisionQuestion).ID}}, 9, nil
			}
			return &orderrow.State{Order: "W-1", Currency: "CNY", Origin: event.Origin{Channel: "own_online", Location: "web"},
				Lines:     []orderrow.Line{{Line: 1, SKU: "glasses-7", Quantity: 2, UnitPrice: 899 * state.One}},
				Decisions: []explanation.DecisionRow{{ID: "d-1"}, {ID: "d-2"}}}, 9, nil
		},
	}
}

func TestBadCommands(t *testing.T) {
	tests := []struct {
		name, path, body, key string
		status                int
		code                  string
	}{
		{"no key", "/v1/orders", orderBody, "", 400, "idempotency_key_missing"},
		{"key in Latin-1", "/v1/orders", `{"id":"A1",` + orderBody[1:], "M\xfcller-1", 400, "idempotency_key_missing"},
		{"key with a tab", "/v1/orders", orderBody, "a\tb", 400, "idempotency_key_missing"},
		{"long key", "/v1/orders", orderBody, strings.Repeat("k", 256), 422, "bad_parameter"},
		{"not JSON", "/v1/orders", `{"order":`, "k", 422, "malformed_json"},
		{"no body", "/v1/orders", ``, "k", 400, "bad_request"},
		{"other type", "/v1/orders", `{"type":"order.shipped","order":"W-1"}`, "k", 422, "wrong_type"},
		{"no lines", "/v1/orders", `{"order":"W-1","channel":"own_online","currency":"CNY"}`, "k", 422, "lines_missing"},
		{"event without id", "/v1/events", `{"type":"order.shipped","order":"W-1"}`, "", 422, "id_missing"},
		{"event of unknown type", "/v1/events", `{"id":"1","type":"order.eaten"}`, "", 422, "unknown_type"},
		{"too large", "/v1/events", `{"id":"` + strings.Repeat("x", 2000) + `"}`, "", 413, "too_large"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := shop(connectors.Reply{})
			h := newHandler(t, f, func(c *httpapi.Config) { c.MaxBodyBytes = 1500 })
			var headers []string
			if tt.key != "" {
				headers = []string{"Idempotency-Key", tt.key}
			}
			w := call(t, h, "POST", tt.path, tt.body, headers...)
			wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), tt.status, tt.code)
			if len(f.Submitted) > 0 {
				t.Errorf("submitted %+v; want nothing to reach the cluster", f.Submitted)
			}
		})
	}
}

// A command whose time ran out may have been applied: it is never called failed.
func TestOutcomeUnknown(t *testing.T) {
	for _, path := range []string{"/v1/orders", "/v1/events"} {
		f := &fake{OnSubmit: func(operators.Event, bool) (connectors.Reply, error) {
			return connectors.Reply{}, context.DeadlineExceeded
		}}
		body := strings.Replace(orderBody, `{`, `{"id":"e-1","type":"order.placed",`, 1)
		w := call(t, newHandler(t, f, nil), "POST", path, body, "Idempotency-Key", "k-1")
		wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 504, "outcome_unknown")
	}
}

func TestAnswersNameTheirSubject(t *testing.T) {
	h := newHandler(t, &fake{OnSubmit: func(e operators.Event, _ bool) (connectors.Reply, error) {
		if e.Reject != nil {
			return connectors.Reply{Outcome: core.OutcomeIgnored}, nil
		}
		return connectors.Reply{Outcome: core.OutcomeDeadLetter, Detail: "beacon b/1/7"}, nil
	}}, nil)
	const completed = `{"type":"track","event":"Order Completed","messageId":"m-1"}`
	for _, tt := range []struct {
		path, body string
		status     int
		want       string
	}{
		{"/v1/events", completed, 200, `"outcome":"ignored","code":"Order Completed","detail":"\"Order Completed`},
		{"/v1/orders", completed, 422, "Order Completed"},
		{"/v1/events", `{"id":"1","type":"cart.viewed"}`, 200, "beacon b/1/7"},
	} {
		if w := call(t, h, "POST", tt.path, tt.body, "Idempotency-Key", "k"); w.Code != tt.status || !strings.Contains(w.Body.String(), tt.want) {
			t.Errorf("%s %s = %d: %s; want %d with %s", tt.path, tt.body, w.Code, w.Body, tt.status, tt.want)
		}
	}
}
