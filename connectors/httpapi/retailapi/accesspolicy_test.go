package retailapi_test

import (
	"bufio"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// The tests of this file run the retail plan in a program that has not linked retail's features, and so has no policy.

func dropFeatures(c *httpapi.Config) {
	addTokens(c)
	c.Features = nil
}

// listRestrictedTokens names all tokens of addTokens but the one with all rights.
func listRestrictedTokens() (names []string) {
	var cfg httpapi.Config
	addTokens(&cfg)
	for _, token := range cfg.NamedTokens {
		if token.Name != "all" {
			names = append(names, token.Name)
		}
	}
	return names
}

// Whatever a restricted token is not refused without the features, it gets with them too.
func TestWithoutFeaturesNoRouteGivesMore(t *testing.T) {
	f := fakeWithAnswers(nil)
	f.OnAsk = func(stage, query, _ string, _ state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
		t.Errorf("a restricted token has reached the query %s of %s", query, stage)
		return nil, 0, connectors.ErrNotFound
	}
	lean := newHandler(t, f, dropFeatures)
	full := newHandler(t, fakeWithAnswers(nil), addTokens)
	var document struct{ Paths map[string]map[string]any }
	if err := json.Unmarshal(call(t, lean, "GET", "/openapi.json", "").Body.Bytes(), &document); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"/v1/orders", "/v1/orders/{order}", "/v1/queries/customer/customer/{key}"} {
		if document.Paths[path]["get"] == nil {
			t.Fatalf("GET %s is not served; want the plan's lists, lookups and queries", path)
		}
	}
	parameter := regexp.MustCompile(`{\w+}`)
	for path, operations := range document.Paths {
		for method := range operations {
			if path == "/v1/live" { // a GET would not end
				method = "head"
			}
			request := strings.ToUpper(method) + " " + parameter.ReplaceAllString(path, "here")
			for _, token := range listRestrictedTokens() {
				got := callAs(t, lean, token, request, "")
				if got.Code == http.StatusForbidden {
					continue
				}
				want := callAs(t, full, token, request, "")
				if path == "/v1/token/rights" { // it describes its own server
					wantNoMoreRights(t, token, got.Body.Bytes(), want.Body.String())
				} else if got.Code != want.Code || got.Body.String() != want.Body.String() {
					t.Errorf("%s as %s = %d %s; want 403, or %d %s", request, token, got.Code, got.Body, want.Code, want.Body)
				}
			}
		}
	}
}

func wantNoMoreRights(t *testing.T, token string, lean []byte, full string) {
	t.Helper()
	var rights struct{ Operations, Events map[string]bool }
	if err := json.Unmarshal(lean, &rights); err != nil || !rights.Operations["GET /v1/token"] {
		t.Fatalf("rights of %s = %s, %v; want at least GET /v1/token", token, lean, err)
	}
	maps.Copy(rights.Operations, rights.Events)
	for name, isAllowed := range rights.Operations {
		if isAllowed && !strings.Contains(full, `"`+name+`":true`) {
			t.Errorf("%s has the right to %s only without features", token, name)
		}
	}
}

func TestWithoutFeaturesEventsNeedAllRights(t *testing.T) {
	f := fakeWithAnswers(nil)
	h := newHandler(t, f, dropFeatures)
	const count = `{"id":"1","type":"stock.counted","sku":"a","quantity":1,"location":"here"}`
	for _, body := range []string{
		count,
		count + "\n" + count,
		withMembers(`"id":"1","type":"order.placed"`, orderBody),
		`{"id":"1","type":"order.cancelled","order":"W-1"}`,
		`{"id":"1","type":"subject.erased","identifiers":[{"type":"loyalty","value":"L-1"}]}`,
	} {
		f.Submitted = nil
		for _, token := range listRestrictedTokens() {
			if w := callAs(t, h, token, "POST /v1/events", body); w.Code != http.StatusForbidden || len(f.Submitted) > 0 {
				t.Errorf("%s as %s = %d %s, %d submitted; want 403 and none", body, token, w.Code, w.Body, len(f.Submitted))
			}
		}
		if w := callAs(t, h, "all", "POST /v1/events", body); w.Code != http.StatusOK {
			t.Errorf("%s with all rights = %d %s; want 200", body, w.Code, w.Body)
		}
	}
}

func TestWithoutFeaturesRecordsNeedAllRights(t *testing.T) {
	f := &fake{Watched: make(chan connectors.Watched)}
	address, _ := serve(t, newHandler(t, f, dropFeatures))
	feeds := map[string]*bufio.Reader{}
	for _, token := range append(listRestrictedTokens(), "all") {
		role, _, _ := strings.Cut(token, "@")
		if role == "all" || slices.Contains(access.ListRoles(), access.Role(role)) { // a job role gets no feed at all
			feeds[token] = openFeedAs(t, address, token, "")
		}
	}
	f.EmitRecord("a", "stock.level", &event.StockLevel{Location: "here"})
	f.EmitRecord("b", "allocation.decided", &event.AllocationDecided{Origin: event.Origin{Location: "here"}})
	f.EmitRecord("c", "customer.value", &event.CustomerValue{})
	f.Watched <- connectors.Watched{Lost: 1} // which every reader is told
	for token, feed := range feeds {
		want := 0
		if token == "all" {
			want = 3
		}
		if got := strings.Count(readUntil(t, feed, "event: lost"), "id: "); got != want {
			t.Errorf("%s reads %d records; want %d", token, got, want)
		}
	}
}

func TestWithoutFeaturesCustomersStayProtected(t *testing.T) {
	id := identity.CustomerID("a", 0)
	var audited []string
	h := newHandler(t, nil, func(c *httpapi.Config) {
		dropFeatures(c)
		c.Cluster = fakeWithItem{running(), &depotQuestion{}}
		c.Audit = func(_ context.Context, _, _ string, customers []string) error {
			audited = customers
			return nil
		}
	})
	if w := callAs(t, h, "all", "GET /v1/orders?customer="+id, ""); w.Code != http.StatusOK || !slices.Equal(audited, []string{id}) {
		t.Errorf("a customer's orders = %d, audited %v; want 200 and %s", w.Code, audited, id)
	}
	if w := callAs(t, h, "all", "GET /v1/customers/phone/13800138000", ""); w.Code != http.StatusNotFound || strings.Contains(w.Body.String(), "138") {
		t.Errorf("a person = %d %s; want 404 without the identifier", w.Code, w.Body)
	}
}
