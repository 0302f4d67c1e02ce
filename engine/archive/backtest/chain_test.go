package backtest_test

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology/retail"
)

// opening is 09:00 UTC.
const opening = 1_795_251_600 * state.Second

var partition = core.Partition{Topic: retail.TopicSales, TopicID: strings.Repeat("0", 32)}

// chain is a retail cluster without faults, whose lanes take no time. It keeps its logs.
type chain struct {
	t            testing.TB
	clock        core.Clock
	places, skus int
	rand         *rand.Rand
	now          state.Time
	skew         state.Time // by which the clocks of all groups but the first are ahead
	events       int64
	offset       int64

	configs  []core.Config
	cores    []*core.Core
	logs     []encodedLog
	pending  [][]core.Item // by group, for its next entry
	onRecord func(*operators.Record)
	records  []*operators.Record
}

func openInMemory(cfg core.Config) state.Store { return memstate.New(core.Tables(cfg.Plan), cfg.Codec) }

func newEmptyChain(t testing.TB, sharding state.Sharding, groups int, clock core.Clock, openStore func(core.Config) state.Store) *chain {
	plan, err := retail.Plan()
	must(t, err)
	c := &chain{t: t, clock: clock, rand: rand.New(rand.NewPCG(1, 2)), now: opening, logs: make([]encodedLog, groups), pending: make([][]core.Item, groups)}
	c.onRecord = func(r *operators.Record) { c.records = append(c.records, r) }
	for id := range groups {
		cfg := core.Config{Plan: plan, Codec: codec.New(), Shards: sharding.Shards, Reserved: sharding.Reserved, Group: id, Groups: groups,
			Incarnation: 1, Clock: clock, GroupOf: func(s state.Shard) int { return sharding.FirstGroup(s, groups) }}
		group, err := core.New(cfg, openStore(cfg))
		must(t, err)
		c.configs, c.cores = append(c.configs, cfg), append(c.cores, group)
		c.pending[id] = []core.Item{{Control: core.NewFoundingRaise(core.Level)}, {Control: &core.Control{Kind: core.ControlOpen, Partition: &partition}}}
		c.applyPending(id)
	}
	return c
}

// newChain has a few stores, and an hour has passed since they were stocked.
func newChain(t testing.TB, groups int, clock core.Clock) *chain {
	c := newEmptyChain(t, state.ReserveShards(16, groups), groups, clock, openInMemory)
	c.stockStores(4, 6, 100)
	c.pass(state.Hour)
	return c
}

func newStore(i int) *event.Location {
	return &event.Location{Location: fmt.Sprint("store-", i), Kind: "store", Channel: "own_store", Timezone: "UTC", Pools: []string{"store"},
		Lat: 48*state.One + state.Decimal(i*1_618_034%4e6), Lon: 8*state.One + state.Decimal(i*1_414_214%4e6), ShippingCost: 3 * state.One}
}

// stockStores leaves the first product without stock.
func (c *chain) stockStores(places, skus int, units int64) {
	c.places, c.skus = places, skus
	for i := range places {
		c.submit("location", newStore(i))
	}
	for i := range skus {
		sku := fmt.Sprint("sku-", i)
		c.submit("product", &event.Product{SKU: sku, Price: 20 * state.One, Currency: "EUR"})
		for place := range places * min(i, 1) {
			c.produce("stock.counted", &event.StockCounted{SKU: sku, Location: newStore(place).Location, Quantity: units, Document: "opening"})
		}
	}
	c.flush()
}

func (c *chain) drawLines() (lines []event.Line) {
	first := c.rand.IntN(c.skus)
	for i := range 1 + c.rand.IntN(3) {
		lines = append(lines, event.Line{Line: int64(i + 1), SKU: fmt.Sprint("sku-", (first+i)%c.skus), Quantity: 1, UnitPrice: 20 * state.One})
	}
	return lines
}

func (c *chain) drawOrder(number int) *event.OrderPlaced {
	near := newStore(c.rand.IntN(c.places))
	return &event.OrderPlaced{Order: fmt.Sprint("o-", number), Channel: "own_online", Currency: "EUR", Lines: c.drawLines(),
		Destination: &event.Destination{Lat: near.Lat + state.One/10, Lon: near.Lon}}
}

func (c *chain) newEvent(kind string, payload state.Visitable) operators.Event {
	c.events++
	return operators.Event{Source: "shop", ID: fmt.Sprint("e-", c.events), Type: kind, Time: c.now, Payload: state.Nested{Value: payload}}
}

