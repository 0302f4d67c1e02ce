package retailapi_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/state"
)

func TestTagInEveryNotation(t *testing.T) {
	const key = "(01)80614141123458(21)6789"
	h := newHandler(t, &fake{OnAsk: func(_, _, key string, _ state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
		return &rfid.TagStatus{EPC: key}, 1, nil
	}}, nil)
	for _, code := range []string{key, "3034257bf7194e4000001a85", "3034 257B F719 4E40 0000 1A85", "MDQle/cZTkAAABqF",
		"urn:epc:id:sgtin:0614141.812345.6789", "https://id.gs1.org/01/80614141123458/21/6789"} {
		if w := call(t, h, "GET", "/v1/tags/"+url.PathEscape(code), ""); w.Code != http.StatusOK || !strings.Contains(w.Body.String(), key) {
			t.Errorf("%s = %d: %s; want %s", code, w.Code, w.Body, key)
		}
	}
}
