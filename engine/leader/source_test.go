package leader

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

func expect(t *testing.T, what string, got, want any) {
	t.Helper()
	g, w := show2(got), show2(want)
	if g != w {
		t.Errorf("%s = %s; want %s", what, g, w)
	}
}

func show2(v any) string {
	switch x := v.(type) {
	case *core.Entry:
		return strings.Join(show(x), "; ")
	case string:
		return x
	}
	panic("unknown")
}

func actions(in *Intake, now state.Time) string {
	var all []string
	for _, a := range in.TakeActions(now) {
		name := []string{"assign", "pause", "resume", "remove"}[a.Kind]
		if a.Kind == Assign {
			name += " " + string(rune('0'+a.Offset))
		}
		all = append(all, name)
	}
	return strings.Join(all, ", ")
}

// A range covers several records, with control records and holes inside.
func TestSourceRange(t *testing.T) {
	ten := newTestLeadership(nil)
	p, id := part("sales", 0)
	ten.Intake.AddSource(p, id, 3, false)
	expect(t, "actions", actions(ten.Intake, sec(0)), "assign 3")
	expect(t, "actions again", actions(ten.Intake, sec(0)), "")
	fetched(ten.Intake, id, 3, 9, sec(0), record(3, "e"), control(4), record(7, "e"), control(8))
	expect(t, "entry", ten.Proposer.NextEntry(sec(0)), "sales/0 [3,8) 3:e 7:e")
	apply(ten, sec(0))
	expect(t, "next entry", ten.Proposer.NextEntry(sec(0.1)), "nothing")
	// The marker at the end moves the position with a heartbeat.
	expect(t, "heartbeat", ten.Proposer.NextEntry(sec(1)), "sales/0 [8,9)")
	apply(ten, sec(1))
	if s := ten.Intake.Source(p); s.NextOffset() != 9 || !s.AtEnd() {
		t.Errorf("Next() = %d, AtEnd() = %v; want 9, true", s.NextOffset(), s.AtEnd())
	}
	expect(t, "quiet heartbeat", ten.Proposer.NextEntry(sec(2)), "nothing")
}

// What did not fit is offered again: from memory if it is there, else after
// another fetch.
func TestSourceRewind(t *testing.T) {
	ten := newTestLeadership(nil)
	p, id := part("sales", 0)
	s := ten.Intake.AddSource(p, id, 5, false)
	actions(ten.Intake, sec(0))
	fetched(ten.Intake, id, 5, 8, sec(0), record(5, "a"), record(6, "b"), record(7, "c"))
	expect(t, "entry", ten.Proposer.NextEntry(sec(0)), "sales/0 [5,8) 5:a 6:b 7:c")
	apply(ten, sec(0), core.Seek{Partition: p, Next: 6})
	expect(t, "entry after a want of 6", ten.Proposer.NextEntry(sec(0)), "sales/0 [6,8) 6:b 7:c")
	apply(ten, sec(0), core.Seek{Partition: p, Next: 4})
	expect(t, "entry after a want of 4", ten.Proposer.NextEntry(sec(0)), "nothing")
	// A fetch from before must not be taken for what follows.
	fetched(ten.Intake, id, 8, 9, sec(0), record(8, "d"))
	expect(t, "actions", actions(ten.Intake, sec(0)), "assign 4")
	fetched(ten.Intake, id, 8, 9, sec(0), record(8, "d"))
	expect(t, "actions after a stale fetch", actions(ten.Intake, sec(0)), "assign 4")
	fetched(ten.Intake, id, 4, 9, sec(0), record(4, "z"), record(8, "d"))
	expect(t, "entry after the fetch", ten.Proposer.NextEntry(sec(0)), "sales/0 [4,9) 4:z 8:d")
	apply(ten, sec(0), core.Seek{Partition: p, Next: -1})
	if !strings.HasPrefix(s.State(sec(0)), "stopped") {
		t.Errorf("State() = %s after the log did not know the partition; want stopped", s.State(sec(0)))
	}
}

