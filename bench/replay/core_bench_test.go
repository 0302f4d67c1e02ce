package replay

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// eventLoad is a stream of events on one topic, in the shop of [machine.stockShop].
type eventLoad struct {
	name, topic  string
	skus, places int
	perEntry     int        // events
	interval     state.Time // of log time between events
	span         state.Time // if set, of log time over the whole run
	delay        state.Time // of log time that prepare takes
	warmup       int        // events before the measurement, after which journals are full and timers fire
	prepare      func(*machine)
	newEvents    func() eventMaker
	maxEvents    int                             // if set, the load becomes another after so many
	followers    int                             // events about an order after its placement
	isSoldOut    bool                            // every order must fail
	ask          func(*machine, state.Visitable) // if set, it gets each event instead of the log

	// If set, it replaces newEvents, and does its own warm-up.
	newRounds func(*machine) loadRounds

	path *pathLoad // if set, only name, topic and warmup count besides
}

// loadRounds is a load that also needs events or entries which do not count as its events. It runs in whole rounds,
// so the figures per event are right only for a multiple of a round's events.
type loadRounds interface {
	encodeRound() (entries [][]byte, events int)
	checkResults()
}

// eventMaker returns the type and payload of the n-th event. It is called for each in turn.
type eventMaker func(n int) (eventType string, payload state.Visitable)

var eventLoads = slices.Concat(orderLoads, listBidLoads(), listChainLoads(), listDeadlineLoads(), listTradeLoads(),
	streamLoads, tagLoads, offerLoads, pathLoads)

var orderLoads = []eventLoad{
	orderLoad{skus: 2000, places: 8, lines: 1}.buildLoad("plain"),
	orderLoad{skus: 2000, places: 8, lines: 1, customers: 5000}.buildLoad("customers=5000"),
	orderLoad{skus: 2000, places: 8, lines: 1, customers: 100_000}.buildLoad("customers=100000"),
	orderLoad{skus: 2000, places: 64, lines: 1}.buildLoad("places=64"),
	orderLoad{skus: 1, places: 8, lines: 1}.buildLoad("hot"),
	orderLoad{skus: 2000, places: 8, lines: 1, span: 28 * state.Day}.buildLoad("days=28"), // reservations and explanations expire
	orderLoad{skus: 2000, places: 8, lines: 20}.buildLoad("lines=20"),
	orderLoad{skus: 2000, places: 8, lines: 1114}.buildLoad("lines=1114"),
}

const (
	linesPerEntry = 100
	loadStart     = 20_454 * state.Day // 2026
)

// BenchmarkCore measures the core over the production store, per event: entry bytes in,
// rows and records out, acknowledgements included. cpu-ns/op is of the whole process until
// all rows are in Pebble: the writer, compactions so far and the collector too.
func BenchmarkCore(b *testing.B) {
	for _, load := range eventLoads {
		b.Run(load.name, func(b *testing.B) {
			if load.maxEvents > 0 && b.N > load.maxEvents {
				tier.SkipHere(b, "it has only %d events: use -benchtime %[1]dx", load.maxEvents)
			}
			if b.N == 1 { // a trial
				load.warmup = 0
			}
			run := startLoad(b, load, b.N)
			run.measureWork(b, run.prepareNext(b.N))
			run.checkApplied()
		})
	}
}

// loadRun is a load on a machine.
type loadRun struct {
	*machine
	load      eventLoad
	makeEvent eventMaker
	rounds    loadRounds // or nil
	path      *pathRun   // or nil
	made      int
	before    int64 // events of the topic that prepared the shop
}

// startLoad begins a load on a new machine.
func startLoad(t testing.TB, load eventLoad, events int) *loadRun {
	if load.path == nil {
		return newMachine(t, core.ClockWall).beginLoad(load, events)
	}
	path := beginPath(t, load, load.warmup+events)
	r := &loadRun{machine: path.machine, load: load, path: path}
	r.prepareNext(load.warmup)()
	return r
}

// beginLoad prepares the shop and warms it up, for so many events more.
func (m *machine) beginLoad(load eventLoad, events int) *loadRun {
	m.stockShop(load)
	if load.newRounds != nil {
		m.seen = nil
		return &loadRun{machine: m, load: load, rounds: load.newRounds(m)}
	}
	load.interval = max(load.interval, load.span/state.Time(events))
	r := &loadRun{machine: m, load: load, makeEvent: load.newEvents(), before: m.next[load.topic]}
	for m.seen = nil; r.made < load.warmup; {
		r.prepareNext(min(load.warmup-r.made, 10*linesPerEntry))()
	}
	return r
}

