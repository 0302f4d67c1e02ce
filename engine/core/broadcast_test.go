package core

import (
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
)

func TestBroadcastsAreNumberedPerShard(t *testing.T) {
	c := newBareCore(t)
	for _, from := range []state.Shard{0, 2, 0} {
		c.broadcasts.publishRow(from, tabErased, "", nil)
	}
	c.loadParts()
	checkEqual(t, "messages to the other group", c.LaneMessages(), 3)
	checkEqual(t, "behind what it published", c.broadcasts.isBehind([]broadcastPosition{{0, 2}, {2, 1}}), false)
	checkEqual(t, "behind one more", c.broadcasts.isBehind([]broadcastPosition{{2, 2}}), true)
}

type publisher struct {
	set  operators.In[numberRow]
	rows operators.Publication[numberRow]
}

func (p *publisher) Declare(d *operators.Declaration) {
	p.set = operators.On(d, "set", func(operators.Context, *numberRow) error { return nil })
	p.rows = operators.Publishes[numberRow](d, "rows")
}

// The keys end alike, so they share a place among the recent rows.
func TestRecentBroadcastRowsAreCurrent(t *testing.T) {
	builder := topology.New("test")
	p := topology.Add(builder, "publisher", &publisher{})
	topology.Command(builder, p.set, func(*numberRow) string { return "key" })
	plan, err := builder.Build()
	if err != nil {
		t.Fatal(err)
	}
	c, err := New(Config{Plan: plan, Codec: codec.New(), Shards: 1, Groups: 1, Clock: ClockWall,
		GroupOf: func(state.Shard) int { return 0 }}, memstate.New(Tables(plan), codec.New()))
	if err != nil {
		t.Fatal(err)
	}
	b, table := c.broadcasts, p.rows.Table
	b.publishRow(0, table, "a-same", &numberRow{1})
	checkEqual(t, "a is found", b.readRow(table, "a-same") != nil, true)
	checkEqual(t, "b is missing", b.readRow(table, "b-same") == nil, true)
	b.publishRow(0, table, "b-same", &numberRow{2})
	checkEqual(t, "b is found", b.readRow(table, "b-same") != nil, true)
	b.publishRow(0, table, "b-same", nil)
	checkEqual(t, "b is withdrawn", b.readRow(table, "b-same") == nil, true)
}
