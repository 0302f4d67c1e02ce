package httpapi_test

import (
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestDeadLetters(t *testing.T) {
	f := running()
	f.Letters = []operators.DeadLetter{
		{ID: "x-1", Code: "channel_unknown", Type: "order.placed", External: true, Hash: []byte{0xab}, Fields: []operators.Field{{Name: "order", Value: "W-1"}}},
		{ID: "x-3", Code: "late", Type: "person.told", Key: "phone:" + strings.Repeat("ab", 16), Payload: state.Nested{Value: &event.ActivityRecorded{
			Identifiers: []event.Identifier{{Type: "phone", Value: strings.Repeat("cd", 16)}}}}},
		{ID: "x-2", Code: "late", Type: "stock.counted", Payload: state.Nested{Value: &event.StockCounted{SKU: "glasses-7"}}},
	}
	h := newHandler(t, f, nil)
	tests := []struct{ path, want, without string }{
		{"/v1/dead-letters", `"id":"x-2"`, ""},
		{"/v1/dead-letters?code=late", `"id":"x-2"`, "x-1"},
		{"/v1/dead-letters?code=late", `"id":"x-3"`, "payload"},
		{"/v1/dead-letters/x-2", `"sku":"glasses-7"`, ""},
		{"/v1/dead-letters/x-1", `"external":true`, "payload"},
		{"/v1/dead-letters/x-3", `"key":"phone:ababab"`, "abababab"},
		{"/v1/dead-letters/x-3", `{"type":"phone","value":"cdcdcd"`, "cdcdcdcd"},
		{"/v1/dead-letters?limit=1", `"hash":"ab"`, "x-2"},
		{"/v1/dead-letters?code=none", `{"dead_letters":[]}`, "x-1"},
		{"/v1/dead-letter-counts", `[{"code":"late","count":2},{"code":"channel_unknown","count":1}],"complete":true`, ""},
		{"/v1/dead-letters/x-1", `"fields":[{"name":"order","value":"W-1"}]`, `"port"`},
	}
	for _, tt := range tests {
		w := call(t, h, "GET", tt.path, "")
		if w.Code != 200 || w.Header().Get("Anabranch-Index") != "20" || !strings.Contains(w.Body.String(), tt.want) ||
			tt.without != "" && strings.Contains(w.Body.String(), tt.without) {
			t.Errorf("GET %s = %d: %s; want %s without %q", tt.path, w.Code, w.Body, tt.want, tt.without)
		}
	}
	w := call(t, h, "GET", "/v1/dead-letters/x-9", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 404, "not_found")
	w = call(t, h, "GET", "/v1/dead-letters?limit=5000", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 422, "bad_parameter")
	w = call(t, h, "POST", "/v1/dead-letters/x-1/redrive", "")
	if w.Code != 200 || !strings.Contains(w.Body.String(), `"outcome":"applied"`) || w.Header().Get("Anabranch-Index") != "12" {
		t.Errorf("redrive = %d: %s", w.Code, w.Body)
	}
}

func TestPayloadNeedsAllPermissions(t *testing.T) {
	f := running()
	f.Letters = []operators.DeadLetter{{ID: "x", Payload: state.Nested{Value: &event.StockCounted{SKU: "glasses-7"}}}}
	h := newHandler(t, f, func(c *httpapi.Config) {
		addTokens(c)
		roles := []access.Role{access.RoleOperate, access.RoleCustomers}
		c.NamedTokens = append(c.NamedTokens, access.Token{Secret: "secret-privacy", Name: "privacy", Roles: roles})
	})
	for token, isShown := range map[string]bool{"all": true, "operate": false, "privacy": false} {
		w := callAs(t, h, token, "GET /v1/dead-letters/x", "")
		if w.Code != 200 || strings.Contains(w.Body.String(), "glasses-7") != isShown {
			t.Errorf("%s gets %d: %s; want the payload: %t", token, w.Code, w.Body, isShown)
		}
	}
}
