package rfid

import (
	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// takesSmallSteps reports whether long work must let others pass. Nobody waits for a replay. There each step would wait for
// further input, which may come so much later that a count has closed or a visitor is forgotten.
func takesSmallSteps(c operators.Context) bool {
	return c.Level() >= feature.SteppedScans && !operators.IsReplay(c)
}

// findNextStep returns when long work goes on.
func findNextStep(c operators.Context) state.Time {
	if c.Level() < feature.SteppedScans {
		return c.LogTime() + 1
	}
	return operators.NextStep(c)
}
