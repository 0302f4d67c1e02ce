package leader

import (
	"testing"

	"anabranch.dev/state"
)

func TestLogTimeFollowsEvidence(t *testing.T) {
	const last, day, hour = 1000 * state.Day, state.Day, state.Hour
	for _, tt := range []struct {
		name               string
		set                bool       // the clock was seen to be set
		wall, record, want state.Time // from the last entry
	}{
		{"a night's stop", false, 10 * hour, 0, 10 * hour},
		{"started with a wrong clock", false, 40 * day, hour, hour},
		{"a long stop, confirmed", false, 40 * day, 40*day - hour, 40 * day},
		{"a record beyond the clock", false, 40 * day, 900 * day, 0},
		{"set by seconds", true, 5 * state.Second, 0, 5 * state.Second},
		{"set by hours", true, 10 * hour, 0, 0},
		{"suspended for hours", true, 10 * hour, 10 * hour, 10 * hour},
		{"set back", true, -40 * day, 0, 0},
	} {
		now := last + tt.wall
		ten := newTestLeadership(func(_ *Config, s *Start) {
			if s.LogTime, s.Now = last, now; tt.set {
				s.Resume = last
			}
		})
		ten.Intake.AddBatch(&Batch{records: []decodedRecord{{produced: last + tt.record}}}, now)
		ten.Proposer.RequestEntry()
		if got := ten.Proposer.NextEntry(now+state.Second).Time - last; got != tt.want+state.Second {
			t.Errorf("%s: log time moves by %s; want %s", tt.name, formatSpan(got), formatSpan(tt.want+state.Second))
		}
		if alarms := ten.Alarms(now); (len(alarms) == 0) != (tt.want == tt.wall) {
			t.Errorf("%s: alarms = %v; want one if and only if the clock is not followed", tt.name, alarms)
		}
	}
}

func TestProposerLogTime(t *testing.T) {
	ten := newTestLeadership(func(_ *Config, s *Start) { s.LogTime = sec(10) })
	p := ten.Proposer
	var last state.Time
	for i, c := range []struct{ now, want float64 }{
		{0, 10},   // behind what was stamped before: stands still
		{1, 10.5}, // and goes on at half speed
		{3, 11.5}, //
		{3, 11.5}, //
		{2, 11.5}, // the clock goes back: log time does not
		{20, 20},  // caught up
		{19, 20},  //
		{20.5, 20.5},
	} {
		queueCommand(p, command("c"))
		e := p.NextEntry(sec(c.now))
		if e.Time != sec(c.want) || e.Time < last {
			t.Errorf("step %d: log time at %v = %v; want %v", i, sec(c.now), e.Time, sec(c.want))
		}
		last = e.Time
		apply(ten, e.Time)
	}
	// Another leader's stamp, learned from an applied entry, counts as well.
	apply(ten, sec(30))
	queueCommand(p, command("c"))
	if e := p.NextEntry(sec(21)); e.Time < sec(30) {
		t.Errorf("log time = %v; want at least %v, which was applied", e.Time, sec(30))
	}
}
