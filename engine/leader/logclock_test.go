package leader

import (
	"testing"

	"anabranch.dev/operators"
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
		ten := newTestTenure(func(_ *Config, s *Start) {
			if s.LogTime, s.Now = last, now; tt.set {
				s.Resume = last
			}
		})
		ten.Intake.Fetched(&Batch{records: []decoded{{produced: last + tt.record}}}, now)
		ten.Proposer.GoOn()
		if got := ten.Proposer.Next(now+state.Second).Time - last; got != tt.want+state.Second {
			t.Errorf("%s: log time moves by %s; want %s", tt.name, formatSpan(got), formatSpan(tt.want+state.Second))
		}
		if alarms := ten.Alarms(now); (len(alarms) == 0) != (tt.want == tt.wall) {
			t.Errorf("%s: alarms = %v; want one if and only if the clock is not followed", tt.name, alarms)
		}
	}
}

func TestStalledDeliveryIsAnAlarm(t *testing.T) {
	ten := newTestTenure(func(_ *Config, s *Start) { s.Pending = []*operators.Record{{Shard: 1, Outbox: 1, Position: 1}} })
	ten.Delivery.Next(sec(1))
	ten.Opened(Progress{}, nil, sec(1))
	ten.Delivery.Next(sec(1))
	if early, late := ten.Alarms(sec(30)), ten.Alarms(sec(32)); len(early) != 0 || len(late) != 1 || !late[0].Critical {
		t.Errorf("alarms after 29 s = %v, after 31 s = %v; want none, then a critical one", early, late)
	}
	if ten.Sent(2, nil, sec(33)); len(ten.Alarms(sec(33))) != 0 {
		t.Errorf("alarms after the delivery = %v; want none", ten.Alarms(sec(33)))
	}
}
