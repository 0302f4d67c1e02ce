package leader

import (
	"errors"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/state"
)

// How far log time follows the wall clock on its word alone.
const (
	maxStep  = state.Minute // when the clock is seen to be set
	maxPause = state.Day    // beyond the last entry, when nobody knows how long ago that was
)

// maxVouched is the longest leap that a command can confirm: the API may have stamped it
// with the very clock that is in doubt.
const maxVouched = 7 * state.Day

// logClock turns the node's clock into log time: never going back, and at half
// speed while the clock is behind what an earlier leader has stamped, so that
// timers go on without a jump.
//
// A clock that has leapt is doubted: following it would end every hold and make every
// event too old. Log time then goes on from where it was, and catches up as far as
// timestamps from outside show that time has really passed.
type logClock struct {
	last state.Time // the last stamp
	at   state.Time // what the clock said then, less doubt

	doubt     state.Time // the part of the node's clock that is not followed
	tolerance state.Time // doubt up to this is given up
}

func newLogClock(s Start) logClock {
	c := logClock{last: s.LogTime, tolerance: maxPause}
	switch {
	case s.Now == 0, planted.Is("leader: log time follows any clock"):
	case s.Resume != 0:
		c.tolerance = maxStep
		c.setDoubt(s.Now - s.Resume)
	case s.LogTime != 0:
		c.setDoubt(max(0, s.Now-s.LogTime))
	}
	return c
}

func (c *logClock) setDoubt(doubt state.Time) {
	if c.doubt = doubt; max(doubt, -doubt) <= c.tolerance {
		c.doubt = 0
	}
}

// observe takes a timestamp from outside as evidence that it is at least that late. One
// that is ahead even of the node's clock proves nothing.
func (c *logClock) observe(at, now state.Time) {
	if c.doubt > 0 && at > now-c.doubt+maxStep && at <= now+maxStep {
		c.setDoubt(now - at)
	}
}

// read is what the log time would be now.
func (c *logClock) read(now state.Time) state.Time { return max(c.last, now-c.doubt) }

func (c *logClock) stamp(now state.Time) state.Time {
	now -= c.doubt
	if planted.Is("log time goes back") {
		return now
	}
	switch elapsed := now - c.at; {
	case now >= c.last:
		c.last = now
	case c.at != 0 && elapsed > 0:
		c.last += elapsed / 2
	}
	c.at = max(c.at, now)
	return c.last
}

// reaches says when the clock will have to show for a stamp of at least due.
func (c *logClock) reaches(due state.Time) state.Time {
	if c.at >= c.last || due <= c.last {
		return due + c.doubt
	}
	return min(due, c.at+2*(due-c.last)) + c.doubt
}

// stamp gives an entry its log time, with what it brings as evidence.
func (p *Proposer) stamp(e *core.Entry, now state.Time) {
	c := p.clock
	for i := 0; c.doubt > 0 && i < len(e.Items); i++ {
		switch it := &e.Items[i]; {
		case it.Lane != nil:
			c.observe(it.Lane.Reached, now)
		case it.Command != nil && c.doubt <= maxVouched:
			c.observe(it.Command.Event.Time, now)
		case it.Command != nil && it.Command.Event.Time <= now+maxStep: // or it would be refused as from the future
			it.Command.Event.Time = min(it.Command.Event.Time, c.read(now))
		}
	}
	e.Time = c.stamp(now)
}

// rewinding reports whether log time is about to be set back: an entry behind that one
// would still be stamped with the old time.
func (p *Proposer) rewinding() bool {
	return len(p.flight) > 0 && slices.ContainsFunc(p.flight[len(p.flight)-1].Items, func(it core.Item) bool {
		return it.Control != nil && it.Control.Kind == core.ControlRewind
	})
}

// Resume is the [Start.Resume] of a tenure that would follow this one now.
func (t *Tenure) Resume(now state.Time) state.Time { return now - t.Proposer.clock.doubt }

// AcceptClock takes a person's word that the node's clock is right, and returns what log
// time was. If that is ahead, the driver must have the control applied that it returns.
func (t *Tenure) AcceptClock(now state.Time) (was state.Time, rewind *core.Control, err error) {
	p := t.Proposer
	switch was = p.clock.read(now); {
	case p.replay:
		return 0, nil, errors.New("under the replay clock log time follows the events alone")
	case was <= now+maxStep:
		p.clock.doubt, p.barrier = 0, true
		return was, nil, nil
	case p.level < core.RewindLevel:
		return 0, nil, errors.New("setting log time back needs feature level 2: run 'anabranch cluster upgrade' first")
	}
	return was, &core.Control{Kind: core.ControlRewind, To: int64(now)}, nil
}
