package replay

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"strconv"
	"syscall"
	"testing"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/assembly"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// orderLoad is a stream of orders for SKUs that are picked at random.
type orderLoad struct {
	name                           string
	skus, places, lines, customers int
	span                           state.Time // of log time over the whole run; 0: 20,000 lines a second
}

var orderLoads = []orderLoad{
	{name: "plain", skus: 2000, places: 8, lines: 1},
	{name: "customers=5000", skus: 2000, places: 8, lines: 1, customers: 5000},
	{name: "customers=100000", skus: 2000, places: 8, lines: 1, customers: 100_000},
	{name: "places=64", skus: 2000, places: 64, lines: 1},
	{name: "hot", skus: 1, places: 8, lines: 1},
	{name: "days=28", skus: 2000, places: 8, lines: 1, span: 28 * state.Day}, // reservations and explanations expire
	{name: "lines=20", skus: 2000, places: 8, lines: 20},
	{name: "lines=1114", skus: 2000, places: 8, lines: 1114},
}

const (
	linesPerEntry = 100
	loadStart     = 20_454 * state.Day // 2026
)

// BenchmarkCore measures the core over the production store, per order: entry bytes in,
// rows and records out, acknowledgements included. cpu-ns/op is of the whole process until
// all rows are in Pebble: the writer, compactions so far and the collector too.
func BenchmarkCore(b *testing.B) {
	for _, load := range orderLoads {
		b.Run(load.name, func(b *testing.B) {
			m := newMachine(b, core.ClockWall)
			m.stockShop(load)
			m.measureEntries(b, m.encodeOrders(load, b.N))
			m.checkDecided(b.N)
		})
	}
}

func (m *machine) checkDecided(orders int) {
	if m.failed > 0 || len(m.dead) > 0 || m.decided != orders {
		m.t.Fatalf("%d decisions of %d orders, %d failed, dead letters %v", m.decided, orders, m.failed, m.dead)
	}
}

// measureEntries applies entries as the timed part of a benchmark.
func (m *machine) measureEntries(b *testing.B, entries [][]byte) {
	defer debug.SetGCPercent(debug.SetGCPercent(assembly.GCPercent))
	m.awaitWriter()
	m.seen, m.records = nil, 0
	b.ReportAllocs()
	used, before := cpuTime(b), m.store.Stats()
	b.ResetTimer()
	for _, raw := range entries {
		m.applyBytes(raw)
	}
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

// stockShop describes the places and counts enough of each SKU at each of them.
func (m *machine) stockShop(load orderLoad) {
	m.openTopics(retail.TopicReference, retail.TopicSales, retail.TopicStock)
	for p := range load.places {
		m.applyBytes(m.encodeEvents(retail.TopicReference, "location", loadStart, &event.Location{Location: placeName(p), Kind: "store",
			Lat: state.Decimal(30_000_000 + p%8*900_000), Lon: state.Decimal(110_000_000 + p*150_000)}))
	}
	for i := range load.skus {
		var counts []state.Visitable
		for p := range load.places {
			counts = append(counts, &event.StockCounted{SKU: skuName(i), Location: placeName(p), Pool: "store", Quantity: 1_000_000})
		}
		m.applyBytes(m.encodeEvents(retail.TopicStock, "stock.counted", loadStart+state.Time(i)*10*state.Millisecond, counts...))
	}
	m.applyAt(loadStart+state.Minute, []core.Item{{Inputs: &core.Inputs{Status: []core.InputStatus{
		{Partition: partitionOf(retail.TopicReference), Idle: true}, {Partition: partitionOf(retail.TopicStock), Idle: true}}}}})
}

// encodeOrders makes the entries of so many orders.
func (m *machine) encodeOrders(load orderLoad, orders int) (entries [][]byte) {
	random := rand.New(rand.NewPCG(1, 2))
	interval := max(load.span/state.Time(orders), state.Time(50*load.lines))
	var batch []state.Visitable
	for n := range orders {
		o := &event.OrderPlaced{Order: "o" + strconv.Itoa(1e8+n), Channel: "own_online", Location: placeName(0), Currency: "EUR",
			Destination: &event.Destination{Lat: state.Decimal(30e6 + random.IntN(7e6)), Lon: state.Decimal(110e6 + random.IntN(9e6))}}
		first := random.IntN(load.skus)
		for l := range load.lines {
			o.Lines = append(o.Lines, event.Line{Line: int64(l + 1), SKU: skuName((first + l*31) % load.skus), Quantity: 1, UnitPrice: 9_990_000})
		}
		if load.customers > 0 {
			o.Customer = []event.Identifier{{Type: "loyalty", Value: fmt.Sprintf("%032x", random.IntN(load.customers))}}
		}
		if batch = append(batch, o); len(batch)*load.lines >= linesPerEntry || n == orders-1 {
			entries = append(entries, m.encodeEvents(retail.TopicSales, "order.placed", loadStart+state.Minute+state.Time(n)*interval, batch...))
			batch = batch[:0]
		}
	}
	return entries
}

// encodeEvents makes an entry of the next events of a topic.
func (m *machine) encodeEvents(topic, eventType string, at state.Time, payloads ...state.Visitable) []byte {
	r := &core.Range{Partition: partitionOf(topic), From: m.next[topic], To: m.next[topic]}
	for _, p := range payloads {
		r.Events = append(r.Events, operators.Event{Offset: r.To, Source: "bench", ID: strconv.FormatInt(r.To, 10), Type: eventType,
			Time: at, Payload: state.Nested{Value: p}})
		r.To++
	}
	m.next[topic] = r.To
	return m.encodeEntry(at, []core.Item{{Range: r}})
}

// cpuTime is the processor time that this process has used, on whatever
// goroutine: of the writer behind the store and the garbage collector too.
func cpuTime(b *testing.B) time.Duration {
	b.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
