package metrics

import (
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
)

func TestUnknownNamesAreBounded(t *testing.T) {
	r := New()
	for i := range maxNames + 50 {
		r.CountUnknownField("product", "f"+strconv.Itoa(i))
	}
	r.CountUnknownField("product", "f0")
	w := httptest.NewRecorder()
	r.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	scrape := w.Body.String()
	if series := strings.Count(scrape, `type="product"}`); series != maxNames+1 {
		t.Errorf("%d series; want %d", series, maxNames+1)
	}
	for _, want := range []string{`{field="f0",type="product"} 2`, `{field="(more)",type="product"} 50`} {
		if !strings.Contains(scrape, want) {
			t.Errorf("the scrape lacks %s", want)
		}
	}
}
