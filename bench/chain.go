package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/topology/retail"
)

// ChainConfig configures [Chain]. Rate is that of the orders, and of the other events.
type ChainConfig struct {
	Config
	Stores   int
	SKUs     int
	MaxLines int     // of an order
	Lookups  float64 // a second, for half of the time

	// SplitSearchBudget replaces that of the default allocation policy, unless it is 0.
	SplitSearchBudget int64
}

// smallChain is the number of stores that a large chain is compared with.
const smallChain = 8

// Validate reports every fault.
func (c *ChainConfig) Validate() error {
	var faults faultList
	faults.addIf(c.Stores < smallChain || c.Stores > 50_000, "stores is %d; want %d to 50,000", c.Stores, smallChain)
	faults.addIf(c.SKUs < 1 || c.SKUs > 100_000, "skus is %d; want 1 to 100,000", c.SKUs)
	faults.addIf(c.MaxLines < 1, "max-lines is %d; want 1 or more", c.MaxLines)
	faults.addIf(c.Lookups <= 0 || c.Lookups > 1e5, "lookups is %g; want more than 0, up to 100,000 a second", c.Lookups)
	faults.addIf(c.SplitSearchBudget < 0, "split-search-budget is %d; want 0 or more", c.SplitSearchBudget)
	return errors.Join(append(faults, c.Config.Validate())...)
}

// ChainTimes holds the results specific to [Chain]. The rest of its [Report] is about the large chain, apart from the checks.
type ChainTimes struct {
	SKUs          int         `json:"skus"`
	LinesPerOrder float64     `json:"lines_per_order"`
	Small         ChainResult `json:"small"`
	Large         ChainResult `json:"large"`
}

// ChainResult is what was measured in one chain.
type ChainResult struct {
	Stores int `json:"stores"`
	// The latencies of decisions.
	WithLookups    Latency `json:"with_lookups_us"`
	WithoutLookups Latency `json:"without_lookups_us"`

	Lookups Latency `json:"lookups_us"` // from when one is due until its answer is read

	Lines           int64   `json:"lines"`          // of all orders, with the warm-up
	UnfilledLines   int64   `json:"unfilled_lines"` // that the first decision has given nothing
	ParcelsPerOrder float64 `json:"parcels_per_order"`

	CountsPerSecond float64 `json:"counts_per_second"` // while the opening stock was loaded
	HotMiB          float64 `json:"hot_mib"`           // of rows in memory at the end
	CPUSeconds      float64 `json:"cpu_seconds"`

	// CPUPerOrder is the whole process's CPU time from the first order until all rows are written and indexed.
	// It includes the warm-up, whose backlog can't be told apart from the measured orders.
	CPUPerOrder float64 `json:"cpu_per_order_us"`
}

// Chain measures orders beside till sales, counts and lookups: first among eight stores, and then among many. See [chainGenerator].
func Chain(ctx context.Context, cfg ChainConfig, progress io.Writer) (*Report, error) {
	cfg.setDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	times := &ChainTimes{SKUs: cfg.SKUs, Small: ChainResult{Stores: smallChain}, Large: ChainResult{Stores: cfg.Stores}}
	small, err := newChainRun(cfg, "small", &times.Small, progress).runChain(ctx)
	if err != nil {
		return nil, err
	}
	large := newChainRun(cfg, "large", &times.Large, progress)
	report, err := large.runChain(ctx)
	if err != nil {
		return nil, err
	}
	times.LinesPerOrder, report.Chain = round3(large.load.meanLines), times
	report.Checks.add(small.Checks)
	return report, nil
}

// chainRun is the state of the run in one chain.
type chainRun struct {
	*memoryRun
	result      *ChainResult
	lookupRate  float64
	splitBudget int64
	load        *chainGenerator

	front       *storefront
	tally       chainTally
	decided     *deliveryCounter
	orders      *latencyMeter
	deadLetters int // under the mutex of memoryKafka
}

func newChainRun(cfg ChainConfig, folder string, result *ChainResult, progress io.Writer) *chainRun {
	cfg.Workload = Workload{SKUs: cfg.SKUs} // without locations, so that the usual shop stays empty
	if cfg.Dir != "" {
		cfg.Dir = filepath.Join(cfg.Dir, folder)
	}
	orders := cfg.totalEvents()
	r := &chainRun{memoryRun: newMemoryRun(cfg.Config, progress, retail.TopicReference, retail.TopicStock, retail.TopicSales),
		result: result, lookupRate: cfg.Lookups, load: newChainGenerator(result.Stores, cfg.SKUs, orders, cfg.MaxLines),
		decided: newDeliveryCounter(orders, cfg.tamper), orders: newLatencyMeter(cfg.warmupEvents(), orders),
		splitBudget: cfg.SplitSearchBudget}
	r.kafka.delivered = func(out *connectors.OutRecord) {
		switch {
		case out.Topic == r.topics[retail.TopicAllocations] && r.tally.keepIfFirst(out.Value):
			r.decided.recordDecision(out)
		case out.Topic == r.topics[retail.TopicDeadLetters]:
			r.deadLetters++
		}
	}
	return r
}

