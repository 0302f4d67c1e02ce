package livesegment

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// paceLegacyWalk is the pace below feature.UnpausedWalks. It also pauses in a replay or a backlog, where each step
// then waits for a later event.
func paceLegacyWalk(c operators.Context) state.Time { return c.LogTime() + stepPause }
