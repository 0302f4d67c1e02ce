package retailapi_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// depotLister adds a user's list to an operator.
type depotLister struct{ operators.Operator }

func (depotLister) Lists() []operators.List {
	return []operators.List{{Name: "depots", Help: "Depots", NewItem: newDepotQuestion, Read: func(operators.Reader, operators.Listing) {}}}
}

// fakeWithItem has the same item in every list.
type fakeWithItem struct {
	*fake
	item state.Visitable
}

func (f fakeWithItem) ReadPage(context.Context, connectors.PageQuestion) (connectors.Page, error) {
	return connectors.Page{Items: []state.Visitable{f.item}, Positions: []connectors.Position{{Index: 1}}}, nil
}

func TestReadsOfCustomersAreAudited(t *testing.T) {
	id := identity.CustomerID("a", 0)
	f := fakeWithAnswers(map[string]state.Visitable{
		"identifier/place":  &identity.Status{Home: "home"},
		"customer/customer": &customer.View{Profile: event.CustomerProfile{Customer: id}},
		"action/next":       &action.NextAnswer{},
		"action/shortlist":  &action.Shortlist{},
		"action/alert":      &action.Alert{Offer: event.ActionOffered{Customer: id}},
		"inventory/ledger":  &depotQuestion{Carrier: id},
	})
	f.Letters = []operators.DeadLetter{{ID: "d", Key: id, Payload: state.Nested{Value: &event.CustomerValue{Customer: id, Tier: "gold"}}}}
	var audited string
	var outage error
	h := newHandler(t, f, func(c *httpapi.Config) {
		addTokens(c)
		declareLookup(c.Plan, "inventory", "ledger", "/v1/depots/{depot}", newDepotQuestion)
		stage := c.Plan.Stage("inventory")
		stage.Operator, c.Cluster = depotLister{stage.Operator}, fakeWithItem{f, &depotQuestion{Carrier: id}}
		c.Audit = func(_ context.Context, token, route string, customers []string) error {
			audited += token + " " + route + " " + strings.Join(customers, ",")
			return outage
		}
	})
	for _, c := range []struct{ route, body, want string }{
		{"GET /v1/customers/loyalty/L-1", "", "GET /v1/customers/{type}/{value} " + id},
		{"POST /v1/actions", `{"customer":{"type":"loyalty","value":"L-1"}}`, "POST /v1/actions " + id},
		{"GET /v1/customers/loyalty/L-1/recommendations", "", "GET /v1/customers/{type}/{value}/recommendations " + id},
		{"GET /v1/alerts/a", "", "GET /v1/alerts/{id} " + id},
		{"GET /v1/dead-letters", "", "GET /v1/dead-letters " + id},
		{"GET /v1/dead-letters/d", "", "GET /v1/dead-letters/{id} " + id},
		{"GET /v1/depots", "", "GET /v1/depots " + id},
		{"GET /v1/depots/a", "", "GET /v1/depots/{depot} " + id},
		{"GET /v1/queries/inventory/ledger/a", "", "GET /v1/queries/inventory/ledger/{key} " + id},
		{"GET /v1/cluster/snapshots/s1/file?group=0&name=000012.sst", "", "GET /v1/cluster/snapshots/{id}/file *"},
	} {
		audited, outage = "", nil
		if w := callAs(t, h, "all", c.route, c.body); w.Code != 200 || audited != "all "+c.want {
			t.Errorf("%s = %d, audited as %q; want 200, %q", c.route, w.Code, audited, c.want)
		}
		outage = errors.New("no broker")
		if w := callAs(t, h, "all", c.route, c.body); w.Code != 503 || strings.Contains(w.Body.String(), id) {
			t.Errorf("%s without the audit = %d %s; want 503", c.route, w.Code, w.Body)
		}
	}
	if w := callAs(t, h, "operate", "GET /v1/dead-letters", ""); w.Code != 200 || strings.Contains(w.Body.String(), id) || strings.Contains(w.Body.String(), "gold") {
		t.Errorf("dead letters without the role customers = %d %s; want them without the customer", w.Code, w.Body)
	}
}

func TestLiveFeedIsAudited(t *testing.T) {
	recorded, refused := identity.CustomerID("a", 0), identity.CustomerID("b", 0)
	f := &fake{Watched: make(chan connectors.Watched)}
	address, _ := serve(t, newHandler(t, f, func(c *httpapi.Config) {
		addTokens(c)
		c.Audit = func(_ context.Context, _, _ string, customers []string) error {
			if customers[0] != recorded {
				return errors.New("no broker")
			}
			return nil
		}
	}))
	named, unnamed := openFeedAs(t, address, "all", "customer.value"), openFeedAs(t, address, "all", "")
	f.EmitRecord("a", "customer.value", &event.CustomerValue{Customer: recorded})
	readUntil(t, named, recorded)
	f.EmitRecord("b", "customer.value", &event.CustomerValue{Customer: refused})
	if rest, err := io.ReadAll(named); err != nil || !strings.HasPrefix(string(rest), ": audit_failed") {
		t.Errorf("the feed ends with %q, %v; want only its reason", rest, err)
	}
	f.EmitRecord("c", "stock.level", &event.StockLevel{})
	if got := readUntil(t, unnamed, "stock.level"); strings.Contains(got, "customer") {
		t.Errorf("a feed without types shows customers:\n%s", got)
	}
}
