package main

import (
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/tier"
)

// Tune on seeds 1 to 20, never on 101 to 120.
const firstJudgedSeed = 101

func TestOffersAreLearned(t *testing.T) {
	tier.Require(t, tier.Full) // makes 120,000 offers
	for _, target := range []struct {
		part string
		gain float64
	}{{partUsual, 0.75}, {partGroups, 0.75}, {partSwap, 0.60}} {
		t.Run(target.part, func(t *testing.T) {
			got, err := findOfferScenario(target.part).scoreLevel(currentLevel, firstJudgedSeed)
			if err != nil {
				t.Fatal(err)
			}
			t.Logf("%+v", got)
			if got.gain < target.gain {
				t.Errorf("gain = %.3f; want at least %.2f", got.gain, target.gain)
			}
		})
	}
}

func TestOffersEstimateAFixedPolicy(t *testing.T) {
	tier.Require(t, tier.Full) // makes 600,000 offers
	trials, err := runEstimateTrials(firstJudgedSeed, estimateSeeds)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	reportTrials(&text, trials)
	t.Log(text.String())
	covered, widest := summariseTrials(trials)
	if covered < 17 {
		t.Errorf("%d of %d intervals cover the true rate; want at least 17", covered, len(trials))
	}
	if widest > 0.025 {
		t.Errorf("the widest interval is ±%.4f; want at most ±0.025", widest)
	}
}

func TestEachTriggerOfASmallAudienceGetsAnOffer(t *testing.T) {
	a := generateAudience(1, usualTastes)
	a.Customers = a.Customers[:100]
	a.Triggers = slices.DeleteFunc(a.Triggers[:triggersPerDay], func(x trigger) bool {
		return x.Customer >= len(a.Customers)
	})
	offers, err := observeOffers(currentLevel, 4, a)
	if err != nil {
		t.Fatal(err)
	}
	if len(offers) == 0 || len(offers) != len(a.Triggers) || slices.Contains(offers, nil) {
		t.Errorf("%d triggers led to %v; want an offer for each", len(a.Triggers), offers)
	}
}

// vowpal_wabbit_test.py has the same figures.
func TestScoreOffers(t *testing.T) {
	triggers := []trigger{{Rates: []float64{0.3, 0.1}}, {Rates: []float64{0.1, 0.5}}}
	for name, c := range map[string]struct {
		offers []*offer
		want   offerScore
	}{
		"best":        {[]*offer{{action: 0}, {action: 1}}, offerScore{gain: 1}},
		"worst":       {[]*offer{{action: 1}, {action: 0}}, offerScore{gain: -1}},
		"one action":  {[]*offer{{action: 1}, {action: 1}}, offerScore{gain: 1.0 / 3}},
		"one missing": {[]*offer{nil, {action: 1}}, offerScore{gain: 0, unoffered: 1}},
	} {
		got := scoreOffers(triggers, c.offers)
		if math.Abs(got.gain-c.want.gain) > 1e-9 || got.unoffered != c.want.unoffered {
			t.Errorf("scoreOffers(%s) = %+v; want %+v", name, got, c.want)
		}
	}
}

func TestEstimateRate(t *testing.T) {
	// The terms are 2, 0, 0 and 0. Their mean is 0.5, and so is its standard error.
	offers := []*offer{{0, 0.5, true}, {0, 0.25, false}, nil, {1, 0.5, true}, {1, 0.75, false}}
	got, err := estimateRate(offers, 0)
	if want := (rateEstimate{rate: 0.5, margin: 0.98}); err != nil || got != want {
		t.Errorf("estimateRate = %+v, %v; want %+v", got, err, want)
	}
	if !got.covers(1.4) || got.covers(1.5) || got.covers(-0.5) {
		t.Errorf("%+v must cover 1.4, but neither 1.5 nor -0.5", got)
	}
	if _, err := estimateRate(append(offers, &offer{action: 1}), 0); err == nil {
		t.Error("estimateRate accepts an offer without a probability; want an error")
	}
}

func TestSwapChangesEveryBestAction(t *testing.T) {
	for group, after := range usualTastes.swapGroups() {
		before := usualTastes[group]
		if best := slices.Index(before, slices.Max(before)); after[best] == slices.Max(after) {
			t.Errorf("group %d still prefers %s", group, offerActions[best])
		}
	}
}

func TestSeedDeterminesAudience(t *testing.T) {
	first, second := generateAudience(1, usualTastes), generateAudience(2, usualTastes)
	if !reflect.DeepEqual(first, generateAudience(1, usualTastes)) {
		t.Error("one seed gave different audiences")
	}
	if a, b := first.Triggers[0], second.Triggers[0]; a.ID == b.ID || a.Draw == b.Draw {
		t.Errorf("two seeds gave the triggers %+v and %+v; want different ids and draws", a, b)
	}
}
