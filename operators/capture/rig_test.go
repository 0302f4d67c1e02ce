package capture_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/mapping"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/shopdb"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/outline"
	"anabranch.dev/topology/retail/tables"
)

// cluster is a rig that reads Debezium's records through mappings.
type cluster struct {
	*operatortest.Rig
	t        *testing.T
	decoders map[string]*mapping.Decoder // by topic
	products state.TableID
	offset   int64
	level    uint64

	allocations []*operators.Record
	letters     []*operators.DeadLetter
	stock       map[shopdb.Place]int64
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// newCluster takes topics as 'topic apply' does. When the test ends, no message must have exceeded the budget.
func newCluster(t *testing.T, groups int, start state.Time, topics string) *cluster {
	return newClusterOn(t, topics, func(plan *topology.Plan) (*operatortest.Rig, error) {
		return operatortest.NewReservedRig(groups, plan, start)
	})
}

// newClusterAt returns a cluster of three groups at a feature level.
func newClusterAt(t *testing.T, level uint64, topics string) *cluster {
	c := newClusterOn(t, topics, func(plan *topology.Plan) (*operatortest.Rig, error) {
		return operatortest.NewRigAt(level, 3, plan, start)
	})
	c.level = level
	return c
}

func (c *cluster) raiseLevel() {
	c.level = core.Level
	c.must(c.Raise(c.level))
}

func newClusterOn(t *testing.T, topics string, newRig func(*topology.Plan) (*operatortest.Rig, error)) *cluster {
	c := &cluster{t: t, level: core.Level, decoders: map[string]*mapping.Decoder{}, stock: map[shopdb.Place]int64{}}
	plan, err := outline.BuildPart(&tables.Feature{})
	c.must(err)
	c.Rig, err = newRig(plan)
	c.must(err)
	for _, p := range plan.Stage(masterdata.StageReference).Decl.Publications {
		if p.Name == "products" {
			c.products = p.Table.ID
		}
	}
	events := wire.NewKeylessDecoder()
	c.must(events.AddInputs(plan))
	for text := range strings.SplitSeq(topics, "\n---\n") {
		var topic struct {
			Topic   string
			Mapping map[string]any
		}
		c.must(yaml.Unmarshal([]byte(text), &topic))
		spec, err := json.Marshal(topic.Mapping)
		c.must(err)
		c.decoders[topic.Topic], err = mapping.New(connectors.Topic{Name: topic.Topic, Mapping: string(spec)}, events, nil)
		c.must(err)
	}
	c.Emitted = c.noteRecord
	t.Cleanup(func() {
		if c.Peak.Exceeds(core.Budget) {
			t.Errorf("%s at %s caused %v", c.Peak.Type, c.Peak.Stage, c.Peak.Work)
		}
	})
	return c
}

func (c *cluster) noteRecord(r *operators.Record) {
	switch e := r.Payload.Value.(type) {
	case *operators.DeadLetter:
		c.letters = append(c.letters, e)
	case *event.StockLevel:
		c.stock[shopdb.Place{SKU: e.SKU, Site: e.Location}] = e.OnHand
	}
	if r.Topic == outline.TopicAllocations {
		c.allocations = append(c.allocations, r)
	}
}

// readRecord applies a record, unless its topic is not read.
func (c *cluster) readRecord(r shopdb.Record) {
	c.t.Helper()
	decoder := c.decoders[r.Topic]
	if decoder == nil {
		return
	}
	c.offset++
	raw := &connectors.RawRecord{Offset: c.offset, Time: state.Time(r.Written) * state.Millisecond, Key: []byte(r.Key), Value: append([]byte(nil), r.Value...)}
	index := int64(-1)
	decoder.Decode("", raw, func(e operators.Event) {
		eventType, payload := e.Type, e.Payload.Value
		if e.Reject != nil { // the rig needs a type to choose a topic
			eventType, payload = "stock.counted", new(event.StockCounted)
		}
		index++
		c.Through = func(told *operators.Event) error {
			told.Index, told.Change, told.Reject = index, e.Change.TrimToLevel(c.level), e.Reject
			return nil
		}
		_, err := c.Tell(eventType, payload, operatortest.Envelope{Source: e.Source, ID: e.ID, Time: e.Time})
		c.Through = nil
		c.must(err)
	})
}

func (c *cluster) passTime(span state.Time) {
	c.t.Helper()
	_, err := c.Step(span)
	c.must(err)
}

// readTables returns the cluster's prices and stock, and the reserved units of some orders.
func (c *cluster) readTables(orders ...string) shopdb.Tables {
	c.passTime(200 * state.Millisecond) // until stock levels are published
	const cent = state.One / 100
	got := shopdb.Tables{Prices: map[string]int64{}, Stock: c.stock, Orders: map[string]map[string]shopdb.Line{}}
	c.must(c.Stored(func(row state.StoredRow) {
		if row.Table == c.products {
			p := new(event.Product)
			c.must(codec.New().Decode(row.Value, p))
			got.Prices[p.SKU] = int64(p.Price / cent)
		}
	}))
	for _, number := range orders {
		answer, err := c.Query(ordering.StageAllocation, "order", number, &order.Question{})
		c.must(err)
		lines := map[string]shopdb.Line{}
		if known, _ := answer.(*orderrow.State); known != nil {
			for _, l := range known.Lines {
				if l.Reserved() > 0 {
					lines[l.SKU] = shopdb.Line{Units: lines[l.SKU].Units + l.Reserved(), Cents: int64(l.UnitPrice / cent)}
				}
			}
		}
		got.Orders[number] = lines
	}
	return got
}

// takeOutcomes describes the records of allocations and the dead letters since its last call.
func (c *cluster) takeOutcomes() string {
	var outcomes []string
	for _, r := range c.allocations {
		switch e := r.Payload.Value.(type) {
		case *event.AllocationDecided:
			outcomes = append(outcomes, fmt.Sprintf("%s %s %d", e.Order, e.Outcome(), len(e.Lines)))
		case *event.AllocationReleased:
			outcomes = append(outcomes, e.Order+" "+e.Reason)
		}
	}
	for _, l := range c.letters {
		outcomes = append(outcomes, l.Code)
	}
	c.allocations, c.letters = nil, nil
	return strings.Join(outcomes, ", ")
}

func (c *cluster) expectOutcomes(want string) {
	c.t.Helper()
	if got := c.takeOutcomes(); got != want {
		c.t.Errorf("outcomes = %q; want %q", got, want)
	}
}

func (c *cluster) expectStock(sku, site string, want int64) {
	c.t.Helper()
	if got := c.readTables().Stock[shopdb.Place{SKU: sku, Site: site}]; got != want {
		c.t.Errorf("%s at %s = %d; want %d", sku, site, got, want)
	}
}

const start = 1_795_158_000 * state.Second

// change is a record of PostgreSQL's connector. Times count from now.
type change struct {
	table, key, op, row string // without op, it is a tombstone
	lsn, transaction    int    // 0: none
	snapshot            string
	committed, written  state.Time
}

func (c *cluster) sendChange(ch change) {
	c.t.Helper()
	r := shopdb.Record{Topic: "erp.public." + ch.table, Key: ch.key, Written: int64((c.Now() + ch.written) / state.Millisecond)}
	source := map[string]any{"ts_ms": (c.Now() + ch.committed) / state.Millisecond, "snapshot": ch.snapshot}
	envelope := map[string]any{"op": ch.op, "source": source, map[bool]string{false: "after", true: "before"}[ch.op == "d"]: json.RawMessage(ch.row)}
	if ch.lsn != 0 {
		source["lsn"] = ch.lsn
	}
	if ch.transaction != 0 {
		envelope["transaction"] = map[string]any{"id": fmt.Sprintf("%d:%d", ch.transaction, ch.lsn), "total_order": ch.lsn}
	}
	if ch.op != "" {
		value, err := json.Marshal(envelope)
		c.must(err)
		r.Value = string(value)
	}
	c.readRecord(r)
}

func (c *cluster) endTransaction(transaction, rows int) {
	c.t.Helper()
	c.readRecord(shopdb.Record{Topic: shopdb.TransactionTopic, Written: int64(c.Now() / state.Millisecond), Value: fmt.Sprintf(
		`{"status": "END", "id": "%d:99", "event_count": 999, "data_collections": [{"data_collection": "public.stock", "event_count": %d}, {"data_collection": "public.other", "event_count": 7}], "ts_ms": %d}`,
		transaction, rows, start/state.Millisecond)})
}

func (c *cluster) placeOrder(number string, units int64) {
	c.t.Helper()
	_, err := c.Tell("order.placed", &event.OrderPlaced{Order: number, Channel: "own_online", Currency: "EUR",
		Lines: []event.Line{{Line: 1, SKU: "cap", Quantity: units, UnitPrice: state.One}}}, operatortest.Envelope{})
	c.must(err)
}

// countCaps is a change of a row of stock with an id as its key.
func countCaps(op string, id int, site string, units, lsn, transaction int) change {
	return change{table: "stock", key: fmt.Sprintf(`{"id": %d}`, id), op: op, lsn: lsn, transaction: transaction,
		row: fmt.Sprintf(`{"id": %d, "sku": "cap", "site": %q, "units": %d}`, id, site, units)}
}
