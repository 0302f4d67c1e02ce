package retailapi_test

import (
	"strings"
	"testing"

	"anabranch.dev/operators/identity"
)

func TestRecommendations(t *testing.T) {
	known := newTown().place
	for _, tt := range []struct {
		query  string
		person identity.Status
		status int
		want   string
	}{
		{"", known, 200, `"location":"sanlitun"`},
		{"?location=sanlitun", known, 200, `"sku":"b"`},
		{"?limit=1", known, 200, `"asked":1`},
		{"?location=empty", known, 200, `"items":[]`},
		{"?location=typo", known, 404, "location typo"},
		{"?limit=51", known, 422, "limit"},
		{"", identity.Status{}, 404, "no customer has this identifier"},
		{"", identity.Status{Excluded: identity.Erased}, 404, "erased"},
	} {
		c := newTown()
		c.place = tt.person
		w := call(t, newHandler(t, &c.fake, nil), "GET", "/v1/customers/loyalty/SECRET/recommendations"+tt.query, "")
		if body := w.Body.String(); w.Code != tt.status || !strings.Contains(body, tt.want) || strings.Contains(body, "SECRET") {
			t.Errorf("%q of %+v = %d %s; want %d with %s and without the identifier", tt.query, tt.person, w.Code, body, tt.status, tt.want)
		}
	}
}
