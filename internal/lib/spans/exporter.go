package spans

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"anabranch.dev/internal/lib/metrics"
	"anabranch.dev/internal/lib/tracecontext"
	"anabranch.dev/internal/lib/wait"
)

const (
	maxQueued    = 8_192
	maxBatch     = 512
	sendEvery    = 200 * time.Millisecond // unless batches are full
	sendTimeout  = 10 * time.Second
	drainTimeout = 2 * time.Second // of the last spans, when the node stops
)

// Config says where spans go. Endpoint is required.
type Config struct {
	// Endpoint is the collector's URL. Without a path it gets the standard one, /v1/traces.
	Endpoint string
	// TokenFile has a bearer token, and is read for each request.
	TokenFile string
	// CAFile has the CAs to trust instead of the system's.
	CAFile string
}

// Origin describes the node that spans come from.
type Origin struct{ Cluster, Node, Version string }

// Exporter queues spans and sends them in batches. A nil Exporter wants no spans.
type Exporter struct {
	collector *collector
	log       *slog.Logger
	queue     chan *Span
	isFailing bool // owned by Run

	exported, overflowed, failed atomic.Int64
}

// New checks the configuration and its files. It does not connect.
func New(cfg Config, origin Origin, log *slog.Logger) (*Exporter, error) {
	c, err := newCollector(cfg, origin)
	if err != nil {
		return nil, err
	}
	return &Exporter{collector: c, log: log, queue: make(chan *Span, maxQueued)}, nil
}

// Wants reports whether the spans of an event with this trace context are exported.
func (x *Exporter) Wants(trace string) bool { return x != nil && tracecontext.IsSampled(trace) }

// Add queues a span whose trace the exporter [Exporter.Wants]. It never blocks.
func (x *Exporter) Add(s *Span) {
	select {
	case x.queue <- s:
	default:
		x.overflowed.Add(1)
	}
}

// Run sends spans until ctx ends, and for a short time those that are still queued.
func (x *Exporter) Run(ctx context.Context) {
	defer x.collector.client.CloseIdleConnections()
	sending, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(drainTimeout, stop) })()
	for wait.Sleep(ctx, sendEvery) {
		for x.sendBatch(sending) == maxBatch {
		}
	}
	for x.sendBatch(sending) > 0 {
	}
}

// sendBatch returns how many spans it has sent. A failed batch is not repeated, since the collector may have it.
func (x *Exporter) sendBatch(ctx context.Context) (sent int) {
	batch := make([]*Span, min(len(x.queue), maxBatch))
	if len(batch) == 0 {
		return 0
	}
	for i := range batch {
		batch[i] = <-x.queue
	}
	sent, err := x.collector.sendSpans(ctx, batch)
	x.exported.Add(int64(sent))
	x.failed.Add(int64(len(batch) - sent))
	switch {
	case err != nil && !x.isFailing:
		x.log.Warn("spans are being dropped; check tracing.endpoint and the collector", "error", err)
	case err == nil && x.isFailing:
		x.log.Info("spans are exported again")
	}
	x.isFailing = err != nil
	return sent
}

// EmitMetrics reports the counters, which are zero for a nil Exporter.
func (x *Exporter) EmitMetrics(emit metrics.Emit) {
	if x == nil {
		x = new(Exporter)
	}
	// See docs/operate/tracing.md.
	emit("anabranch_node_spans_exported_total", "Spans that the tracing collector has accepted.",
		metrics.Counter, float64(x.exported.Load()))
	for reason, count := range map[string]int64{"queue_full": x.overflowed.Load(), "send_failed": x.failed.Load()} {
		// The `reason` is `queue_full` or `send_failed`.
		emit("anabranch_node_spans_dropped_total", "Spans that were dropped.", metrics.Counter, float64(count),
			"reason", reason)
	}
}
