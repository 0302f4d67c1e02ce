package retailapi_test

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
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

func TestPublishOverAnotherVersion(t *testing.T) {
	f := fakeWithAnswers(map[string]state.Visitable{"policy/policy": &policy.Answer{Current: event.Policy{Name: "coupons", Version: 4}}})
	h := newHandler(t, f, nil)
	const body = `{"id":"p-1","name":"coupons","coupons":{},"expected_version":4}`
	f.OnSubmit = func(operators.Event, bool) (connectors.Reply, error) {
		return connectors.Reply{Outcome: core.OutcomeDeadLetter, Code: policy.CodeChanged}, nil
	}
	w := call(t, h, "POST", "/v1/policies", body)
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 409, policy.CodeChanged)
	if want := "version 3 is not the newest of the policy coupons"; !strings.Contains(w.Body.String(), want) {
		t.Errorf("answer = %s; want %q", w.Body, want)
	}
	f.OnSubmit = func(operators.Event, bool) (connectors.Reply, error) {
		return connectors.Reply{Outcome: core.OutcomeDuplicate}, nil
	}
	if w := call(t, h, "POST", "/v1/policies", body); w.Code != 200 || f.Submitted[1].ID != "p-1" {
		t.Errorf("repeated publication = %d: %s, with id %s; want 200 and p-1", w.Code, w.Body, f.Submitted[1].ID)
	}
}

func TestCheckPolicy(t *testing.T) {
	f := running()
	h := newHandler(t, f, nil)
	for body, wants := range map[string][]string{
		`{"name":"stock","version":3,"published":"2026-01-01T00:00:00Z","stock":{}}`: {`"faults":[]`, `"shelves":{`, `"takes_expected_version":true`},
		`{"name":"allocation","allocation":{"safty":1,"rules":[{"rule":"r","when":"line.sku > 2","effect":"forbid"}]}}`: {
			"has no field allocation.safty", "order_timeout_us", "found no matching overload"},
		`{"name":"actions","actions":{"rules":[{"rule":"r","on":["order.paid"]}]}}`: {"rules[0].on"},
		`{"name":"allocation","allocation":{"return_days":"many"}}`:                 {`"faults":["allocation.return_days`},
	} {
		w := call(t, h, "POST", "/v1/policy-checks", body)
		for _, want := range wants {
			if w.Code != 200 || !strings.Contains(w.Body.String(), want) {
				t.Errorf("check of %s = %d: %s; want %s", body, w.Code, w.Body, want)
			}
		}
	}
	if len(f.Submitted) > 0 {
		t.Errorf("checks have submitted %+v", f.Submitted)
	}
	guarded := newHandler(t, f, addTokens)
	for token, want := range map[string]int{"operate": 200, "operate@here": 403, "orders": 403} {
		if w := callAs(t, guarded, token, "POST /v1/policy-checks", `{"name":"stock","stock":{}}`); w.Code != want {
			t.Errorf("check as %s = %d: %s; want %d", token, w.Code, w.Body, want)
		}
	}
}

// unupgradedCluster has the feature level before that of deadlines.
type unupgradedCluster struct{ *fake }

func (unupgradedCluster) ReadLevel() int { return feature.Deadlines - 1 }

func TestCheckPolicyBeforeTheUpgrade(t *testing.T) {
	f := running()
	h := newHandler(t, f, func(c *httpapi.Config) { c.Cluster = unupgradedCluster{f} })
	w := call(t, h, "POST", "/v1/policy-checks", `{"name":"deadlines","deadlines":{}}`)
	for _, want := range []string{"needs a newer feature level", `"takes_expected_version":false`} {
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("check = %d: %s; want %s", w.Code, w.Body, want)
		}
	}
}
