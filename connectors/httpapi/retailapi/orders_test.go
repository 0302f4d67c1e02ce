package retailapi_test

import (
	"context"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

func TestPlaceOrder(t *testing.T) {
	f := shop(connectors.Reply{Outcome: core.OutcomeAnswer, Decision: "d-1", Index: 8})
	h := newHandler(t, f, nil)
	w := call(t, h, "POST", "/v1/orders", orderBody, "Idempotency-Key", "k-1")
	if w.Code != 200 || w.Header().Get("Anabranch-Index") != "9" || !strings.Contains(w.Body.String(), `"id":"d-1"`) {
		t.Fatalf("answer = %d %v: %s", w.Code, w.Header(), w.Body)
	}
	e := f.Submitted[0]
	p := e.Payload.Value.(*event.OrderPlaced)
	if e.ID != "k-1" || e.Source != backend.APISource || e.Type != "order.placed" || e.Time == 0 || p.Order != "W-1" {
		t.Errorf("submitted = %+v, %+v", e, p)
	}
	if len(p.Customer) != 1 || strings.Contains(p.Customer[0].Value, "138") {
		t.Errorf("customer = %+v; want a pseudonym", p.Customer)
	}
	again := call(t, h, "POST", "/v1/orders", orderBody, "Idempotency-Key", "k-1")
	if again.Code != 200 || again.Body.String() != w.Body.String() {
		t.Errorf("again = %d: %s; want the same answer", again.Code, again.Body)
	}
	// The cluster remembers the key, not the node: neither another node nor
	// another time or spelling changes what it stands for.
	node := newHandler(t, f, nil)
	for body, status := range map[string]int{
		strings.Replace(orderBody, `"quantity":2`, `"quantity":3`, 1):                        422,
		strings.Replace(orderBody, `"order":"W-1"`, `"order":"W-2"`, 1):                      422,
		strings.Replace(orderBody, `"order":`, `"time":"2026-11-01T10:00:00Z", "order":`, 1): 200,
	} {
		other := call(t, node, "POST", "/v1/orders", body, "Idempotency-Key", "k-1")
		if status == 422 {
			wantProblem(t, other.Code, other.Header(), other.Body.Bytes(), 422, "idempotency_key_reused")
		} else if other.Code != status {
			t.Errorf("%s = %d: %s; want %d", body, other.Code, other.Body, status)
		}
	}
}

// A node that has never seen the key still recognises the order.
func TestPlaceOrderAgain(t *testing.T) {
	tests := []struct {
		name, body string
		reply      connectors.Reply
		status     int
		want       string
	}{
		{"same order, stored answer", orderBody, connectors.Reply{Outcome: core.OutcomeDuplicate, Decision: "d-2"}, 200, `"id":"d-2"`},
		{"same order under another key", orderBody, connectors.Reply{Outcome: core.OutcomeDuplicate}, 200, `"id":"d-1"`},
		{"other quantity", strings.Replace(orderBody, `"quantity":2`, `"quantity":3`, 1), connectors.Reply{Outcome: core.OutcomeDuplicate, Decision: "d-1"}, 409, "order_exists"},
		{"other channel", strings.Replace(orderBody, "own_online", "marketplace", 1), connectors.Reply{Outcome: core.OutcomeDuplicate}, 409, "order_exists"},
		{"another destination", strings.Replace(orderBody, `"order":"W-1"`, `"order":"W-1","destination":{"lat":1,"lon":2,"region":"x"}`, 1), connectors.Reply{Outcome: core.OutcomeDuplicate}, 409, "order_exists"},
		{"dead letter", orderBody, connectors.Reply{Outcome: core.OutcomeDeadLetter, Code: "location_unknown", DeadLetter: "x-1"}, 422, `"dead_letter":"x-1"`},
		{"refused", orderBody, connectors.Reply{Outcome: core.OutcomeRefused, Code: "halted"}, 422, `"code":"halted"`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			w := call(t, newHandler(t, shop(tt.reply), nil), "POST", "/v1/orders", tt.body, "Idempotency-Key", "k-1")
			if w.Code != tt.status || !strings.Contains(w.Body.String(), tt.want) {
				t.Errorf("answer = %d: %s; want %d with %s", w.Code, w.Body, tt.status, tt.want)
			}
		})
	}
}

// An order that is placed, and can't be shown, is not said to be undone.
func TestOrderCannotBeShown(t *testing.T) {
	for _, cause := range []error{connectors.ErrUnavailable, connectors.ErrOverloaded, context.DeadlineExceeded} {
		for _, outcome := range []string{core.OutcomeApplied, core.OutcomeDuplicate} {
			f := shop(connectors.Reply{Outcome: outcome, Decision: "d-1"})
			f.OnAsk = func(string, string, string, state.Visitable, connectors.Consistency) (state.Visitable, uint64, error) {
				return nil, 0, cause
			}
			w := call(t, newHandler(t, f, nil), "POST", "/v1/orders", orderBody, "Idempotency-Key", "k-1")
			wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 504, "outcome_unknown")
		}
	}
}

// An order that comes twice at once is answered when it is decided, both times.
func TestOrderBeingDecided(t *testing.T) {
	f := shop(connectors.Reply{Outcome: core.OutcomeDuplicate})
	decided, asked := f.OnAsk, 0
	f.OnAsk = func(stage, query, key string, q state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error) {
		answer, index, err := decided(stage, query, key, q, c)
		if o, ok := answer.(*orderrow.State); ok {
			if asked++; asked < 3 {
				o.Decisions = nil
			}
		}
		return answer, index, err
	}
	w := call(t, newHandler(t, f, nil), "POST", "/v1/orders", orderBody, "Idempotency-Key", "k-1")
	if w.Code != 200 || !strings.Contains(w.Body.String(), `"id":"d-1"`) || asked != 3 {
		t.Errorf("answer after %d questions = %d: %s; want decision d-1 after 3", asked, w.Code, w.Body)
	}
}
