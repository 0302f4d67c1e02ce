package simload_test

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
)

// TestRegroupGrowLoseZoneShrink runs the shop on three nodes with one group. The cluster is regrouped to four, grows
// to six nodes, loses a zone and shrinks to three. In each phase input arrives and a node is killed.
func TestRegroupGrowLoseZoneShrink(t *testing.T) {
	total := runSeeds(t, *seeds/3, func(seed uint64) (*sim.Report, error) {
		cfg := sim.Config{Seed: seed, Groups: 1, Regroups: true, Calm: true,
			ReplayCommand: fmt.Sprintf("go test ./internal/testing/simload -run TestRegroupGrowLoseZoneShrink -seed %d", seed)}
		if *only != 0 {
			cfg.Trace = os.Stdout
		}
		return simload.RunResized(cfg, 2*simload.DefaultActions)
	})
	paths := []string{"regrouped to more", "read of what was acknowledged"}
	for _, phase := range []string{"regrouping", "growing", "a zone is lost", "shrinking"} {
		paths = slices.Concat(paths, []string{"input while " + phase, "node killed while " + phase})
	}
	for _, path := range paths {
		if t.Logf("%6d %s", total.Counts[path], path); total.Counts[path] == 0 && *only == 0 {
			t.Errorf("never happened: %s", path)
		}
	}
}
