package retailapi_test

import (
	"strings"
	"testing"

	"anabranch.dev/operators/identity"
)

// Whoever can't be shown is said to be so, without being named.
func TestNobody(t *testing.T) {
	const raw = "13800138000"
	tests := []struct {
		name, path string
		place      identity.Status
		status     int
		code       string
	}{
		{"unknown", "phone/" + raw, identity.Status{}, 404, "not_found"},
		{"nothing kept", "phone/" + raw, identity.Status{Dropped: 1}, 404, "not_found"},
		{"shared", "device/" + raw, identity.Status{Excluded: identity.Shared}, 404, "identifier_shared"},
		{"staff", "device/" + raw, identity.Status{Excluded: identity.Staff}, 404, "identifier_of_staff"},
		{"erased", "phone/" + raw, identity.Status{Excluded: identity.Erased}, 404, "person_erased"},
		{"no type", "+/" + raw, identity.Status{Home: "x"}, 400, "bad_parameter"},
		{"no value", "phone/unknown", identity.Status{Home: "x"}, 400, "bad_parameter"},
		{"no path", "phone/" + raw + "/orders", identity.Status{Home: "x"}, 404, "unknown_path"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := newTown()
			c.place = tt.place
			w := call(t, newHandler(t, &c.fake, nil), "GET", "/v1/customers/"+tt.path, "")
			wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), tt.status, tt.code)
			if strings.Contains(w.Body.String(), raw) {
				t.Errorf("the answer names the person: %s", w.Body)
			}
		})
	}
}
