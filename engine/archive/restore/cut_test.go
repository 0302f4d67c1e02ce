package restore

import (
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
)

// Equal log times are no cut: the last three records have the same one.
func TestCutTellsItsOwnRecords(t *testing.T) {
	plan, err := countertest.Plan()
	if err != nil {
		t.Fatal(err)
	}
	store := memstate.New(core.Tables(plan), codec.New())
	c, err := core.New(core.Config{Plan: plan, Codec: codec.New(), Shards: 1, Groups: 1, Incarnation: 1, Clock: core.ClockWall,
		GroupOf: func(state.Shard) int { return 0 }}, store)
	if err != nil {
		t.Fatal(err)
	}
	cut, now := newCutState(1), countertest.Event("", "", 0).Time
	decide := func(id string, at state.Time, acked uint64) operators.Record {
		items := []core.Item{{Ack: &core.Ack{Through: acked}}, {Command: &core.Command{Event: countertest.Event(id, id, 1)}}}
		out := c.Apply(store.Applied()+1, &core.Entry{Level: core.FirstLevel, Time: at, Items: items})
		cut.noteOutput(0, out)
		return *out.Records[0]
	}
	old, acked, pending := decide("old", now-1, 0), decide("acked", now, 1), decide("pending", now, 2)
	cut.addGroup(0, c, nil)
	later := decide("later", now, 2)

	for _, c := range []struct {
		record             operators.Record
		wasSentLater, want bool
	}{{old, false, true}, {old, true, false}, {acked, false, true}, {pending, true, true}, {later, false, false}} {
		if got := cut.HasDecided(c.record.ID, c.record.Time, c.wasSentLater); got != c.want {
			t.Errorf("HasDecided(%s, sent later: %v) = %v; want %v", c.record.Key, c.wasSentLater, got, c.want)
		}
		cut.MarkDelivered(c.record.ID, c.record.Time)
	}
	if got, want := cut.listDelivered(), []core.Ack{{Through: 3}}; !slices.Equal(got, want) {
		t.Errorf("listDelivered() = %v; want %v", got, want)
	}
}
