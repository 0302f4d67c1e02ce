package leader

import (
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

func TestTimersFireAtTheirPlaceInBacklog(t *testing.T) {
	r := newReading(func(_ *Config, s *Start) { s.NextTimer = sec(30) }, "sales")
	step := func(what string, nextTimer, time, present state.Time, items string) {
		t.Helper()
		e := r.Proposer.NextEntry(sec(100))
		expect(t, what, e, items)
		if e.Time != time || e.Present != present {
			t.Errorf("%s has the times %v and %v; want %v and %v", what, e.Time, e.Present, time, present)
		}
		if other := r.Proposer.NextEntry(sec(100)); other != nil {
			t.Errorf("%v is proposed before %s is applied", show(other), what)
		}
		r.HandleApplied(Applied{Own: true, Output: &core.Output{Time: e.Time}, NextTimer: nextTimer})
	}
	r.Proposer.RequestEntry()
	step("an entry before Kafka has answered", sec(30), sec(0), sec(100), "idle false sales/0")
	r.answer("sales", 100, 0, 20, 40)
	step("the first record", sec(30), sec(20), sec(100), "sales/0 [0,1) 0:sales@20")
	step("the timer", sec(30), sec(30), sec(100), "idle true sales/0")
	step("a timer that it has set", sec(30.02), sec(30), sec(100), "")
	step("the next of their chain", sec(70), sec(30.02), sec(100), "")
	step("the second record", sec(70), sec(40), sec(100), "sales/0 [1,2) 1:sales@40")
	step("a timer after the backlog", 0, sec(100), 0, "")
}

// Log time is doubted after days without an entry, and follows only the records.
func TestPresentIsKnownAfterLongOutage(t *testing.T) {
	const later = 3 * 86400
	r := newReading(func(_ *Config, s *Start) { s.Now = sec(later) }, "sales")
	r.answer("sales", later, 9, 3600)
	if e := r.Proposer.NextEntry(sec(later)); e.Time != sec(3600) || e.Reached != sec(3600) || e.Present != sec(later) {
		t.Errorf("times = %v, %v, %v; want the record's twice, and the clock's", e.Time, e.Reached, e.Present)
	}
}

func TestTimersFireWhileClockIsBehindLogTime(t *testing.T) {
	r := newReading(func(_ *Config, s *Start) { s.LogTime, s.NextTimer = sec(500), sec(502) }, "sales")
	for now := 1.0; now < 7; now += 0.5 {
		r.answer("sales", now, 0)
		r.drain(now)
	}
	if got := r.Intake.logTime; got < sec(502) {
		t.Errorf("log time = %v; want it at the timer, %v", got, sec(502))
	}
}

// Groups below the level don't wait for each other, so their lanes may never be empty.
func TestLanesHoldNothingBackBelowTheLevel(t *testing.T) {
	r := newReading(func(cfg *Config, s *Start) { cfg.Groups, s.Level = 2, feature.BacklogPacing-1 }, "sales")
	r.sendMessages(1)
	r.answer("sales", 100, 0, 20, 30)
	expect(t, "events", r.drain(100), "sales@20 sales@30")
}

func TestLogTimeRunsWhileOlderRecordsAreRead(t *testing.T) {
	r := newReading(nil, "sales")
	for i := range 3 {
		now := 100 + float64(i)/2
		r.answer("sales", now, 9, -500+float64(i))
		r.drain(now)
	}
	if got := r.Intake.logTime; got != sec(1) {
		t.Errorf("log time after a second of reading = %v; want %v", got, sec(1))
	}
}

// Builds of the level before would not know the present.
func TestLogTimeIsNotHeldBelowItsLevel(t *testing.T) {
	r := newReading(func(_ *Config, s *Start) { s.Level = feature.BacklogPacing - 1 }, "sales", "stock")
	r.answer("sales", 100, 0, 20)
	r.answer("stock", 100, 0, 10)
	expect(t, "events", r.drain(100), "stock@10 sales@20")
	if got := r.Intake.logTime; got != sec(100) {
		t.Errorf("log time = %v; want %v", got, sec(100))
	}
}

func TestEndlessTimersStopNoBacklog(t *testing.T) {
	r := newReading(func(_ *Config, s *Start) { s.NextTimer = sec(0) }, "sales")
	r.answer("sales", 100, 0, 20)
	for now := sec(100); now < sec(102); now += 10 * state.Millisecond {
		e := r.Proposer.NextEntry(now)
		if countRangeEvents(e) > 0 {
			return
		}
		r.HandleApplied(Applied{Own: true, Output: &core.Output{Time: e.Time}, NextTimer: e.Time})
	}
	t.Error("the record waits for ever")
}

// Periodic timers would otherwise repeat through all the time since the replay.
func TestGoingLiveLeapsToTheFirstRecord(t *testing.T) {
	const later = 400 * 86400
	r := newReading(func(_ *Config, s *Start) { s.GoingLive, s.NextTimer, s.Now = true, sec(30), sec(later) }, "sales")
	r.answer("sales", later, 0, later-3600)
	for i, events := range []int{0, 0, 1} { // the overdue timers take two entries
		e := r.Proposer.NextEntry(sec(later))
		if e.Time != sec(later-3600) || countRangeEvents(e) != events {
			t.Fatalf("entry %d = %v at %v; want %d events at the record's time", i, show(e), e.Time, events)
		}
		r.HandleApplied(Applied{Own: true, Output: &core.Output{Time: e.Time, Overdue: i == 0}})
	}
}
