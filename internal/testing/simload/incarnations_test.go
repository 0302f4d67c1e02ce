package simload

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/check"
)

// rebornShards is enough for keys to differ in theirs.
const rebornShards = 16

// incarnations runs the shop on groups that keep starting new incarnations. Lanes then
// restart, and unacknowledged messages are resent even if they were applied.
type incarnations struct {
	t           *testing.T
	load        *Load
	plan        *topology.Plan
	rng         *rand.Rand
	incarnation uint64
	cores       []*core.Core
	stores      []*memstate.Store
	index       []uint64
	now         state.Time
	next        map[core.Partition]int64
	later       []sim.Input // by After, which is when
	output      *check.Output
	again       int // messages sent again that had been applied
}

func newLives(t *testing.T, seed uint64, groups, things int) *incarnations {
	t.Helper()
	load, err := New(things)
	if err != nil {
		t.Fatal(err)
	}
	l := &incarnations{t: t, load: load, plan: load.Plan(), rng: rand.New(rand.NewPCG(seed, 0)), now: 1_795_251_600 * state.Second,
		next: map[core.Partition]int64{}, output: check.NewOutput(), index: make([]uint64, groups)}
	for range groups {
		l.stores = append(l.stores, memstate.New(core.Tables(l.plan), codec.New()))
	}
	l.cores = make([]*core.Core, groups)
	l.begin()
	for _, topic := range load.Topics() {
		for p := range topic.Partitions {
			at := core.Partition{Topic: topic.Alias, TopicID: fmt.Sprintf("%032d", 0), Partition: int64(p)}
			l.apply(l.groupOf(state.ShardOf(at.String(), rebornShards)), core.Item{Control: &core.Control{Kind: core.ControlOpen, Partition: &at}})
		}
	}
	return l
}

func (l *incarnations) groupOf(s state.Shard) int {
	if int(s) >= rebornShards {
		return int(s) - rebornShards
	}
	return int(s) % len(l.cores)
}

// begin begins the next incarnation in all groups.
func (l *incarnations) begin() {
	l.incarnation++
	for g := range l.cores {
		if c := l.cores[g]; c != nil {
			l.index[g]++
			c.BeginIncarnation(l.index[g], core.LanesRestart)
		}
		store, err := l.stores[g].Reopen(core.Tables(l.plan))
		if err != nil {
			l.t.Fatal(err)
		}
		c, err := core.New(core.Config{Plan: l.plan, Codec: codec.New(), Shards: rebornShards, Group: g, Groups: len(l.cores),
			Incarnation: l.incarnation, Clock: core.ClockWall, GroupOf: l.groupOf}, store)
		if err != nil {
			l.t.Fatal(err)
		}
		l.cores[g], l.stores[g] = c, store
	}
}

// apply applies an entry, through the bytes that a log would hold.
func (l *incarnations) apply(g int, items ...core.Item) *core.Output {
	l.t.Helper()
	l.index[g]++
	level := l.cores[g].Level()
	b, err := codec.New().Append(nil, uint8(level), &core.Entry{Level: level, Time: l.now, Items: items})
	if err != nil {
		l.t.Fatal(err)
	}
	var e core.Entry
	if err := codec.New().Decode(b, &e); err != nil {
		l.t.Fatal(err)
	}
	out := l.cores[g].Apply(l.index[g], &e)
	if out.Halt != nil || len(out.Seeks) > 0 {
		l.t.Fatalf("group %d, entry %d: %+v, wants %v", g, l.index[g], out.Halt, out.Seeks)
	}
	for _, r := range out.Records {
		for _, o := range l.load.versions {
			l.output.AddVersion(o)
		}
		l.load.versions = nil
		l.output.Add(r)
		l.load.Delivered(r, l.rng, l.now, l.bring)
	}
	return out
}

// bring takes one input to where it belongs, now or later.
func (l *incarnations) bring(in sim.Input) {
	in.After += l.now
	l.later = append(l.later, in)
}

