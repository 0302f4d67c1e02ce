//go:build plantedbugs

package simload_test

import (
	"strings"
	"testing"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/internal/testing/sim"
)

// TestPlantedBugsOfCoupons checks that the checks of budgets, of orders and of limits each find their bug.
func TestPlantedBugsOfCoupons(t *testing.T) {
	findPlantedBugs(t, planted.CouponBugs, runCoupons, map[string]string{
		"coupon: a granted unit goes back to the budget":  "above the budget",
		"coupon: a reopened order leaves its coupon free": "its orders and tills leave",
		"coupon: a merge forgets the alias's coupons":     "and not flagged",
	})
}

// TestPlantedBugsOfService checks that the check of the agents' capacities finds its bug.
func TestPlantedBugsOfService(t *testing.T) {
	findPlantedBugs(t, planted.ServiceBugs, runService, map[string]string{"service: a new status forgets the load": "above the capacity"})
}

// TestPlantedBugsOfCredit checks that the checks of sums and of assisters each find their bug.
func TestPlantedBugsOfCredit(t *testing.T) {
	findPlantedBugs(t, planted.CreditBugs, runCredit, map[string]string{
		"credit: a late link credits a sale twice": "the sum of credits",
		"credit: a journey stays behind in a move": "has the assisters",
	})
}

// TestPlantedBugsOfSegments checks that the comparison of the topic with the profiles finds its bug.
func TestPlantedBugsOfSegments(t *testing.T) {
	findPlantedBugs(t, planted.SegmentBugs, runSegments, map[string]string{"segment: an alias stays in its segments": "the topic says true, the profile false"})
}

// findPlantedBugs wants that for each bug, the first seed that fails shows the bug's symptom.
func findPlantedBugs(t *testing.T, bugs []string, run func(seed uint64) (*sim.Report, error), symptoms map[string]string) {
	const seeds = 10
	for _, bug := range bugs {
		t.Run(bug, func(t *testing.T) {
			planted.Plant(bug)
			defer planted.Plant("")
			for seed := uint64(1); seed <= seeds; seed++ {
				if _, err := run(seed); err != nil {
					if symptoms[bug] == "" || !strings.Contains(err.Error(), symptoms[bug]) {
						t.Fatalf("seed %d does not fail with %q: %v", seed, symptoms[bug], err)
					}
					t.Logf("found by seed %d", seed)
					return
				}
			}
			t.Errorf("not found by %d seeds", seeds)
		})
	}
}