// An entry that was certainly not appended loses nothing.
func TestSourceFailed(t *testing.T) {
	ten := newTestLeadership(nil)
	p, id := part("sales", 0)
	ten.Intake.AddSource(p, id, 0, false)
	fetched(ten.Intake, id, 0, 1, sec(0), record(0, "a"))
	expect(t, "before the assignment", ten.Proposer.NextEntry(sec(0)), "nothing")
	actions(ten.Intake, sec(0))
	fetched(ten.Intake, id, 0, 1, sec(0), record(0, "a"))
	ten.Proposer.QueueControl(&core.Control{Kind: core.ControlRedrive})
	e := ten.Proposer.NextEntry(sec(0))
	expect(t, "entry", e, "redrive [0,0) ; sales/0 [0,1) 0:a")
	ten.Proposer.RequeueEntry(e)
	expect(t, "entry again", ten.Proposer.NextEntry(sec(0)), "redrive [0,0) ; sales/0 [0,1) 0:a")
}

func TestSourceGap(t *testing.T) {
	lost := func(from, start int64, err error) *Batch {
		_, id := part("sales", 0)
		return DecodeFetch(text{}, "", &connectors.Fetch{Partition: id, From: from, Position: from, Err: err, Start: start})
	}
	for _, c := range []struct {
		name   string
		policy GapPolicy
		fetch  *Batch
		state  string
		entry  string
	}{
		{"retention, stop", GapStop, lost(5, 8, connectors.ErrOutOfRange), "stopped: retention: offsets 5-7 are gone", "nothing"},
		{"retention, skip", GapSkip, lost(5, 8, connectors.ErrOutOfRange), "reading", "gap [5,8) retention"},
		{"truncated, skip", GapSkip, lost(5, 2, connectors.ErrOutOfRange), "stopped: truncated: offsets from 5 are gone", "nothing"},
		{"recreated, skip", GapSkip, lost(5, 0, connectors.ErrTopicChanged), "stopped: topic_recreated: offsets from 5 are gone", "idle true sales/0"},
		{"other error", GapSkip, lost(5, 0, errors.New("busy")), "waiting: busy", "nothing"},
		{"deleted, skip", GapSkip, lost(5, 0, connectors.ErrTopicMissing), "waiting: topic is missing", "idle true sales/0"},
		{"deleted, stop", GapStop, lost(5, 0, connectors.ErrTopicMissing), "waiting: topic is missing", "nothing"},
		{"answer to an earlier question", GapStop, lost(9, 2, connectors.ErrOutOfRange), "reading", "nothing"},
	} {
		ten := newTestLeadership(func(cfg *Config, _ *Start) { cfg.Gap = c.policy })
		p, id := part("sales", 0)
		s := ten.Intake.AddSource(p, id, 5, false)
		actions(ten.Intake, sec(0))
		ten.Intake.AddBatch(c.fetch, sec(0))
		expect(t, c.name+": state", s.State(sec(0)), c.state)
		expect(t, c.name+": entry", ten.Proposer.NextEntry(sec(0)), c.entry)
	}
	// Once the gap is accepted, by policy or by command, reading goes on behind.
	ten := newTestLeadership(nil)
	p, id := part("sales", 0)
	s := ten.Intake.AddSource(p, id, 5, false)
	actions(ten.Intake, sec(0))
	ten.Intake.AddBatch(lost(5, 8, connectors.ErrOutOfRange), sec(0))
	ten.Proposer.QueueControl(&core.Control{Kind: core.ControlGap, Partition: &p, From: 5, To: 8})
	ten.Proposer.NextEntry(sec(0))
	apply(ten, sec(0))
	expect(t, "actions behind the gap", actions(ten.Intake, sec(0)), "assign 8")
	expect(t, "state behind the gap", s.State(sec(0)), "reading")
}

