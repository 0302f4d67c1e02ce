package bench

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// requestLoad is a stream of interactions, such as claims, that each get one answer. Request n has the id of order n.
type requestLoad interface {
	// prepareCluster loads what the requests need, and switches their policy on.
	prepareCluster(ctx context.Context, r *memoryRun) error
	// encodeRequest returns the n-th request, and any events that are sent along with it.
	encodeRequest(n int) [][]byte
	// findRequest returns the id of the request that a replicated record answers, or "".
	findRequest(rec *operators.Record) string
	// countAnswer does the same for a delivered record, and counts its outcome. Calls do not overlap.
	countAnswer(out *connectors.OutRecord) string
}

// requestsRun is the state of one run of a [requestLoad].
type requestsRun struct {
	*memoryRun
	load    requestLoad
	records []uint8 // how many each request has
	seen    *deliveryCounter
	meter   *latencyMeter
}

// runRequests measures the time from each encoded request in memory to its replicated answer.
func runRequests(ctx context.Context, what string, cfg Config, load requestLoad, progress io.Writer) (*Report, error) {
	r := &requestsRun{memoryRun: newMemoryRun(cfg, progress, retail.TopicInteractions, retail.TopicStock, retail.TopicReference), load: load,
		seen: newDeliveryCounter(cfg.totalEvents(), cfg.tamper), meter: newLatencyMeter(cfg.warmupEvents(), cfg.totalEvents())}
	r.kafka.delivered = r.recordDelivered
	report, err := r.run(ctx, what, r.recordReplicated, r.measureRequests)
	if err != nil {
		return report, err
	}
	r.seen.fillChecks(&report.Checks)
	r.meter.timeMissed(r.seen)
	r.meter.fillReport(report)
	return report, nil
}

// cpuPerRequest returns the microseconds that one replica has spent on a request, without the load generator.
func cpuPerRequest(r *Report) float64 {
	return round3((r.CPUSeconds - r.GeneratorCPUSeconds) * 1e6 / float64(max(1, r.Events)*int64(r.Nodes)))
}

func (r *requestsRun) recordReplicated(rec *operators.Record) {
	if n, ok := orderNumber(r.load.findRequest(rec)); ok {
		r.meter.recordDecision(n, time.Now())
	}
}

func (r *requestsRun) recordDelivered(out *connectors.OutRecord) {
	r.seen.mu.Lock()
	defer r.seen.mu.Unlock()
	if n, ok := orderNumber(r.load.countAnswer(out)); ok {
		r.seen.countLocked(n)
	}
}

// measureRequests offers the load and waits for the last answer.
func (r *requestsRun) measureRequests(ctx context.Context, report *Report) error {
	if err := r.load.prepareCluster(ctx, r.memoryRun); err != nil {
		return err
	}
	r.records = make([]uint8, r.cfg.totalEvents())
	for n := range r.records {
		for _, value := range r.load.encodeRequest(n) {
			r.partitionAt(n).addRecord(value)
			r.records[n]++
		}
	}
	if _, err := fmt.Fprintf(r.progress, "offering %g %s/s for %v after a warm-up of %v\n", r.cfg.Rate, report.What, r.cfg.Duration, r.cfg.Warmup); err != nil {
		return err
	}
	s := schedule{rate: r.cfg.Rate, began: time.Now()}
	r.meter.setSchedule(s)
	if _, err := s.offerEvents(ctx, 0, r.cfg.warmupEvents(), r.publishRequests); err != nil {
		return err
	}
	m := startUsageMeter(r.cluster, r.leaderships.Load())
	busy, err := s.offerEvents(ctx, r.cfg.warmupEvents(), r.cfg.totalEvents(), r.publishRequests)
	if err != nil {
		return err
	}
	if err := r.cfg.awaitCount(ctx, r.cfg.totalEvents(), r.seen.deliveredCount); err != nil {
		return err
	}
	m.fillReport(report, busy, r.leaderships.Load())
	return nil
}

func (r *requestsRun) partitionAt(n int) *memoryPartition {
	return r.partitionOf(retail.TopicInteractions, int32(n)%r.cfg.Partitions)
}

// publishRequests makes requests [from, to) visible to the fetchers.
func (r *requestsRun) publishRequests(from, to int) error {
	for n := from; n < to; n++ {
		r.partitionAt(n).publishRecords(int(r.records[n]))
	}
	r.kafka.wakeFetchers()
	return nil
}

// openShop loads reference data and stock, and then publishes a policy.
func (r *memoryRun) openShop(ctx context.Context, p *event.PolicyPublished) error {
	if err := r.loadShop(ctx); err != nil {
		return err
	}
	return r.publishPolicy(ctx, p)
}

func (r *memoryRun) publishPolicy(ctx context.Context, p *event.PolicyPublished) error {
	reply, err := leaderOf(r.cluster).Submit(ctx, policyEvent(p, time.Now()), false)
	if err == nil && reply.Outcome != core.OutcomeApplied {
		err = fmt.Errorf("policy was not taken: %s %s", reply.Outcome, reply.Code)
	}
	return err
}

func policyEvent(p *event.PolicyPublished, at time.Time) operators.Event {
	return operators.Event{Source: "bench", ID: "policy", Type: "policy.published", Time: state.TimeOf(at),
		Payload: state.Nested{Value: p}}
}

// readString returns the rest of the JSON string that begins with a prefix, or "". Decoding the record would
// add to the time that is measured.
func readString(record []byte, prefix string) string {
	_, rest, _ := bytes.Cut(record, []byte(prefix))
	text, _, _ := bytes.Cut(rest, []byte(`"`))
	return string(text)
}
