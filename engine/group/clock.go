package group

import (
	"context"
	"errors"
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// clock counts from what the wall clock said at one moment: it never goes back,
// nor jumps when the wall clock is set.
type clock struct{ wall, since time.Time }

// setClock goes by the wall clock from now on. It is done between leaderships: a
// clock that was wrong when the process started may have been put right since.
func (g *Group) setClock() { g.clock.Store(&clock{wall: g.cfg.Wall().Round(0), since: time.Now()}) }

// clockLag is how far the group's clock may be off the wall clock.
const clockLag = time.Second

// errClockSet ends a tenure when the wall clock was set, or the machine was suspended, which
// the time since then does not count. The next one weighs the new time against the old.
var errClockSet = errors.New("the wall clock was set")

// clockSet reads the group's clock on both sides of the wall clock: a process that is held
// up in between has not seen a step.
func (g *Group) clockSet(before state.Time) bool {
	wall := g.cfg.Wall()
	return before.Wall().Sub(wall) > clockLag || wall.Sub(g.now().Wall()) > clockLag
}

// resumption carries the time from one tenure to the next of the same term.
type resumption struct {
	term uint64
	clock
}

func (c *clock) now() state.Time { return state.TimeOf(c.wall.Add(time.Since(c.since))) }

// now is the group's clock, which log time follows while this replica leads.
func (g *Group) now() state.Time { return g.clock.Load().now() }

// AcceptClock has log time follow the leader's wall clock, forward or back, and says from
// when to when it has moved.
func (g *Group) AcceptClock(ctx context.Context) (from, to state.Time, err error) {
	var was, now state.Time
	var rewind *core.Control
	refusal := connectors.ErrUnavailable // unless a tenure runs that knows the wall clock
	if _, err := g.look(ctx, func(t *tenure) {
		if now = g.now(); !g.clockSet(now) {
			was, rewind, refusal = t.machines.AcceptClock(now)
		}
	}); err != nil {
		return 0, 0, err
	}
	if refusal != nil || rewind == nil {
		return was, now, refusal
	}
	r, err := g.Control(ctx, *rewind)
	if err == nil && r.Outcome != core.OutcomeApplied {
		err = fmt.Errorf("setting log time back refused: %s", r.Code)
	}
	return was, now, err
}
