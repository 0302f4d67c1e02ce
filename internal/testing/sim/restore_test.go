package sim_test

import (
	"cmp"
	"fmt"
	"os"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/sim"
)

// TestRestores loses the bank's cluster three times a seed, and restores it from its archive to a random moment (V21).
func TestRestores(t *testing.T) {
	total := runSeeds(t, 1, cmp.Or(*seeds, 4), runRestored)
	for _, path := range sim.RestorePaths {
		t.Logf("%6d %s", total.Counts[path], path)
		if total.Counts[path] == 0 && *seeds >= coverageSeeds {
			t.Errorf("never happened: %s", path)
		}
	}
}

func runRestored(seed uint64) (*sim.Report, error) {
	cfg := sim.Config{Seed: seed, Groups: 1 + int(seed%4), Restores: 3,
		ReplayCommand: fmt.Sprintf("go test ./internal/testing/sim -run 'TestRestores$' -seed %d", seed)}
	if *oneRun != 0 {
		cfg.Trace = os.Stdout
	}
	return sim.Run(cfg, newBank(200), checkBank)
}

func TestRestoresAreRepeatable(t *testing.T) {
	var traces [2]uint64
	for i := range traces {
		report, err := runRestored(1)
		if err != nil {
			t.Fatal(err)
		}
		traces[i] = report.Trace
	}
	if traces[0] != traces[1] {
		t.Errorf("one seed has the traces %x", traces)
	}
}

// Under the replay clock, restores change nothing of the result (V12).
func TestRestoresUnderTheReplayClock(t *testing.T) {
	runSeeds(t, 1, *seeds/4+2, func(seed uint64) (*sim.Report, error) {
		cfg := sim.Config{Seed: seed, Clock: core.ClockReplay,
			ReplayCommand: fmt.Sprintf("go test ./internal/testing/sim -run TestRestoresUnderTheReplayClock -seed %d", seed)}
		want, err := sim.Run(cfg, newReplay(120), checkBank)
		if err != nil {
			return nil, err
		}
		cfg.Restores = 2
		got, err := sim.Run(cfg, newReplay(120), checkBank)
		if err == nil && got.Tables != want.Tables {
			err = fmt.Errorf("seed %d: tables are %s with restores, %s without", seed, got.Tables, want.Tables)
		}
		return got, err
	})
}