func (l *incarnations) take(in *sim.Input) {
	if in.Command != nil {
		l.apply(l.groupOf(state.ShardOf(in.Key, rebornShards)), core.Item{Command: &core.Command{Event: *in.Command, Answer: in.Answer}})
		return
	}
	at := core.Partition{Topic: in.Topic, TopicID: fmt.Sprintf("%032d", 0), Partition: int64(in.Partition)}
	from := l.next[at]
	l.next[at]++
	events := make([]operators.Event, len(in.Events))
	for i, e := range in.Events {
		e.Offset = from
		events[i] = e
	}
	l.apply(l.groupOf(state.ShardOf(at.String(), rebornShards)), core.Item{Range: &core.Range{Partition: at, From: from, To: from + 1, Events: events}})
}

// step lets a little time pass: inputs that are due come in, timers fire, lanes
// deliver, and some acknowledgements arrive.
func (l *incarnations) step(d state.Time, acks bool) {
	l.now += d
	due := l.later
	l.later = nil
	slices.SortStableFunc(due, func(a, b sim.Input) int { return int(min(max(a.After-b.After, -1), 1)) })
	for i := range due {
		if due[i].After > l.now {
			l.later = append(l.later, due[i])
			continue
		}
		l.take(&due[i])
	}
	for g, c := range l.cores {
		if at := c.NextTimer(); at != 0 && at <= l.now {
			l.apply(g)
		}
		l.deliver(g, acks)
	}
}

// deliver sends what a group has on its lanes.
func (l *incarnations) deliver(from int, acks bool) {
	var list []core.Item
	l.cores[from].VisitPendingMessages(func(o core.LaneOut) bool {
		list = append(list, core.Item{Lane: &core.Lane{Incarnation: l.incarnation, From: uint64(o.From), To: uint64(o.To), First: o.Number,
			Messages: []core.Message{*o.Message}}})
		return len(list) < 200
	})
	for _, it := range list {
		out := l.apply(l.groupOf(state.Shard(it.Lane.To)), it)
		for i := range out.LaneAcks {
			if a := &out.LaneAcks[i]; a.Through > 0 && (acks || l.rng.IntN(3) > 0) {
				l.apply(from, core.Item{LaneAck: a})
			}
		}
	}
}

// dropAcksAndRestart loses acknowledgements for a while and starts a new incarnation.
func (l *incarnations) dropAcksAndRestart() {
	for g := range l.cores {
		l.cores[g].VisitPendingMessages(func(o core.LaneOut) bool {
			if o.Message.Kind != core.KindWatermark {
				l.again++
			}
			return true
		})
	}
	l.begin()
}

// Messages resent by a new incarnation have no second effect: events are deduplicated by
// source and id, saga requests by attempt and round. Orders, stock and capacity must
// agree at the end.
func TestWhatIsSentAgainIsNotDoneAgain(t *testing.T) {
	tier.Require(t, tier.CI)
	again := 0
	for seed := range uint64(25) {
		l := newLives(t, seed, 2, 100)
		more := true
		for n := 1; more; n++ {
			more = l.load.Produce(l.rng, l.now, l.bring)
			l.step(20*state.Millisecond, false)
			if n%8 == 0 {
				l.dropAcksAndRestart()
			}
		}
		for range 80 {
			l.step(10*state.Second, true)
		}
		var views []check.View
		for g, s := range l.stores {
			v := check.View{Reader: core.WithInlineRows(s.View(), l.plan, codec.New())}
			for shard := range rebornShards {
				if l.groupOf(state.Shard(shard)) == g {
					v.Shards = append(v.Shards, state.Shard(shard))
				}
			}
			views = append(views, v)
		}
		vs, err := check.State(l.plan, views, true)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range slices.Concat(vs, l.output.Violations()) {
			t.Errorf("seed %d: %v", seed, v)
		}
		if l.output.Orders() == 0 || l.incarnation < 3 {
			t.Errorf("seed %d: %d orders in %d incarnations; want some", seed, l.output.Orders(), l.incarnation)
		}
		again += l.again
	}
	if again == 0 {
		t.Error("nothing was sent again")
	}
	t.Logf("%d messages were sent again", again)
}
