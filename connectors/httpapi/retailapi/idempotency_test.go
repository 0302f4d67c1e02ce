package retailapi_test

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
)

// A key whose order was refused may come again with a mended order.
func TestMendedOrder(t *testing.T) {
	f := shop(connectors.Reply{Outcome: core.OutcomeDeadLetter, Code: "location_unknown"})
	h := newHandler(t, f, nil)
	for _, body := range []string{`{"order":`, orderBody} {
		if w := call(t, h, "POST", "/v1/orders", body, "Idempotency-Key", "k-1"); w.Code != 422 {
			t.Fatalf("answer = %d: %s", w.Code, w.Body)
		}
	}
	f.OnSubmit = func(operators.Event, bool) (connectors.Reply, error) {
		return connectors.Reply{Outcome: core.OutcomeAnswer, Decision: "d-1"}, nil
	}
	if w := call(t, h, "POST", "/v1/orders", strings.Replace(orderBody, "web", "app", 1), "Idempotency-Key", "k-1"); w.Code != 200 {
		t.Errorf("mended order = %d: %s", w.Code, w.Body)
	}
}

// A retry after an upgrade must match the hash that release 0.1.0 has stored.
func TestKeyOfFirstRelease(t *testing.T) {
	const (
		body   = `{"order":"W-1","channel":"social","currency":"CNY","lines":[{"line":1,"sku":"a","quantity":2,"unit_price":9}]}`
		hashed = `{"order":"W-1","channel":"social","location":"","staff":"","currency":"CNY","customer":[],"payment_token":"",` +
			`"destination":null,"promised_by":null,"backorder":false,"lines":[{"line":1,"sku":"a","quantity":2,"unit_price":"9.00"}]}`
	)
	sum := func(s string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(s))) }
	f := shop(connectors.Reply{Outcome: core.OutcomeAnswer, Decision: "d-1"})
	f.Contents = map[string]string{sum("k-1"): sum(hashed)}
	h := newHandler(t, f, nil)
	for body, want := range map[string]int{body: 200, strings.Replace(body, `"line":1`, `"line":1,"decimals":3`, 1): 422} {
		if w := call(t, h, "POST", "/v1/orders", body, "Idempotency-Key", "k-1"); w.Code != want {
			t.Errorf("%s = %d: %s; want %d", body, w.Code, w.Body, want)
		}
	}
}
