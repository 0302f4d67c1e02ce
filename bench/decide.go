package bench

import (
	"context"
	"fmt"
	"io"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/topology/retail"
)

// decideRun is one run while it lasts.
type decideRun struct {
	*memoryRun
	orders []*memoryPartition // of sales, the n-th order is in n modulo their number
	seen   *tally             // what has reached the output topic
	watch  *observer
}

// Decide measures an event in memory → its decision replicated, from encoded
// record bytes, without a broker; everything else is real.
func Decide(ctx context.Context, cfg Config, progress io.Writer) (*Report, error) {
	return decide(ctx, "decide", cfg, progress)
}

func decide(ctx context.Context, what string, cfg Config, progress io.Writer) (*Report, error) {
	cfg.withDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return cfg.onMemory(what, func(dir string, report *Report) error {
		r := newDecideRun(cfg, progress)
		if err := r.open(dir); err != nil {
			return err
		}
		err := r.run(ctx, report, r.watch.record, func(ctx context.Context) error { return r.measure(ctx, report) })
		if err == nil {
			r.account(report)
		}
		return err
	})
}

// newDecideRun prepares the topics and the checks.
func newDecideRun(cfg Config, progress io.Writer) *decideRun {
	r := &decideRun{memoryRun: newMemoryRun(cfg, progress, retail.TopicSales, retail.TopicStock, retail.TopicReference),
		seen: newTally(cfg.total(), cfg.tamper), watch: newObserver(cfg.warmups(), cfg.total())}
	decisions := retail.DefaultTopics()[retail.TopicAllocations]
	r.kafka.delivered = func(out *connectors.OutRecord) {
		if out.Topic == decisions {
			r.seen.add(out)
		}
	}
	for p := range cfg.Partitions {
		r.orders = append(r.orders, r.partition(retail.TopicSales, p))
	}
	return r
}

// fillState has orders decided, neither timed nor counted, until the state is as large
// as the run wants it.
func (r *decideRun) fillState(ctx context.Context) error {
	step := int(min(atOnce, 100+r.cfg.State>>15))
	for orders, size := 0, 0.0; size < float64(r.cfg.State); {
		for range step {
			orders++
			r.orders[orders%len(r.orders)].add(r.shop.orderWithID(fmt.Sprint("earlier-", orders), -orders))
		}
		if err := r.offerAll(ctx, retail.TopicSales); err != nil {
			return fmt.Errorf("fill the state: %w", err)
		}
		size, _ = leaderOf(r.cluster).Metrics.Total("anabranch_state_hot_bytes")
		if _, err := fmt.Fprintf(r.progress, "%d earlier orders, %.0f MiB of rows in memory\n", orders, size/(1<<20)); err != nil {
			return err
		}
	}
	return nil
}

// measure offers the load and waits for the last decision.
func (r *decideRun) measure(ctx context.Context, report *Report) error {
	if err := r.prepare(ctx); err != nil {
		return err
	}
	if err := r.fillState(ctx); err != nil {
		return err
	}
	for n := range r.cfg.total() {
		r.orders[n%len(r.orders)].add(r.shop.order(n))
	}
	if _, err := fmt.Fprintf(r.progress, "offering %g orders/s for %v after a warm-up of %v\n", r.cfg.Rate, r.cfg.Duration, r.cfg.Warmup); err != nil {
		return err
	}
	s := schedule{rate: r.cfg.Rate, began: time.Now()}
	r.watch.begin(s)
	if _, err := s.part(0, r.cfg.warmups()).offer(ctx, r.show); err != nil {
		return err
	}
	m := beginMeasure(r.cluster, r.changes())
	busy, err := s.part(r.cfg.warmups(), r.cfg.total()).offer(ctx, r.show)
	if err != nil {
		return err
	}
	// What is missing when nothing has come for a while counts as lost.
	if err := r.cfg.whileMoving(ctx, r.cfg.total(), r.seen.distinct); err != nil {
		return err
	}
	m.end(report, busy, r.changes())
	return nil
}

// show lets orders arrive.
func (r *decideRun) show(from, to int) error {
	for n := from; n < to; n++ {
		r.orders[n%len(r.orders)].show(1)
	}
	r.kafka.wake()
	return nil
}

// account completes the report.
func (r *decideRun) account(report *Report) {
	r.seen.count(&report.Checks)
	r.watch.late(r.seen)
	r.watch.report(report)
	r.seen.report(report, r.watch.began.Load().began)
	w := r.cfg.Workload
	report.Checks.Oversold += max(0, report.Outcomes.Allocated-w.Units*int64(w.SKUs)*int64(w.Locations))
}
