package retailapi_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/retailapi"
)

// The OpenAPI document describes answers by their real fields.
func TestOpenAPI(t *testing.T) {
	w := call(t, newHandler(t, &fake{}, nil), "GET", "/openapi.json", "")
	var doc struct {
		OpenAPI    string
		Paths      map[string]map[string]json.RawMessage
		Components struct {
			Schemas map[string]struct {
				Properties map[string]struct {
					Type  any
					Items struct {
						Properties map[string]struct{ Type any }
					}
				}
			}
		}
	}
	if err := json.Unmarshal(w.Body.Bytes(), &doc); err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(doc.OpenAPI, "3.1") {
		t.Errorf("version = %q", doc.OpenAPI)
	}
	for _, path := range []string{"/v1/stock/{sku}", "/v1/orders/{order}", "/v1/reservations/{reservation}", "/v1/decisions/{id}", "/v1/policies/{name}",
		"/v1/totals/{currency}", "/v1/dead-letters", "/v1/dead-letters/{id}", "/v1/cluster", "/v1/groups/{g}", "/v1/shards", "/v1/live", "/healthz", "/readyz"} {
		if doc.Paths[path]["get"] == nil {
			t.Errorf("GET %s is not described", path)
		}
	}
	for _, path := range []string{"/v1/orders", "/v1/reservations", "/v1/quotes", "/v1/events", "/v1/policies", "/v1/dead-letters/{id}/redrive", "/v1/cluster/skip"} {
		if doc.Paths[path]["post"] == nil {
			t.Errorf("POST %s is not described", path)
		}
	}
	if doc.Paths["/v1/orders/{order}"]["put"] == nil {
		t.Error("PUT /v1/orders/{order} is not described")
	}
	for path, operations := range doc.Paths {
		for method, op := range operations {
			if strings.HasPrefix(path, "/v1/") && !strings.Contains(string(op), "origin_foreign") {
				t.Errorf("%s %s: it is not described that a page of another origin is refused", method, path)
			}
		}
	}
	stock := doc.Components.Schemas["Stock"]
	if stock.Properties["places"].Type != "array" || stock.Properties["places"].Items.Properties["on_hand"].Type != "integer" {
		t.Errorf("schema of stock = %+v", stock)
	}
	order := doc.Components.Schemas["order.placed"]
	for _, name := range []string{"id", "time", "order", "channel", "lines"} {
		if order.Properties[name].Type == nil {
			t.Errorf("schema of order.placed lacks %s", name)
		}
	}
}

func TestLookupsCollideWithRetailRoutes(t *testing.T) {
	for _, c := range []struct{ name, route, want string }{
		{"hub", "/v1/stock/{hub}", "collides with the built-in endpoint /v1/stock/{sku}"},
		{"hub", "/v1/customers/hubs/{hub}", "collides with the built-in endpoint /v1/customers/{type}/{value}"},
		{"tag", "/v1/hubs/{hub}", "the built-in endpoint /v1/tags/{epc} has the same name"},
	} {
		plan := newPlan(t)
		declareLookup(plan, "totals", c.name, c.route, newDepotQuestion)
		if _, err := httpapi.OpenAPI(plan, "1", retailapi.Features()...); err == nil || !strings.Contains(err.Error(), "lookup "+c.name+": ") || !strings.Contains(err.Error(), c.want) {
			t.Errorf("lookup %s at %s: %v; want %q", c.name, c.route, err, c.want)
		}
	}
}

// A user's answer may hold anything, even at the route of a shipped lookup.
func TestRuleHoldsOnlyForShippedAnswer(t *testing.T) {
	h := newHandler(t, fakeWithAnswers(nil), func(c *httpapi.Config) {
		addTokens(c)
		declareLookup(c.Plan, "totals", "totals", "/v1/totals/{currency}", newDepotQuestion)
	})
	if w := callAs(t, h, "orders", "GET /v1/totals/EUR", ""); w.Code != http.StatusForbidden {
		t.Errorf("a user's totals as orders = %d %s; want 403", w.Code, w.Body)
	}
}
