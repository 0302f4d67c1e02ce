package rfid

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// The jobs of this package take no small steps in a replay, for which nobody waits. There each step would wait for
// further input, which may come so much later that a count has closed or a visitor is forgotten.

// findNextStep is the pace of sweeps and try-ons.
func findNextStep(c operators.Context) state.Time {
	if c.Level() < feature.SteppedScans {
		return c.LogTime() + 1
	}
	return operators.NextStep(c)
}
