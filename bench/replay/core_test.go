package replay

import (
	"context"
	"sync"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/index"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/pebblestate"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

// machine is one core over a production store, fed without a log or Kafka.
type machine struct {
	t       testing.TB
	core    *core.Core
	config  core.Config
	store   *pebblestate.Store
	open    func()            // the store and its core
	stop    func()            // ends the store's writer, which first makes all rows durable
	follow  func(index.Store) // gets the store before it runs; may be nil
	decoder connectors.Decoder
	privacy *wire.Pseudonymiser
	codec   state.Codec
	index   uint64
	next    map[string]int64
	records int
	dead    map[string]int
	bad     int64          // Σ quantity × price of dead-lettered lines
	seen    map[string]int // decisions by id; nil in benchmarks
	failed  int
	decided int
	observe func(*operators.Record) // may be nil
	acks    []core.Ack              // by shard: what the next entry acknowledges
}

func retailPlan(t testing.TB) *topology.Plan {
	t.Helper()
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func newMachine(t testing.TB, clock core.Clock) *machine {
	t.Helper()
	return newMachineOf(t, retailPlan(t), clock, nil)
}

// newMachineOf starts at the build's feature level, as a new cluster does. meter may be nil.
func newMachineOf(t testing.TB, plan *topology.Plan, clock core.Clock, meter *meteredStore) *machine {
	t.Helper()
	reserved := 0
	if plan.HasTogether() { // as in a new cluster
		reserved = state.ReserveShards(256, 1).Reserved
	}
	return newMachineAt(t, core.Level, reserved, plan, clock, meter)
}

func newMachineAt(t testing.TB, level uint64, reserved int, plan *topology.Plan, clock core.Clock, meter *meteredStore) *machine {
	t.Helper()
	m := newUnopenedMachine(t, reserved, plan, clock, meter)
	m.foundCluster(level)
	return m
}

func newUnopenedMachine(t testing.TB, reserved int, plan *topology.Plan, clock core.Clock, meter *meteredStore) *machine {
	t.Helper()
	key, err := wire.CreateKey(t.TempDir() + "/key")
	if err != nil {
		t.Fatal(err)
	}
	pseudonyms, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		t.Fatal(err)
	}
	m := &machine{t: t, privacy: pseudonyms, decoder: wire.NewDecoder(pseudonyms, retailwire.Formats()...), codec: codec.New(),
		next: map[string]int64{}, dead: map[string]int{}, seen: map[string]int{}, acks: make([]core.Ack, 257)}
	dir := t.TempDir()
	m.open = func() {
		m.startStore(pebblestate.Options{Dir: dir, Tables: core.Tables(plan), Codec: codec.New(), FlushEvery: *flushEvery})
		var rows state.Store = m.store
		if meter != nil {
			meter.Store, rows = m.store, meter
		}
		m.config = core.Config{Plan: plan, Codec: codec.New(), Shards: 256, Reserved: reserved, Groups: 1, Incarnation: 1, Clock: clock,
			GroupOf: func(state.Shard) int { return 0 }, Fields: wire.ShownFields}
		m.core, err = core.New(m.config, rows)
		if err != nil {
			t.Fatal(err)
		}
	}
	return m
}

func (m *machine) foundCluster(level uint64) {
	m.open()
	m.t.Cleanup(m.closeStore)
	m.apply([]core.Item{{Control: core.NewFoundingRaise(level)}})
}

func (m *machine) startStore(opts pebblestate.Options) {
	store, err := pebblestate.Open(opts)
	if err != nil {
		m.t.Fatal(err)
	}
	if m.follow != nil {
		m.follow(store)
	}
	ctx, cancel := context.WithCancel(context.Background())
	stopped := make(chan error, 1)
	go func() { stopped <- store.Run(ctx) }()
	m.store, m.stop = store, sync.OnceFunc(func() {
		cancel()
		if err := <-stopped; err != nil {
			m.t.Error(err)
		}
	})
}

func (m *machine) closeStore() {
	m.stop()
	if err := m.store.Close(); err != nil {
		m.t.Error(err)
	}
}

// reopenStore leaves nothing in memory, as a restart does.
func (m *machine) reopenStore() {
	m.flushStore()
	m.closeStore()
	m.open()
}

func (m *machine) openTopics(topics ...string) {
	for _, topic := range topics {
		p := partitionOf(topic)
		m.apply([]core.Item{{Control: &core.Control{Kind: core.ControlOpen, Partition: &p}}})
	}
}

func partitionOf(topic string) core.Partition {
	return core.Partition{Topic: topic, TopicID: "00000000000000000000000000000001"}
}

// apply applies items through the bytes of an entry, under the replay clock.
func (m *machine) apply(items []core.Item) { m.applyAt(0, items) }

// applyAt applies them with an entry's log time.
func (m *machine) applyAt(at state.Time, items []core.Item) { m.applyBytes(m.encodeEntry(at, items)) }

func (m *machine) encodeEntry(at state.Time, items []core.Item) []byte {
	level := m.core.Level()
	raw, err := m.codec.Append(nil, uint8(level), &core.Entry{Level: level, Time: at, Items: items})
	if err != nil {
		m.t.Fatal(err)
	}
	return raw
}

func (m *machine) applyBytes(raw []byte) {
	var e core.Entry
	if err := m.codec.Decode(raw, &e); err != nil {
		m.t.Fatal(err)
	}
	m.applyEntry(&e)
}

// applyEntry applies an entry, and with it acknowledges the records of the one before.
func (m *machine) applyEntry(e *core.Entry) {
	for i := range m.acks {
		if m.acks[i].Through > 0 {
			e.Items = append(e.Items, core.Item{Ack: &m.acks[i]})
		}
	}
	m.index++
	out := m.core.Apply(m.index, e)
	clear(m.acks)
	if out.Halt != nil || len(out.Seeks) > 0 {
		m.t.Fatalf("halt %+v, wants %v", out.Halt, out.Seeks)
	}
	for _, r := range out.Records {
		m.countRecord(r)
	}
}

// countRecord counts output, as a consumer would.
func (m *machine) countRecord(r *operators.Record) {
	if m.records++; m.observe != nil {
		m.observe(r)
	}
	m.acks[r.Shard] = core.Ack{Shard: r.Shard, Through: r.Outbox}
	switch r.Topic {
	case "allocations":
		if m.seen != nil {
			m.seen[r.ID]++
		}
		if r.Type == "allocation.decided" {
			m.decided++
		}
		if r.Type == "allocation.failed" {
			m.failed++
		}
	case core.DeadLetterTopic:
		d := r.Payload.Value.(*operators.DeadLetter)
		m.dead[d.Code]++
		m.bad += amountOf(m.t, d.Fields)
	}
}

// run feeds a script, gathering about a hundred events to an entry.
func (m *machine) run(s *Script) {
	m.openTopics("reference", "sales", "stock")
	var items []core.Item
	for _, e := range s.Events {
		r := connectors.RawRecord{Offset: m.next[e.Topic], Key: []byte(e.Key), Value: e.Value}
		rg := &core.Range{Partition: partitionOf(e.Topic), From: r.Offset, To: r.Offset + 1, Time: state.TimeOf(e.Time)}
		m.decoder.Decode(e.Topic, &r, func(ev operators.Event) { rg.Events = append(rg.Events, ev) })
		m.next[e.Topic]++
		if items = append(items, core.Item{Range: rg}); len(items) == 100 {
			m.apply(items)
			items = items[:0]
		}
	}
	m.apply(items)
	end := s.Events[len(s.Events)-1].Time.Add(time.Second)
	p := partitionOf("sales")
	m.apply([]core.Item{{Range: &core.Range{Partition: p, From: m.next["sales"], To: m.next["sales"] + 1, Time: state.TimeOf(end)}}})
	m.next["sales"]++
}

// amountOf adds up quantity × unit price over a dead letter's fields.
func amountOf(t testing.TB, fields []operators.Field) (sum int64) {
	var quantity int64
	for _, f := range fields {
		switch f.Name {
		case "lines[0].quantity":
			quantity = parse(t, f.Value)
		case "lines[0].unit_price":
			price, err := parseMillionths(f.Value)
			if err != nil {
				t.Fatal(err)
			}
			sum += quantity * price
		}
	}
	return sum
}

func parse(t testing.TB, text string) int64 {
	m, err := parseMillionths(text)
	if err != nil {
		t.Fatal(err)
	}
	return m / 1e6
}

// TestUCIThroughTheCore replays a month through decoder, core and store, without
// log or Kafka: where a wrong total comes from the rules, it shows here first.
// It also bounds the alerts and proposals. The full tier takes the whole year.
func TestUCIThroughTheCore(t *testing.T) {
	tier.Require(t, tier.CI) // replays a month of invoices
	// The month's stock is made to run out within it, so it has far more than its share of the alerts.
	options, maxAlerts := Options{To: time.Date(2011, 1, 1, 0, 0, 0, 0, time.UTC)}, 4_000
	if tier.IsFull() {
		options, maxAlerts = Options{}, 18_000
	}
	s, err := UCI(dataset.Path(t, "uci-online-retail"), options)
	if err != nil {
		t.Fatal(err)
	}
	m := newMachine(t, core.ClockReplay)
	alerts, kinds := 0, map[string]int{}
	m.observe = func(r *operators.Record) {
		if r.Topic == retail.TopicAlerts {
			alerts++
			kinds[nameAlert(r)]++
		}
	}
	began := time.Now()
	m.run(s)
	took := time.Since(began)
	t.Logf("%d events in %v: %.1f µs each; %d records out, dead letters %v", len(s.Events), took,
		float64(took.Microseconds())/float64(len(s.Events)), m.records, m.dead)
	if t.Logf("%d alerts and proposals: %v", alerts, kinds); alerts > maxAlerts || kinds[event.AlertReplenish] == 0 {
		t.Errorf("alerts and proposals = %d; want at most %d, with some to replenish", alerts, maxAlerts)
	}
	for id, n := range m.seen {
		if n != 1 {
			t.Errorf("decision %s: %d times", id, n)
		}
	}
	a, err := m.core.Query("totals", "totals", "GBP", &statistics.TotalsQuestion{})
	if err != nil || a == nil {
		t.Fatalf("totals: %v, %v", a, err)
	}
	sum := m.bad
	for _, o := range a.(*statistics.TotalsAnswer).Outcomes {
		t.Logf("%+v", o)
		amount, _ := o.Amount.Narrow() // pounds fit
		switch o.Outcome {
		case "ordered":
			sum += int64(amount)
			if o.Documents != int64(s.Totals.Orders) {
				t.Errorf("orders = %d; want %d", o.Documents, s.Totals.Orders)
			}
		case "cancelled", "returned":
			sum -= int64(amount)
		}
	}
	if sum != s.Totals.Amount {
		t.Errorf("Σ quantity × price, applied + dead-lettered = %v (dead-lettered %v); want %v",
			state.Decimal(sum), state.Decimal(m.bad), state.Decimal(s.Totals.Amount))
	}
	if got := m.dead["price_not_positive"] + m.dead["quantity_invalid"] + m.dead["unknown_type"]; got != s.Totals.BadRows || len(m.dead) > 3 {
		t.Errorf("dead letters = %v; want %d bad rows and nothing else", m.dead, s.Totals.BadRows)
	}
	for _, p := range m.core.Partitions() {
		t.Logf("%+v", p)
		if p.Events != p.Applied+p.Duplicates+p.DeadLetters {
			t.Errorf("partition %v: %d events ≠ %d applied + %d duplicates + %d dead letters", p.Partition, p.Events, p.Applied, p.Duplicates, p.DeadLetters)
		}
	}
}

func nameAlert(r *operators.Record) string {
	if a, ok := r.Payload.Value.(*event.StockAlert); ok {
		return a.Kind
	}
	return r.Type
}