func (r *chainRun) runChain(ctx context.Context) (*Report, error) {
	report, err := r.run(ctx, "chain", r.orders.recordReplicated, r.measureChain)
	if err != nil {
		return nil, err
	}
	if r.deadLetters > 0 {
		return nil, fmt.Errorf("%d events became dead letters", r.deadLetters)
	}
	r.decided.fillChecks(&report.Checks)
	r.orders.timeMissed(r.decided)
	r.orders.fillReport(report)
	oversold, err := r.tally.fillResult(r.result, r.load)
	if err != nil {
		return nil, err
	}
	report.Checks.Oversold += oversold
	r.front.fillResult(r.result)
	r.result.CPUSeconds = report.CPUSeconds
	return report, nil
}

// openStores loads the stores and their stock.
func (r *chainRun) openStores(ctx context.Context) error {
	for store := range r.load.stores {
		r.partitionOf(retail.TopicReference, 0).addRecord(r.load.describeStore(store, time.Now()))
	}
	if err := r.offerAll(ctx, retail.TopicReference); err != nil {
		return fmt.Errorf("describe the stores: %w", err)
	}
	var took time.Duration
	for sku := 0; sku < r.load.skus; {
		for counts := 0; counts < batchEvents && sku < r.load.skus; sku, counts = sku+1, counts+r.load.stores {
			for _, record := range r.load.countShelves(sku, time.Now()) {
				r.partitionOf(retail.TopicStock, int32(sku)%r.cfg.Partitions).addRecord(record)
			}
		}
		began := time.Now()
		if err := r.offerAll(ctx, retail.TopicStock); err != nil {
			return fmt.Errorf("count the stock: %w", err)
		}
		took += time.Since(began)
		if _, err := fmt.Fprintf(r.progress, "%d stores have counted %d of %d SKUs\n", r.load.stores, sku, r.load.skus); err != nil {
			return err
		}
	}
	r.result.CountsPerSecond = round3(float64(r.load.stores*r.load.skus) / took.Seconds())
	return nil
}

// generateEvents generates all events and returns a schedule that starts soon afterwards.
func (r *chainRun) generateEvents() schedule {
	const each = 20 * time.Microsecond // usually enough to generate one
	events := 2 * r.cfg.totalEvents()
	s := schedule{rate: 2 * r.cfg.Rate, began: time.Now().Add(time.Duration(events) * each)}
	for n := range events {
		topic, value := r.load.drawEvent(n, s.dueAt(n))
		r.scheduleEvent(topic, n/2, value)
	}
	s.began = laterOf(s.began, time.Now())
	return s
}

// publishSplitBudget publishes the default allocation policy with the run's budget, if the run has one.
func (r *chainRun) publishSplitBudget(ctx context.Context) error {
	if r.splitBudget == 0 {
		return nil
	}
	p := policy.Default(policy.NameAllocation).Allocation
	p.SplitSearchBudget = r.splitBudget
	return r.publishPolicy(ctx, &event.PolicyPublished{Name: policy.NameAllocation, Allocation: p})
}

func (r *chainRun) measureChain(ctx context.Context, report *Report) error {
	if err := r.openStores(ctx); err != nil {
		return err
	}
	if err := r.publishSplitBudget(ctx); err != nil {
		return fmt.Errorf("set the split search budget to %d: %w", r.splitBudget, err)
	}
	// The orders must not pay for writing and indexing the opening stock.
	if err := finishDeferredWork(ctx, r.cluster); err != nil {
		return err
	}
	front, err := openStorefront(leaderOf(r.cluster), r.cfg.Duration)
	if err != nil {
		return err
	}
	r.front = front
	for n := range int(r.lookupRate*r.cfg.Duration.Seconds()/2) + 1 {
		front.lookups = append(front.lookups, r.load.drawLookup(n))
	}
	err = errors.Join(r.offerLoad(ctx, report), front.close())
	hot, _ := leaderOf(r.cluster).Metrics.SumMetric("anabranch_state_hot_bytes")
	r.result.HotMiB = round3(hot / (1 << 20))
	return err
}

func (r *chainRun) offerLoad(ctx context.Context, report *Report) error {
	s := r.generateEvents()
	if _, err := fmt.Fprintf(r.progress, "offering %g orders/s and as many other events for %v after a warm-up of %v\n", r.cfg.Rate, r.cfg.Duration, r.cfg.Warmup); err != nil {
		return err
	}
	warmups, cpuBefore := 2*r.cfg.warmupEvents(), cpuSeconds()
	r.front.began, r.orders.phaseAt = s.dueAt(warmups), r.front.findPhase
	r.orders.setSchedule(s.everyNth(2, 0))
	if _, err := s.offerEvents(ctx, 0, warmups, r.publishEvents); err != nil {
		return err
	}
	m, lookedUp := startUsageMeter(r.cluster, r.leaderships.Load()), make(chan error, 1)
	go func() { lookedUp <- r.front.lookUpInTurns(ctx, r.lookupRate) }()
	busy, err := s.offerEvents(ctx, warmups, len(r.scheduled), r.publishEvents)
	if err := errors.Join(err, <-lookedUp); err != nil {
		return err
	}
	if err := r.cfg.awaitCount(ctx, r.cfg.totalEvents(), r.decided.deliveredCount); err != nil {
		return err
	}
	m.fillReport(report, busy, r.leaderships.Load())
	if err := finishDeferredWork(ctx, r.cluster); err != nil {
		return err
	}
	r.result.CPUPerOrder = round3((cpuSeconds() - cpuBefore) * 1e6 / float64(max(1, r.cfg.totalEvents())))
	return nil
}
