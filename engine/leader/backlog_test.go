package leader

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// reading is a leadership that began at log time 0 s, with one partition of each topic.
type reading struct {
	*Leadership
	next map[string]int64
}

func newReading(change func(*Config, *Start), topics ...string) *reading {
	r := &reading{next: map[string]int64{}, Leadership: newTestLeadership(func(cfg *Config, s *Start) {
		cfg.Reads, s.Level, s.LogTime = true, core.Level, sec(0)
		if change != nil {
			change(cfg, s)
		}
	})}
	for _, topic := range topics {
		p, id := part(topic, 0)
		r.Intake.AddSource(p, id, 0, true)
	}
	r.Intake.TakeActions(sec(0))
	r.Intake.MarkStarted()
	return r
}

// answer hands in a fetch of records with these timestamps, behind which the partition has more.
func (r *reading) answer(topic string, now float64, more int64, stamps ...float64) {
	_, id := part(topic, 0)
	f := &connectors.Fetch{Partition: id, From: r.next[topic], AsOf: time.Unix(1, 0), Wait: 100 * time.Millisecond}
	for _, at := range stamps {
		f.Records = append(f.Records, connectors.RawRecord{Offset: r.next[topic], Value: fmt.Append(nil, topic, "@", at), Time: sec(at)})
		r.next[topic]++
	}
	f.Position, f.Stable = r.next[topic], r.next[topic]+more
	r.Intake.AddBatch(DecodeFetch(text{}, "", f), sec(now))
}

// drain applies all entries that may be proposed, and lists their events.
func (r *reading) drain(now float64) string {
	var events []string
	for e := r.Proposer.NextEntry(sec(now)); e != nil; e = r.Proposer.NextEntry(sec(now)) {
		for _, it := range e.Items {
			if it.Command != nil {
				events = append(events, it.Command.Event.ID)
			}
			for i := 0; it.Range != nil && i < len(it.Range.Events); i++ {
				events = append(events, it.Range.Events[i].ID)
			}
		}
		apply(r.Leadership, e.Time)
	}
	return strings.Join(events, " ")
}

func TestBacklogIsMergedByTimestamps(t *testing.T) {
	r := newReading(nil, "sales", "stock")
	r.answer("sales", 100, 0, 20, 20.002, 50)
	expect(t, "before stock has answered", r.drain(100), "")
	r.answer("stock", 100, 1, 5, 20.001)
	expect(t, "while stock has more", r.drain(100), "stock@5 sales@20 stock@20.001")
	r.answer("stock", 100, 0, 40)
	expect(t, "at the end of stock", r.drain(100), "sales@20.002 stock@40 sales@50")
}

func TestLiveRecordsWaitForNothing(t *testing.T) {
	r := newReading(nil, "sales", "stock")
	r.answer("stock", 1, 0)
	r.answer("sales", 1.5, 0, 1.5)
	expect(t, "a record", r.drain(1.5), "sales@1.5")
	r.answer("sales", 1.6, 0, -86400, 86400)
	expect(t, "records with wrong timestamps", r.drain(1.6), "sales@-86400 sales@86400")
	if c := r.DescribeCatchUp(sec(1.6)); c != nil || r.Intake.logTime != sec(1.6) {
		t.Errorf("catch-up = %+v at log time %v; want none at %v", c, r.Intake.logTime, sec(1.6))
	}
}

// Records with old timestamps that never stop coming hold back only what came after them.
func TestEndlessOldRecordsStallNothing(t *testing.T) {
	r := newReading(nil, "clicks", "sales")
	r.answer("clicks", 1, 1, -5000)
	r.answer("sales", 1, 0, 0.9)
	expect(t, "while a click from before is unread", r.drain(1), "clicks@-5000")
	r.answer("clicks", 1.1, 1, -4999, -4998)
	expect(t, "then", r.drain(1.1), "clicks@-4999 sales@0.9 clicks@-4998")
}

func TestSilentPartitionIsGivenUp(t *testing.T) {
	r := newReading(nil, "clicks", "sales", "stock")
	stock := r.Intake.sources[2]
	r.answer("clicks", 1, 0)
	r.answer("stock", 1, 0)
	r.answer("sales", 3, 0, 3)
	expect(t, "at first", r.drain(3), "")
	r.answer("sales", 12.9, 0)
	expect(t, "just in time", r.drain(12.9)+stock.State(sec(12.9)), "reading")
	expect(t, "too late", r.drain(13), "sales@3")
	expect(t, "state", stock.State(sec(13)), "waiting: no response for 10s")

	// Two partitions that return one after the other are merged.
	r.answer("sales", 60, 0)
	r.answer("clicks", 60, 0, 40)
	expect(t, "when one is back", r.drain(60), "")
	r.answer("stock", 60.2, 0, 30)
	expect(t, "when both are", r.drain(60.2), "stock@30 clicks@40")
}

func TestStoppedPartitionHoldsNothingBack(t *testing.T) {
	r := newReading(nil, "sales", "stock")
	_, id := part("stock", 0)
	r.Intake.AddBatch(&Batch{Partition: id, Err: connectors.ErrOutOfRange, Start: 7}, sec(100))
	r.answer("sales", 100, 0, 20)
	expect(t, "events", r.drain(100), "sales@20")
}

// A response that was held up, as in a paused process, says nothing about the time since.
func TestOldAnswerIsNotTakenForNew(t *testing.T) {
	r := newReading(nil, "sales", "stock")
	_, id := part("stock", 0)
	r.Intake.AddBatch(&Batch{Partition: id, Age: 59 * state.Second}, sec(60))
	r.answer("sales", 60, 0, 40)
	expect(t, "events", r.drain(60), "")
}

func TestReferenceDataOfAnOutageIsMerged(t *testing.T) {
	r := newReading(func(cfg *Config, _ *Start) { cfg.First = func(topic string) bool { return topic == "reference" } }, "reference", "sales")
	r.Intake.open = false
	r.answer("sales", 100, 0, -50, 20, 40)
	r.answer("reference", 100, 0, -10, 30)
	expect(t, "first", r.drain(100), "reference@-10")
	if !r.FirstTopicsRead() {
		t.Error("FirstTopicsRead() = false, with only records of the outage left")
	}
	r.Intake.OpenAll()
	expect(t, "then", r.drain(100), "sales@-50 sales@20 reference@30 sales@40")
}

func TestSilentReferenceDataStopOnlyTheFirstStart(t *testing.T) {
	for _, hasRead := range []bool{false, true} {
		r := newReading(func(cfg *Config, _ *Start) { cfg.First = func(topic string) bool { return topic == "reference" } }, "reference", "sales")
		if hasRead {
			r.Intake.sources[1].advanceTo(1)
		}
		r.drain(100)
		r.drain(110)
		if got := r.FirstTopicsRead(); got != hasRead {
			t.Errorf("FirstTopicsRead() after 10 s, with records read before: %v = %v", hasRead, got)
		}
	}
}

func TestPartitionOfBacklogGoesIdleAsItWouldHave(t *testing.T) {
	r := newReading(nil, "sales", "stock")
	r.answer("sales", 100, 0, 1, 90)
	r.answer("stock", 100, 0, 50)
	expect(t, "first entry", r.Proposer.NextEntry(sec(100)), "sales/0 [0,1) 0:sales@1")
	apply(r.Leadership, sec(1))
	expect(t, "second entry", r.Proposer.NextEntry(sec(100)), "idle true sales/0; stock/0 [0,1) 0:stock@50")
}

func expectError(t *testing.T, what string, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("%s = %v; want %v", what, got, want)
	}
}
