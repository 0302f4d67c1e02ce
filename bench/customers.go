package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/topology/retail"
)

// Customers creates more customers than fit in memory, then sends clicks by a few
// regulars and by random customers. Finally it checks that a sample have all their
// identifiers and clicks.
func Customers(ctx context.Context, cfg CustomersConfig, progress io.Writer) (*Report, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.setDefaults()
	r := &customersRun{population: population{customers: cfg.Customers, regulars: cfg.Regulars, clicks: cfg.Clicks, skus: cfg.Workload.SKUs},
		memoryRun: newMemoryRun(cfg.Config, progress, retail.TopicReference, retail.TopicStock, retail.TopicClicks, retail.TopicIdentities)}
	return r.run(ctx, "customers", func(*operators.Record) {}, r.measurePhases)
}

// CustomersConfig configures [Customers]. Rate is unused: each batch waits for the previous one.
type CustomersConfig struct {
	Config
	Customers int // three customers have ten identifiers
	Regulars  int // customers who click repeatedly; default 1 %
	Clicks    int // by regulars, and as many by random customers; default 200,000
}

func (c *CustomersConfig) setDefaults() {
	c.Regulars = cmp.Or(c.Regulars, max(1, c.Customers/100))
	c.Clicks = cmp.Or(c.Clicks, 200_000)
	c.HotMemory = cmp.Or(c.HotMemory, 512<<20)
	c.Config.setDefaults()
}

// Validate reports every fault.
func (c *CustomersConfig) Validate() error {
	faults := faultList{c.validateCluster()}
	faults.addIf(c.Customers < 3 || c.Customers > 1e9, "customers is %d; want 3 to 1,000,000,000", c.Customers)
	faults.addIf(c.Regulars < 0 || c.Regulars > c.Customers, "regulars is %d; want 0 to all %d customers", c.Regulars, c.Customers)
	faults.addIf(c.Clicks < 0, "clicks is %d; want 0 or more", c.Clicks)
	faults.addIf(c.HotMemory != 0 && c.HotMemory < 1<<20, "hot memory is %d bytes; want 1 MiB or more", c.HotMemory)
	return errors.Join(faults...)
}

// CustomerTimes reports the cost of customer events, with rows in memory and on disk.
type CustomerTimes struct {
	Customers   int64   `json:"customers"`
	Identifiers int64   `json:"identifiers"`
	HotMiB      float64 `json:"hot_mib"` // approximate size of the rows in memory at the end
	DiskGiB     float64 `json:"disk_gib"`
	Linked      Pace    `json:"linked"`   // logins, each linking a customer's identifiers
	Regulars    Pace    `json:"regulars"` // clicks of regulars
	Anybody     Pace    `json:"anybody"`  // clicks of any customer
	// Found is the latency of querying a customer, recently active or not.
	Found Latency `json:"found_us"`
	Asked int64   `json:"asked"`
}

// Pace is the throughput and cost of one kind of event.
type Pace struct {
	Events    int64   `json:"events"`
	PerSecond float64 `json:"per_second"`
	CPU       float64 `json:"cpu_us_per_event"` // of all replicas, without the load generator
	// Loads are the keys whose rows had to be read from disk.
	Loads float64 `json:"loads_per_event"`
}

// customersRun is the state of one [Customers] run.
type customersRun struct {
	*memoryRun
	population
	times CustomerTimes
	busy  time.Duration // spent generating events
}

// measurePhases measures each kind of event in turn.
func (r *customersRun) measurePhases(ctx context.Context, report *Report) error {
	if err := r.loadShop(ctx); err != nil {
		return err
	}
	m, t := startUsageMeter(r.cluster, r.leaderships.Load()), &r.times
	t.Customers, t.Identifiers = int64(r.customers), int64(r.countIdentifiers())
	for _, phase := range []struct {
		what   string
		into   *Pace
		topic  string
		events int
		event  func(n int) []byte
	}{
		{"customers", &t.Linked, retail.TopicIdentities, r.customers, r.loginEvent},
		{"clicks of regulars", &t.Regulars, retail.TopicClicks, r.clicks, r.regularClick},
		{"clicks of anybody", &t.Anybody, retail.TopicClicks, r.clicks, r.randomClick},
	} {
		if err := r.measurePhase(ctx, phase.what, phase.into, phase.topic, phase.events, phase.event); err != nil {
			return err
		}
	}
	m.fillReport(report, r.busy, r.leaderships.Load())
	t.HotMiB, t.DiskGiB = round3(sumMetric(r.cluster, "anabranch_state_hot_bytes")/(1<<20)), round3(sumMetric(r.cluster, "anabranch_state_disk_bytes")/(1<<30))
	report.Events, report.Customers = t.Linked.Events+t.Regulars.Events+t.Anybody.Events, t
	key, err := wire.LoadKey(filepath.Join(r.dir, keyFile))
	if err != nil {
		return err
	}
	return r.checkCustomers(ctx, key, report)
}

// batchEvents is how many events are generated before they are offered.
const batchEvents = 50_000

