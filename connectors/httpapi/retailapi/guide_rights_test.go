package retailapi_test

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi/access"
)

// ofEveryToken is what a guide's token gets even without locations.
var ofEveryToken = []string{"GET /healthz", "GET /readyz", "GET /v1/activity", "GET /v1/locations", "GET /v1/products", "GET /v1/reports", "GET /v1/token", "GET /v1/token/rights"}

// guideRoutes and guideEvents are all that the role adds. A change belongs in docs/reference/permissions.md#store-associates too.
var (
	guideRoutes = []string{
		"GET /v1/alerts", "GET /v1/alerts/{id}", "GET /v1/orders", "GET /v1/orders/{order}", "GET /v1/stock", "GET /v1/stock/{sku}", "GET /v1/stock/{sku}/overview",
		"GET /v1/guide/alerts", "GET /v1/guide/credit", "GET /v1/guide/orders", "POST /v1/guide/cards", "POST /v1/guide/consents",
		"POST /v1/coupon-checks", "POST /v1/events", "POST /v1/redemptions", "POST /v1/return-checks",
	}
	guideEvents = []string{"alert.acknowledged", "alert.outcome", "coupon.redeemed", "order.collected", "order.picking", "order.ready",
		"order.rejected", "order.shipped", "return.received"}
)

func TestAllThatAGuideMayDo(t *testing.T) {
	h := newHandler(t, fakeWithAnswers(nil), addTokens)
	var document struct {
		Paths map[string]map[string]struct {
			ByType map[string]documentedRule `json:"x-access-by-type"`
		}
	}
	if err := json.Unmarshal(call(t, h, "GET", "/openapi.json", "").Body.Bytes(), &document); err != nil {
		t.Fatal(err)
	}
	wantSame := func(what string, got, want []string) {
		t.Helper()
		if got, want := slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want)); !slices.Equal(got, want) {
			t.Errorf("%s = %q; want %q", what, got, want)
		}
	}
	for token, want := range map[string][]string{"guide@here": slices.Concat(ofEveryToken, guideRoutes), "guide": ofEveryToken} {
		var admitted []string
		for path, operations := range document.Paths {
			for method := range operations {
				method = strings.ToUpper(method)
				asked := method + " " + regexp.MustCompile(`{\w+}`).ReplaceAllString(path, "here")
				if path == "/v1/live" { // a GET would not end
					asked = "HEAD " + path
				}
				if callAs(t, h, token, asked, "").Code != 403 {
					admitted = append(admitted, method+" "+path)
				}
			}
		}
		wantSame("the routes of "+token, admitted, want)
	}

	rules := document.Paths["/v1/events"]["post"].ByType
	maps.DeleteFunc(rules, func(_ string, r documentedRule) bool { return !slices.Contains(r.Roles, access.RoleGuide) })
	wantSame("the events of a guide", slices.Collect(maps.Keys(rules)), guideEvents)

	if w := callAs(t, h, "guide", "GET /v1/orders", ""); !strings.Contains(w.Body.String(), "is valid only for a token that is limited to locations") {
		t.Errorf("a guide without locations is told %s; want the reason", w.Body)
	}
}
