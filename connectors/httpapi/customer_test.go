package httpapi_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// town is a cluster that knows one person, by a phone: he has moved from one home to
// another, and wants glasses.
type town struct {
	fake
	phone  string // key of the identifier, once it was asked for
	place  identity.Place
	next   []*action.NextQuestion
	asked  []string
	absent int // how many times he is still on his way
}

func newTown() *town {
	c := &town{place: identity.Place{Home: "device:aa"}}
	c.ask = c.answer
	c.find = func(string) (string, string, error) { return "action", "c-1", nil }
	return c
}

func (c *town) answer(stage, query, key string, q state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
	c.asked = append(c.asked, stage+"?"+query)
	switch q := q.(type) {
	case *identity.Question:
		c.phone = key
		if c.place == (identity.Place{}) {
			return nil, 0, connectors.ErrNotFound
		}
		return &c.place, 3, nil
	case *customer.DirectoryQuestion:
		return &customer.DirectoryEntry{Identifier: "phone:0123456789"}, 3, nil
	case *customer.Question:
		if key == "device:aa" {
			return &customer.View{Moved: "card:bb"}, 4, nil
		}
		if c.absent--; c.absent >= 0 {
			return nil, 0, connectors.ErrNotFound
		}
		return &customer.View{Identifiers: []string{"card:bb", identity.Short(q.Identifier)}, Aliases: []string{"c-2"},
			Portrait: event.Portrait{Customer: "c-1", Visits: 3, Presence: &event.Presence{Location: "sanlitun"}},
			Timeline: []event.Fact{{Kind: "product.viewed", SKU: "glasses-7"}}}, 5, nil
	case *action.NextQuestion:
		c.next = append(c.next, q)
		if len(q.Stock) == 0 {
			return &action.NextAnswer{Wants: []event.StockSought{{SKU: "glasses-7", Location: "sanlitun"}}}, 6, nil
		}
		return &action.NextAnswer{Ranked: []action.Ranked{{Allowed: true, Candidate: action.Candidate{Action: "tell_guide", SKU: "glasses-7"}}}}, 6, nil
	case *event.StockSought:
		return &event.StockFound{SKU: key, Here: 2}, 7, nil
	case *action.AlertQuestion:
		return &action.Alert{ID: q.ID, Candidates: []action.Candidate{{Rule: "returning_browser", Fate: "offered"}}}, 8, nil
	}
	return nil, 0, connectors.ErrNotFound
}

// A person is found by what he types, wherever he is kept, and nothing that is
// answered says it again.
func TestCustomer(t *testing.T) {
	c := newTown()
	c.absent = 2
	w := call(t, newHandler(t, &c.fake, nil), "GET", "/v1/customers/Phone/+86%20138%200013%208000", "")
	if w.Code != http.StatusOK || w.Header().Get("Anabranch-Index") != "5" {
		t.Fatalf("answer = %d, %v: %s", w.Code, w.Header(), w.Body)
	}
	pseudonym := strings.TrimPrefix(c.phone, "phone:")
	if len(pseudonym) != 32 || strings.Contains(w.Body.String(), pseudonym) || strings.Contains(w.Body.String(), "138") {
		t.Errorf("asked for %s, answered %s; want no more of it than six digits", c.phone, w.Body)
	}
	var a struct {
		Customer             string
		Aliases, Identifiers []string
		Visits               int
		Timeline             []struct{ SKU string }
		Next                 struct {
			Trigger, Location string
			Ranked            []struct{ Action, SKU string }
		}
	}
	if err := json.Unmarshal(w.Body.Bytes(), &a); err != nil {
		t.Fatal(err)
	}
	if a.Customer != "c-1" || !slices.Equal(a.Aliases, []string{"c-2"}) || a.Identifiers[1] != "phone:"+pseudonym[:6] || a.Visits != 3 ||
		len(a.Timeline) != 1 || a.Timeline[0].SKU != "glasses-7" {
		t.Errorf("customer = %+v", a)
	}
	if n := a.Next; n.Trigger != event.FactVisitStarted || n.Location != "sanlitun" || len(n.Ranked) != 1 || n.Ranked[0].Action != "tell_guide" {
		t.Errorf("next = %+v; want what suits somebody who is in a store", n)
	}
	if last := c.next[len(c.next)-1]; len(last.Stock) != 1 || last.Stock[0].Found.Here != 2 {
		t.Errorf("his actions were asked with stock %+v; want what the SKU has answered", last.Stock)
	}
	first := c.phone
	for _, same := range []string{"/v1/customers/phone/+8613800138000", "/v1/customers/customer/c-1"} {
		if w := call(t, newHandler(t, &c.fake, nil), "GET", same, ""); w.Code != http.StatusOK {
			t.Errorf("%s = %d: %s", same, w.Code, w.Body)
		}
		if strings.Contains(same, "phone") && c.phone != first {
			t.Errorf("%s asked for %s; want %s", same, c.phone, first)
		}
	}
}

