package operatortest

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// idleAfter is how long an input is silent until it holds no watermark back.
const idleAfter = 5 * state.Second

// exchangeEvery is how often idle groups exchange watermarks.
const exchangeEvery = 5 * state.Second

// LetIdle marks inputs idle whenever the clock steps by 5 s or more, as a node does at the
// end of a partition. Otherwise a silent input holds the watermark back for ever.
func (r *Rig) LetIdle() { r.idles = true }

// Step moves the clock and fires what is due, each timer at its time.
func (r *Rig) Step(d state.Time) (*Effects, error) {
	all, until := &Effects{}, r.now+d
	if r.idles && d >= idleAfter {
		if err := r.fireUntil(r.now+idleAfter, all); err != nil {
			return nil, err
		}
		if err := r.markInputsIdle(all); err != nil {
			return nil, err
		}
	}
	if err := r.fireUntil(until, all); err != nil {
		return nil, err
	}
	return all, r.sendHeartbeats(r.idles && d >= idleAfter, all)
}

// sendHeartbeats reports all inputs to all groups, as leaders do for ordered stages.
func (r *Rig) sendHeartbeats(idle bool, all *Effects) error {
	if len(r.plan.Ordered) == 0 {
		return nil
	}
	var status []core.InputStatus
	for _, t := range r.plan.Topics {
		if t.Input {
			status = append(status, core.InputStatus{Partition: partitionOf(t.Alias), Idle: idle})
		}
	}
	for _, g := range r.groups {
		if err := r.collectEffects(all, g, core.Item{Inputs: &core.Inputs{Status: status}}); err != nil {
			return err
		}
	}
	return nil
}

// fireUntil moves the clock to a time.
func (r *Rig) fireUntil(until state.Time, all *Effects) error {
	for {
		due, at := r.nextTimer()
		if due == 0 || due > until {
			r.now = until
			return nil
		}
		if r.idles && due-1 > r.now {
			r.now = due - 1
			if err := r.exchangeWatermarks(all); err != nil {
				return err
			}
		}
		r.now = max(r.now, due)
		if err := r.collectEffects(all, at); err != nil {
			return err
		}
	}
}

// exchangeWatermarks ticks all groups until their watermarks have propagated.
func (r *Rig) exchangeWatermarks(all *Effects) error {
	if len(r.groups) == 1 || r.now < r.lastExchange+exchangeEvery {
		return nil
	}
	r.lastExchange = r.now
	for range len(r.plan.Stages) {
		before := r.laneMessages
		for _, g := range r.groups {
			if err := r.collectEffects(all, g); err != nil {
				return err
			}
		}
		if r.laneMessages == before { // no new announcements
			return nil
		}
	}
	return nil
}

func (r *Rig) markInputsIdle(all *Effects) error {
	for _, t := range r.plan.Topics {
		if !t.Input {
			continue
		}
		p := partitionOf(t.Alias)
		if err := r.collectEffects(all, r.groupOfPartition(p), core.Item{Inputs: &core.Inputs{
			Status: []core.InputStatus{{Partition: p, Idle: true}}}}); err != nil {
			return err
		}
	}
	return nil
}

// collectEffects runs an entry and adds its effects to all.
func (r *Rig) collectEffects(all *Effects, at *group, items ...core.Item) error {
	more, err := r.runEntry(at, items...)
	if err != nil {
		return err
	}
	all.Records, all.Replies = append(all.Records, more.Records...), append(all.Replies, more.Replies...)
	return nil
}

// Skip moves the clock while nothing runs, as in an outage: what falls due meanwhile comes
// with the next event or step.
func (r *Rig) Skip(d state.Time) { r.now += d }

// Rewind sets log time back in all groups.
func (r *Rig) Rewind(d state.Time) error {
	r.now -= d
	for _, g := range r.groups {
		if _, err := r.runEntry(g, core.Item{Control: &core.Control{Kind: core.ControlRewind, To: int64(r.now)}}); err != nil {
			return err
		}
	}
	return nil
}
