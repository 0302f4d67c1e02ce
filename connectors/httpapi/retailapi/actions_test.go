package retailapi_test

import (
	"net/http"
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestActions(t *testing.T) {
	tests := []struct {
		name, context string
		kind, at      string
	}{
		{"where he is", ``, event.FactVisitStarted, "sanlitun"},
		{"elsewhere", `,"context":{"location":"guomao"}`, event.FactVisitStarted, "guomao"},
		{"asks for goods", `,"context":{"sku":"glasses-7"}`, "stock.asked", "sanlitun"},
		{"said", `,"context":{"trigger":"session.ended","channel":"own_online"}`, event.FactSessionEnded, ""},
		{"in another spelling", `,"context":{"trigger":"Session.Ended"}`, event.FactSessionEnded, ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := newTown()
			w := call(t, newHandler(t, &c.fake, nil), "POST", "/v1/actions", `{"customer":{"type":"phone","value":"13800138000"}`+tt.context+`}`)
			if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), `"action":"tell_guide"`) {
				t.Fatalf("answer = %d: %s", w.Code, w.Body)
			}
			if f := c.next[0].Asked.Trigger; f.Kind != tt.kind || f.Location != tt.at {
				t.Errorf("trigger = %+v; want %s at %q", f, tt.kind, tt.at)
			}
			if len(c.Submitted) > 0 {
				t.Errorf("asking has submitted %+v", c.Submitted)
			}
		})
	}
}

func TestActionsOfACaseKnowItsComplaint(t *testing.T) {
	c := newTown()
	c.OnAsk = func(stage, query, key string, q state.Visitable, consistency connectors.Consistency) (state.Visitable, uint64, error) {
		answer, index, err := c.answer(stage, query, key, q, consistency)
		if view, is := answer.(*customer.View); is {
			view.Timeline = []event.Fact{{Kind: "social.posted", Reason: "too_small", Order: "O7", SKU: "shirt-M"}}
		}
		return answer, index, err
	}
	w := call(t, newHandler(t, &c.fake, nil), "POST", "/v1/actions",
		`{"customer":{"type":"phone","value":"13800138000"},"context":{"case":"K1","order":"O7"}}`)
	if w.Code != http.StatusOK {
		t.Fatalf("answer = %d: %s", w.Code, w.Body)
	}
	want := &event.Complaint{SKUs: []string{"shirt-M"}, Size: 1}
	if got := c.next[0].Asked.Complaint; !reflect.DeepEqual(got, want) {
		t.Errorf("complaint = %+v; want %+v", got, want)
	}
}

// What is wrong with a body is said without what is in it.
func TestActionsRefused(t *testing.T) {
	for _, body := range []string{`{`, `{"customer":{"type":"phone","value":13800138000}}`, `{"customer":"13800138000"}`, `{"13800138000":1}`, `[]`,
		`{"customer":{"type":"phone","value":"13800138000"}} {}`, `{"customer":{"type":"phone","value":"13800138000"}} and more`} {
		w := call(t, newHandler(t, &newTown().fake, nil), "POST", "/v1/actions", body)
		wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 422, "bad_parameter")
		if strings.Contains(w.Body.String(), "138") {
			t.Errorf("the answer quotes %s: %s", body, w.Body)
		}
	}
}

// A trigger that there is not is answered with those that there are.
func TestActionsOfUnknownTrigger(t *testing.T) {
	w := call(t, newHandler(t, &newTown().fake, nil), "POST", "/v1/actions",
		`{"customer":{"type":"phone","value":"13800138000"},"context":{"trigger":"visit.begun"}}`)
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 422, "bad_parameter")
	if !strings.Contains(w.Body.String(), event.FactVisitStarted) {
		t.Errorf("the answer does not say which triggers there are: %s", w.Body)
	}
}
