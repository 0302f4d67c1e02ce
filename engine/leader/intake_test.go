package leader

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
)

func TestSourcePause(t *testing.T) {
	ten := newTestLeadership(func(cfg *Config, _ *Start) { cfg.Limits = Limits{BufferBytes: 200} })
	p, id := part("sales", 0)
	s := ten.Intake.AddSource(p, id, 0, false)
	actions(ten.Intake, sec(0))
	fetched(ten.Intake, id, 0, 4, sec(0), record(0, "a"), record(1, "b"), record(2, "c"), record(3, "d"))
	expect(t, "actions when full", actions(ten.Intake, sec(0)), "pause")
	expect(t, "state", s.State(sec(0)), "paused")
	ten.Proposer.NextEntry(sec(0))
	expect(t, "actions while in flight", actions(ten.Intake, sec(0)), "")
	apply(ten, sec(0))
	expect(t, "actions when applied", actions(ten.Intake, sec(0)), "resume")
}

// The other topics wait until the first topics are read and applied.
func TestFirstTopics(t *testing.T) {
	ten := New(Config{Clock: core.ClockWall, Codec: newTestLeadership(nil).Proposer.codec,
		First: func(alias string) bool { return alias == "reference" }}, Start{})
	ref, refID := part("reference", 0)
	p, id := part("sales", 0)
	ten.Intake.AddSource(p, id, 0, false)
	ten.Intake.AddSource(ref, refID, 0, false)
	actions(ten.Intake, sec(0))
	fetched(ten.Intake, id, 0, 1, sec(0), record(0, "s"))
	expect(t, "entry before", ten.Proposer.NextEntry(sec(0)), "nothing")
	fetched(ten.Intake, refID, 0, 1, sec(0), record(0, "r"))
	expect(t, "entry", ten.Proposer.NextEntry(sec(0)), "reference/0 [0,1) 0:r")
	if ten.FirstTopicsRead() {
		t.Error("FirstRead() = true before the range was applied")
	}
	apply(ten, sec(0))
	if !ten.FirstTopicsRead() {
		t.Error("FirstRead() = false at the end of all first topics")
	}
	ten.Intake.OpenAll()
	expect(t, "entry after", ten.Proposer.NextEntry(sec(0)), "sales/0 [0,1) 0:s")
}

// No partition starves another, and a record above the budget goes alone.
func TestIntakeFair(t *testing.T) {
	ten := newTestLeadership(func(cfg *Config, _ *Start) { cfg.Limits = Limits{EntryBytes: 4 << 10} })
	large := "x" + strings.Repeat("y", 6<<10)
	for n := range int64(2) {
		p, id := part("sales", n)
		ten.Intake.AddSource(p, id, 0, false)
		actions(ten.Intake, sec(0))
		var records []connectors.RawRecord
		for o := range int64(40) {
			records = append(records, record(o, strings.Repeat("z", 200)))
		}
		if n == 1 {
			records[0].Value = []byte(large)
		}
		fetched(ten.Intake, id, 0, 40, sec(0), records...)
	}
	seen := map[int64]int{}
	alone := false
	for range 20 {
		e := ten.Proposer.NextEntry(sec(0))
		if e == nil {
			break
		}
		for _, it := range e.Items {
			seen[it.Range.Partition.Partition] += len(it.Range.Events)
			if len(it.Range.Events[0].ID) > 6<<10 {
				alone = len(e.Items) == 1 && len(it.Range.Events) == 1
			}
		}
		apply(ten, sec(0))
		if seen[0] == 40 && seen[1] < 2 {
			t.Error("partition 1 waits for all of partition 0")
		}
	}
	if seen[0] != 40 || seen[1] != 40 || !alone {
		t.Errorf("events taken = %v, large record alone = %v; want 40 each, true", seen, alone)
	}
}

func TestBacklogsShareEntriesEvenly(t *testing.T) {
	in := newTestLeadership(nil).Intake
	records := make([]connectors.RawRecord, 200)
	for i := range records {
		records[i] = connectors.RawRecord{Offset: int64(i), Key: make([]byte, 10<<10), Value: []byte("e 1")}
	}
	for n := range int64(32) {
		p, id := part("rfid", n)
		in.AddSource(p, id, 0, false)
		in.TakeActions(sec(0))
		if n >= 28 {
			fetched(in, id, 0, int64(len(records)), sec(0), records...)
		} else {
			fetched(in, id, 0, 0, sec(0))
		}
	}
	var taken [4]int
	for range 8 {
		in.takeRanges(256<<10, true, func(r *core.Range) { taken[r.Partition.Partition-28] += len(r.Events) })
	}
	if taken != [4]int{50, 50, 50, 50} {
		t.Errorf("records by partition = %v; want 50 each", taken)
	}
}
