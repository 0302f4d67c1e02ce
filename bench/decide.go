package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/topology/retail"
)

// Decide measures the time from an encoded order in memory to its replicated decision.
// Everything but the broker is real.
func Decide(ctx context.Context, cfg Config, progress io.Writer) (*Report, error) {
	return runDecide(ctx, "decide", cfg, progress)
}

// HotSKU is [Decide] with all orders for one SKU and stock for half of them. The rest
// must be refused or backordered, and no unit promised twice.
func HotSKU(ctx context.Context, cfg Config, progress io.Writer) (*Report, error) {
	cfg.setDecideDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	places := cfg.Workload.Locations
	stock := int64(cfg.warmupEvents()+(cfg.totalEvents()-cfg.warmupEvents())/2) / int64(places)
	cfg.Workload = Workload{SKUs: 1, Locations: places, Units: max(1, stock)}
	return runDecide(ctx, whatHotSKU, cfg, progress)
}

const whatHotSKU = "hot-sku"

// decideRun is the state of one [Decide] or [HotSKU] run.
type decideRun struct {
	*memoryRun
	orders []*memoryPartition // the sales topic; order n is in partition n % len
	seen   *deliveryCounter   // what has reached the output topic
	meter  *latencyMeter
}

func runDecide(ctx context.Context, what string, cfg Config, progress io.Writer) (*Report, error) {
	cfg.setDecideDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	r := newDecideRun(cfg, progress)
	r.kafka.stampsRecords = what == whatHotSKU // the only load that runs out of stock
	report, err := r.run(ctx, what, r.meter.recordReplicated, r.measureOrders)
	if err == nil {
		r.fillReport(report)
	}
	return report, err
}

func newDecideRun(cfg Config, progress io.Writer) *decideRun {
	topics := []string{retail.TopicSales, retail.TopicStock, retail.TopicReference}
	if cfg.Profiles > 0 {
		topics = append(topics, retail.TopicIdentities, retail.TopicClicks)
	}
	r := &decideRun{memoryRun: newMemoryRun(cfg, progress, topics...),
		seen: newDeliveryCounter(cfg.totalEvents(), cfg.tamper), meter: newLatencyMeter(cfg.warmupEvents(), cfg.totalEvents())}
	decisions := retail.DefaultTopics()[retail.TopicAllocations]
	r.kafka.delivered = func(out *connectors.OutRecord) {
		if out.Topic == decisions {
			r.seen.recordDecision(out)
		}
	}
	for p := range cfg.Partitions {
		r.orders = append(r.orders, r.partitionOf(retail.TopicSales, p))
	}
	return r
}

// fillState places unmeasured orders until the state has the configured size.
func (r *decideRun) fillState(ctx context.Context) error {
	step := int(min(batchEvents, 100+r.cfg.State>>15))
	for orders, size := 0, 0.0; size < float64(r.cfg.State); {
		for range step {
			orders++
			r.orders[orders%len(r.orders)].addRecord(r.shop.orderWithID(fmt.Sprint("earlier-", orders), -orders))
		}
		if err := r.offerAll(ctx, retail.TopicSales); err != nil {
			return fmt.Errorf("fill the state: %w", err)
		}
		size, _ = leaderOf(r.cluster).Metrics.SumMetric("anabranch_state_hot_bytes")
		if _, err := fmt.Fprintf(r.progress, "%d earlier orders, %.0f MiB of rows in memory\n", orders, size/(1<<20)); err != nil {
			return err
		}
	}
	return nil
}

// measureOrders offers the load and waits for the last decision.
func (r *decideRun) measureOrders(ctx context.Context, report *Report) error {
	if err := r.loadShop(ctx); err != nil {
		return err
	}
	if err := r.loadCustomers(ctx); err != nil {
		return err
	}
	if err := r.fillState(ctx); err != nil {
		return err
	}
	for n := range r.cfg.totalEvents() {
		r.orders[n%len(r.orders)].addRecord(r.shop.orderEvent(n))
	}
	if _, err := fmt.Fprintf(r.progress, "offering %g orders/s for %v after a warm-up of %v\n", r.cfg.Rate, r.cfg.Duration, r.cfg.Warmup); err != nil {
		return err
	}
	archivedBefore, err := awaitArchived(ctx, r.cluster)
	if err != nil {
		return err
	}
	s := schedule{rate: r.cfg.Rate, began: time.Now()}
	r.meter.setSchedule(s)
	if _, err := s.offerEvents(ctx, 0, r.cfg.warmupEvents(), r.publishOrders); err != nil {
		return err
	}
	m := startUsageMeter(r.cluster, r.leaderships.Load())
	stopReports := r.startReports(ctx, report)
	busy, err := s.offerEvents(ctx, r.cfg.warmupEvents(), r.cfg.totalEvents(), r.publishOrders)
	if err := errors.Join(err, stopReports()); err != nil {
		return err
	}
	// What is missing when nothing has come for a while counts as lost.
	if err := r.cfg.awaitCount(ctx, r.cfg.totalEvents(), r.seen.deliveredCount); err != nil {
		return err
	}
	if r.cfg.countsDeferredWork {
		if err := finishDeferredWork(ctx, r.cluster); err != nil {
			return err
		}
	}
	archived, err := awaitArchived(ctx, r.cluster)
	if err != nil {
		return err
	}
	report.ArchivedBytesPerEvent = round3(float64(archived-archivedBefore) / float64(max(1, r.cfg.totalEvents())))
	m.fillReport(report, busy, r.leaderships.Load())
	return nil
}

// publishOrders makes orders [from, to) visible to the fetchers.
func (r *decideRun) publishOrders(from, to int) error {
	for n := from; n < to; n++ {
		r.orders[n%len(r.orders)].publishRecords(1)
	}
	r.kafka.wakeFetchers()
	return nil
}

func (r *decideRun) fillReport(report *Report) {
	r.seen.fillChecks(&report.Checks)
	r.meter.timeMissed(r.seen)
	r.meter.fillReport(report)
	r.seen.fillOutcomes(report, r.meter.schedule.Load().began)
	if t := report.Reports; t != nil {
		t.During, t.Between = latencyOf(t.during), latencyOf(t.between)
	}
	w := r.cfg.Workload
	report.Checks.Oversold += max(0, report.Outcomes.Allocated-w.Units*int64(w.SKUs)*int64(w.Locations))
}
