package retailapi_test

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

// town is a cluster that knows one person, by a phone: they have moved from one home to
// another, and wants glasses.
type town struct {
	fake
	phone  string // key of the identifier, once it was asked for
	place  identity.Status
	next   []*action.NextQuestion
	asked  []string
	absent int // how many times they are still in transit
}

func newTown() *town {
	c := &town{place: identity.Status{Home: "device:aa"}}
	c.OnAsk = c.answer
	c.OnFind = func(string) (string, string, error) { return "action", "c-1", nil }
	return c
}

func (c *town) answer(stage, query, key string, q state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
	c.asked = append(c.asked, stage+"?"+query)
	switch q := q.(type) {
	case *operators.NoQuestion:
		c.phone = key
		if c.place == (identity.Status{}) {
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
		return &customer.View{Identifiers: []string{"card:bb", identity.ShortKey(q.Identifier)}, Aliases: []string{"c-2"},
			Profile:  event.CustomerProfile{Customer: "c-1", Visits: 3, Presence: &event.Presence{Location: "sanlitun"}},
			Timeline: []event.Fact{{Kind: "product.viewed", SKU: "glasses-7"}}}, 5, nil
	case *action.NextQuestion:
		c.next = append(c.next, q)
		if len(q.Stock) == 0 {
			return &action.NextAnswer{Wants: []event.StockRequested{{SKU: "glasses-7", Location: "sanlitun"}}}, 6, nil
		}
		return &action.NextAnswer{Ranked: []action.Ranked{{Allowed: true, Candidate: action.Candidate{Action: "tell_guide", SKU: "glasses-7"}}}}, 6, nil
	case *action.ShortlistQuestion:
		if key == "c-1" { // merged since the profile was read
			return &action.Shortlist{SurvivorID: "c-0"}, 6, nil
		}
		return &action.Shortlist{Location: q.Location, LocationKnown: q.Location == "empty", Items: []action.Recommendation{{SKU: "a"}, {SKU: "b"}}}, 6, nil
	case *event.StockRequested:
		if q.Location != "sanlitun" {
			return &event.StockFound{SKU: key, Elsewhere: 2}, 7, nil
		}
		return &event.StockFound{SKU: key, Here: 2}, 7, nil
	case *action.AlertQuestion:
		return &action.Alert{ID: q.ID, Candidates: []action.Candidate{{Rule: "returning_browser", Fate: "offered"}}}, 8, nil
	}
	return nil, 0, connectors.ErrNotFound
}

// A person is found by what they type, wherever they are kept, and nothing that is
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

// An erasure comes in as any event, with pseudonyms, even if its identifiers can't be checked.
func TestErasureIsAnEvent(t *testing.T) {
	f := &fake{OnSubmit: func(operators.Event, bool) (connectors.Reply, error) {
		return connectors.Reply{Outcome: "applied", Index: 9}, nil
	}}
	f.OnAsk = func(_, _, _ string, _ state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
		return nil, 0, connectors.ErrUnavailable
	}
	w := call(t, newHandler(t, f, nil), "POST", "/v1/events", `{"id":"e-1","type":"subject.erased","identifiers":[{"type":"phone","value":"13800138000"}]}`)
	if w.Code != http.StatusOK || len(f.Submitted) != 1 || !strings.Contains(w.Body.String(), "be checked now") {
		t.Fatalf("answer = %d: %s", w.Code, w.Body)
	}
	if e := f.Submitted[0].Payload.Value.(*event.SubjectErased); len(e.Identifiers) != 1 || len(e.Identifiers[0].Value) != 32 {
		t.Errorf("submitted %+v; want a pseudonym", e)
	}
}
