package replay

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/index"
	"anabranch.dev/engine/view"
	"anabranch.dev/internal/lib/metrics"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// pathLoads go the whole way that an order takes through a leader, except for Kafka's client and Raft: from a record's
// bytes through the core, the store and the list index to the encoded output. The cluster is new, and has only stock.
var pathLoads = []eventLoad{
	{name: "path", topic: retail.TopicSales, path: &pathLoad{}},
	{name: "path,customers=5000", topic: retail.TopicSales, path: &pathLoad{customers: 5000}},
	{name: "path,resend", topic: retail.TopicSales, path: &pathLoad{resendWindow: 15 * state.Minute}},
	{name: "path,traced", topic: retail.TopicSales, path: &pathLoad{isTraced: true}},
	{name: "path,state-topics", topic: retail.TopicSales, path: &pathLoad{customers: 5000, hasStateTopics: true}},
	{name: "path,recipients", topic: retail.TopicSales,
		path: &pathLoad{customers: 5000, hasStateTopics: true, recipientTypes: []string{"loyalty"}}},
}

// pathLoad is a backlog of one-line orders, as in the comparison with other systems. A few SKUs get most of them.
type pathLoad struct {
	customers    int
	resendWindow state.Time

	isTraced       bool // each order has a traceparent header
	hasStateTopics bool // fulfilment orders and customers are published
	recipientTypes []string
}

const (
	pathSKUs, pathPlaces = 2000, 8
	pathFetchRecords     = 1000
	pathInterval         = state.Millisecond / 50 // of log time between orders

	countRecord = `{"id":"c-%[1]d-%[2]d","source":"bench","type":"stock.counted","time":%[3]q,` +
		`"sku":"SKU-%05[1]d","location":"L%[2]d","quantity":1000000}`
	// sent_ns is unknown to the decoder, as some field of most senders is.
	orderRecord = `{"id":"e-O%09[1]d","source":"bench","type":"order.placed","time":%[2]q,"order":"O%09[1]d",` +
		`"lines":[{"line":1,"sku":"SKU-%05[3]d","quantity":1,"unit_price":"12.50"}],"channel":"own_online",` +
		`"destination":{"lat":31.23,"lon":121.47,"region":"R%02[4]d"},"currency":"CNY"%[5]s,"sent_ns":1767225600000000000}`
)

// pathRun is a [pathLoad] on a machine.
type pathRun struct {
	*machine
	index   *index.Index
	encoder *wire.Encoder
	fetches []*connectors.Fetch // yet to be applied
	entry   []byte
	output  connectors.OutBuffer
}

// beginPath starts a machine with a list index, counts its stock, and makes the records of so many orders.
func beginPath(t testing.TB, load eventLoad, orders int) *pathRun {
	plan := retailPlan(t)
	m := newUnopenedMachine(t, state.ReserveShards(256, 1).Reserved, plan, core.ClockWall, nil)
	r := &pathRun{machine: m, encoder: newPathEncoder(t, m.privacy, load.path.recipientTypes)}
	registry := metrics.New()
	m.decoder.(*wire.Decoder).CountUnknownFields(func(eventType, field string) { registry.CountUnknownField(eventType, field) })
	if types := load.path.recipientTypes; types != nil {
		m.decoder.(*wire.Decoder).SealRecipients(types, func() bool { return true })
	}
	r.index = index.New(index.Config{Plan: plan, Codec: m.codec, Shards: 256, MaxBytes: 256 << 20, OpenView: r.openView,
		Groups: func() []int { return []int{0} }, NextChange: func() <-chan struct{} { return nil },
		Applied: func() uint64 { return 0 }, Log: slog.New(slog.DiscardHandler)})
	m.follow = func(s index.Store) { r.index.FollowStore(0, s) }
	m.foundCluster(core.Level)
	var indexer sync.WaitGroup
	indexer.Go(func() { r.index.Run(t.Context()) })
	t.Cleanup(indexer.Wait)

	m.seen, m.observe = nil, r.encodeRecord
	m.openTopics(retail.TopicStock, retail.TopicSales)
	if load.path.hasStateTopics {
		r.enableStateTopics()
	}
	r.countStock()
	if window := load.path.resendWindow; window > 0 {
		control := &core.Control{Kind: core.ControlResend, To: int64(window)}
		r.applyEntry(&core.Entry{Level: r.core.Level(), Time: loadStart, Items: []core.Item{{Control: control}}})
	}
	r.makeOrders(load.path.customers, orders)
	if load.path.isTraced {
		r.addTraceHeaders()
	}
	return r
}

func (r *pathRun) enableStateTopics() {
	outputs := event.DefaultOutputsPolicy()
	outputs.FulfilmentOrders, outputs.CustomerStates = true, true
	e := operators.Event{Source: "bench", ID: "outputs", Type: "policy.published", Time: loadStart,
		Payload: state.Nested{Value: &event.PolicyPublished{Name: policy.NameOutputs, Outputs: outputs}}}
	r.applyAt(loadStart, []core.Item{{Command: &core.Command{Event: e}}})
}

