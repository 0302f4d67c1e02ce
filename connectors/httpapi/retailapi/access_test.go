package retailapi_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
)

type documentedRule struct {
	Open        bool
	Roles, Also []access.Role
	Locations   string
}

func (r *documentedRule) admits(token access.Token) bool {
	has := func(role access.Role) bool {
		if slices.Contains(access.ListRoles(), role) {
			return slices.Contains(token.Roles, role)
		}
		isImplied := len(token.Roles) == len(access.ListRoles()) && token.Locations == nil
		counts := role != access.RoleGuide || token.Locations != nil || len(r.Roles) == len(access.ListKnownRoles())
		return isImplied || counts && slices.Contains(token.Roles, role)
	}
	lacks := func(role access.Role) bool { return !has(role) }
	return r.Open || slices.ContainsFunc(r.Roles, has) && !slices.ContainsFunc(r.Also, lacks) && (token.Locations == nil || r.Locations != "none")
}

func TestEveryRouteEnforcesItsDocumentedRule(t *testing.T) {
	var tokens []access.Token
	h := newHandler(t, fakeWithAnswers(nil), func(c *httpapi.Config) {
		declareLookup(c.Plan, "inventory", "ledger", "/v1/depots/{depot}", newDepotQuestion)
		addTokens(c)
		c.Tokens = []string{"secret-plain"}
		tokens = append(slices.Clone(c.NamedTokens), access.Token{Name: "plain", Roles: access.ListRoles()})
	})
	var document struct {
		Paths map[string]map[string]struct {
			Rule *documentedRule `json:"x-access"`
		}
	}
	if err := json.Unmarshal(call(t, h, "GET", "/openapi.json", "").Body.Bytes(), &document); err != nil || len(document.Paths) < 50 {
		t.Fatalf("the document has %d paths: %v", len(document.Paths), err)
	}
	for path, operations := range document.Paths {
		for method, op := range operations {
			// All rights are the default of a lookup, which will do only for a user's.
			if op.Rule == nil || len(op.Rule.Also) == len(access.ListRoles())-1 && !regexp.MustCompile(`^/v1/(depots|queries|cluster/snapshots|topics/)`).MatchString(path) {
				t.Errorf("%s %s has no rule: state one in its feature", method, path)
				continue
			}
			if path == "/v1/live" { // a GET would not end
				method = "head"
			}
			route := strings.ToUpper(method) + " " + regexp.MustCompile(`{\w+}`).ReplaceAllString(path, "here")
			route = strings.Replace(route, "/policies/here", "/policies/segments", 1) // which a marketer reads too
			if w := callAs(t, h, "unknown", route, ""); (w.Code == 401) == op.Rule.Open {
				t.Errorf("%s with an unknown token = %d; its rule is %+v", route, w.Code, op.Rule)
			}
			for _, token := range tokens {
				w := callAs(t, h, token.Name, route, "")
				if w.Code == 401 || (w.Code == 403) == op.Rule.admits(token) || w.Code == 403 && token.Name == "plain" || strings.Contains(w.Body.String(), "secret-") {
					t.Errorf("%s as %s = %d %s; its rule is %+v", route, token.Name, w.Code, w.Body, op.Rule)
				}
			}
		}
	}
}

// The walk above believes the document. This says what the most important rules must be.
func TestWhoIsAdmitted(t *testing.T) {
	var tokens []access.Token
	h := newHandler(t, fakeWithAnswers(nil), func(c *httpapi.Config) {
		declareLookup(c.Plan, "inventory", "ledger", "/v1/depots/{depot}", newDepotQuestion)
		addTokens(c)
		tokens, c.MetricsTokens = c.NamedTokens, []string{"scraper"}
	})
	const count = `{"id":"1","type":"stock.counted","sku":"a","quantity":1,"location":`
	const erasure = `"type":"subject.erased","identifiers":[{"type":"loyalty","value":"L-1"}]}`
	for _, c := range []struct{ route, body, want string }{
		{"GET /v1/stock/a", "", "stock stock@here guide@here all all@here"},
		{"GET /v1/shelves/there", "", "stock all"},
		{"GET /v1/sensors/here", "", "stock stock@here all all@here"},
		{"GET /v1/sensors/there", "", "stock all"},
		{"POST /v1/orders", "", "orders orders@here all all@here"},
		{"GET /v1/customers/loyalty/1", "", "customers all"},
		{"POST /v1/guide/cards", "", "guide@here all"},
		{"GET /v1/credits", "", "orders all"},
		{"GET /v1/customers", "", "customers all"},
		{"GET /v1/policies", "", "operate marketer all"},
		{"GET /v1/dead-letter-counts", "", "operate all"},
		{"POST /v1/actions", "", "customers all"},
		{"GET /v1/customers/loyalty/L-1/recommendations", "", "customers all"},
		{"GET /v1/policies/stock", "", "operate all"},
		{"GET /v1/dead-letters", "", "operate all"},
		{"GET /debug/pprof/", "", "operate all"},
		{"GET /metrics", "", "operate all"},
		{"GET /v1/cluster/snapshots/s1/file", "", "all"},
		{"GET /v1/depots/here", "", "all"},
		{"GET /v1/queries/inventory/ledger/here", "", "all"},
		{"HEAD /v1/live?types=customer.value", "", "customers all"},
		{"HEAD /v1/live?types=action.offered", "", "all all@here"},
		{"POST /v1/events", count + `"here"}`, "act act@here all all@here"},
		{"POST /v1/events", count + `"there"}`, "act all"},
		{"POST /v1/events", `{"id":"1","type":"location","location":"here","kind":"store"}`, "operate all"},
		{"POST /v1/events", `{"id":"1",` + erasure, "operate all"},
		{"POST /v1/events", `[` + count + `"here"},{"id":"variant/` + strings.Repeat("0", 32) + `",` + erasure + `]`, "all"},
	} {
		var admitted []string
		for _, token := range tokens {
			if callAs(t, h, token.Name, c.route, c.body).Code != 403 {
				admitted = append(admitted, token.Name)
			}
		}
		if got := strings.Join(admitted, " "); got != c.want {
			t.Errorf("%s %s admits %s; want %s", c.route, c.body, got, c.want)
		}
	}
}
