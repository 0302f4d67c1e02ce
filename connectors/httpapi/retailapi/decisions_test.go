package retailapi_test

import (
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/state"
)

func TestDecision(t *testing.T) {
	f := &fake{
		OnFind: func(id string) (string, string, error) { return "allocation", "536365", nil },
		OnAsk: func(stage, query, key string, q state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
			if stage != "allocation" || query != "decision" || key != "536365" || q.(*order.DecisionQuestion).ID != "d-1" {
				t.Errorf("asked %s?%s of %q: %+v", stage, query, key, q)
			}
			return &order.DecisionState{Order: key, Decision: explanation.DecisionRow{ID: "d-1"}}, 7, nil
		},
	}
	w := call(t, newHandler(t, f, nil), "GET", "/v1/decisions/d-1", "")
	if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), `"order":"536365"`) {
		t.Errorf("answer = %d: %s", w.Code, w.Body)
	}
}
