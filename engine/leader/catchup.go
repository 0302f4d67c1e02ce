package leader

import (
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// This file is what people and API clients notice of a backlog: commands that wait for it, and
// the status.

// MaxCommandWait is how long a command waits for a backlog before it is refused.
const MaxCommandWait = 2 * state.Second

// waitingCommand is a command that has not been proposed yet.
type waitingCommand struct {
	command *core.Command
	came    state.Time
	refuse  func(error)
}

// QueueCommand queues an API command. If it will certainly not be proposed, refuse is called, now or
// by a later [Proposer.NextEntry]: with [connectors.ErrOverloaded] if the queue is full, with
// [connectors.ErrCatchingUp] if it has waited for a backlog in vain, with [connectors.ErrUnavailable] in a pause.
func (p *Proposer) QueueCommand(c *core.Command, now state.Time, refuse func(error)) {
	if p.paused {
		refuse(errPaused)
		return
	}
	if p.pace.enabled && (now > p.intake.limit || len(p.waiting) > 0) && p.plan != nil {
		if in := p.plan.Input(c.Event.Type); in != nil && in.AfterBacklog {
			p.waiting = append(p.waiting, waitingCommand{c, now, refuse})
			return
		}
	}
	p.admitCommand(c, refuse)
}

func (p *Proposer) admitCommand(c *core.Command, refuse func(error)) {
	if !p.commands.pushBack(waitingCommand{command: c, refuse: refuse}, p.itemBytes(c), p.limits.QueueBytes) {
		refuse(connectors.ErrOverloaded)
	}
}

// releaseCommands admits the waiting commands that reading has reached, and ends overlong waits.
// Silent partitions alone refuse nothing: the API goes on deciding while Kafka is away.
func (p *Proposer) releaseCommands(now state.Time) {
	n := 0
	for ; n < len(p.waiting); n++ {
		switch w := &p.waiting[n]; {
		case w.came <= p.intake.limit:
			p.admitCommand(w.command, w.refuse)
		case now-w.came < MaxCommandWait && w.came <= now:
			p.waiting = slices.Delete(p.waiting, 0, n)
			return
		case p.hasBacklog():
			w.refuse(connectors.ErrCatchingUp)
		default:
			p.admitCommand(w.command, w.refuse)
		}
	}
	p.waiting = slices.Delete(p.waiting, 0, n)
}

// The bounds of a command's wait for the end of a step.
const (
	minCommandPause = 125 * state.Millisecond
	maxCommandPause = 2 * state.Second
)

// pausesCommands reports whether queued commands must wait while a step is being finished. A steady
// flow of them, each with messages to other groups, would never let it end. So they pass in bursts,
// with a pause that doubles until their consequences fit into it.
func (p *Proposer) pausesCommands(now state.Time) bool {
	if !p.isPaced() || !p.pace.isHeld() || p.reading > 0 || p.isWaitingForGroups() {
		return false
	}
	if now < p.commandsAt && p.commandsAt <= now+maxCommandPause {
		return true
	}
	p.commandPause = min(max(2*p.commandPause, minCommandPause), maxCommandPause)
	p.commandsAt = now + p.commandPause
	return false
}

// hasBacklog reports whether any group has one, or may have because it does not answer.
func (p *Proposer) hasBacklog() bool {
	return p.pace.backlog || p.isWaitingForGroups()
}

func (p *Proposer) isWaitingForGroups() bool {
	return p.isPaced() && p.pace.now-p.pace.grantedAt > Step
}

// drainRate measures how fast the number of unread records falls.
type drainRate struct{ older, newer unreadSample }

type unreadSample struct {
	at     state.Time
	unread int64
}

// sampleEvery is half of the longest period that an estimate looks back on.
const sampleEvery = 10 * state.Second

// sampleBacklog keeps the samples current. The first is taken when all partitions have answered.
func (p *Proposer) sampleBacklog(now state.Time) {
	switch r := &p.drain; {
	case !p.pace.isHeld() || p.intake.limit <= Step:
		*r = drainRate{}
	case r.newer.at == 0:
		r.newer = unreadSample{now, p.intake.countUnread()}
		r.older = r.newer
	case now-r.newer.at >= sampleEvery:
		r.older, r.newer = r.newer, unreadSample{now, p.intake.countUnread()}
	}
}

// DescribeCatchUp returns how far the group is with a backlog, or nil if there is none. It changes
// nothing.
func (t *Leadership) DescribeCatchUp(now state.Time) *connectors.CatchUp {
	p := t.Proposer
	if !p.pace.enabled || p.intake.limit >= now || !p.hasBacklog() {
		return nil
	}
	c := &connectors.CatchUp{Reached: p.intake.limit - Step, Records: t.Intake.countUnread(), WaitsForGroups: p.isWaitingForGroups()}
	if c.Reached <= 0 {
		c.Reached = p.intake.logTime
	}
	if from := p.drain.older; from.at != 0 && c.Records > 0 && c.Records < from.unread {
		left := float64(now-from.at) * float64(c.Records) / float64(from.unread-c.Records)
		c.Estimate = time.Duration(left) * time.Microsecond
	}
	return c
}

// OutboxAge returns how long the oldest undelivered record has waited. Records of a backlog bear the
// log time of their place in it, so then it is the time since any record has left.
func (t *Leadership) OutboxAge(now state.Time) state.Time {
	since := t.Delivery.OldestTime()
	if t.DescribeCatchUp(now) != nil {
		since = t.Delivery.stuckSince
	}
	if since == 0 {
		return 0
	}
	return max(0, now-since)
}
