package simload_test

import (
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
)

// TestStateTopics checks that the latest records of each state topic end up equal to the state (V24).
func TestStateTopics(t *testing.T) {
	n := *seeds/4 + 1
	total := runSeeds(t, n, runDownstream)
	for _, path := range simload.DownstreamPaths() {
		t.Logf("%6d %s", total.Counts[path], path)
		if total.Counts[path] == 0 && n >= 100 {
			t.Errorf("never happened: %s", path)
		}
	}
}

// runDownstream restores the cluster in three seeds of four.
func runDownstream(seed uint64) (*sim.Report, error) {
	cfg := configureRestores("TestStateTopics", seed)
	cfg.Restores = int((seed + 1) % 4)
	return simload.RunDownstream(cfg)
}
