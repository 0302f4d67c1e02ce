package spans

import (
	"bytes"
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	collectorpb "go.opentelemetry.io/proto/slim/otlp/collector/trace/v1"
	"google.golang.org/protobuf/proto"

	"anabranch.dev/internal/lib/metrics"
	"anabranch.dev/internal/testing/otlp"
)

const sampled = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01,shop=7"

func newExporter(t *testing.T, cfg Config, spans int) (*Exporter, *bytes.Buffer) {
	t.Helper()
	log := new(bytes.Buffer)
	x, err := New(cfg, Origin{Cluster: "retail", Node: "n2"}, slog.New(slog.NewTextHandler(log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	for range spans {
		x.Add(&Span{Trace: sampled, Step: Deliver, Type: "allocation.decided", Start: time.Unix(1, 0), End: time.Unix(2, 0)})
	}
	return x, log
}

// drain runs an exporter whose node has stopped.
func drain(x *Exporter) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	x.Run(ctx)
}

func wantCounts(t *testing.T, x *Exporter, exported, overflowed, failed float64) {
	t.Helper()
	got := map[string]float64{}
	x.EmitMetrics(func(_, _ string, _ metrics.Kind, value float64, labels ...string) {
		got[strings.Join(labels, "=")] = value
	})
	if got[""] != exported || got["reason=queue_full"] != overflowed || got["reason=send_failed"] != failed {
		t.Errorf("metrics = %v; want %v exported, %v overflowed and %v failed", got, exported, overflowed, failed)
	}
}

func writeFile(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestQueuedSpansAreSentAtTheEnd(t *testing.T) {
	recorder := otlp.StartRecorder(t)
	x, _ := newExporter(t, Config{Endpoint: recorder.Endpoint}, maxBatch+1)
	drain(x)
	wantCounts(t, x, maxBatch+1, 0, 0)
	spans := recorder.Spans()
	if len(spans) != maxBatch+1 || bytes.Equal(spans[0].SpanId, spans[1].SpanId) {
		t.Fatalf("%d spans arrived; want %d with different ids", len(spans), maxBatch+1)
	}
	s := spans[0]
	got := fmt.Sprintf("00-%x-%x-01,%s %s %d %s", s.TraceId, s.ParentSpanId, s.TraceState, s.Name,
		s.EndTimeUnixNano-s.StartTimeUnixNano, s.FindText("service.instance.id"))
	if want := sampled + " deliver allocation.decided 1000000000 n2"; got != want {
		t.Errorf("span = %s; want %s", got, want)
	}
}

func TestHangingCollectorBlocksNeitherAddNorStop(t *testing.T) {
	asked := make(chan struct{}, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err != nil {
			t.Error(err)
		}
		asked <- struct{}{}
		<-r.Context().Done()
	}))
	defer server.Close()
	x, _ := newExporter(t, Config{Endpoint: server.URL}, 1)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		x.Run(ctx)
	}()
	<-asked
	for range maxQueued + 5 {
		x.Add(&Span{Trace: sampled})
	}
	wantCounts(t, x, 0, 5, 0)
	stop()
	select {
	case <-ended:
	case <-time.After(sendTimeout - drainTimeout):
		t.Fatal("Run waits for the collector after its context has ended")
	}
}

func TestFailuresAreCountedAndLoggedOnce(t *testing.T) {
	partial, err := proto.Marshal(&collectorpb.ExportTraceServiceResponse{
		PartialSuccess: &collectorpb.ExportTracePartialSuccess{RejectedSpans: 2, ErrorMessage: "too old"}})
	if err != nil {
		t.Fatal(err)
	}
	for logged, c := range map[string]struct {
		status   int
		body     string
		exported float64
	}{
		"503 Service Unavailable": {http.StatusServiceUnavailable, "", 0},
		"302 Found":               {http.StatusFound, "", 0},
		"decode":                  {http.StatusOK, "\xff", 0},
		"too old":                 {http.StatusOK, string(partial), 2 * (maxBatch - 2)},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", protobufType)
			w.Header().Set("Location", "/sign-in")
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		}))
		x, log := newExporter(t, Config{Endpoint: server.URL}, 2*maxBatch)
		x.sendBatch(t.Context())
		x.sendBatch(t.Context())
		server.Close()
		wantCounts(t, x, c.exported, 0, 2*maxBatch-c.exported)
		if strings.Count(log.String(), logged) != 1 {
			t.Errorf("log = %q; want %q once", log, logged)
		}
	}
}

func TestTokenPathAndCA(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/otlp/spans" || r.Header.Get("Authorization") != "Bearer second" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	defer server.Close()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	cfg := Config{Endpoint: server.URL + "/otlp/spans", TokenFile: writeFile(t, "first\n"), CAFile: writeFile(t, string(ca))}
	x, _ := newExporter(t, cfg, 1)
	if err := os.WriteFile(cfg.TokenFile, []byte("second\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	drain(x)
	wantCounts(t, x, 1, 0, 0)
}

func TestBadConfiguration(t *testing.T) {
	const endpoint = "https://127.0.0.1:4318"
	for want, cfg := range map[string]Config{
		"tracing.endpoint: want a URL": {Endpoint: "collector:4318"},
		"tracing.token_file: open":     {Endpoint: endpoint, TokenFile: filepath.Join(t.TempDir(), "missing")},
		"must contain one token":       {Endpoint: endpoint, TokenFile: writeFile(t, "Bearer HUSH")},
		"contains no PEM certificate":  {Endpoint: endpoint, CAFile: writeFile(t, "text")},
	} {
		_, err := New(cfg, Origin{}, slog.New(slog.DiscardHandler))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "HUSH") {
			t.Errorf("New(%+v) = %v; want %q, and no secret", cfg, err, want)
		}
	}
}
