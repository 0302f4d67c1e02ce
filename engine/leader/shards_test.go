package leader

import (
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// TestLanesOfAnAbsentShard has another group send messages, again and again, for
// a shard that is frozen, thawed, leaves and comes back: those that the core
// would ignore are not proposed, all others are.
func TestLanesOfAnAbsentShard(t *testing.T) {
	const here, away = 1, 2
	ten := newTestLeadership(func(_ *Config, s *Start) { s.Away = []state.Shard{away} })
	p := ten.Proposer
	send := func(to uint64) bool {
		return p.QueueLane(&core.Lane{Incarnation: 7, From: 9, To: to, First: 1, Messages: []core.Message{{Key: "m"}}})
	}
	change := func(s state.Shard, change string) {
		t.Helper()
		ten.HandleApplied(Applied{Own: true, Output: &core.Output{Moved: []core.ShardChange{{Shard: s, Change: change}}}})
	}
	lanes := func(what string, want int) {
		t.Helper()
		if e := p.NextEntry(sec(1)); laneItems(e) != want {
			t.Errorf("%s: %d lanes proposed; want %d", what, laneItems(e), want)
		}
		ten.HandleApplied(Applied{Own: true, Output: &core.Output{}})
	}

	if send(away) || !send(here) {
		t.Error("at the start, what is for a shard that is away is taken, or what is for one that is here is not")
	}
	lanes("at the start", 1)

	send(here)
	change(here, core.ShardFrozen)
	for range 100 {
		if send(here) {
			t.Fatal("a message for a frozen shard is taken")
		}
	}
	if p.lanes.bytes != 0 {
		t.Errorf("%d bytes of lanes wait; want 0", p.lanes.bytes)
	}
	lanes("frozen", 0)
	change(here, core.ShardThawed)
	send(here)
	lanes("thawed", 1)

	change(here, core.ShardFrozen)
	change(here, core.ShardLeft)
	send(here)
	lanes("left", 0)
	change(here, core.ShardArrived)
	send(here)
	lanes("come back", 1)

	send(here)
	e := p.NextEntry(sec(2))
	change(away, core.ShardArrived) // of another entry
	p.inFlight = append(p.inFlight, e)
	p.blockShard(here)
	p.RequeueEntry(e)
	lanes("of a proposal that failed, frozen by then", 0)
}

// TestLanesGoOutAgain has a shard thawed, and one placed in another group: what
// waits for it goes out at once.
func TestLanesGoOutAgain(t *testing.T) {
	for _, change := range []string{core.ShardThawed, core.ShardPlaced} {
		ten := newTestLeadership(func(_ *Config, s *Start) {
			s.Lanes = []core.LaneOut{{From: 9, To: 1, Number: 1, Message: &core.Message{}}}
		})
		expectLanes(t, ten.Lanes, sec(0), "1-1")
		expectLanes(t, ten.Lanes, sec(0.1), "")
		ten.HandleApplied(Applied{Own: true, Output: &core.Output{Moved: []core.ShardChange{{Shard: 1, Change: change}}}})
		expectLanes(t, ten.Lanes, sec(0.1), "1-1")
	}
}

// TestShardsComeAndGo has a leadership hear of shards that leave and come back: their
// sources end, their lanes begin anew, and numbers of an earlier time that are
// found in Kafka are no fault.
func TestShardsComeAndGo(t *testing.T) {
	const shards = 16
	words, id := part("words", 3)
	own := state.ShardOf(words.String(), shards)
	ten := newTestLeadership(func(cfg *Config, s *Start) {
		cfg.Shards = shards
		s.Outboxes = []Outbox{{Shard: uint64(own), Acked: 9, End: 9}}
		s.Lanes = []core.LaneOut{{From: own, To: 5, Number: 4, Message: &core.Message{}}}
	})
	ten.Intake.AddSource(words, id, 0, true)
	tell := func(changes ...core.ShardChange) {
		ten.HandleApplied(Applied{Own: true, Output: &core.Output{Moved: changes}})
	}
	tell(core.ShardChange{Shard: own, Change: core.ShardFrozen})
	if ten.Intake.Source(words) != nil {
		t.Error("the partition of a frozen shard is still read")
	}
	tell(core.ShardChange{Shard: own, Change: core.ShardPlaced}, core.ShardChange{Shard: own, Change: core.ShardLeft})
	if n := ten.Lanes.Depth(); n != 0 {
		t.Errorf("%d messages of a shard that left wait; want none", n)
	}
	tell(core.ShardChange{Shard: own, Change: core.ShardPlaced}, core.ShardChange{Shard: own, Change: core.ShardArrived, Acked: 20, End: 20})
	ten.HandleApplied(Applied{Own: true, Output: &core.Output{Lanes: []core.LaneOut{{From: own, To: 5, Number: 11, Message: &core.Message{}}}}})
	if n := ten.Lanes.Depth(); n != 1 {
		t.Errorf("%d messages of a shard that came back wait; want the new one", n)
	}
	if op := ten.Delivery.NextOp(sec(0)); op.Kind != OpOpen {
		t.Fatalf("delivery does %v first; want it to open the sink", op.Kind)
	}
	ten.FinishOpen(Progress{Through: map[uint16]uint64{uint16(own): 9}, Offset: 1}, nil, sec(0))
	if s := ten.Delivery.State(); s != Ready {
		t.Errorf("delivery is %s: %s; want it ready", s, ten.Delivery.StateReason())
	}
}