// prepareNext returns the work of the next events.
func (r *loadRun) prepareNext(events int) func() {
	if r.path != nil {
		r.made += events
		return r.path.prepareOrders(events)
	}
	if r.rounds != nil {
		return r.prepareEntries(r.encodeRounds(events))
	}
	if r.load.ask == nil {
		return r.prepareEntries(r.encodeNext(events))
	}
	payloads := make([]state.Visitable, events)
	for i := range payloads {
		_, payloads[i] = r.makeEvent(r.made + i)
	}
	r.made += events
	return func() {
		for _, payload := range payloads {
			r.load.ask(r.machine, payload)
		}
	}
}

func (m *machine) prepareEntries(entries [][]byte) func() {
	return func() {
		for _, raw := range entries {
			m.applyBytes(raw)
		}
	}
}

// encodeNext makes the entries of the next events.
func (r *loadRun) encodeNext(events int) (entries [][]byte) {
	var batch []operators.Event
	for end := r.made + events; r.made < end; r.made++ {
		eventType, payload := r.makeEvent(r.made)
		if batch = append(batch, operators.Event{Type: eventType, Payload: state.Nested{Value: payload}}); len(batch) == r.load.perEntry || r.made == end-1 {
			entries = append(entries, r.encodeRange(r.load.topic, loadStart+state.Minute+r.load.delay+state.Time(r.made)*r.load.interval, batch))
			batch = batch[:0]
		}
	}
	return entries
}

// encodeRounds makes the entries of enough rounds for so many events.
func (r *loadRun) encodeRounds(events int) (entries [][]byte) {
	for end := r.made + events; r.made < end; {
		round, made := r.rounds.encodeRound()
		entries = append(entries, round...)
		r.made += made
	}
	return entries
}

// checkApplied fails unless each event was applied, and each order allocated.
func (r *loadRun) checkApplied() {
	if r.load.ask != nil { // which has checked its answers
		return
	}
	if r.path != nil {
		if r.decided != r.made || len(r.dead) > 0 {
			r.t.Fatalf("%d decisions after %d orders, dead letters %v", r.decided, r.made, r.dead)
		}
		return
	}
	if r.rounds != nil {
		if len(r.dead) > 0 {
			r.t.Fatalf("dead letters %v", r.dead)
		}
		r.rounds.checkResults()
		return
	}
	for _, p := range r.core.Partitions() {
		if p.Partition.Topic == r.load.topic && p.Applied-r.before != int64(r.made) {
			r.t.Fatalf("%d of %d events were applied, %d were duplicates, dead letters %v", p.Applied-r.before, r.made, p.Duplicates, r.dead)
		}
	}
	expected, unexpected := r.decided, r.failed
	if r.load.isSoldOut {
		expected, unexpected = r.failed, r.decided
	}
	if eventType, _ := r.makeEvent(r.made); unexpected > 0 || len(r.dead) > 0 || eventType == "order.placed" && expected*(1+r.load.followers) != r.made {
		r.t.Fatalf("%d decisions after %d events, %d failed, dead letters %v", r.decided, r.made, r.failed, r.dead)
	}
}

// measureWork runs the timed part of a benchmark.
func (m *machine) measureWork(b *testing.B, work func()) {
	defer debug.SetGCPercent(debug.SetGCPercent(assembly.GCPercent))
	m.awaitWriter()
	m.seen, m.records = nil, 0
	b.ReportAllocs()
	used, before := cpuTime(b), m.store.Stats()
	b.ResetTimer()
	work()
	m.awaitWriter()
	b.StopTimer()
	after, n := m.store.Stats(), float64(b.N)
	b.ReportMetric(float64(cpuTime(b)-used)/n, "cpu-ns/op")
	b.ReportMetric(float64(m.records)/n, "records/op")
	b.ReportMetric(float64(after.Rows-before.Rows)/n, "stored-rows/op")
	b.ReportMetric(float64(after.BatchBytes-before.BatchBytes)/n, "stored-B/op")
}

// awaitWriter returns when all that was applied is in Pebble.
func (m *machine) awaitWriter() {
	view, err := m.store.View(context.Background())
	if err == nil {
		err = view.Close()
	}
	if err != nil {
		m.t.Fatal(err)
	}
}

func skuName(i int) string   { return "sku-" + strconv.Itoa(i) }
func placeName(i int) string { return "place-" + strconv.Itoa(i) }

