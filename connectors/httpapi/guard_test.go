package httpapi_test

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"syscall"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/state"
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

// Keys that clients and routers take for a part of the path can be asked for.
func TestKeyInQuery(t *testing.T) {
	var asked string
	h := newHandler(t, &fake{ask: func(_, _, key string, _ state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
		asked = key
		return nil, 0, connectors.ErrNotFound
	}}, nil)
	paths := map[string]string{"-": "-", "a?key=b": "a", "%2E%2E": ".."}
	for _, key := range []string{".", "..", "/", "a/../b"} {
		paths["-?key="+url.QueryEscape(key)] = key
	}
	for _, route := range []string{"/v1/stock/", "/v1/orders/", "/v1/policies/"} {
		for path, want := range paths {
			asked = ""
			if call(t, h, "GET", route+path, ""); asked != want {
				t.Errorf("GET %s%s asks for %q; want %q", route, path, asked, want)
			}
		}
	}
}

// closedWriter is the connection of a client that has hung up.
type closedWriter struct{ http.ResponseWriter }

func (closedWriter) Write([]byte) (int, error) { return 0, syscall.EPIPE }

func TestClientHangsUp(t *testing.T) {
	h := newHandler(t, running(), nil)
	for _, path := range []string{"/v1/cluster", "/v1/shards", "/v1/dead-letters/none", "/v1/stock/a?near=x", "/v1/live", "/v1/live?types=x", "/readyz", "/none"} {
		t.Run(path, func(t *testing.T) {
			defer func() {
				if p := recover(); p != nil {
					t.Errorf("panic: %v", p)
				}
			}()
			h.ServeHTTP(closedWriter{httptest.NewRecorder()}, httptest.NewRequest("GET", path, nil))
		})
	}
}
