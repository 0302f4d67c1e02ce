//go:build plantedbugs

package simload_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
	"anabranch.dev/internal/testing/tier"
)

// likelySeeds last found the bugs that take a long search.
var likelySeeds = map[string]uint64{
	"allocation: policy changes in an attempt":        150,
	"core: a new group gets no broadcast tables":      70,
	"core: a regrouping forgets undelivered records":  70,
	"leader: a new leader forgets the pause":          47,
	"leader: a partition is not waited for":           13,
	"group: deposed leader reads without asking":      13,
	"hold: a takeover gets units that were reclaimed": 23,
	"hold: a waiting claim gives units back":          5,
	"allocation: no answer in time taken for a grant": 5,
}

// pinReleases keeps the likely seeds valid. A run draws the release that it upgrades from, so each new release
// would give a seed another run.
func pinReleases(t *testing.T) {
	all := feature.Released
	feature.Released = all[:3]
	t.Cleanup(func() { feature.Released = all })
}

// TestPlantedBugs checks that a few seeds find each planted bug of operators, recovery, backlogs,
// identity and reads. Only with two groups can a policy change while an order waits.
func TestPlantedBugs(t *testing.T) {
	const seeds = 200
	pinReleases(t)
	for _, bug := range slices.Concat(planted.RetailBugs, planted.PeopleBugs, planted.RecoveryBugs, planted.RegroupBugs, planted.BacklogBugs, []string{"group: deposed leader reads without asking"}) {
		t.Run(bug, func(t *testing.T) {
			planted.Plant(bug)
			defer planted.Plant("")
			groups := 2
			if strings.HasPrefix(bug, "group:") { // an answer that comes at once is the sooner missed
				groups = 1
			}
			run := func(seed uint64) (*sim.Report, error) {
				if slices.Contains(planted.PeopleBugs, bug) {
					return runPeople(seed, groups)
				}
				if slices.Contains(planted.RegroupBugs, bug) {
					return simload.RunRegrouped(sim.Config{Seed: 8*seed - 3, Groups: groups}, simload.DefaultActions) // a seed whose command replays it
				}
				if slices.Contains(planted.BacklogBugs, bug) {
					return simload.CompareOutage(sim.Config{Seed: 8*seed - 7, Groups: groups}) // a seed whose command replays it
				}
				if bug == "allocation: policy changes in an attempt" {
					seed = 2*seed - 1 // even seeds reserve shards, where no order waits
				}
				return simload.Run(sim.Config{Seed: seed, Groups: groups}, simload.DefaultActions)
			}
			for _, seed := range planted.ListSeeds(seeds, likelySeeds[bug]) {
				if _, err := run(seed); err != nil {
					var failure *sim.Failure
					if !errors.As(err, &failure) {
						t.Fatal(err)
					}
					t.Logf("seed %d of this search: %v\n%s", seed, failure.Errs[0], failure.ReplayCommand)
					return
				}
			}
			t.Errorf("not found by %d seeds", seeds)
		})
	}
}

// TestPlantedBugsOfOrders checks that each check of the shop with shelves finds its bug.
func TestPlantedBugsOfOrders(t *testing.T) {
	const seeds = 30
	pinReleases(t)
	symptoms := map[string]string{
		"hold: a takeover gets units that were reclaimed":            "than the order knows",
		"allocation: goods that were not reserved stay on the shelf": "the book has",
		"inventory: withheld units promised":                         "could be promised",
	}
	for _, bug := range append(slices.Clone(planted.OrderBugs), "inventory: withheld units promised") {
		t.Run(bug, func(t *testing.T) {
			planted.Plant(bug)
			defer planted.Plant("")
			for _, seed := range planted.ListSeeds(seeds, likelySeeds[bug]) {
				var failure *sim.Failure
				if _, err := simload.RunOrders(sim.Config{Seed: seed, Groups: 4, Unreserved: true}, 100); errors.As(err, &failure) {
					at := slices.IndexFunc(failure.Errs, func(e error) bool { return strings.Contains(e.Error(), symptoms[bug]) })
					if at < 0 || symptoms[bug] == "" {
						t.Fatalf("seed %d does not fail with %q: %v", seed, symptoms[bug], failure.Errs)
					}
					t.Logf("seed %d: %v", seed, failure.Errs[at])
					return
				}
			}
			t.Errorf("not found by %d seeds", seeds)
		})
	}
}

// TestShrink shrinks a seed with a planted bug to a smaller replay command.
func TestShrink(t *testing.T) {
	tier.Require(t, tier.Full)
	const bug = "core: lane number not checked"
	planted.Plant(bug)
	defer planted.Plant("")
	for seed := uint64(1); seed <= 50; seed++ {
		cfg := sim.Config{Seed: seed, Groups: 2}
		failure, err := simload.Shrink(t.Context(), cfg, simload.DefaultActions, nil)
		if err != nil {
			t.Fatal(err)
		}
		if failure == nil {
			continue
		}
		t.Logf("seed %d: %v", seed, failure)
		if !strings.Contains(failure.ReplayCommand, "--things") && !strings.Contains(failure.ReplayCommand, "--without") {
			t.Errorf("seed %d is not smaller: %s", seed, failure.ReplayCommand)
		}
		planted.Plant("")
		if failure, err := simload.Shrink(t.Context(), cfg, simload.DefaultActions, nil); failure != nil || err != nil {
			t.Errorf("without the bug: %v, %v", failure, err)
		}
		return
	}
	t.Error("the bug never shows")
}
