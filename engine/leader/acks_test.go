package leader

import (
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// newAckedLeadership returns a leadership with two acknowledgements of one lane, which came at sec(1).
func newAckedLeadership(change func(*Config, *Start)) *Leadership {
	l := newTestLeadership(func(cfg *Config, s *Start) {
		s.Lanes = []core.LaneOut{{From: 1, To: 9, Number: 1, Message: &core.Message{}}, {From: 1, To: 9, Number: 2, Message: &core.Message{}}}
		if change != nil {
			change(cfg, s)
		}
	})
	l.HandleLaneAck(core.LaneAck{From: 1, To: 9, Through: 1}, sec(1))
	l.HandleLaneAck(core.LaneAck{From: 1, To: 9, Through: 2}, sec(1))
	return l
}

func TestLaneAcksWaitForAnEntry(t *testing.T) {
	l := newAckedLeadership(nil)
	expect(t, "entry at once", l.Proposer.NextEntry(sec(1)), "nothing")
	queueCommand(l.Proposer, command("c"))
	expect(t, "entry of a command", l.Proposer.NextEntry(sec(1)), "lane ack 1>9 through 2; command c")

	l = newAckedLeadership(nil)
	expect(t, "entry at once", l.Proposer.NextEntry(sec(1)), "nothing")
	due := sec(1) + 20*state.Millisecond
	if at := l.WakeAt(sec(1)); at != due {
		t.Errorf("WakeAt = %v; want %v", at, due)
	}
	expect(t, "entry when they are due", l.Proposer.NextEntry(due), "lane ack 1>9 through 2")
}

func TestReplayAdvancesBeforeLaneAcksAreLogged(t *testing.T) {
	l := newAckedLeadership(func(cfg *Config, _ *Start) { cfg.Clock, cfg.Limited = core.ClockReplay, true })
	expect(t, "entry at once", l.Proposer.NextEntry(sec(1)), "nothing")
	if s := l.AdvanceMerge(sec(1)); !s.Quiet {
		t.Errorf("AdvanceMerge = %+v; want a quiet group, because its messages are applied", s)
	}
	expect(t, "entry after the wall clock's limit", l.Proposer.NextEntry(sec(1)+laneAckWithin), "nothing")
	expect(t, "entry when they are due", l.Proposer.NextEntry(sec(1)+100*state.Millisecond), "lane ack 1>9 through 2")
}

func TestAwaitedAcksGetAnEntryAtOnce(t *testing.T) {
	for name, change := range map[string]func(*Config, *Start){
		"backlog":      func(cfg *Config, _ *Start) { cfg.Reads = true },
		"pause":        func(_ *Config, s *Start) { s.Paused = true },
		"frozen shard": func(_ *Config, s *Start) { s.Frozen = []state.Shard{1} },
	} {
		expect(t, name, newAckedLeadership(change).Proposer.NextEntry(sec(1)), "lane ack 1>9 through 2")
	}
}

func TestAcksHurryOnlyWhileAShardIsFrozen(t *testing.T) {
	for _, end := range []core.ShardChange{{Shard: 1, Change: core.ShardThawed}, {Shard: 1, Change: core.ShardLeft}} {
		l := newTestLeadership(nil)
		p := l.Proposer
		l.HandleApplied(Applied{Own: true, Output: &core.Output{Moved: []core.ShardChange{{Shard: 1, Change: core.ShardFrozen}}}})
		p.acks = []core.Ack{{Shard: 1, Through: 2}}
		expect(t, "entry while frozen", p.NextEntry(sec(1)), "ack 1 through 2 progress 0")
		l.HandleApplied(Applied{Own: true, Output: &core.Output{Moved: []core.ShardChange{end}}})
		p.acks = []core.Ack{{Shard: 2, Through: 2}}
		expect(t, "entry afterwards", p.NextEntry(sec(1)), "nothing")
	}
}

// Held acknowledgements neither make empty entries nor keep the driver awake.
func TestHeldLaneAcksAreNotDue(t *testing.T) {
	l := newAckedLeadership(nil)
	l.Proposer.NextEntry(sec(1))
	l.HoldLanes("h", sec(3))
	expect(t, "entry during the hold", l.Proposer.NextEntry(sec(2)), "nothing")
	if at := l.WakeAt(sec(2)); at != sec(3) {
		t.Errorf("WakeAt = %v; want the end of the hold, %v", at, sec(3))
	}
	expect(t, "entry after the hold", l.Proposer.NextEntry(sec(3)), "lane ack 1>9 through 2")
}

func TestOnlyTheHighestAckOfAShardIsLogged(t *testing.T) {
	p := newTestLeadership(nil).Proposer
	p.acks = []core.Ack{{Shard: 2, Through: 1, Progress: 10}, {Shard: 1, Through: 4, Progress: 12}, {Shard: 2, Through: 3, Progress: 12}}
	p.FlushAcks()
	e := p.NextEntry(sec(1))
	expect(t, "entry", e, "ack 1 through 4 progress 10; ack 2 through 3 progress 10")
	p.RequeueEntry(e)
	expect(t, "entry after a failure", p.NextEntry(sec(1)), "ack 1 through 4 progress 10; ack 2 through 3 progress 10")
}
