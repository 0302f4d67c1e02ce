package httpapi_test

import (
	"context"
	"io"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/internal/apitest"
)

func TestWithdrawnTokenEndsItsFeed(t *testing.T) {
	till := access.Token{Secret: "secret-till", Roles: access.ListRoles()}
	set := access.NewTokenSet(nil, []access.Token{till})
	h := newHandler(t, running(), func(c *httpapi.Config) { c.Credentials.Tokens = set })
	address, _ := serve(t, h)
	till.Name = "renamed"
	for _, next := range [][]access.Token{{till}, nil} {
		feed := apitest.OpenFeedAs(t, address, "till", "")
		set.Replace(next)
		if rest, err := io.ReadAll(feed); err != nil || !strings.Contains(string(rest), "withdrawn") {
			t.Errorf("after Replace(%v) the feed ends with %q, %v", next, rest, err)
		}
	}
	if w := call(t, h, "GET", "/v1/token", ""); w.Code != 401 {
		t.Errorf("GET /v1/token after the last token has gone = %d; want 401", w.Code)
	}
}

// hourlyProvider takes any token for an hour.
type hourlyProvider struct{ access.Provider }

func (hourlyProvider) VerifyToken(context.Context, string) (*access.Caller, error) {
	return &access.Caller{Roles: access.ListRoles(), Expires: time.Now().Add(time.Hour)}, nil
}

func TestExpiredTokenEndsItsFeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHandler(t, running(), func(c *httpapi.Config) { c.Credentials.Provider = hourlyProvider{} })
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Hour)
		defer cancel()
		request := httptest.NewRequestWithContext(ctx, "GET", "/v1/live", nil)
		request.Header.Set("Authorization", "Bearer a.b.c")
		began := time.Now()
		h.ServeHTTP(httptest.NewRecorder(), request)
		if lasted := time.Since(began); lasted != time.Hour {
			t.Errorf("the feed lasted %v; want 1h", lasted)
		}
	})
}

func TestProviderAloneClosesTheAPI(t *testing.T) {
	h := newHandler(t, running(), func(c *httpapi.Config) {
		c.Credentials.Provider, c.MetricsTokens = hourlyProvider{}, []string{"scraper"}
	})
	for _, path := range []string{"/v1/token", "/debug/pprof/", "/metrics"} {
		if w := call(t, h, "GET", path, ""); w.Code != 401 {
			t.Errorf("GET %s without a token = %d; want 401", path, w.Code)
		}
	}
}

func TestTokenTellsItsStaffAndImpliedRoles(t *testing.T) {
	h := newHandler(t, running(), func(c *httpapi.Config) {
		apitest.AddTokens(c)
		c.NamedTokens = append(c.NamedTokens, access.Token{Secret: "secret-mei", Name: "mei", Roles: []access.Role{access.RoleGuide}, Staff: "g-1"})
	})
	for token, want := range map[string]string{
		"mei": `"roles":["guide"],"staff":"g-1",`,
		"all": `"operate"],"implied_roles":["guide","marketer","agent","supervisor"],"audited"`,
		"act": `"roles":["act"],"audited"`,
	} {
		if got := apitest.CallAs(t, h, token, "GET /v1/token", "").Body.String(); !strings.Contains(got, want) {
			t.Errorf("GET /v1/token as %s = %s; want %s", token, got, want)
		}
	}
}
