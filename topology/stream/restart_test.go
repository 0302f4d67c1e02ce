package stream_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
	"anabranch.dev/topology/stream"
)

// cluster keeps nothing but its groups' stores, so every entry meets a core that has just restarted.
type cluster struct {
	t       *testing.T
	cfg     core.Config
	stores  []*memstate.Store
	now     state.Time
	records []*operators.Record
}

// startCluster also opens the one partition of the input.
func startCluster(t *testing.T, plan *topology.Plan, clock core.Clock, groups int) (*cluster, core.Partition) {
	c := &cluster{t: t, now: start - second}
	c.cfg = core.Config{Plan: plan, Codec: codec.New(), Shards: 16, Groups: groups, Incarnation: 1,
		Clock: clock, Lateness: lateness, GroupOf: c.findGroup}
	for range groups {
		c.stores = append(c.stores, memstate.New(core.Tables(plan), c.cfg.Codec))
	}
	for g := range groups {
		c.applyItems(g, core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: core.Level}})
	}
	p := core.Partition{Topic: "in", TopicID: strings.Repeat("0", 32)}
	reader := c.findGroup(c.cfg.ShardOfPartition(p))
	c.applyItems(reader, core.Item{Control: &core.Control{Kind: core.ControlOpen, Partition: &p}})
	return c, p
}

func (c *cluster) loadCore(group int) *core.Core {
	c.cfg.Group = group
	k, err := core.New(c.cfg, c.stores[group])
	require(c.t, err)
	return k
}

func (c *cluster) findGroup(s state.Shard) int {
	if int(s) >= c.cfg.Shards { // a group's own
		return int(s) - c.cfg.Shards
	}
	return int(s) % c.cfg.Groups
}

func (c *cluster) findOwner(s state.Shard) int {
	for g := 0; g < len(c.stores) && int(s) < c.cfg.Shards; g++ {
		if c.loadCore(g).ServesShard(s) {
			return g
		}
	}
	return c.findGroup(s)
}

// applyItems applies an entry, and then what follows from it in other groups.
func (c *cluster) applyItems(group int, items ...core.Item) {
	groups, entries := []int{group}, [][]core.Item{items}
	queueItem := func(to state.Shard, it core.Item) {
		groups, entries = append(groups, c.findOwner(to)), append(entries, []core.Item{it})
	}
	for i := 0; i < len(groups); i++ {
		k := c.loadCore(groups[i])
		out := k.Apply(c.stores[groups[i]].Applied()+1, &core.Entry{Level: k.Level(), Time: c.now, Items: entries[i]})
		c.records = append(c.records, out.Records...)
		for _, ack := range out.LaneAcks {
			queueItem(state.Shard(ack.From), core.Item{LaneAck: &ack})
		}
		for _, l := range out.Lanes {
			queueItem(l.To, core.Item{Lane: &core.Lane{Incarnation: 1, From: uint64(l.From), To: uint64(l.To),
				First: l.Number, Messages: []core.Message{*l.Message}}})
		}
	}
}

// advanceClock stops at each timer that a group names, as leaders and the replay clock's merge do.
func (c *cluster) advanceClock(to state.Time) {
	for {
		first, group := to+1, 0
		for g := range c.stores {
			if due := c.loadCore(g).NextTimer(); due != 0 && due < first {
				first, group = due, g
			}
		}
		if c.now = max(c.now, min(first, to)); first > to {
			return
		}
		c.applyItems(group)
	}
}

func TestWindowsSurviveRestarts(t *testing.T) {
	for _, clock := range []core.Clock{core.ClockWall, core.ClockReplay} {
		for _, groups := range []int{1, 3} {
			t.Run(fmt.Sprint(clock, groups), func(t *testing.T) { checkRestarts(t, clock, groups) })
		}
	}
}

func checkRestarts(t *testing.T, clock core.Clock, groups int) {
	b, s, _ := addSources()
	for i, name := range []string{"x", "y", "z"} {
		sums := stream.Aggregate(s, name, stream.Windows{Size: 2 * second << i}, addItem)
		s = stream.KeyBy(stream.Map(sums, func(w *window) *item { return &w.Value }), func(*item) string { return name })
	}
	stream.To(stream.Aggregate(s, "total", stream.Windows{Size: 8 * second, Grace: second}, addItem), "out", "sum")
	plan, err := b.Build()
	require(t, err)
	c, p := startCluster(t, plan, clock, groups)
	reader := c.findOwner(c.cfg.ShardOfPartition(p))
	passTime := func(to state.Time, idle bool) {
		c.advanceClock(to)
		for g := 0; g < groups && clock == core.ClockWall; g++ {
			c.applyItems(g, core.Item{Inputs: &core.Inputs{Status: []core.InputStatus{{Partition: p, Idle: idle}}}})
		}
	}
	got, want := map[state.Time]int64{}, map[state.Time]int64{}
	for i, in := range drawInputs(1, 0) {
		passTime(in.at, false)
		e := operators.Event{Source: "test", ID: fmt.Sprint(i), Type: "left", Time: in.at, Offset: int64(i), Payload: state.Nested{Value: &in.item}}
		c.applyItems(reader, core.Item{Range: &core.Range{Partition: p, From: e.Offset, To: e.Offset + 1, Events: []operators.Event{e}}})
		want[in.at-in.at%(8*second)] += in.bits
	}
	passTime(start+state.Hour, true)
	c.applyItems(reader) // a replay's last mark reaches only groups that have a partition
	for _, r := range c.records {
		if l := operatortest.DeadLetterOf(r); l != nil {
			t.Fatalf("dead letter %+v", l)
		}
		w := r.Payload.Value.(*window)
		got[w.Start] = w.Value.bits
	}
	if len(c.records) != len(want) || !maps.Equal(got, want) {
		t.Errorf("%d records with the sums %v; want %v", len(c.records), got, want)
	}
}
