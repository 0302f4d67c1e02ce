package simload_test

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
	"anabranch.dev/internal/testing/tier"
)

// Identity resolution does not depend on the order of links, on faults or on placement (V4).
func TestPeople(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, groups := range []int{1, 2, 4} {
		total := runSeeds(t, *seeds/2+1, func(seed uint64) (*sim.Report, error) {
			return runPeople(seed, groups)
		})
		if total.Counts["persons linked"] == 0 {
			t.Errorf("%d groups: nobody was linked", groups)
		}
	}
}

// TestPeopleOfManyIdentifiers: the same where a home is large, and works in steps.
func TestPeopleOfManyIdentifiers(t *testing.T) {
	runSeeds(t, *seeds/16+1, func(seed uint64) (*sim.Report, error) {
		people, err := simload.NewPeople(400)
		if err != nil {
			return nil, err
		}
		people.Cookies = 150
		again := fmt.Sprintf("go test ./internal/testing/simload -run TestPeopleOfManyIdentifiers -seed %d", seed)
		return sim.Run(sim.Config{Seed: seed, Groups: 1 + int(seed%3), Calm: true, ReplayCommand: again}, people, people.Check)
	})
}

func runPeople(seed uint64, groups int) (*sim.Report, error) {
	people, err := simload.NewPeople(simload.DefaultActions)
	if err != nil {
		return nil, err
	}
	again := fmt.Sprintf("ANABRANCH_TIER=ci go test ./internal/testing/simload -run TestPeople -seed %d", seed)
	return sim.Run(sim.Config{Seed: seed, Groups: groups, Calm: true, ReplayCommand: again}, people, people.Check)
}
