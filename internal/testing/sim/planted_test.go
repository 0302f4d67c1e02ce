//go:build plantedbugs

package sim_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/internal/testing/sim"
)

// likelySeeds last found the bugs that take a long search.
var likelySeeds = map[string]uint64{
	"core: hole in a lane accepted":                       3, // seed 1 finds it too, but takes a hundred times as long
	"core: gap applied twice":                             91,
	"core: failed call keeps its rows":                    7,
	"leader: failed entry forgotten":                      11,
	"leader: a repair of progress sends everything again": 7,
	"layout: zones ignored":                               34,
}

// TestPlantedBugs checks the checkers: each bug that can be planted is found by
// a few seeds.
func TestPlantedBugs(t *testing.T) {
	for _, bug := range slices.Concat(planted.Bugs, planted.LevelBugs) {
		t.Run(bug, func(t *testing.T) {
			planted.Plant(bug)
			defer planted.Plant("")
			for _, seed := range planted.ListSeeds(100, likelySeeds[bug]) {
				if err := find(bug, seed); err != nil {
					first, _, _ := strings.Cut(err.Error(), "\n")
					t.Logf("seed %d: %s", seed, first)
					return
				}
			}
			t.Errorf("not found by 100 seeds")
		})
	}
}

// TestPlantedBugsOfLayouts checks that each bug of the planner breaks the promise that it should.
func TestPlantedBugsOfLayouts(t *testing.T) {
	symptoms := map[string]string{
		"layout: old replica retired before the new one votes": "2 voters with files",
		"layout: zones ignored":                                "decide nothing without one zone",
		"layout: leaving replica not replaced first":           "2 voters with files",
		"layout: files deleted before the replica has left":    "would not survive",
	}
	expectSymptoms(t, planted.LayoutBugs, symptoms, runResized)
}

func TestPlantedBugsOfHealing(t *testing.T) {
	symptoms := map[string]string{
		"layout: the leader alone decides that a node is lost": "only the leader does not hear",
		"layout: a node is lost as soon as it is away":         "has only just stopped",
		"layout: a move waits for a dead node":                 "does not heal",
	}
	expectSymptoms(t, planted.HealingBugs, symptoms, runHealing)
}

func TestPlantedBugsOfLinks(t *testing.T) {
	symptoms := map[string]string{
		"fitness: links between nodes are ignored":           "decisions have not resumed",
		"fitness: a shared outage counts against the leader": "Kafka was down for all nodes",
		"fitness: the balancer ignores broken links":         "still changes its leader",
	}
	expectSymptoms(t, planted.LinkBugs, symptoms, runCuts)
}

func expectSymptoms(t *testing.T, bugs []string, symptoms map[string]string, run func(seed uint64) (*sim.Report, error)) {
	for _, bug := range bugs {
		t.Run(bug, func(t *testing.T) {
			planted.Plant(bug)
			defer planted.Plant("")
			for _, seed := range planted.ListSeeds(200, likelySeeds[bug]) { // some bugs show in only 2 % of the seeds
				if _, err := run(seed); err != nil {
					first, _, _ := strings.Cut(err.Error(), "\n")
					if t.Logf("seed %d: %s", seed, first); symptoms[bug] == "" || !strings.Contains(first, symptoms[bug]) {
						t.Errorf("does not fail with %q", symptoms[bug])
					}
					return
				}
			}
			t.Errorf("not found by 200 seeds")
		})
	}
}

// find runs a seed where the bug can show.
func find(bug string, seed uint64) error {
	if strings.Contains(bug, "merge") {
		return replayTwice(seed)
	}
	for _, groups := range []int{1, 2} {
		cfg := sim.Config{Seed: seed, Groups: groups, Clock: core.ClockWall}
		if _, err := sim.Run(cfg, newBank(150), checkBank); err != nil {
			return fmt.Errorf("%d groups: %w", groups, err)
		}
	}
	return nil
}
