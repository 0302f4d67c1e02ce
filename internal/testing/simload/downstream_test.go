package simload_test

import (
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
	"anabranch.dev/internal/testing/tier"
)

// TestStateTopics checks that the latest records of each state topic end up equal to the state (V24).
func TestStateTopics(t *testing.T) {
	tier.Require(t, tier.CI) // a seed takes a second
	n := *seeds/4 + 1
	total := runSeeds(t, n, runDownstream)
	for _, path := range simload.DownstreamPaths() {
		t.Logf("%6d %s", total.Counts[path], path)
		if total.Counts[path] == 0 && n >= 100 {
			t.Errorf("never happened: %s", path)
		}
	}
	if off := total.Counts["off in the end"]; uint64(off) > n && n >= 10 {
		t.Errorf("in %d runs, %d topics were not compared; want at least half of the optional topics compared", n, off)
	}
}

// runDownstream restores the cluster in three seeds of four.
func runDownstream(seed uint64) (*sim.Report, error) {
	cfg := configureRestores("TestStateTopics", seed)
	cfg.Restores = int((seed + 1) % 4)
	return simload.RunDownstream(cfg)
}
