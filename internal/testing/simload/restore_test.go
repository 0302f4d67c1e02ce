package simload_test

import (
	"fmt"
	"os"
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
)

// TestRestores restores the shop's cluster from its archive three times a seed. All its checks still hold (V21).
func TestRestores(t *testing.T) {
	n := *seeds/2 + 1
	total := runSeeds(t, n, runRestored)
	for _, path := range sim.RestorePaths {
		t.Logf("%6d %s", total.Counts[path], path)
		if total.Counts[path] == 0 && n >= 200 {
			t.Errorf("never happened: %s", path)
		}
	}
}

func TestRestoresBeforeLinkAndErasure(t *testing.T) {
	total := runSeeds(t, *seeds/4+1, runForgotten)
	t.Logf("%6d %s", total.Counts[simload.PathForgotten], simload.PathForgotten)
	if total.Counts[simload.PathForgotten] == 0 && *only == 0 {
		t.Errorf("never happened: %s", simload.PathForgotten)
	}
}

func configureRestores(test string, seed uint64) sim.Config {
	cfg := sim.Config{Seed: seed, Groups: []int{1, 2, 4}[seed%3], Restores: 3,
		ReplayCommand: fmt.Sprintf("go test ./internal/testing/simload -run '%s$' -seed %d", test, seed)}
	if *only != 0 {
		cfg.Trace = os.Stdout
	}
	return cfg
}

func runRestored(seed uint64) (*sim.Report, error) {
	shop, err := simload.New(simload.DefaultActions)
	if err != nil {
		return nil, err
	}
	return sim.Run(configureRestores("TestRestores", seed), shop, shop.Check)
}

func runForgotten(seed uint64) (*sim.Report, error) {
	return simload.RunForgotten(configureRestores("TestRestoresBeforeLinkAndErasure", seed))
}
