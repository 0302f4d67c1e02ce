//go:build plantedbugs

package simload_test

import (
	"strings"
	"testing"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/internal/testing/sim"
)

// TestPlantedBugsOfRestores checks that each bug of the replay breaks the promise that it should.
func TestPlantedBugsOfRestores(t *testing.T) {
	searches := map[string]struct {
		run     func(seed uint64) (*sim.Report, error)
		symptom string
		likely  uint64
	}{
		"replay: message applied before it was sent":     {runRestored, "V21", 2},
		"replay: shard imported before it was frozen":    {runRestored, "V21", 14},
		"replay: later commands are lost":                {runRestored, "was never decided", 3},
		"replay: an erasure reaches only one identifier": {runForgotten, "an erased person is still in", 4},
	}
	for _, bug := range planted.ArchiveBugs {
		t.Run(bug, func(t *testing.T) {
			planted.Plant(bug)
			defer planted.Plant("")
			search := searches[bug]
			for _, seed := range planted.ListSeeds(100, search.likely) {
				if _, err := search.run(seed); err != nil {
					first, _, _ := strings.Cut(err.Error(), "\n")
					t.Logf("seed %d: %s", seed, first)
					if !strings.Contains(err.Error(), search.symptom) {
						t.Errorf("does not fail with %q", search.symptom)
					}
					return
				}
			}
			t.Errorf("not found by 100 seeds")
		})
	}
}
