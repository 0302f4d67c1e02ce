package sim_test

import (
	"fmt"
	"os"
	"testing"

	"anabranch.dev/internal/testing/sim"
)

func runRegrouped(seed uint64) (*sim.Report, error) {
	cfg := sim.Config{Seed: seed, Groups: 1 + int(seed%4), Regroups: true,
		ReplayCommand: fmt.Sprintf("go test ./internal/testing/sim -run TestRegroups -seed %d", seed)}
	if *oneRun != 0 {
		cfg.Trace = os.Stdout
	}
	return sim.Run(cfg, newBank(150), checkBank)
}

// TestRegroups runs the bank in a cluster that is restored into other numbers of groups, under all other faults.
func TestRegroups(t *testing.T) {
	total := runSeeds(t, 1, *seeds/4, runRegrouped)
	for _, path := range sim.RegroupPaths {
		if t.Logf("%6d %s", total.Counts[path], path); total.Counts[path] == 0 && *seeds >= 200 && *oneRun == 0 {
			t.Errorf("never happened: %s", path)
		}
	}
}
