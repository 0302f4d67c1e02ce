package core_test

import (
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

func TestHaltAndSkip(t *testing.T) {
	r := newRig(t, 1)
	loop := core.Item{Command: &core.Command{Event: operators.Event{Source: "api", ID: "l", Type: "looped", Time: r.now,
		Payload: state.Nested{Value: &told{}}}}}
	out := r.tell(told{Key: "a", N: 1})
	digest := r.stores[0].Digest(state.ShardOf("a", shards))
	// A loop of events is cut by its depth, which dead-letters a message and
	// does not halt; an acknowledgement beyond the outbox does.
	r.apply(0, loop)
	if r.cores[0].Halted() != nil {
		t.Fatalf("halted by a loop: %+v", r.cores[0].Halted())
	}
	rg := r.rangeOf(told{Key: "a", N: 10})
	out = r.apply(0, core.Item{Range: rg}, core.Item{Ack: &core.Ack{Shard: out.Records[0].Shard, Through: 99}})
	if out.Halt == nil || out.Halt.Code != "ack_beyond_outbox" || out.Halt.Message != 1 || len(out.Records) != 0 {
		t.Fatalf("halt = %+v; want ack_beyond_outbox at message 1", out.Halt)
	}
	if got := r.stores[0].Digest(state.ShardOf("a", shards)); got != digest {
		t.Errorf("a halted entry left a trace in the state")
	}
	held := r.apply(0, core.Item{Range: r.rangeOf(told{Key: "a", N: 100})})
	if len(held.Records) != 0 || r.total("a").N != 1 {
		t.Errorf("an entry was applied while halted")
	}
	skip := core.Item{Control: &core.Control{Kind: core.ControlSkip, Index: out.Halt.Index, Message: out.Halt.Message}}
	out = r.apply(0, skip)
	if out.Halt != nil || r.total("a").N != 111 {
		t.Errorf("after the skip: halt %+v, total %d; want none, 111", out.Halt, r.total("a").N)
	}
}

// What is announced is never taken back, and all that is output is announced, once.
func TestRecordsAreAnnouncedBeforeTheCommit(t *testing.T) {
	r := newRig(t, 1)
	r.raiseTo(feature.Blocks)
	apply := func(items ...core.Item) (out *core.Output, committed bool) {
		var announced []*operators.Record
		r.index[0]++
		out = r.cores[0].ApplyAndAnnounce(r.index[0], &core.Entry{Level: feature.Blocks, Time: r.now, Items: items}, func(records []*operators.Record) {
			announced, committed = append(announced, records...), r.stores[0].Applied() == r.index[0]
		})
		if !slices.Equal(announced, out.Records) {
			t.Errorf("entry %d announced %v; want its output %v", out.Index, announced, out.Records)
		}
		return out, committed
	}
	out, committed := apply(core.Item{Range: r.rangeOf(told{Key: "a", N: 1})})
	if len(out.Records) != 1 || committed {
		t.Fatalf("%d records, announced after the commit = %t; want one, before it", len(out.Records), committed)
	}
	out, _ = apply(core.Item{Range: r.rangeOf(told{Key: "a", N: 10})}, core.Item{Ack: &core.Ack{Shard: out.Records[0].Shard, Through: 99}})
	if out.Halt == nil {
		t.Fatal("an acknowledgement beyond the outbox did not halt the group")
	}
	apply(core.Item{Range: r.rangeOf(told{Key: "a", N: 100})})
	if out, _ = apply(core.Item{Control: &core.Control{Kind: core.ControlSkip, Index: out.Halt.Index, Message: out.Halt.Message}}); len(out.Records) != 2 {
		t.Errorf("%d records after the skip; want those of both held entries", len(out.Records))
	}
}
