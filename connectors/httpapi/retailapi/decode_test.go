package retailapi_test

import (
	"encoding/json"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/engine/core"
)

// What is wrong with a body is said of the field alone, and no value that could be
// somebody's is repeated.
func TestUnreadable(t *testing.T) {
	for _, tt := range []struct{ old, now, field, detail string }{
		{"own_online", "fax", "channel", `channel "fax": not one of own_store, franchise_store, own_online, marketplace, social`},
		{"own_online", "someone@example.org", "channel", `channel: not one of own_store, franchise_store, own_online, marketplace, social`},
		{`"quantity":2`, `"quantity":0`, "lines[0].quantity", `lines[0].quantity "0": not a whole number, or zero or negative where that is not allowed`},
		{`"lines"`, `"destination":{"lat":"52,52"},"lines"`, "destination.lat",
			"destination.lat: lat beyond ±90 or lon beyond ±180, or not a number; a comma in a number: write a decimal point and no thousands separators"},
		{`{"order"`, `{order`, "", "the body, at byte 1: invalid JSON, or several JSON values"},
	} {
		body := strings.Replace(orderBody, tt.old, tt.now, 1)
		w := call(t, newHandler(t, &fake{}, nil), "POST", "/v1/orders", body, "Idempotency-Key", "k-1")
		var p problem.Problem
		if err := json.Unmarshal(w.Body.Bytes(), &p); err != nil || w.Code != 422 || p.Field != tt.field || p.Detail != tt.detail {
			t.Errorf("%s = %d: %s; want field %q, detail %q", tt.now, w.Code, w.Body, tt.field, tt.detail)
		}
	}
}

func TestOrderWithRespelledPhone(t *testing.T) {
	f := shop(connectors.Reply{Outcome: core.OutcomeAnswer, Decision: "d-1"})
	w := call(t, newHandler(t, f, nil), "POST", "/v1/orders", strings.Replace(orderBody, "+86", "0086", 1), "Idempotency-Key", "k-1")
	if w.Code != 200 || len(f.Submitted) != 2 || f.Submitted[0].Type != "identity.linked" {
		t.Errorf("answer = %d: %s, submitted %+v; want a link and the order", w.Code, w.Body, f.Submitted)
	}
}
