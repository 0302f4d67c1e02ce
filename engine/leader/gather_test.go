package leader

import (
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// Acknowledgements go along with an entry, and make one of their own only when
// none comes for a while, when the outbox is too full, or at the end.
func TestProposerAcksGoAlong(t *testing.T) {
	ten := newTestLeadership(nil)
	p := ten.Proposer
	ack := func() { p.acks = append(p.acks, core.Ack{Shard: 1, Through: 2}) }
	ack()
	if e := p.NextEntry(sec(1)); e != nil {
		t.Errorf("entry for an acknowledgement at once = %v; want nothing", show(e))
	}
	at := ten.WakeAt(sec(1))
	if at <= sec(1) || at > sec(1.1) {
		t.Errorf("WakeAt = %v; want it soon, but not now", at)
	}
	expect(t, "entry when it is due", p.NextEntry(at), "ack 1 through 2 progress 0")
	apply(ten, at)
	ack()
	queueCommand(p, command("c"))
	expect(t, "entry of another thing", p.NextEntry(at), "ack 1 through 2 progress 0; command c")
	apply(ten, at)
	ack()
	p.FlushAcks()
	expect(t, "entry at the end", p.NextEntry(at), "ack 1 through 2 progress 0")
	apply(ten, at)
	p.FlushAcks()
	if e := p.NextEntry(at); e != nil {
		t.Errorf("entry without anything = %v; want nothing", show(e))
	}
}

// An entry can fail while a later one is applied. The next leader must still find the
// progress that the failed one would have acknowledged.
func TestProposerProgressOfFailed(t *testing.T) {
	ten := newTestLeadership(func(cfg *Config, _ *Start) { cfg.Limits = Limits{EntryBytes: 1, InFlight: 3} })
	p := ten.Proposer
	next := func(shard uint64, progress int64) *core.Entry {
		p.acks = append(p.acks, core.Ack{Shard: shard, Through: 1, Progress: progress})
		queueCommand(p, command("c"))
		return p.NextEntry(sec(0))
	}
	first := next(1, 10)
	expect(t, "entry behind one that may fail", next(2, 12), "ack 2 through 1 progress 10; command c")
	p.RequeueEntry(first)
	apply(ten, sec(0))
	expect(t, "entry after the failure", next(3, 14), "ack 1 through 1 progress 10; ack 3 through 1 progress 10; command c")
	expect(t, "entry behind that", next(4, 16), "ack 4 through 1 progress 10; command c")
	apply(ten, sec(0))
	expect(t, "entry when only the last is not applied", next(5, 18), "ack 5 through 1 progress 16; command c")
}

// What is larger than an entry should be has its turn, however busy all others are.
func TestProposerTakesLargeUnderLoad(t *testing.T) {
	const limit = 1000
	large := strings.Repeat("x", 2*limit)
	ten := newTestLeadership(func(cfg *Config, _ *Start) { cfg.Limits = Limits{EntryBytes: limit} })
	p := ten.Proposer
	busy, busyID := part("sales", 0)
	rare, rareID := part("sales", 1)
	ten.Intake.AddSource(busy, busyID, 0, false)
	ten.Intake.AddSource(rare, rareID, 0, false)
	actions(ten.Intake, sec(0))
	fetched(ten.Intake, rareID, 0, 1, sec(0), record(0, large))
	queueCommand(p, command(large))
	waiting := map[string]bool{"record": true, "command": true}
	for n := range int64(12) {
		fetched(ten.Intake, busyID, n, n+1, sec(0), record(n, "a"))
		queueCommand(p, command("c"))
		p.QueueLane(&core.Lane{From: 1, To: 2, First: uint64(n) + 1, Messages: []core.Message{{}}})
		e := p.NextEntry(sec(0))
		for i := range e.Items {
			switch it := &e.Items[i]; {
			case it.Range != nil && it.Range.Partition == rare:
				delete(waiting, "record")
			case it.Command != nil && it.Command.Event.ID == large:
				delete(waiting, "command")
			}
		}
		apply(ten, sec(0))
	}
	if len(waiting) > 0 {
		t.Errorf("after 12 entries there still wait: %v", waiting)
	}
}

func TestEntriesOfABacklogGrowWhileTheyAreQuick(t *testing.T) {
	const ms, events = state.Millisecond, 300
	l := newTestLeadership(func(cfg *Config, _ *Start) { cfg.Limits.EntryBytes = events * (recordOverhead + 1) })
	id := connectors.PartitionID{Topic: "t"}
	l.Intake.AddSource(core.Partition{Topic: "t"}, id, 0, false)
	l.Intake.TakeActions(sec(0))
	records := make([]connectors.RawRecord, 20*events)
	for i := range records {
		records[i] = record(int64(i), "e")
	}
	fetched(l.Intake, id, 0, int64(len(records)), sec(0), records...)
	var got []int
	for _, took := range []state.Time{ms, ms, ms, 10 * ms, 30 * ms, 10 * ms, 0} {
		e := l.Proposer.NextEntry(sec(0))
		got = append(got, countRangeEvents(e)/events)
		l.HandleApplied(Applied{Output: &core.Output{}, Own: true, Took: took})
	}
	if want := []int{1, 2, 4, 4, 4, 1, 1}; !slices.Equal(got, want) {
		t.Errorf("sizes of the entries = %v; want %v", got, want)
	}
}
