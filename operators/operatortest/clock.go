package operatortest

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// idleAfter is how long an input is silent until it holds no watermark back.
const idleAfter = 5 * state.Second

// heardEvery is how often groups tell each other how late it is.
const heardEvery = 5 * state.Second

// LetIdle has inputs count as idle when the clock is moved on by 5 s or more at once,
// as a node counts them that has read all there is. Otherwise a silent input holds the
// watermark back for ever.
func (r *Rig) LetIdle() { r.idles = true }

// Step moves the clock and fires what is due, each timer at its time.
func (r *Rig) Step(d state.Time) (*Effects, error) {
	all, until := &Effects{}, r.now+d
	if r.idles && d >= idleAfter {
		if err := r.fireUntil(r.now+idleAfter, all); err != nil {
			return nil, err
		}
		if err := r.idle(all); err != nil {
			return nil, err
		}
	}
	return all, r.fireUntil(until, all)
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
			if err := r.catchUp(all); err != nil {
				return err
			}
		}
		r.now = max(r.now, due)
		some, err := r.run(at)
		if err != nil {
			return err
		}
		all.add(some)
	}
}

// catchUp has all groups say how late it is, as a node's do every few seconds, until
// all have heard it from those that heard it from others.
func (r *Rig) catchUp(all *Effects) error {
	if len(r.groups) == 1 || r.now < r.caught+heardEvery {
		return nil
	}
	r.caught = r.now
	for range len(r.plan.Stages) {
		before := r.crossed
		for _, g := range r.groups {
			some, err := r.run(g)
			if err != nil {
				return err
			}
			all.add(some)
		}
		if r.crossed == before { // nobody has anything new to say
			return nil
		}
	}
	return nil
}

// idle says of all inputs that they are read to their ends.
func (r *Rig) idle(all *Effects) error {
	for _, t := range r.plan.Topics {
		if !t.Input {
			continue
		}
		p := partition(t.Alias)
		some, err := r.run(r.owner(p.String()), core.Item{Inputs: &core.Inputs{
			Status: []core.InputStatus{{Partition: p, Idle: true}}}})
		if err != nil {
			return err
		}
		all.add(some)
	}
	return nil
}

func (e *Effects) add(more *Effects) {
	e.Records = append(e.Records, more.Records...)
	e.Replies = append(e.Replies, more.Replies...)
}

// Skip moves the clock while nothing runs, as in an outage: what falls due meanwhile comes
// with the next event or step.
func (r *Rig) Skip(d state.Time) { r.now += d }

// Rewind sets log time back in all groups.
func (r *Rig) Rewind(d state.Time) error {
	r.now -= d
	for _, g := range r.groups {
		if _, err := r.run(g, core.Item{Control: &core.Control{Kind: core.ControlRewind, To: int64(r.now)}}); err != nil {
			return err
		}
	}
	return nil
}
