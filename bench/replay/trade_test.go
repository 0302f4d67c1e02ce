package replay

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime/debug"
	"strconv"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/report"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/view"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// A year's report may take two seconds of processor time for a million orders, from a store that has just been opened.
func TestReportOfAYearIsFast(t *testing.T) {
	size := tier.Pick(t, tradingYear{orders: 4_000, skus: 200, stores: 50}, tradingYear{orders: 50_000, skus: 2_000, stores: 200},
		tradingYear{orders: 1_000_000, skus: 20_000, stores: 2_000})
	const least = 400 * time.Millisecond // for opening the files, and for the rows of the answer
	allowed := max(least, 2*time.Second*time.Duration(size.orders)/1_000_000)
	defer debug.SetGCPercent(debug.SetGCPercent(assembly.GCPercent))
	m := newMachine(t, core.ClockWall)
	net := size.tradeOn(m)
	m.reopenStore()
	t.Logf("%d orders are stored", size.orders)
	debug.FreeOSMemory()

	from := report.Source{Plan: m.config.Plan, Viewer: m}
	for _, q := range []report.Question{
		{Measure: "trade", By: []string{"sku"}},
		{Measure: "trade", By: []string{"month"}},
		{Measure: "trade", By: []string{"place"}},
		{Measure: "trade", By: []string{"style"}},
		{Measure: "trade", By: []string{"place", "month"}},
		{Measure: "trade", By: []string{"city_tier", "day"}},
		{Measure: "trade", By: []string{"brand"}, Compare: report.CompareYear},
		{Measure: "trade", By: []string{"sku"}, Compare: report.CompareYear},
		{Measure: "fulfilment", By: []string{"place"}},
		{Measure: "fulfilment-by-fulfiller", By: []string{"place", "month"}},
	} {
		q.From, q.To = "2026-01-01", "2026-12-31"
		before := cpuTime(t)
		a, err := report.Compute(t.Context(), from, q, nil)
		if err == nil {
			_, err = json.Marshal(a)
		}
		if err != nil {
			t.Fatal(err)
		}
		took, name := cpuTime(t)-before, fmt.Sprint(q.Measure, " by ", q.By, " ", q.Compare)
		t.Logf("%s: %d rows in %v", name, len(a.Rows), took.Round(time.Millisecond))
		if took > allowed {
			t.Errorf("%s took %v of processor time; want at most %v", name, took, allowed)
		}
		for i, c := range a.Columns {
			want, isKnown := map[string]any{"net_sales": net.String(), "orders": int64(size.orders)}[c.Name]
			if isKnown && a.Totals[0][i] != want {
				t.Errorf("%s: %s = %v in total; want %v", name, c.Name, a.Totals[0][i], want)
			}
		}
	}
	checkLastDays(t, m)
}

// checkLastDays asks what the console's first page does. That must not read the year, and yet give the same rows.
func checkLastDays(t *testing.T, m *machine) {
	ask := func(from, to string) (rows [][]any, keys int) {
		counter, before := &keyCounter{machine: m}, cpuTime(t)
		q := report.Question{Measure: "trade", By: []string{"day"}, From: from, To: to}
		a, err := report.Compute(t.Context(), report.Source{Plan: m.config.Plan, Viewer: counter}, q, nil)
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("trade by day from %q: %d keys and %d rows in %v", from, counter.keys, len(a.Rows), (cpuTime(t) - before).Round(time.Millisecond))
		return a.Rows, counter.keys
	}
	year, allKeys := ask("", "")
	want := year[len(year)-3:]
	got, keys := ask(want[0][0].(string), want[2][0].(string))
	if !reflect.DeepEqual(got, want) || keys > allKeys/30 {
		t.Errorf("the last three days = %v from %d of %d keys; want %v from at most a thirtieth", got, keys, allKeys, want)
	}
}

// keyCounter is a machine's view that counts the keys which it scans.
type keyCounter struct {
	connectors.ShardView
	machine *machine
	keys    int
}

func (k *keyCounter) OpenView(ctx context.Context, c connectors.Consistency) (connectors.View, error) {
	opened, err := k.machine.OpenView(ctx, c)
	if err != nil {
		return nil, err
	}
	k.ShardView = opened.(connectors.ShardView)
	return k, nil
}