// measurePhase offers events as fast as the cluster applies them.
func (r *customersRun) measurePhase(ctx context.Context, what string, p *Pace, topic string, events int, event func(n int) []byte) error {
	began, cpu, busy, loads := time.Now(), cpuSeconds(), r.busy, sumMetric(r.cluster, "anabranch_state_loads_total")
	for from := 0; from < events; from += batchEvents {
		to := min(from+batchEvents, events)
		making := time.Now()
		for n := from; n < to; n++ {
			r.partitionOf(topic, int32(n)%r.cfg.Partitions).addRecord(event(n))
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
	*p = Pace{Events: int64(events), PerSecond: round3(n / (time.Since(began) - r.busy + busy).Seconds()), CPU: round3((cpuSeconds() - cpu - (r.busy - busy).Seconds()) * 1e6 / n),
		Loads: round3((sumMetric(r.cluster, "anabranch_state_loads_total") - loads) / n)}
	return nil
}

// sampledCustomers is how many customers are queried at the end.
const sampledCustomers = 1_000

// checkCustomers queries a sample of customers by their device, which has been unused
// since it was linked. A customer who lacks an identifier or a click counts as lost.
func (r *customersRun) checkCustomers(ctx context.Context, key wire.Key, report *Report) error {
	names, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		return err
	}
	clicks := map[int]int{}
	for n := range r.clicks {
		clicks[r.randomCustomer(n)]++
		clicks[hashInt(n)%r.regulars]++
	}
	took := newHistogram()
	step := max(1, r.customers/sampledCustomers)
	for n := 0; n < r.customers; n += step {
		began := time.Now()
		v, err := r.findCustomer(ctx, names, n)
		if err != nil {
			return fmt.Errorf("customer %d: %w", n, err)
		}
		recordDuration(took, time.Since(began))
		r.times.Asked++
		if v == nil || len(v.Identifiers) != len(r.identifiersOf(n)) || len(v.Timeline) != min(clicks[n], customer.MaxTimeline) {
			report.Checks.Lost++
		}
	}
	r.times.Found = latencyOf(took)
	return nil
}

// findCustomer queries a customer as the API does. It returns nil if there is none.
func (r *customersRun) findCustomer(ctx context.Context, names *wire.Pseudonymiser, n int) (*customer.View, error) {
	device := r.identifiersOf(n)[1]
	name, ok := names.Pseudonym(device.Type, device.Value)
	if !ok {
		return nil, errors.New("identifies nobody")
	}
	id, node := event.IdentifierKey(event.Identifier{Type: device.Type, Value: name}), leaderOf(r.cluster)
	place, _, err := node.Ask(ctx, "identifier", "place", id, &operators.NoQuestion{}, connectors.Linearizable)
	if err != nil {
		return nil, ignoreNotFound(err)
	}
	view, _, err := node.Ask(ctx, "customer", "customer", place.(*identity.Status).Home, &customer.Question{Identifier: id}, connectors.Linearizable)
	if err != nil {
		return nil, ignoreNotFound(err)
	}
	return view.(*customer.View), nil
}

// ignoreNotFound drops that error, because the caller counts missing customers.
func ignoreNotFound(err error) error {
	if errors.Is(err, connectors.ErrNotFound) {
		return nil
	}
	return err
}

// population generates the customers of [Customers] and their events.
type population struct {
	customers, regulars, clicks, skus int
}

// identifiersOf returns customer n's identifiers: four for every third customer, otherwise three.
func (c *population) identifiersOf(n int) []event.Identifier {
	all := []event.Identifier{{Type: "loyalty", Value: fmt.Sprintf("l%d", n)}, {Type: "device", Value: fmt.Sprintf("d%d", n)},
		{Type: "cookie", Value: fmt.Sprintf("c%d", n)}, {Type: "wechat_openid", Value: fmt.Sprintf("w%d", n)}}
	if n%3 != 0 {
		return all[:3]
	}
	return all
}

func (c *population) countIdentifiers() int { return 3*c.customers + (c.customers+2)/3 }

// beginEvent returns the start of an event's JSON, up to its type.
func beginEvent(id, kind string) []byte {
	b := append(make([]byte, 0, 320), `{"source":"bench","time":"`...)
	b = time.Now().UTC().AppendFormat(b, time.RFC3339Nano)
	return fmt.Appendf(b, `","id":"%s","type":"%s",`, id, kind)
}

// loginEvent links all identifiers of customer n.
func (c *population) loginEvent(n int) []byte {
	b := append(beginEvent(fmt.Sprintf("l%d", n), "identity.linked"), `"authenticated":true,"rule":"login","identifiers":`...)
	for i, id := range c.identifiersOf(n) {
		b = fmt.Appendf(b, `%c{"type":"%s","value":"%s"}`, "[,"[min(i, 1)], id.Type, id.Value)
	}
	return append(b, "]}"...)
}

// regularClick is the n-th click by a regular; randomClick is the n-th by any customer.
func (c *population) regularClick(n int) []byte {
	return c.clickEvent(fmt.Sprintf("r%d", n), hashInt(n)%c.regulars, n)
}

func (c *population) randomClick(n int) []byte {
	return c.clickEvent(fmt.Sprintf("a%d", n), c.randomCustomer(n), n)
}

// randomCustomer returns the customer of the n-th randomClick.
func (c *population) randomCustomer(n int) int { return hashInt(-1-n) % c.customers }

func (c *population) clickEvent(id string, who, n int) []byte {
	return fmt.Appendf(beginEvent(id, "product.viewed"), `"customer":[{"type":"cookie","value":"c%d"}],"channel":"own_online","sku":"%s"}`,
		who, skuName(hashInt(n)>>16%c.skus))
}
