package stream_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/stream"
)

// moveShard takes a shard to the other of two groups, or only freezes and thaws it.
func (c *cluster) moveShard(s state.Shard, cancel bool) {
	from := c.findOwner(s)
	c.applyItems(from, core.Item{Control: &core.Control{Kind: core.ControlMove, Shard: uint64(s), Group: uint64(1 - from)}})
	old := c.loadCore(from)
	move, _ := old.MoveOf(s)
	if cancel {
		c.applyItems(from, core.Item{Control: &core.Control{Kind: core.ControlThaw, Shard: uint64(s), Move: move.Move}})
		return
	}
	var rows []state.StoredRow
	sweep := &core.Sweep{Shard: uint64(s), Move: move.Move, Last: true}
	require(c.t, c.stores[from].View().Stored(s, func(r state.StoredRow) bool {
		rows = append(rows, r)
		sweep.Rows = append(sweep.Rows, core.RowName{Stage: uint64(r.Cell.Stage), Key: r.Cell.Key, Table: uint64(r.Table), Row: r.Row})
		return true
	}))
	for _, piece := range leader.SplitImports(move, old.Departure(s), rows) {
		c.applyItems(1-from, core.Item{Import: piece})
	}
	if c.applyItems(from, core.Item{Sweep: sweep}); c.findOwner(s) == from {
		c.t.Fatalf("shard %d has not moved", s)
	}
}

// runCluster applies inputs in two groups, and calls between after each.
func runCluster(t *testing.T, plan *topology.Plan, inputs []input, between func(c *cluster, i int)) *cluster {
	c, p := startCluster(t, plan, core.ClockWall, 2)
	c.now = start + state.Hour
	for i, in := range inputs {
		e := operators.Event{Source: "test", ID: fmt.Sprint(i), Type: in.side, Time: in.at, Offset: int64(i), Payload: state.Nested{Value: &in.item}}
		c.applyItems(c.findOwner(c.cfg.ShardOfPartition(p)),
			core.Item{Range: &core.Range{Partition: p, From: e.Offset, To: e.Offset + 1, Events: []operators.Event{e}}})
		between(c, i)
	}
	for g := range c.stores {
		c.applyItems(g, core.Item{Inputs: &core.Inputs{Status: []core.InputStatus{{Partition: p, Idle: true}}}})
	}
	return c
}

func TestWaitingEventsMoveWithTheirShard(t *testing.T) {
	run := func(between func(c *cluster, i int)) (records []string) {
		for _, r := range runCluster(t, buildAllOperators(t), drawTiedInputs(), between).records {
			records = append(records, formatRecord(r))
		}
		slices.Sort(records)
		return records
	}
	want := run(func(*cluster, int) {})
	got := run(func(c *cluster, i int) { c.moveShard(state.ShardOf(string(rune('a'+i%3)), c.cfg.Shards), i%4 == 0) })
	if len(want) < 100 || !slices.Equal(got, want) {
		t.Errorf("records:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestFailedWaitingEventIsRedriven(t *testing.T) {
	b, left, _ := addSources()
	broken := true
	stream.To(stream.Fold(left, "sum", stream.Table{}, func(a item, e *item) item {
		if broken && e.bits == 2 {
			panic("broken")
		}
		return addItem(a, e)
	}), "out", "sum")
	plan, err := b.Build()
	require(t, err)
	c := runCluster(t, plan, []input{{item{"a", 1}, "left", start}, {item{"a", 2}, "left", start + 1}, {item{"a", 4}, "left", start + 2}}, func(*cluster, int) {})
	broken = false
	redrive := &core.Control{Kind: core.ControlRedrive, DeadLetter: operatortest.DeadLetterOf(c.records[1]).ID}
	c.applyItems(c.findOwner(state.ShardOf("a", c.cfg.Shards)), core.Item{Control: redrive})
	var got []string
	for _, r := range slices.Delete(c.records, 1, 2) {
		got = append(got, formatRecord(r))
	}
	if want := []string{"out/a#001 &{ 1}, caused by 0", "out/a#002 &{ 5}, caused by 2", "out/a#003 &{ 7}, caused by 1"}; !slices.Equal(got, want) {
		t.Errorf("records = %q; want %q", got, want)
	}
}
