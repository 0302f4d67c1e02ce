package group

import (
	"errors"
	"time"

	"anabranch.dev/state"
)

// clock is a leadership's time, which log time follows. It counts monotonically from one
// reading of the wall clock, so it neither goes back nor jumps when that is set. Each
// leadership takes a new reading, because a wrong wall clock may have been corrected.
type clock struct{ wall, since time.Time }

// maxClockSkew is how far a leadership's clock may be off the wall clock.
const maxClockSkew = time.Second

// errClockSet ends a leadership after the wall clock was set or the machine was suspended.
// The next leadership decides how far to follow the new time.
var errClockSet = errors.New("the wall clock jumped")

func newClock(wall time.Time) clock { return clock{wall.Round(0), time.Now()} }

func (c clock) now() state.Time { return state.TimeOf(c.wall.Add(time.Since(c.since))) }

// hasDiverged compares the wall clock with readings of c before and after it, so that a pause
// of the process in between is not taken for a step.
func (c clock) hasDiverged(before state.Time, readWall func() time.Time) bool {
	wall := readWall()
	return before.Wall().Sub(wall) > maxClockSkew || wall.Sub(c.now().Wall()) > maxClockSkew
}
