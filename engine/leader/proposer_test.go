package leader

import (
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

func command(id string) *core.Command { return &core.Command{Event: operators.Event{ID: id}} }

// At once when nothing is in flight, else only full entries, and few of them.
func TestProposerGathers(t *testing.T) {
	ten := newTestLeadership(func(cfg *Config, _ *Start) { cfg.Limits = Limits{EntryBytes: 300, InFlight: 2} })
	p := ten.Proposer
	queueCommand(p, command("a"))
	expect(t, "first", p.NextEntry(sec(0)), "command a")
	queueCommand(p, command("b"))
	expect(t, "while one is in flight", p.NextEntry(sec(0)), "nothing")
	for range 4 {
		queueCommand(p, command("c"))
	}
	if e := p.NextEntry(sec(0)); e == nil || len(e.Items) == 5 {
		t.Errorf("with enough waiting: %v; want a bounded entry", show(e))
	}
	expect(t, "with two in flight", p.NextEntry(sec(0)), "nothing")
	apply(ten, sec(0))
	expect(t, "with one in flight and little waiting", p.NextEntry(sec(0)), "nothing")
	apply(ten, sec(0))
	if p.InFlight() != 0 || p.NextEntry(sec(0)) == nil {
		t.Error("the rest is not proposed when nothing is in flight any more")
	}
}

// A due timer makes an empty entry, once, and only when nothing is in flight.
func TestProposerTick(t *testing.T) {
	ten := newTestLeadership(func(_ *Config, s *Start) { s.NextTimer = sec(5) })
	p := ten.Proposer
	if e := p.NextEntry(sec(4)); e != nil {
		t.Errorf("Next before the timer = %v; want nothing", show(e))
	}
	if at := ten.WakeAt(sec(4)); at != sec(5) {
		t.Errorf("WakeAt = %v; want %v", at, sec(5))
	}
	if e := p.NextEntry(sec(5)); e == nil || len(e.Items) != 0 || e.Time != sec(5) {
		t.Errorf("Next at the timer = %+v; want an empty entry", e)
	}
	if at := ten.WakeAt(sec(5)); at != 0 {
		t.Errorf("WakeAt with a tick in flight = %v; want never", at)
	}
	ten.HandleApplied(Applied{Own: true, Output: &core.Output{Time: sec(5)}, NextTimer: sec(7)})
	if e := p.NextEntry(sec(6)); e != nil {
		t.Errorf("Next after the tick = %v; want nothing", show(e))
	}
	if e := p.NextEntry(sec(7)); e == nil {
		t.Error("Next at the following timer = nothing; want a tick")
	}
}

// A group that acknowledges nothing, because it is halted, stops the others' external
// input before what they have for it takes all memory.
func TestPressureOfLanes(t *testing.T) {
	for _, limits := range []Limits{{LaneMessages: 10}, {OutboxBytes: 1000}} {
		ten := newTestLeadership(func(cfg *Config, _ *Start) { cfg.Limits = limits })
		part0, id := part("sales", 0)
		ten.Intake.AddSource(part0, id, 0, false)
		actions(ten.Intake, sec(0))
		fetched(ten.Intake, id, 0, 1, sec(0), record(0, "a"))
		out := &core.Output{Time: sec(0)}
		for n := range uint64(11) {
			out.Lanes = append(out.Lanes, core.LaneOut{From: 1, To: 9, Number: n + 1, Message: &core.Message{Key: strings.Repeat("k", 100)}})
		}
		ten.HandleApplied(Applied{Own: true, Output: out})
		expect(t, "entry under pressure", ten.Proposer.NextEntry(sec(0)), "nothing")
		ten.HandleLaneAck(core.LaneAck{From: 1, To: 9, Through: 10}, sec(0))
		expect(t, "entry after the pressure", ten.Proposer.NextEntry(sec(0)), "lane ack 1>9 through 10; sales/0 [0,1) 0:a")
		ten.Lanes.dropFrom(1)
		if l := ten.Lanes; l.waiting != 0 || l.bytes != 0 {
			t.Errorf("%d messages of %d bytes wait on no lane", l.waiting, l.bytes)
		}
	}
}

// Above the outbox's limit only external input stops.
func TestProposerPressure(t *testing.T) {
	ten := newTestLeadership(func(cfg *Config, _ *Start) { cfg.Limits = Limits{OutboxRecords: 10} })
	p := ten.Proposer
	part0, id := part("sales", 0)
	ten.Intake.AddSource(part0, id, 0, false)
	actions(ten.Intake, sec(0))
	fetched(ten.Intake, id, 0, 1, sec(0), record(0, "a"))
	ten.HandleApplied(Applied{Own: true, Output: &core.Output{Time: sec(0)}, OutboxRecords: 11, NextTimer: sec(1)})
	if !p.IsThrottled() {
		t.Fatal("Pressed() = false above the limit")
	}
	queueCommand(p, command("c"))
	p.QueueControl(&core.Control{Kind: core.ControlSkip})
	p.QueueLane(&core.Lane{From: 1, To: 2, First: 1, Messages: []core.Message{{}}})
	p.laneAcks = append(p.laneAcks, core.LaneAck{From: 3, To: 4, Through: 5})
	p.laneAcks = append(p.laneAcks, core.LaneAck{From: 3, To: 4, Through: 4})
	p.acks = []core.Ack{{Shard: 1, Through: 9, Progress: 2}}
	expect(t, "entry under pressure", p.NextEntry(sec(0)),
		"ack 1 through 9 progress 2; lane ack 3>4 through 5; skip [0,0) ; lane 1>2 first 1 of 1")
	ten.HandleApplied(Applied{Own: true, Output: &core.Output{Time: sec(0)}, OutboxRecords: 11, NextTimer: sec(1)})
	if e := p.NextEntry(sec(1)); e == nil || len(e.Items) != 0 {
		t.Errorf("timer under pressure = %v; want a tick", show(e))
	}
	apply(ten, sec(1))
	e := strings.Join(show(p.NextEntry(sec(1))), "; ")
	if !strings.Contains(e, "command c") || !strings.Contains(e, "sales/0 [0,1) 0:a") {
		t.Errorf("entry after the pressure = %s; want the command and the range", e)
	}
}

// Everything in an entry that was not appended comes again.
func TestProposerFailed(t *testing.T) {
	ten := newTestLeadership(nil)
	p := ten.Proposer
	p.acks = []core.Ack{{Shard: 1, Through: 2}, {Shard: 1, Through: 3}}
	p.laneAcks = append(p.laneAcks, core.LaneAck{From: 1, To: 2, Through: 3})
	p.QueueControl(&core.Control{Kind: core.ControlOpen})
	p.QueueLane(&core.Lane{From: 5, To: 6, First: 7, Messages: []core.Message{{}}})
	queueCommand(p, command("c"))
	e := p.NextEntry(sec(0))
	before := strings.Join(show(e), "; ")
	p.RequeueEntry(e)
	p.RequeueEntry(e)
	expect(t, "entry again", p.NextEntry(sec(0)), before)
	if p.NextEntry(sec(0)) != nil {
		t.Error("something came twice")
	}
}

// On an idle group, no other entry would fire the timer.
func TestFailedEntryForTimerIsRepeated(t *testing.T) {
	ten := newTestLeadership(func(_ *Config, s *Start) { s.NextTimer = sec(1) })
	p := ten.Proposer
	p.RequeueEntry(p.NextEntry(sec(1)))
	if p.NextEntry(sec(2)) == nil {
		t.Fatal("no entry fires the timer after the first has failed")
	}
	apply(ten, sec(2))

	queueCommand(p, command("c"))
	p.RequeueEntry(p.NextEntry(sec(3)))
	if at := p.wakeAt(sec(3)); at != 0 {
		t.Errorf("wakeAt = %v after the timer has fired; want 0", at)
	}
}

func TestProposerQueuesAreBounded(t *testing.T) {
	ten := newTestLeadership(func(cfg *Config, _ *Start) { cfg.Limits = Limits{QueueBytes: 1000} })
	n := 0
	for queueCommand(ten.Proposer, command("c")) {
		n++
	}
	if n == 0 || n > 15 {
		t.Errorf("%d commands queued; want a few", n)
	}
	large := command(strings.Repeat("x", 2000))
	if queueCommand(ten.Proposer, large) {
		t.Error("a large command was queued behind others")
	}
	for ten.Proposer.NextEntry(sec(0)) != nil {
		apply(ten, sec(0))
	}
	if !queueCommand(ten.Proposer, large) {
		t.Error("an empty queue refuses a large command")
	}
}

// A group that is not alone says how late it is, though it has nothing to decide.
func TestProposerTells(t *testing.T) {
	ten := newTestLeadership(func(cfg *Config, _ *Start) { cfg.KeepAliveEvery = 5 * state.Second })
	p := ten.Proposer
	expect(t, "at the beginning", p.NextEntry(sec(0)), "")
	apply(ten, sec(0))
	expect(t, "soon after", p.NextEntry(sec(4.9)), "nothing")
	if at := ten.WakeAt(sec(4.9)); at != sec(5) {
		t.Errorf("WakeAt = %v; want when it is to be told", at)
	}
	queueCommand(p, command("a"))
	expect(t, "a command", p.NextEntry(sec(4.9)), "command a")
	apply(ten, sec(4.9))
	expect(t, "silent for less", p.NextEntry(sec(9)), "nothing")
	expect(t, "silent for as long", p.NextEntry(sec(9.9)), "")
}

// A partition that was idle before an outage may hold a backlog now.
func TestHeartbeatsForOrderedStages(t *testing.T) {
	ten := newTestLeadership(func(cfg *Config, _ *Start) { cfg.Plan = &topology.Plan{Ordered: []*topology.Stage{{}}} })
	expect(t, "before the inputs are known", ten.Proposer.NextEntry(sec(0)), "nothing")
	ten.Proposer.SetInputsComplete(true)
	for sources, now := range []state.Time{sec(1), sec(2)} {
		e := ten.Proposer.NextEntry(now)
		if e == nil || len(e.Items[0].Inputs.Status) != sources || sources > 0 && e.Items[0].Inputs.Status[0].Idle {
			t.Fatalf("entry = %v; want a heartbeat with %d active partitions", show(e), sources)
		}
		apply(ten, now)
		partition, id := part("sales", 0)
		ten.Intake.AddSource(partition, id, 0, true)
	}
}
