package retailapi_test

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// A rule on what never happens is refused before it is in the log.
func TestPublishIdlePolicy(t *testing.T) {
	f := &fake{}
	w := call(t, newHandler(t, f, nil), "POST", "/v1/policies", `{"name":"actions","actions":{"rules":[{"rule":"r","on":["order.paid"]}]}}`)
	if w.Code != 422 || !strings.Contains(w.Body.String(), policy.CodeInvalid) || !strings.Contains(w.Body.String(), "order.paid") || len(f.Submitted) > 0 {
		t.Errorf("answer = %d: %s, %d submitted; want the trigger refused", w.Code, w.Body, len(f.Submitted))
	}
}

func TestPublishPolicy(t *testing.T) {
	f := &fake{
		OnSubmit: func(e operators.Event, answer bool) (connectors.Reply, error) {
			return connectors.Reply{Outcome: core.OutcomeApplied}, nil
		},
		OnAsk: func(stage, _, key string, _ state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
			if stage != "policy" || key != "allocation" {
				t.Errorf("asked %s for %q", stage, key)
			}
			return &policy.Answer{Current: event.Policy{Name: key, Version: 4}}, 30, nil
		},
	}
	body := `{"name":"allocation","author":"li","allocation":{"order_timeout_us":30000000,"reservation_ttl_us":86400000000,"returns_to":"on_hand"}}`
	w := call(t, newHandler(t, f, nil), "POST", "/v1/policies", body)
	if w.Code != 200 || !strings.Contains(w.Body.String(), `"version":4`) {
		t.Fatalf("answer = %d: %s", w.Code, w.Body)
	}
	if e := f.Submitted[0]; e.Type != "policy.published" || e.ID == "" {
		t.Errorf("submitted = %+v", e)
	}
}
