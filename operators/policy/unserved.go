package policy

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file answers the events for a feature that is off. Their stages tell the feature's policy, whose one key can
// bound the answers: a shop may send such events for their other effects alone.

// Limit (policies): `feature.off` records per event type and hour. Each record reports an event that was sent for a
// disabled feature.
// Beyond (forgets off_answers): Further events get no record until the last record's `quiet_until`.
const maxOffAnswers = 20

// Unserved (any stage → policy) says that its cause was sent for a feature that is off.
type Unserved struct {
	Feature   string `v:"feature"`
	EventType string `v:"event_type"`
}

// FeatureOff ("feature.off") reports that an event was sent for a disabled feature. `cause` identifies that event.
type FeatureOff struct {
	Feature   string `v:"feature"`    // the feature's name
	EventType string `v:"event_type"` // the type of the event that was sent
	Effect    string `v:"effect"`     // what does not happen while the feature is off
	Command   string `v:"command"`    // the command that enables the feature
	// If set, no further `feature.off` is published for this event type before this time.
	QuietUntil state.Time `v:"quiet_until"`
}

// OffQuota counts the answers to one type of event.
type OffQuota struct {
	Used  int64      `v:"used"`
	Until state.Time `v:"until"`
}

// OffReporter is a part of each stage that takes events for one of the [Switches].
type OffReporter struct {
	Unserved operators.Out[Unserved] `name:"event.unserved" since:"feature.OffAnswers"` // key: the policy's name
}

// Report has the call's event answered with a [FeatureOff].
func (p *OffReporter) Report(c operators.Context, switchName, eventType string) {
	if c.Level() >= feature.OffAnswers {
		p.Unserved.Emit(c, FindSwitch(switchName).Policy, &Unserved{Feature: switchName, EventType: eventType})
	}
}

func (o *Operator) answerUnserved(c operators.Context, e *Unserved) error {
	quota, _ := o.offQuotas.Get(c, e.EventType)
	if c.LogTime() >= quota.Until {
		quota = OffQuota{Until: c.LogTime() + state.Hour}
	}
	if quota.Used >= maxOffAnswers {
		operators.CountForgotten(c, "off_answers", 1)
		return nil
	}
	quota.Used++
	o.offQuotas.Set(c, e.EventType, quota)

	s := FindSwitch(e.Feature)
	answer := &FeatureOff{Feature: s.Name, EventType: e.EventType, Effect: s.effectAt(c.Level()), Command: s.Command()}
	if quota.Used == maxOffAnswers {
		answer.QuietUntil = quota.Until
	}
	o.Off.Emit(c, "feature/"+s.Name, answer)
	return nil
}