// produce adds an event from Kafka to the next entry.
func (c *chain) produce(kind string, payload state.Visitable) {
	e := c.newEvent(kind, payload)
	e.Offset = c.offset
	c.offset++
	r := &core.Range{Partition: partition, From: e.Offset, To: c.offset, Events: []operators.Event{e}}
	if c.clock == core.ClockReplay {
		r.Time = c.now
	}
	c.addItem(c.configs[0].ShardOfPartition(partition), core.Item{Range: r})
}

// submit applies a command.
func (c *chain) submit(kind string, payload state.Visitable) {
	input := c.configs[0].Plan.Input(kind)
	c.addItem(c.configs[0].ShardOf(input.Port.Stage, input.Key(payload)), core.Item{Command: &core.Command{Event: c.newEvent(kind, payload)}})
	c.flush()
}

// publish leaves the ids of later events as they would be without it.
func (c *chain) publish(p *event.PolicyPublished) {
	before := c.events
	c.events = -int64(c.now)
	c.submit("policy.published", p)
	c.events = before
}

func (c *chain) addItem(shard state.Shard, it core.Item) {
	group := c.configs[0].GroupOf(shard)
	c.pending[group] = append(c.pending[group], it)
}

// flush applies entries until nothing is under way but acknowledgements of records.
func (c *chain) flush() {
	for isBusy := true; isBusy; {
		isBusy = false
		for id, items := range c.pending {
			if len(items) > 0 && items[len(items)-1].Ack == nil {
				c.applyPending(id)
				isBusy = true
			}
		}
	}
}

// pass lets time pass. Under the wall clock it first applies what is pending, and makes an entry for each timer.
func (c *chain) pass(d state.Time) {
	until := c.now + d
	for c.clock == core.ClockWall {
		c.flush()
		first, due := -1, until
		for id, group := range c.cores {
			if next := group.NextTimer(); next != 0 && next < due {
				first, due = id, next
			}
		}
		if first < 0 {
			break
		}
		c.now = max(c.now, due)
		c.applyPending(first)
	}
	c.now = until
}

func (c *chain) applyPending(id int) {
	e := &core.Entry{Level: c.cores[id].Level(), Items: c.pending[id]}
	if c.clock == core.ClockWall {
		e.Time = c.now + c.skew*state.Time(min(id, 1))
	}
	c.pending[id] = nil
	encoded, err := c.configs[id].Codec.Append(nil, uint8(e.Level), e)
	must(c.t, err)
	c.logs[id] = append(c.logs[id], encoded)
	out := c.cores[id].Apply(uint64(len(c.logs[id])), e)
	acks := map[uint64]*core.Ack{}
	for _, r := range out.Records {
		if acks[r.Shard] == nil {
			acks[r.Shard] = &core.Ack{Shard: r.Shard}
			c.addItem(state.Shard(r.Shard), core.Item{Ack: acks[r.Shard]})
		}
		acks[r.Shard].Through = r.Outbox
		c.onRecord(r)
	}
	for _, m := range out.Lanes {
		c.addItem(m.To, core.Item{Lane: &core.Lane{Incarnation: 1, From: uint64(m.From), To: uint64(m.To), First: m.Number, Messages: []core.Message{*m.Message}}})
	}
	for _, ack := range out.LaneAcks {
		c.addItem(state.Shard(ack.From), core.Item{LaneAck: &ack})
	}
}

func (c *chain) openSource() *backtest.Memory {
	c.flush()
	source := &backtest.Memory{}
	for id, cfg := range c.configs {
		source.Groups = append(source.Groups, replay.Group{Config: cfg, Store: openInMemory(cfg)})
		source.Logs = append(source.Logs, c.logs[id].decodeEntries)
	}
	return source
}

// encodedLog implements [archive.ReplicaLog].
type encodedLog [][]byte

func (l encodedLog) Bounds() (first, last uint64, err error) { return 1, uint64(len(l)), nil }
func (l encodedLog) ReadEntry(index uint64) ([]byte, error)  { return l[index-1], nil }
func (l encodedLog) Digests() []archive.Digest               { return nil }

func (l encodedLog) decodeEntries(after uint64) iter.Seq2[replay.Entry, error] {
	return func(yield func(replay.Entry, error) bool) {
		for i := after; i < uint64(len(l)); i++ {
			e := &core.Entry{}
			err := codec.New().Decode(l[i], e)
			if !yield(replay.Entry{Index: i + 1, Moment: archive.MomentOf(e), Entry: e}, err) {
				return
			}
		}
	}
}
