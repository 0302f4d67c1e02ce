package simload_test

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
	"anabranch.dev/internal/testing/tier"
)

func TestBacklogIsDecidedAsIfLive(t *testing.T) {
	tier.Require(t, tier.Full)
	for _, groups := range []int{1, 2, 4} {
		t.Run(fmt.Sprint(groups, " groups"), func(t *testing.T) {
			t.Parallel()
			var all sim.Report
			for seed := uint64(1); seed <= uint64(160/groups); seed += 8 { // those that the command of a failure replays
				report, err := simload.CompareOutage(sim.Config{Seed: seed, Groups: groups})
				if err != nil {
					t.Fatalf("seed %d: %v", seed, err)
				}
				all.Add(report)
			}
			for _, name := range []string{"cluster down", "leader crashed", "allocation.decided", "allocation.failed", "allocation.released", "action.suppressed",
				"offer with consent: at_once", "offer with consent: reminder"} {
				if all.Counts[name] == 0 {
					t.Errorf("never happened: %s", name)
				}
			}
			t.Logf("%d outcomes of %d outages are the same", all.Counts["outcome compared"]/2, all.Counts["cluster down"])
		})
	}
}

// In this seed, a count takes the units of two orders in different groups, which then race for the same location.
func TestOutageWithContestedCount(t *testing.T) {
	tier.Require(t, tier.Full)
	if _, err := simload.CompareOutage(sim.Config{Seed: 15646658021601, Groups: 4}); err != nil {
		t.Fatal(err)
	}
}
