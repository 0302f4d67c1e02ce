package leader

import (
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// Step is how far reading may be ahead of the oldest unfinished work of any group. Inputs that
// came further apart take effect in that order.
const Step = 800 * state.Millisecond

// pace decides up to which arrival time a group may read, its limit, and keeps log time from
// leaping past it.
//
// All work is dated: a record by its arrival, and what the group does by the present or, while the
// limit is in the past, by the start of the step. The limit is one [Step] after the oldest date. So
// live work never reaches the limit, and a backlog is read step by step, each finished with its
// timers and its messages to other groups before the next begins.
//
// A single group computes its limit itself. Several get theirs from a [Pacer].
type pace struct {
	intake  *Intake
	lanes   *Lanes
	enabled bool // under the wall clock, with inputs
	several bool // groups
	leaps   bool // log time goes to the first record or the present without stopping at timers
	overdue bool // see [core.Output]

	now, present state.Time // the leader's clock, and as far as log time may follow it
	frontier     frontier
	backlog      bool // in any group; see [frontier]

	readAt        state.Time // when the last entry with records was proposed
	laneTime      state.Time // latest log time of another group whose messages or shard are queued
	inFlight      []datedEntry
	timerDueSince state.Time // timers have been due without a break since then

	// With a Pacer.
	round     uint64     // the last one answered
	oldest    state.Time // date of the oldest work since then
	returned  bool       // a silent source has answered since then
	grantedAt state.Time // when the last limit came
	full      bool       // the lanes of some group are
}

// datedEntry is an entry in flight that reads records or fires timers.
type datedEntry struct {
	entry *core.Entry
	date  state.Time
}

// isPaced reports whether the limit comes from the Pacer. Builds below the level don't know one.
func (p *Proposer) isPaced() bool {
	return p.pace.enabled && p.pace.several && p.level >= feature.BacklogPacing && !planted.Is("leader: groups catch up alone")
}

// isHeld reports whether the limit is in the past.
func (c *pace) isHeld() bool { return c.intake.limit < c.now }

// date returns the date of what the group does now.
func (c *pace) date() state.Time {
	if c.isHeld() {
		return max(0, c.intake.limit-Step)
	}
	return c.now
}

// updatePace takes in the time and the state of the sources.
func (p *Proposer) updatePace(now state.Time) {
	c, in := &p.pace, p.intake
	if c.now, c.present = now, p.clock.peekTime(now); !c.enabled {
		return
	}
	if c.frontier = in.findFrontier(now); in.returned {
		in.returned, c.returned = false, true
		in.limit, c.round = 0, 0 // the limit was computed without the backlog that has turned up
	}
	if !p.isPaced() {
		own := p.describePace()
		in.limit, c.backlog, c.full = findLimit([]PaceAnswer{own}, now), own.Backlog, false
	}
}

// describePace returns the group's state as it is now.
func (p *Proposer) describePace() PaceAnswer {
	c := &p.pace
	a := PaceAnswer{Now: c.now, Oldest: c.frontier.at, Backlog: c.frontier.backlog, Timer: never, Full: c.lanes.waiting > lanesFull*p.limits.LaneMessages}
	for _, e := range c.inFlight {
		a.Oldest = min(a.Oldest, e.date)
	}
	if p.isPaced() { // else other groups would not stop sending, and the replies would never end
		date, stuck := c.lanes.findOldest(c.now)
		a.Oldest, a.Backlog = min(a.Oldest, date), a.Backlog || stuck || c.backlog && date <= c.now-Step
	}
	switch {
	case p.nextTimer == 0 || p.nextTimer > c.present || !p.holdsLogTime():
	case p.nextTimer > max(c.intake.limit, c.intake.logTime):
		if !c.leaps {
			a.Timer = p.nextTimer
		}
	case c.waitsForTimers():
		a.Oldest = min(a.Oldest, c.date())
	}
	return a
}

// AnswerPace takes a limit from the [Pacer] and reports how far the group is.
func (t *Leadership) AnswerPace(q *PaceRequest, now state.Time) PaceAnswer {
	p := t.Proposer
	c := &p.pace
	if q.Returned {
		t.Intake.renewPatience()
	}
	p.updatePace(now)
	follows := c.round != 0 && c.round == q.Previous
	if follows && q.Limit != 0 && p.isPaced() {
		if q.Limit > t.Intake.limit { // a new step
			p.commandsAt, p.commandPause, c.timerDueSince = now, 0, 0
		}
		t.Intake.limit, c.backlog, c.full, c.grantedAt = q.Limit, q.Backlog, q.Full, now
	}
	a := p.describePace()
	a.Follows, a.Held, a.Returned = follows, c.isHeld(), c.returned
	a.Oldest, c.oldest = min(a.Oldest, c.oldest), a.Oldest
	c.round, c.returned = q.Round, false
	return a
}

// noteWork records that the group has begun something, and returns its date.
func (c *pace) noteWork() state.Time {
	if !c.enabled {
		return never
	}
	c.oldest = min(c.oldest, c.date())
	return c.date()
}

// followGroup lets log time reach that of another group, whatever the limit.
func (c *pace) followGroup(logTime state.Time) {
	c.laneTime = max(c.laneTime, min(logTime, c.now+Step))
}

// holdsLogTime reports whether log time waits for the limit. Before the first entry it has
// nothing to wait at.
func (p *Proposer) holdsLogTime() bool {
	return p.pace.enabled && p.level >= feature.BacklogPacing && p.intake.logTime != 0 && !planted.Is("leader: log time leaps over a backlog")
}

// timerStride is the least that log time advances for a timer of a backlog, which costs an entry.
const timerStride = 10 * state.Millisecond

// holdLogTime lowers the log time of an entry to its place in a backlog: that of its records, of the
// next timer or of the step. While records are read it runs at least as fast as the clock, because a
// backlog may be older than log time, or have come faster than it can be read.
func (p *Proposer) holdLogTime(e *core.Entry, reads bool) {
	c, in := &p.pace, p.intake
	if !p.holdsLogTime() || !c.isHeld() {
		return
	}
	t := max(in.logTime, c.date(), c.laneTime)
	switch {
	case reads:
		t = max(t, in.readThrough)
		if c.readAt != 0 {
			t = max(t, in.logTime+min(c.now-c.readAt, Step))
		}
	case t < p.nextTimer && p.nextTimer <= in.limit:
		t = min(max(p.nextTimer, t+timerStride), in.limit)
	}
	// The present is taken from the clock even while that is doubted: after a long outage it is
	// right, and if it is wrong nothing ends early.
	e.Time, e.Present, e.Reached = min(t, e.Time), max(c.now, e.Time), max(1, c.date())
}

// noteProposal follows an entry that is proposed, and that may read records or fire timers.
func (c *pace) noteProposal(e *core.Entry, reads, fires bool) {
	c.overdue = c.overdue || c.mustLeap() // until the core says otherwise
	c.intake.logTime = max(c.intake.logTime, e.Time)
	c.leaps = c.leaps && (!reads || c.intake.readThrough <= c.intake.resumed) && e.Present != 0
	if reads {
		c.readAt, c.timerDueSince = c.now, 0
	}
	if reads || fires && c.waitsForTimers() {
		c.inFlight = append(c.inFlight, datedEntry{e, c.noteWork()})
	}
}

// mustLeap reports whether log time has to leap in an entry of its own, so that no record overtakes a timer that is then overdue.
func (c *pace) mustLeap() bool { return c.leaps && (!c.isHeld() || c.intake.logTime < c.date()) }

// waitsForTimers reports whether due timers keep a step from ending. Live, a chain of timers that
// lasts longer than a second would be overtaken too.
func (c *pace) waitsForTimers() bool {
	return c.timerDueSince == 0 || c.now-c.timerDueSince < state.Second
}

// noteTimer follows an applied entry, after which a timer is due at a time, or 0.
func (c *pace) noteTimer(due, logTime state.Time) {
	switch {
	case due == 0 || due > logTime:
		c.timerDueSince = 0
	case c.timerDueSince == 0:
		c.timerDueSince = c.now
		c.noteWork()
	}
}

// dropEntry forgets an entry that is no longer in flight.
func (c *pace) dropEntry(e *core.Entry) {
	c.inFlight = slices.DeleteFunc(c.inFlight, func(d datedEntry) bool { return d.entry == e })
}
