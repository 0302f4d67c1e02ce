//go:build plantedbugs

package order_test

import (
	"testing"

	"anabranch.dev/internal/lib/planted"
)

// TestPlantedBugs checks what TestSearchEqualsBruteForce compares with.
func TestPlantedBugs(t *testing.T) {
	const seeds = 12
	skipLookups := func(*chainWorld) []string { return nil } // the decisions themselves must show it
	for _, bug := range planted.SearchBugs {
		t.Run(bug, func(t *testing.T) {
			planted.Plant(bug)
			defer planted.Plant("")
			for seed := range uint64(seeds) {
				if faults := checkRandomChain(t, seed, new(largeSplits), skipLookups); len(faults) > 0 {
					t.Logf("seed %d: %s", seed, faults[0])
					return
				}
			}
			t.Errorf("not found by %d seeds", seeds)
		})
	}
}
