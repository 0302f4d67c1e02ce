package httpapi_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/state"
)

func TestConfig(t *testing.T) {
	_, err := httpapi.New(httpapi.Config{MaxBodyBytes: -1, Timeout: -1, RequestRate: -1})
	for _, want := range []string{"Cluster", "Plan", "Decoder", "Encoder", "MaxBodyBytes", "Timeout", "RequestRate"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("New of an empty Config = %v; want it to name %s", err, want)
		}
	}
}

// A question that takes too long ends with the request's deadline.
func TestTimeout(t *testing.T) {
	f := &blocking{}
	h := newHandler(t, &f.fake, func(c *httpapi.Config) { c.Cluster, c.Timeout = f, time.Millisecond })
	w := call(t, h, "GET", "/v1/ledgers/1", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 504, "timeout")
}

func TestMetrics(t *testing.T) {
	metrics := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("anabranch_up 1\n")) })
	h := newHandler(t, running(), func(c *httpapi.Config) { c.Metrics = metrics })
	if w := call(t, h, "GET", "/metrics", ""); w.Body.String() != "anabranch_up 1\n" {
		t.Errorf("metrics = %d: %s", w.Code, w.Body)
	}
	w := call(t, newHandler(t, running(), nil), "GET", "/metrics", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 404, "unknown_path")
}

// blocking answers no question before its context ends.
type blocking struct{ fake }

func (b *blocking) Ask(ctx context.Context, _, _, _ string, _ state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
	<-ctx.Done()
	return nil, 0, ctx.Err()
}
