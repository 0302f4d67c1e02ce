//go:build plantedbugs

package customer_test

import (
	"strings"
	"testing"

	"anabranch.dev/internal/lib/planted"
)

// TestPlantedBugs checks that the seeds of TestNeverTheWrongPerson find each bug by the harm that it does.
func TestPlantedBugs(t *testing.T) {
	const seeds = 20
	harms := map[string]string{
		"identity: an erasure takes all that it names": harmErased,
		"identity: a grant reaches all that it names":  harmOptedIn,
		"customer: a split drops withdrawals":          harmMarketed,
	}
	for _, bug := range planted.HouseholdBugs {
		t.Run(bug, func(t *testing.T) {
			defer planted.Plant("")
			for seed := range uint64(seeds) {
				playSeed := func() error { return playTown(t, newTownPlan(t, seed), 4, seed, newTownScript(seed)).err }
				planted.Plant(bug)
				found := playSeed()
				if found == nil || !strings.Contains(found.Error(), harms[bug]) {
					continue
				}
				planted.Plant("")
				if err := playSeed(); err != nil {
					t.Fatalf("seed %d fails without the bug too: %v", seed, err)
				}
				t.Logf("found by seed %d: %v", seed, found)
				return
			}
			t.Errorf("not found by %d seeds", seeds)
		})
	}
}
