package retailapi_test

import (
	"net/http"
	"strings"
	"testing"
)

// An alert is explained by its id; other decisions are elsewhere.
func TestAlert(t *testing.T) {
	c := newTown()
	h := newHandler(t, &c.fake, nil)
	if w := call(t, h, "GET", "/v1/alerts/d-1", ""); w.Code != http.StatusOK || !strings.Contains(w.Body.String(), `"fate":"offered"`) {
		t.Errorf("alert = %d: %s", w.Code, w.Body)
	}
	w := call(t, h, "GET", "/v1/decisions/d-1", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 404, "not_found")
	c.OnFind = func(string) (string, string, error) { return "allocation", "W-1", nil }
	w = call(t, h, "GET", "/v1/alerts/d-1", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 404, "not_found")
}
