package clusterapi_test

import (
	"strings"
	"testing"
)

func TestErasures(t *testing.T) {
	h := newHandler(t, three())
	for method, want := range map[string]string{
		"GET": `{"done":false,"replicas":[{"node":"n1","group":0,"replica":"n1.1","state":"none"},` +
			`{"node":"n2","group":0,"replica":"n2.1","state":"pending","entry":7,"erased":"1970-01-01T00:00:01Z"}]}`,
		"POST": `{"done":true,"replicas":[{"node":"n1","group":0,"replica":"n1.1","state":"none"},` +
			`{"node":"n2","group":0,"replica":"n2.1","state":"done","entry":7,"erased":"1970-01-01T00:00:01Z","done":"1970-01-01T00:00:02Z"}]}`,
	} {
		w := call(t, h, method, "/v1/erasures", "")
		if w.Code != 200 || strings.TrimSpace(w.Body.String()) != want || w.Header().Get("Anabranch-Index") != "20" {
			t.Errorf("%s = %d, index %s: %s; want %s", method, w.Code, w.Header().Get("Anabranch-Index"), w.Body, want)
		}
	}
}
