package sim

import (
	"fmt"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

// republishDriver drives the production [leader.Republisher] of one topic during one leadership, as engine/group does.
type republishDriver struct {
	w       *world
	l       *leadership
	topic   *stateTopic
	machine *leader.Republisher
	topicID string // as it was last looked up
}

func startRepublishers(l *leadership) {
	w := l.w
	for _, t := range w.stateTopics {
		planned := w.plan.StateTopic(t.alias)
		if p := leader.MeasureRepublish(l.r.core, planned, w.sharding); p.IsOn && p.Walked > 0 && p.Finished < p.Shards {
			w.countPath("republish resumed by a new leader")
		}
		machine := leader.NewRepublisher(planned, w.sharding, func() string { return newToken(w) })
		d := &republishDriver{w: w, l: l, topic: t, machine: machine}
		d.continueWithin(state.Millisecond)
	}
}

// runWithin runs fn after a random delay, unless the leadership has ended by then.
func (d *republishDriver) runWithin(longest state.Time, fn func()) {
	d.w.runAfter(d.w.randomTime(longest/10, longest), func() {
		if d.l.isActive() {
			fn()
		}
	})
}

func (d *republishDriver) continueWithin(longest state.Time) { d.runWithin(longest, d.takeStep) }

func (d *republishDriver) takeStep() {
	if now := d.l.machines.Delivery.State(); (now == leader.Ready || now == leader.Sending) && d.w.rng.IntN(2) == 0 {
		d.topicID = d.topic.id
	}
	switch action := d.machine.NextAction(d.l.r.core, d.topicID); action.Kind {
	case leader.RepublishPropose:
		d.proposeStep(*action.Control)
	case leader.RepublishRead:
		d.runWithin(50*state.Millisecond, d.readTopic)
	default:
		d.continueWithin(200 * state.Millisecond)
	}
}

func (d *republishDriver) proposeStep(k core.Control) {
	w := d.w
	k.ID = newToken(w)
	w.tracef("g%d republish %s: %s %s", d.l.r.g.id, k.Republish.Topic, k.Republish.Step, k.Republish.Keys)
	finish := func(wasApplied bool) {
		delete(w.pendingImports, k.ID)
		d.runWithin(20*state.Millisecond, func() {
			d.machine.FinishControl(wasApplied)
			d.takeStep()
		})
	}
	w.pendingImports[k.ID] = func(code string) {
		if code != "" {
			w.countPath("republish step refused")
		}
		finish(code == "")
	}
	if w.faultOneIn(30) { // the driver gives up, and the step may still be applied
		w.countPath("republish step with unknown outcome")
		finish(false)
	}
	d.l.proposeControl(k)
}

// readTopic lets time pass after the reading, so that the keys change before they are checked.
func (d *republishDriver) readTopic() {
	isComplete := !d.w.brokerFails(8) && d.w.now >= d.w.kafka.downUntil
	log := d.topic.log
	if !isComplete {
		d.w.countPath("state topic not readable")
		log = log[:len(log)/2]
	}
	for _, rec := range log {
		var value []byte
		if !isTombstone(rec) {
			value = fmt.Appendf(nil, "cause %s", rec.Cause.ID)
		}
		d.machine.AddRecord(rec.Key, value)
	}
	d.machine.FinishRead(isComplete)
	d.continueWithin(300 * state.Millisecond)
}

// findPendingRepublish describes a state topic that a group has not finished, or returns "".
func findPendingRepublish(l *leadership) string {
	for _, t := range l.w.stateTopics {
		planned := l.w.plan.StateTopic(t.alias)
		status, p := core.StateTopicStatusOf(l.r.core, planned), leader.MeasureRepublish(l.r.core, planned, l.w.sharding)
		if status.IsOn && (status.TopicID != t.id || p.Finished < p.Shards) {
			return fmt.Sprintf("%s is being republished: %+v", t.alias, p)
		}
	}
	return ""
}
