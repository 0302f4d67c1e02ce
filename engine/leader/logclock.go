package leader

import (
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// logClock turns the node's clock into log time. It never goes back: while the clock is
// behind an earlier leader's stamps it runs at half speed, so that timers still fire.
//
// A leap of the clock is doubted, because following it would expire every hold and make
// every event too old. Log time then continues from where it was, and catches up only as
// far as external timestamps prove that time has passed.
type logClock struct {
	last state.Time // the last stamp
	at   state.Time // the clock at that stamp, minus doubt

	doubt     state.Time // the part of the node's clock that is not followed
	tolerance state.Time // a doubt up to this is dropped
}

// How far log time follows a leap of the wall clock without evidence.
const (
	maxStep  = state.Minute // when the clock was seen being set
	maxPause = state.Day    // past the last entry, whose real age is unknown
)

// maxCommandLeap is the longest leap that a command can confirm: the API may have stamped it
// with the very clock that is in doubt.
const maxCommandLeap = 7 * state.Day

func newLogClock(s Start) logClock {
	c := logClock{last: s.LogTime, tolerance: maxPause}
	switch {
	case s.Now == 0, s.GoingLive, planted.Is("leader: log time follows any clock"):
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

// observeTimestamp takes an external timestamp as evidence that it is at least that late. One that
// is ahead of the node's clock proves nothing.
func (c *logClock) observeTimestamp(at, now state.Time) {
	if c.doubt > 0 && at > now-c.doubt+maxStep && at <= now+maxStep {
		c.setDoubt(now - at)
	}
}

// peekTime returns the log time without advancing it.
func (c *logClock) peekTime(now state.Time) state.Time { return max(c.last, now-c.doubt) }

func (c *logClock) nextStamp(now state.Time) state.Time {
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

// wallTimeOf returns the node's time at which log time reaches due.
func (c *logClock) wallTimeOf(due state.Time) state.Time {
	if c.at >= c.last || due <= c.last {
		return due + c.doubt
	}
	return min(due, c.at+2*(due-c.last)) + c.doubt
}

// stampEntry sets an entry's log time, using its items' timestamps as evidence.
func (p *Proposer) stampEntry(e *core.Entry, now state.Time) {
	c := p.clock
	for i := 0; c.doubt > 0 && i < len(e.Items); i++ {
		switch it := &e.Items[i]; {
		case it.Lane != nil:
			c.observeTimestamp(it.Lane.Reached, now)
		case it.Command != nil && c.doubt <= maxCommandLeap:
			c.observeTimestamp(it.Command.Event.Time, now)
		case it.Command != nil && it.Command.Event.Time <= now+maxStep: // or it would be refused as from the future
			it.Command.Event.Time = min(it.Command.Event.Time, c.peekTime(now))
		}
	}
	e.Time = c.nextStamp(now)
}

// isSettingClock reports whether an entry in flight sets log time back or stops it. The next entry must
// wait, or it would be stamped with the old time.
func (p *Proposer) isSettingClock() bool {
	return len(p.inFlight) > 0 && slices.ContainsFunc(p.inFlight[len(p.inFlight)-1].Items, func(it core.Item) bool {
		return it.Control != nil && (it.Control.Kind == core.ControlRewind || it.Control.Kind == core.ControlPause)
	})
}

// ResumeTime returns the [Start.Resume] for a leadership that follows this one now.
func (t *Leadership) ResumeTime(now state.Time) state.Time { return now - t.Proposer.clock.doubt }

// AcceptClock trusts the node's clock at a person's request, and returns the previous log
// time. If that is ahead of the clock, the driver must propose the returned control.
func (t *Leadership) AcceptClock(now state.Time) (was state.Time, rewind *core.Control, err error) {
	p := t.Proposer
	switch was = p.clock.peekTime(now); {
	case p.replay:
		return 0, nil, errors.New("the cluster uses the replay clock, " +
			"so log time follows only the events and cannot be set")
	case was <= now+maxStep:
		p.clock.doubt, p.barrier = 0, true
		return was, nil, nil
	case p.level < feature.ClockRewind:
		return 0, nil, fmt.Errorf("setting log time back needs feature level %d: run 'anabranch cluster upgrade' first", feature.ClockRewind)
	}
	return was, &core.Control{Kind: core.ControlRewind, To: int64(now)}, nil
}
