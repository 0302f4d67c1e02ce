package simload_test

import (
	"fmt"
	"os"
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
)

// runCrowd runs the seeds of a workload in which people merge, split and are erased. All that must have happened
// in them, as must moves, failovers and the given paths.
func runCrowd(t *testing.T, run func(seed uint64) (*sim.Report, error), paths ...string) {
	t.Helper()
	total := runSeeds(t, *seeds, run)
	t.Log(total.String())
	for _, path := range append(simload.CrowdPaths(), paths...) {
		if total.Counts[path] == 0 && *only == 0 {
			t.Errorf("never happened: %s", path)
		}
	}
}

// crowdConfig lets the seeds of a test take turns with 1, 2 and 4 groups.
func crowdConfig(test string, seed uint64) sim.Config {
	cfg := sim.Config{Seed: seed, Groups: []int{1, 2, 4}[seed%3], ReplayCommand: fmt.Sprintf("ANABRANCH_TIER=ci go test ./internal/testing/simload -run %s -seed %d", test, seed)}
	if *only != 0 {
		cfg.Trace = os.Stdout
	}
	return cfg
}
