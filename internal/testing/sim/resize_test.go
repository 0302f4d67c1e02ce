package sim_test

import (
	"fmt"
	"os"
	"testing"

	"anabranch.dev/internal/testing/sim"
)

func runResized(seed uint64) (*sim.Report, error) {
	cfg := sim.Config{Seed: seed, Groups: 2 + int(seed%3), Resizes: true,
		ReplayCommand: fmt.Sprintf("go test ./internal/testing/sim -run TestResizes -seed %d", seed)}
	if *oneRun != 0 {
		cfg.Trace = os.Stdout
	}
	return sim.Run(cfg, newBank(250), checkBank)
}

// TestResizes runs the bank in a cluster that grows, loses a zone and shrinks, under all other faults.
func TestResizes(t *testing.T) {
	total := runSeeds(t, 1, *seeds/8, runResized)
	for _, path := range sim.ResizePaths {
		if t.Logf("%6d %s", total.Counts[path], path); total.Counts[path] == 0 && *seeds >= 200 && *oneRun == 0 {
			t.Errorf("never happened: %s", path)
		}
	}
}
