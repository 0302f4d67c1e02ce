//go:build plantedbugs

package simload_test

import (
	"strings"
	"testing"

	"anabranch.dev/internal/lib/planted"
)

func TestPlantedBugsOfStateTopics(t *testing.T) {
	for _, bug := range planted.StateTopicBugs {
		t.Run(bug, func(t *testing.T) {
			planted.Plant(bug)
			defer planted.Plant("")
			for _, seed := range planted.ListSeeds(60, 1) {
				if _, err := runDownstream(seed); err != nil {
					first, _, _ := strings.Cut(err.Error(), "\n")
					t.Logf("seed %d: %s", seed, first)
					if !strings.Contains(first, "V24") {
						t.Errorf("does not fail with V24")
					}
					return
				}
			}
			t.Errorf("not found by 60 seeds")
		})
	}
}
