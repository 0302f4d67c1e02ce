package httpapi_test

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi"
)

// Without tokens a node answers to its own names alone, wherever it listens.
func TestHostNames(t *testing.T) {
	h := newHandler(t, running(), func(c *httpapi.Config) { c.Hosts = []string{"Shop-1.example", "*.nodes.example"} })
	for target, want := range map[string]int{
		"other.example/v1/cluster":                403,
		"other.example/debug/pprof/":              403,
		"shop-1.example.other.example/v1/cluster": 403,
		"othernodes.example/v1/cluster":           403,
		"shop-1.example:8470/v1/cluster":          200,
		"SHOP-1.example./v1/cluster":              200,
		"n2.nodes.example/v1/cluster":             200,
		"192.0.2.7:8470/v1/cluster":               200,
		"[2001:db8::7]/v1/cluster":                200,
		"localhost:18470/v1/cluster":              200,
		"other.example/readyz":                    200,
	} {
		ctx := context.WithValue(t.Context(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.ParseIP("192.0.2.7")})
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequestWithContext(ctx, "GET", "http://"+target, nil))
		if w.Code != want {
			t.Errorf("GET %s = %d; want %d", target, w.Code, want)
		}
	}
}

func TestMetricsToken(t *testing.T) {
	h := newHandler(t, running(), func(c *httpapi.Config) {
		c.Metrics = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
		c.Tokens, c.MetricsTokens = []string{"api"}, []string{"scraper"}
	})
	for _, tt := range []struct {
		path, token string
		want        int
	}{
		{"/metrics", "", 401}, {"/metrics", "other", 401}, {"/metrics", "scraper", 200}, {"/metrics", "api", 200},
		{"/v1/cluster", "scraper", 401}, {"/readyz", "", 200},
	} {
		if w := call(t, h, "GET", tt.path, "", "Authorization", "Bearer "+tt.token); w.Code != tt.want {
			t.Errorf("GET %s with token %q = %d; want %d", tt.path, tt.token, w.Code, tt.want)
		}
	}
}

func TestTokens(t *testing.T) {
	h := newHandler(t, running(), func(c *httpapi.Config) { c.Tokens = []string{"old-secret", "new-secret"} })
	tests := []struct {
		path, authorization string
		status              int
	}{
		{"/v1/cluster", "", 401},
		{"/v1/cluster", "Bearer", 401},
		{"/v1/cluster", "Bearer old", 401},
		{"/v1/cluster", "Basic new-secret", 401},
		{"/v1/cluster", "Bearer new-secret", 200},
		{"/v1/cluster", "bearer old-secret", 200},
		{"/v1/nothing", "", 401},
		{"/debug/pprof/heap", "", 401},
		{"/debug/pprof/heap", "Bearer new-secret", 200},
		{"/healthz", "", 200},
		{"/readyz", "", 200},
		{"/openapi.json", "", 200},
		{"/", "", 200},
	}
	for _, tt := range tests {
		w := call(t, h, "GET", tt.path, "", "Authorization", tt.authorization)
		if w.Code != tt.status {
			t.Errorf("GET %s with %q = %d: %s; want %d", tt.path, tt.authorization, w.Code, w.Body, tt.status)
		}
		if w.Code == http.StatusUnauthorized {
			wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 401, "token_missing")
			if w.Header().Get("WWW-Authenticate") != "Bearer" {
				t.Errorf("GET %s: WWW-Authenticate = %q; want Bearer", tt.path, w.Header().Get("WWW-Authenticate"))
			}
		}
	}
}

// A browser that can reach a node does nothing there for a page of another origin.
func TestForeignPages(t *testing.T) {
	for _, tt := range []struct {
		name, method, address, host, origin, site string
		tokens                                    []string
		status                                    int
	}{
		{name: "a program", method: "POST", address: "127.0.0.1", host: "localhost:8470", status: 422},
		{name: "the console", method: "POST", address: "127.0.0.1", host: "localhost:8470", origin: "http://localhost:8470", site: "same-origin", status: 422},
		{name: "another page", method: "POST", address: "127.0.0.1", host: "localhost:8470", origin: "http://shop.example", site: "cross-site", status: 403},
		{name: "another page, old browser", method: "POST", address: "10.0.0.7", host: "node.example:8470", origin: "http://shop.example", status: 403},
		{name: "a name that leads here", method: "GET", address: "127.0.0.1", host: "shop.example", status: 403},
		{name: "this machine by its address", method: "GET", address: "::1", host: "[::1]:8470", status: 200},
		{name: "a name, behind a proxy with tokens", method: "GET", address: "127.0.0.1", host: "shop.example", tokens: []string{"secret"}, status: 200},
		{name: "a name in the network", method: "GET", address: "10.0.0.7", host: "node.example", status: 403},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h := newHandler(t, running(), func(c *httpapi.Config) { c.Tokens = tt.tokens })
			path := map[string]string{"GET": "/v1/cluster", "POST": "/v1/events"}[tt.method]
			r := httptest.NewRequest(tt.method, "http://"+tt.host+path, strings.NewReader("{}"))
			r = r.WithContext(context.WithValue(r.Context(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.ParseIP(tt.address)}))
			for name, value := range map[string]string{"Origin": tt.origin, "Sec-Fetch-Site": tt.site, "Authorization": "Bearer secret"} {
				if value != "" {
					r.Header.Set(name, value)
				}
			}
			w := httptest.NewRecorder()
			h.ServeHTTP(w, r)
			if w.Code != tt.status {
				t.Errorf("answer = %d: %s; want %d", w.Code, w.Body, tt.status)
			}
		})
	}
}

// Beyond the rate a request is told to come again; status is still answered.
func TestRequestRate(t *testing.T) {
	h := newHandler(t, running(), func(c *httpapi.Config) { c.RequestRate = 10 })
	refused := 0
	for range 5 {
		if w := call(t, h, "GET", "/v1/dead-letters", ""); w.Code != 200 {
			refused++
			wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 429, "overloaded")
			if w.Header().Get("Retry-After") != "1" {
				t.Errorf("Retry-After = %q; want 1", w.Header().Get("Retry-After"))
			}
		}
	}
	if refused == 0 {
		t.Error("5 requests at once at 10 per second: none refused")
	}
	for _, path := range []string{"/v1/cluster", "/v1/groups/0", "/v1/shards", "/readyz"} {
		if w := call(t, h, "GET", path, ""); w.Code != 200 {
			t.Errorf("GET %s beyond the rate = %d; want 200", path, w.Code)
		}
	}
}