func (r *pathRun) addTraceHeaders() {
	for _, f := range r.fetches {
		for i := range f.Records {
			record := &f.Records[i]
			value := fmt.Appendf(nil, "00-%032x-%016[1]x-01", record.Offset+1)
			record.Headers = []connectors.Header{{Key: "traceparent", Value: value}}
		}
	}
}

func newPathEncoder(t testing.TB, privacy *wire.Pseudonymiser, recipientTypes []string) *wire.Encoder {
	encoder, err := wire.NewEncoder(wire.EncoderConfig{Cluster: "bench", Topics: retail.DefaultTopics(),
		Privacy: privacy, RecipientTypes: recipientTypes})
	if err != nil {
		t.Fatal(err)
	}
	return encoder
}

func (r *pathRun) openView(ctx context.Context, c connectors.Consistency, _ []int) (*view.View, error) {
	rows, err := r.store.Browse(ctx, c != connectors.Stale)
	if err != nil {
		return nil, err
	}
	return view.Open(r.config, []view.Group{{Config: r.config, Rows: rows}}, func() uint64 { return 0 })
}

func (r *pathRun) countStock() {
	for n := range pathSKUs * pathPlaces {
		r.addRecord(n, fmt.Appendf(nil, countRecord, n/pathPlaces, n%pathPlaces, formatTime(loadStart)))
	}
	for _, f := range r.fetches {
		r.applyFetch(retail.TopicStock, f, loadStart)
	}
	r.fetches = nil
	r.markIdle(retail.TopicStock)
	r.awaitIndex()
}

func (r *pathRun) makeOrders(customers, orders int) {
	random := newRandom()
	skus := rand.NewZipf(random, 1.05, 10, pathSKUs-1)
	for n := range orders {
		customer := ""
		if customers > 0 {
			customer = fmt.Sprintf(`,"customer":[{"type":"loyalty","value":"%d"}]`, random.IntN(customers))
		}
		r.addRecord(n, fmt.Appendf(nil, orderRecord, n, formatTime(loadStart+state.Minute), skus.Uint64(), random.IntN(32), customer))
	}
}

func formatTime(t state.Time) string { return t.Wall().Format(time.RFC3339) }

func (r *pathRun) addRecord(offset int, value []byte) {
	if offset%pathFetchRecords == 0 {
		r.fetches = append(r.fetches, &connectors.Fetch{From: int64(offset)})
	}
	f := r.fetches[len(r.fetches)-1]
	f.Records, f.Position = append(f.Records, connectors.RawRecord{Offset: int64(offset), Value: value}), int64(offset+1)
}

// prepareOrders returns the work of the next orders, which must fill whole fetches or be the last.
func (r *pathRun) prepareOrders(orders int) func() {
	count := (orders + pathFetchRecords - 1) / pathFetchRecords
	fetches := r.fetches[:count]
	r.fetches = r.fetches[count:]
	return func() {
		for _, f := range fetches {
			r.applyFetch(retail.TopicSales, f, loadStart+2*state.Minute+state.Time(f.From)*pathInterval)
		}
		r.awaitIndex()
	}
}

// applyFetch makes an entry of a fetch. Like a leader, it encodes the entry for the log, but applies it as it is.
func (r *pathRun) applyFetch(topic string, f *connectors.Fetch, at state.Time) {
	events, bookmark := make([]operators.Event, 0, len(f.Records)), &core.Bookmark{}
	for i := range f.Records {
		record := &f.Records[i]
		bookmark.AddRecord(core.HashRecord(record.Key, record.Value, record.Time), record.Time)
		r.decoder.Decode(topic, record, func(e operators.Event) { events = append(events, e) })
	}
	level := r.core.Level()
	e := &core.Entry{Level: level, Time: at, Items: []core.Item{
		{Range: &core.Range{Partition: partitionOf(topic), From: f.From, To: f.Position, Events: events, IsDelayed: true,
			Bookmark: bookmark}}}}
	var err error
	r.entry, err = r.codec.Append(r.entry[:0], uint8(level), e)
	if err != nil {
		r.t.Fatal(err)
	}
	r.output.Reset()
	r.applyEntry(e)
}

func (r *pathRun) encodeRecord(record *operators.Record) {
	if _, err := r.encoder.EncodeInto(&r.output, record); err != nil {
		r.t.Fatal(err)
	}
}

// awaitIndex returns when the list index has all that was applied.
func (r *pathRun) awaitIndex() {
	q := &connectors.PageQuestion{List: "orders", Limit: 1, Consistency: connectors.Linearizable}
	part, err := r.index.ReadPart(r.t.Context(), q, []int{0})
	if err != nil {
		r.t.Fatal(err)
	}
	if len(part.Items) != min(1, r.decided) {
		r.t.Fatalf("the list has %d orders after %d decisions", len(part.Items), r.decided)
	}
}