func (k *keyCounter) ScanStage(ctx context.Context, stage string, progress func(int, int), fn func(operators.Reader) error) error {
	return k.ShardView.ScanStage(ctx, stage, progress, func(r operators.Reader) error {
		k.keys++
		return fn(r)
	})
}

func (k *keyCounter) ScanKeys(ctx context.Context, stage string, shard state.Shard, from string, fn func(operators.Reader) bool) error {
	return k.ShardView.ScanKeys(ctx, stage, shard, from, func(r operators.Reader) bool {
		k.keys++
		return fn(r)
	})
}

// OpenView implements [connectors.Viewer] as a node does.
func (m *machine) OpenView(ctx context.Context, _ connectors.Consistency) (connectors.View, error) {
	rows, err := m.store.Browse(ctx, true)
	if err != nil {
		return nil, err
	}
	return view.Open(m.config, []view.Group{{Config: m.config, Rows: rows}}, func() uint64 { return m.index })
}

// tradingYear is a year of orders with one to four lines, taken in all stores and shipped from a few.
type tradingYear struct{ orders, skus, stores int }

// tradeOn applies the year, and returns its net sales.
func (y tradingYear) tradeOn(m *machine) (net state.Decimal) {
	const ordersPerEntry = 4
	m.seen = nil
	m.stockShop(eventLoad{topic: retail.TopicSales, skus: y.skus, places: 4, prepare: y.describe})
	random, start := newRandom(), loadStart+state.Hour
	for n := 0; n < y.orders; n += ordersPerEntry {
		at := start + 364*state.Day/state.Time(y.orders)*state.Time(n)
		var events []operators.Event
		add := func(eventType string, e state.Visitable) {
			events = append(events, operators.Event{Type: eventType, Payload: state.Nested{Value: e}})
		}
		for i := n; i < n+ordersPerEntry; i++ {
			o := y.newOrder(random, i, at)
			add("order.placed", o)
			add("order.shipped", &event.OrderShipped{Order: o.Order})
			for _, l := range o.Lines {
				net += l.UnitPrice * state.Decimal(l.Quantity)
			}
			if back := o.Lines[0]; i%10 == 5 { // it has no discount
				add("return.received", &event.ReturnReceived{Order: o.Order, Document: "r", Location: o.Location, Lines: o.Lines[:1]})
				net -= back.UnitPrice * state.Decimal(back.Quantity)
			}
		}
		m.applyBytes(m.encodeRange(retail.TopicSales, at, events))
	}
	if len(m.dead) > 0 || m.decided != y.orders {
		m.t.Fatalf("%d of %d orders were decided, dead letters %v", m.decided, y.orders, m.dead)
	}
	return net
}

func nameStore(i int) string { return "store-" + strconv.Itoa(i) }

func (y tradingYear) describe(m *machine) {
	for i := range y.stores {
		l := &event.Location{Location: nameStore(i), Kind: "store", Tier: int64(1 + i%3), Timezone: []string{"Europe/Berlin", "Europe/London"}[i%2]}
		m.applyBytes(m.encodeEvents(retail.TopicReference, "location", loadStart+state.Minute, l))
	}
	for i := range y.skus {
		m.applyBytes(m.encodeEvents(retail.TopicReference, "product", loadStart+state.Minute, describeProduct(i)))
	}
}

func (y tradingYear) newOrder(random *rand.Rand, n int, at state.Time) *event.OrderPlaced {
	o := &event.OrderPlaced{Order: "o" + strconv.Itoa(1e8+n), Channel: []string{"own_online", "own_store"}[random.IntN(2)],
		Location: nameStore(random.IntN(y.stores)), Currency: "EUR", PromisedBy: at + 3*state.Day}
	for line := range int64(1 + random.IntN(4)) {
		sku := random.IntN(y.skus)
		o.Lines = append(o.Lines, event.Line{Line: line + 1, SKU: skuName(sku), Quantity: 1 + random.Int64N(2), UnitPrice: state.Decimal(10+sku%90) * 990_000})
	}
	if n%10 == 0 {
		o.Lines = append(o.Lines, event.Line{Line: 5, SKU: "voucher", Quantity: 1, UnitPrice: -5 * state.One})
	}
	return o
}
