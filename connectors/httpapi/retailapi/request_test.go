package retailapi_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// A body that breaks off is no fault of the node.
func TestBrokenBody(t *testing.T) {
	for _, path := range []string{"/v1/orders", "/v1/cluster/skip"} {
		f := &fake{}
		r := httptest.NewRequest("POST", path, io.MultiReader(strings.NewReader(orderBody), iotest.ErrReader(io.ErrUnexpectedEOF)))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Idempotency-Key", "k-1")
		w := httptest.NewRecorder()
		newHandler(t, f, nil).ServeHTTP(w, r)
		wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 400, "bad_request")
		if len(f.Submitted)+len(f.Skipped) > 0 {
			t.Errorf("%s: something reached the cluster", path)
		}
	}
}

// Keys that clients and routers take for a part of the path can be asked for.
func TestKeyInQuery(t *testing.T) {
	var asked string
	h := newHandler(t, &fake{OnAsk: func(_, _, key string, _ state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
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

// closedWriter is the connection of a client that has hung up.
type closedWriter struct{ http.ResponseWriter }

func (closedWriter) Write([]byte) (int, error) { return 0, syscall.EPIPE }
