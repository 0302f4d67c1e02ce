package sim_test

import (
	"testing"

	"anabranch.dev/internal/testing/sim"
)

func runCuts(seed uint64) (*sim.Report, error) {
	return runBank("TestCuts", sim.Config{Seed: seed, Groups: 1 + int(seed%3), Cuts: true}, 300)
}

// TestCuts runs the bank while one link after the other is cut. Decisions must resume during each cut.
func TestCuts(t *testing.T) {
	expectPaths(t, runSeeds(t, 1, countSeeds(t)/4, runCuts), sim.CutPaths)
}