// Whoever can't be shown is said to be so, without being named.
func TestNobody(t *testing.T) {
	const raw = "13800138000"
	tests := []struct {
		name, path string
		place      identity.Place
		status     int
		code       string
	}{
		{"unknown", "phone/" + raw, identity.Place{}, 404, "not_found"},
		{"nothing kept", "phone/" + raw, identity.Place{Dropped: 1}, 404, "not_found"},
		{"shared", "device/" + raw, identity.Place{Barred: identity.Shared}, 404, "identifier_shared"},
		{"staff", "device/" + raw, identity.Place{Barred: identity.Staff}, 404, "identifier_of_staff"},
		{"erased", "phone/" + raw, identity.Place{Barred: identity.Erased}, 404, "person_erased"},
		{"no type", "+/" + raw, identity.Place{Home: "x"}, 400, "bad_parameter"},
		{"no value", "phone/unknown", identity.Place{Home: "x"}, 400, "bad_parameter"},
		{"no path", "phone/" + raw + "/orders", identity.Place{Home: "x"}, 404, "unknown_path"},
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

func TestActions(t *testing.T) {
	tests := []struct {
		name, context string
		kind, at      string
	}{
		{"where he is", ``, event.FactVisitStarted, "sanlitun"},
		{"elsewhere", `,"context":{"location":"guomao"}`, event.FactVisitStarted, "guomao"},
		{"asks for goods", `,"context":{"sku":"glasses-7"}`, "stock.asked", "sanlitun"},
		{"said", `,"context":{"trigger":"session.ended","channel":"own_online"}`, event.FactSessionEnded, ""},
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
			if len(c.submitted) > 0 {
				t.Errorf("asking has submitted %+v", c.submitted)
			}
		})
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

// An alert is explained by its id; other decisions are elsewhere.
func TestAlert(t *testing.T) {
	c := newTown()
	h := newHandler(t, &c.fake, nil)
	if w := call(t, h, "GET", "/v1/alerts/d-1", ""); w.Code != http.StatusOK || !strings.Contains(w.Body.String(), `"fate":"offered"`) {
		t.Errorf("alert = %d: %s", w.Code, w.Body)
	}
	w := call(t, h, "GET", "/v1/decisions/d-1", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 404, "not_found")
	c.find = func(string) (string, string, error) { return "allocation", "W-1", nil }
	w = call(t, h, "GET", "/v1/alerts/d-1", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 404, "not_found")
}

// An erasure comes in as any event, with pseudonyms.
func TestErasureIsAnEvent(t *testing.T) {
	f := &fake{submit: func(operators.Event, bool) (connectors.Reply, error) {
		return connectors.Reply{Outcome: "applied", Index: 9}, nil
	}}
	w := call(t, newHandler(t, f, nil), "POST", "/v1/events", `{"id":"e-1","type":"subject.erased","identifiers":[{"type":"phone","value":"13800138000"}]}`)
	if w.Code != http.StatusOK || len(f.submitted) != 1 {
		t.Fatalf("answer = %d: %s", w.Code, w.Body)
	}
	if e := f.submitted[0].Payload.Value.(*event.SubjectErased); len(e.Identifiers) != 1 || len(e.Identifiers[0].Value) != 32 {
		t.Errorf("submitted %+v; want a pseudonym", e)
	}
}