// A partition is idle after 5 s of answers that find its end; silence proves
// nothing.
func TestSourceIdle(t *testing.T) {
	ten := newTestLeadership(nil)
	p, id := part("sales", 0)
	ten.Intake.AddSource(p, id, 0, false)
	actions(ten.Intake, sec(0))
	for at := 0.0; at <= 5; at++ {
		expect(t, "entry", ten.Proposer.NextEntry(sec(at)), "nothing")
		fetched(ten.Intake, id, 0, 0, sec(at))
	}
	expect(t, "entry after 5 s", ten.Proposer.NextEntry(sec(6)), "idle true sales/0")
	apply(ten, sec(6))
	expect(t, "entry while idle", ten.Proposer.NextEntry(sec(7)), "nothing")
	expect(t, "entry after silence", ten.Proposer.NextEntry(sec(10.5)), "idle false sales/0")
	apply(ten, sec(10.5))
	for at := 11.0; at <= 17; at++ {
		fetched(ten.Intake, id, 0, 0, sec(at))
	}
	expect(t, "entry after answers", ten.Proposer.NextEntry(sec(17)), "idle true sales/0")
	apply(ten, sec(17))
	fetched(ten.Intake, id, 0, 1, sec(18), record(0, "a"))
	// The core ends idleness by itself with the event.
	expect(t, "entry with an event", ten.Proposer.NextEntry(sec(18)), "sales/0 [0,1) 0:a")
	apply(ten, sec(18))
	for at := 19.0; at <= 24; at++ {
		fetched(ten.Intake, id, 1, 1, sec(at))
	}
	expect(t, "idle again", ten.Proposer.NextEntry(sec(24)), "idle true sales/0")
}

// A partition on which nothing comes but what is refused is idle too: the core doesn't
// know what time it is there, and others would wait for it.
func TestSourceOfRefusedIsIdle(t *testing.T) {
	ten := newTestLeadership(nil)
	p, id := part("sales", 0)
	ten.Intake.AddSource(p, id, 0, false)
	actions(ten.Intake, sec(0))
	for n := range int64(6) {
		at := sec(float64(n))
		fetched(ten.Intake, id, n, n+1, at, record(n, "bad"))
		expect(t, "entry", ten.Proposer.NextEntry(at), []string{
			"sales/0 [0,1) 0:bad", "sales/0 [1,2) 1:bad", "sales/0 [2,3) 2:bad",
			"sales/0 [3,4) 3:bad", "sales/0 [4,5) 4:bad", "sales/0 [5,6) 5:bad"}[n])
		apply(ten, at)
	}
	expect(t, "entry after 5 s", ten.Proposer.NextEntry(sec(6)), "idle true sales/0")
	apply(ten, sec(6))
	fetched(ten.Intake, id, 6, 7, sec(7), record(6, "bad"))
	expect(t, "entry with one more", ten.Proposer.NextEntry(sec(7)), "sales/0 [6,7) 6:bad")
	apply(ten, sec(7))
	expect(t, "entry after it", ten.Proposer.NextEntry(sec(8)), "nothing")
}

// Ranges share the events of one fetch, and buffers are reused, so fetches and ranges end at all kinds of places.
func TestRangesHaveEachEventOnce(t *testing.T) {
	ten := newTestLeadership(nil)
	p, id := part("sales", 0)
	ten.Intake.AddSource(p, id, 0, false)
	ten.Intake.TakeActions(sec(0))
	s, random, read, next := ten.Intake.Source(p), rand.New(rand.NewPCG(1, 1)), int64(0), int64(0)
	for range 500 {
		records := make([]connectors.RawRecord, random.IntN(9))
		for i := range records {
			records[i] = record(read+int64(i), "e")
		}
		fetched(ten.Intake, id, read, read+int64(len(records)), sec(0), records...)
		read += int64(len(records))
		if r, _ := s.takeRange(never, 0, random.IntN(12)*recordOverhead, true); r != nil {
			for _, e := range r.Events {
				if next++; e.Offset != next-1 {
					t.Fatalf("event at offset %d; want %d", e.Offset, next-1)
				}
			}
			if next != r.To {
				t.Fatalf("the events of a range up to %d end at %d", r.To, next)
			}
			s.advanceTo(r.From)
		}
	}
}