func describePlace(p int) *event.Location {
	return &event.Location{Location: placeName(p), Kind: "store", Lat: state.Decimal(30_000_000 + p%8*900_000), Lon: state.Decimal(110_000_000 + p*150_000)}
}

// stockShop describes the places and counts enough of each SKU at each of them.
func (m *machine) stockShop(load eventLoad) {
	topics := []string{retail.TopicReference, retail.TopicStock}
	if load.topic != retail.TopicStock {
		topics = slices.Insert(topics, 1, load.topic)
	}
	m.openTopics(topics...)
	for p := range load.places {
		m.applyBytes(m.encodeEvents(retail.TopicReference, "location", loadStart, describePlace(p)))
	}
	for i := range load.skus {
		var counts []state.Visitable
		for p := range load.places {
			counts = append(counts, &event.StockCounted{SKU: skuName(i), Location: placeName(p), Pool: "store", Quantity: 1_000_000})
		}
		m.applyBytes(m.encodeEvents(retail.TopicStock, "stock.counted", loadStart+state.Time(i)*10*state.Millisecond, counts...))
	}
	if load.prepare != nil {
		load.prepare(m)
	}
	m.markIdle(retail.TopicReference, retail.TopicStock)
}

// markIdle lets the watermark pass topics.
func (m *machine) markIdle(topics ...string) {
	var inputs core.Inputs
	for _, topic := range topics {
		inputs.Status = append(inputs.Status, core.InputStatus{Partition: partitionOf(topic), Idle: true})
	}
	m.applyAt(loadStart+state.Minute, []core.Item{{Inputs: &inputs}})
}

// orderLoad is a stream of orders for SKUs that are picked at random, 20,000 lines a second.
type orderLoad struct {
	skus, places, lines, customers int
	span                           state.Time
	isUnlocated                    bool
}

func (l orderLoad) buildLoad(name string) eventLoad {
	return eventLoad{name: name, topic: retail.TopicSales, skus: l.skus, places: l.places, perEntry: (linesPerEntry + l.lines - 1) / l.lines,
		interval: state.Time(50 * l.lines), span: l.span, newEvents: l.newOrders}
}

func (l orderLoad) newOrders() eventMaker {
	random := newRandom()
	return func(n int) (string, state.Visitable) {
		o := &event.OrderPlaced{Order: "o" + strconv.Itoa(1e8+n), Channel: "own_online", Location: placeName(0), Currency: "EUR",
			Destination: &event.Destination{Lat: state.Decimal(30e6 + random.IntN(7e6)), Lon: state.Decimal(110e6 + random.IntN(9e6))}}
		if l.isUnlocated {
			o.Destination = nil
		}
		first := random.IntN(l.skus)
		for line := range l.lines {
			o.Lines = append(o.Lines, event.Line{Line: int64(line + 1), SKU: skuName((first + line*31) % l.skus), Quantity: 1, UnitPrice: 9_990_000})
		}
		if l.customers > 0 {
			o.Customer = []event.Identifier{{Type: "loyalty", Value: pseudonymOf(random.IntN(l.customers))}}
		}
		return "order.placed", o
	}
}

func newRandom() *rand.Rand { return rand.New(rand.NewPCG(1, 2)) }

func pseudonymOf(n int) string { return fmt.Sprintf("%032x", n) }

// encodeEvents makes an entry of the next events of a topic.
func (m *machine) encodeEvents(topic, eventType string, at state.Time, payloads ...state.Visitable) []byte {
	var events []operators.Event
	for _, p := range payloads {
		events = append(events, operators.Event{Type: eventType, Payload: state.Nested{Value: p}})
	}
	return m.encodeRange(topic, at, events)
}

// encodeRange is encodeEvents for events that have only a type and a payload.
func (m *machine) encodeRange(topic string, at state.Time, events []operators.Event) []byte {
	r := &core.Range{Partition: partitionOf(topic), From: m.next[topic], To: m.next[topic], Events: events}
	for i := range events {
		e := &events[i]
		e.Offset, e.Source, e.ID, e.Time = r.To, "bench", strconv.FormatInt(r.To, 10), at
		r.To++
	}
	m.next[topic] = r.To
	return m.encodeEntry(at, []core.Item{{Range: r}})
}

// cpuTime is the processor time that this process has used, on whatever
// goroutine: of the writer behind the store and the garbage collector too.
func cpuTime(b testing.TB) time.Duration {
	b.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
