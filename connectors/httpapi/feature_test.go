package httpapi_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/internal/apitest"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/state"
)

func answerNothing(context.Context, *struct{}) (*route.Response[struct{}], error) {
	return &route.Response[struct{}]{}, nil
}

func addHubRoute(rule access.Rule) httpapi.Feature {
	return httpapi.Feature{AddRoutes: func(r *route.Router, _ backend.Parts) {
		route.Add(r, route.Route{Pattern: "GET /v1/hubs", Rule: rule, ID: "list-hubs", Summary: "All hubs"}, answerNothing)
	}}
}

// listAdmitted names the tokens of addTokens that a request is not forbidden to.
func listAdmitted(t *testing.T, h http.Handler, request, body string) string {
	t.Helper()
	var cfg httpapi.Config
	addTokens(&cfg)
	var admitted []string
	for _, token := range cfg.NamedTokens {
		if callAs(t, h, token.Name, request, body).Code != http.StatusForbidden {
			admitted = append(admitted, token.Name)
		}
	}
	return strings.Join(admitted, " ")
}

func TestFeatureBringsItsRouteAndRule(t *testing.T) {
	h := newHandler(t, running(), func(c *httpapi.Config) {
		addTokens(c)
		c.Features = []httpapi.Feature{addHubRoute(access.Allow(access.ScopeNone, access.RoleStock))}
	})
	if w := callAs(t, h, "stock", "GET /v1/hubs", ""); w.Code != http.StatusOK {
		t.Errorf("GET /v1/hubs = %d %s; want 200", w.Code, w.Body)
	}
	if got, want := listAdmitted(t, h, "GET /v1/hubs", ""), "stock all"; got != want {
		t.Errorf("GET /v1/hubs admits %s; want %s", got, want)
	}
}

func TestRouteWithoutRuleDoesNotStart(t *testing.T) {
	for want, feature := range map[string]httpapi.Feature{
		"route GET /v1/hubs: no access rule":               addHubRoute(access.Rule{}),
		"route GET /v1/hubs: the access rule has no scope": addHubRoute(access.Rule{Roles: []access.Role{access.RoleStock}}),
		"route GET /v1/hubs/{hub}: no access rule": {AddRoutes: func(r *route.Router, _ backend.Parts) {
			r.AllowLookup(route.Lookup{Path: "/v1/hubs/{hub}"})
		}},
		"route GET /v1/bays: no access rule": {AddRoutes: func(r *route.Router, _ backend.Parts) { r.AllowList("bays", access.Rule{}) }},
	} {
		cfg := apitest.NewConfig(t, apitest.NewPlan(t), running())
		cfg.Features = []httpapi.Feature{feature}
		if h, err := httpapi.New(cfg); h != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("New = %v; want %q and no handler", err, want)
		}
		if _, err := httpapi.OpenAPI(cfg.Plan, "1", feature); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("OpenAPI = %v; want %q", err, want)
		}
	}
}

func TestSecondDomainDoesNotStart(t *testing.T) {
	cfg := apitest.NewConfig(t, apitest.NewPlan(t), running())
	cfg.Features = []httpapi.Feature{{Domain: &httpapi.Domain{}}, {Domain: &httpapi.Domain{}}}
	if _, err := httpapi.New(cfg); err == nil || !strings.Contains(err.Error(), "Features[1] has a second Domain") {
		t.Errorf("New = %v; want the second domain refused", err)
	}
}

// A rule for a lookup is of no effect while no domain can say to whom its answer belongs.
func TestWithoutDomainEveryTypeNeedsAllRights(t *testing.T) {
	h := newHandler(t, fakeWithAnswers(map[string]state.Visitable{"depot/ledger": &depotQuestion{}}), func(c *httpapi.Config) {
		addTokens(c)
		c.Features = []httpapi.Feature{{AddRoutes: func(r *route.Router, _ backend.Parts) {
			r.AllowLookup(route.Lookup{Path: "/v1/ledgers/{depot}", Rule: access.AnyToken})
		}}}
	})
	for request, body := range map[string]string{
		"GET /v1/ledgers/here":              "",
		"GET /v1/queries/depot/ledger/here": "",
		"HEAD /v1/live?types=stock.level":   "",
		"POST /v1/events":                   `{"id":"1","type":"stock.counted","sku":"a","quantity":1,"location":"here"}`,
	} {
		if got := listAdmitted(t, h, request, body); got != "all" {
			t.Errorf("%s admits %s; want only the token with all rights", request, got)
		}
	}
}

// A feature's own route may admit anybody, but an answer that it reveals through the backend is still checked.
func TestWithoutDomainNoAnswerIsRevealed(t *testing.T) {
	h := newHandler(t, fakeWithAnswers(map[string]state.Visitable{"depot/ledger": &depotQuestion{}}), func(c *httpapi.Config) {
		addTokens(c)
		c.Features = []httpapi.Feature{{AddRoutes: func(r *route.Router, parts backend.Parts) {
			route.Add(r, route.Route{Pattern: "GET /v1/hubs", Rule: access.AnyToken, ID: "list-hubs", Summary: "All hubs"},
				func(ctx context.Context, in *route.ReadInput) (*route.RawResponse, error) {
					return parts.Answers.RevealQuery(ctx, "depot", "ledger", "here", &depotQuestion{}, in.Consistency)
				})
		}}}
	})
	if got := listAdmitted(t, h, "GET /v1/hubs", ""); got != "all" {
		t.Errorf("GET /v1/hubs admits %s; want only the token with all rights", got)
	}
}
