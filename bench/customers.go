package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/topology/retail"
)

// CustomersConfig shapes a run of [Customers]. It has no rate: what is offered waits for
// what was before it.
type CustomersConfig struct {
	Config
	Customers int // with ten identifiers for three of them
	Regulars  int // customers who come again and again; default every hundredth
	Clicks    int // of regulars, and as many of anybody; default 200,000
}

func (c *CustomersConfig) withDefaults() {
	if c.Regulars == 0 {
		c.Regulars = max(1, c.Customers/100)
	}
	if c.Clicks == 0 {
		c.Clicks = 200_000
	}
	if c.HotMemory == 0 {
		c.HotMemory = 512 << 20
	}
	c.Config.withDefaults()
}

// Validate reports every fault.
func (c *CustomersConfig) Validate() error {
	faults := []error{c.validateCluster()}
	if c.Customers < 3 || c.Customers > 1e9 {
		faults = append(faults, fmt.Errorf("customers is %d; want 3 to 1,000,000,000", c.Customers))
	}
	if c.Regulars < 0 || c.Regulars > c.Customers {
		faults = append(faults, fmt.Errorf("regulars is %d; want 0 to all %d customers", c.Regulars, c.Customers))
	}
	if c.Clicks < 0 {
		faults = append(faults, fmt.Errorf("clicks is %d; want 0 or more", c.Clicks))
	}
	if c.HotMemory != 0 && c.HotMemory < 1<<20 {
		faults = append(faults, fmt.Errorf("hot memory is %d bytes; want 1 MiB or more", c.HotMemory))
	}
	return errors.Join(faults...)
}

// CustomerTimes say how fast events of persons are taken in, by whether what is known of
// them is in memory.
type CustomerTimes struct {
	Customers   int64   `json:"customers"`
	Identifiers int64   `json:"identifiers"`
	HotMiB      float64 `json:"hot_mib"` // rows in memory at the end, about
	DiskGiB     float64 `json:"disk_gib"`
	Linked      Pace    `json:"linked"`   // each customer becomes known by all his identifiers
	Regulars    Pace    `json:"regulars"` // clicks of the few who come again and again
	Anybody     Pace    `json:"anybody"`  // clicks of any customer
	// Found is how long it takes to ask for one of them, whoever was here lately or not.
	Found Latency `json:"found_us"`
	Asked int64   `json:"asked"`
}

// Pace is what one kind of event costs when they come one after the other.
type Pace struct {
	Events    int64   `json:"events"`
	PerSecond float64 `json:"per_second"`
	CPU       float64 `json:"cpu_us_per_event"` // of all replicas, without the load's own
	// Loads are the keys whose rows had to be read from disk.
	Loads float64 `json:"loads_per_event"`
}

// customersRun is one run while it lasts.
type customersRun struct {
	*memoryRun
	crowd
	cfg   CustomersConfig
	times CustomerTimes
	busy  time.Duration // making events
}

// Customers makes many persons known, more than memory is given for, then has a few of
// them come again and again, and then any of them. At the end it asks for some, who must
// have all their identifiers and clicks.
func Customers(ctx context.Context, cfg CustomersConfig, progress io.Writer) (*Report, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.withDefaults()
	return cfg.onMemory("customers", func(dir string, report *Report) error {
		r := &customersRun{cfg: cfg, crowd: crowd{customers: cfg.Customers, regulars: cfg.Regulars, clicks: cfg.Clicks, skus: cfg.Workload.SKUs},
			memoryRun: newMemoryRun(cfg.Config, progress, retail.TopicReference, retail.TopicStock, retail.TopicClicks, retail.TopicIdentities)}
		if err := r.open(dir); err != nil {
			return err
		}
		return r.run(ctx, report, func(*operators.Record) {}, func(ctx context.Context) error { return r.measure(ctx, dir, report) })
	})
}

// measure has one kind of event come after the other.
func (r *customersRun) measure(ctx context.Context, dir string, report *Report) error {
	if err := r.prepare(ctx); err != nil {
		return err
	}
	m, t := beginMeasure(r.cluster, r.changes()), &r.times
	t.Customers, t.Identifiers = int64(r.customers), int64(r.identifiers())
	for _, phase := range []struct {
		what   string
		into   *Pace
		topic  string
		events int
		event  func(n int) []byte
	}{
		{"customers", &t.Linked, retail.TopicIdentities, r.customers, r.linked},
		{"clicks of regulars", &t.Regulars, retail.TopicClicks, r.clicks, r.regular},
		{"clicks of anybody", &t.Anybody, retail.TopicClicks, r.clicks, r.anybody},
	} {
		if err := r.phase(ctx, phase.what, phase.into, phase.topic, phase.events, phase.event); err != nil {
			return err
		}
	}
	m.end(report, r.busy, r.changes())
	t.HotMiB, t.DiskGiB = round(r.total("anabranch_state_hot_bytes")/(1<<20)), round(r.total("anabranch_state_disk_bytes")/(1<<30))
	report.Events, report.Customers = t.Linked.Events+t.Regulars.Events+t.Anybody.Events, t
	key, err := wire.LoadKey(filepath.Join(dir, keyFile))
	if err != nil {
		return err
	}
	return r.ask(ctx, key, report)
}

// total adds up a metric of all nodes.
func (r *customersRun) total(name string) (sum float64) {
	for _, n := range r.cluster.Nodes {
		v, _ := n.Metrics.Total(name)
		sum += v
	}
	return sum
}

// atOnce is how many events are made before they are offered.
const atOnce = 50_000

// phase offers events as fast as they are taken.
func (r *customersRun) phase(ctx context.Context, what string, p *Pace, topic string, events int, event func(n int) []byte) error {
	began, cpu, busy, loads := time.Now(), cpuSeconds(), r.busy, r.total("anabranch_state_loads_total")
	for from := 0; from < events; from += atOnce {
		to := min(from+atOnce, events)
		making := time.Now()
		for n := from; n < to; n++ {
			r.partition(topic, int32(n)%r.cfg.Partitions).add(event(n))
		}
		r.busy += time.Since(making)
		if err := r.offerAll(ctx, topic); err != nil {
			return fmt.Errorf("%s %d to %d: %w", what, from, to, err)
		}
		if _, err := fmt.Fprintf(r.progress, "%d %s, %.0f/s\n", to, what, float64(to)/time.Since(began).Seconds()); err != nil {
			return err
		}
	}
	n := float64(events)
	*p = Pace{Events: int64(events), PerSecond: round(n / (time.Since(began) - r.busy + busy).Seconds()), CPU: round((cpuSeconds() - cpu - (r.busy - busy).Seconds()) * 1e6 / n),
		Loads: round((r.total("anabranch_state_loads_total") - loads) / n)}
	return nil
}
