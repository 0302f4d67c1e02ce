package simload_test

import (
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
	"anabranch.dev/internal/testing/tier"
)

// TestRace: of two orders for the last two units one gets both, whatever the
// order of arrival and wherever the keys live.
func TestRace(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, groups := range []int{1, 2} {
		total := runSeeds(t, *seeds*5, func(seed uint64) (*sim.Report, error) {
			race, err := simload.NewRace()
			if err != nil {
				return nil, err
			}
			return sim.Run(sim.Config{Seed: seed, Groups: groups, Calm: true}, race, race.Check)
		})
		if got, want := total.Counts["race"], int64(*seeds*5*9/10); got < want && *only == 0 {
			t.Errorf("%d groups: only %d of %d seeds came to a race", groups, got, *seeds*5)
		}
	}
}
