package main

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
)

// offerScenario is a population's tastes over time, and the cluster that serves it.
type offerScenario struct {
	part, title string
	raftGroups  int
	phases      []tastes
}

// Parts of the benchmark of offers.
const (
	partUsual    = "usual"
	partGroups   = "groups"
	partSwap     = "swap"
	partLow      = "low"
	partEstimate = "estimate"
)

var offerScenarios = []offerScenario{
	{partUsual, "One Raft group", 1, []tastes{usualTastes}},
	{partGroups, "Four Raft groups", 4, []tastes{usualTastes}},
	{partSwap, "After tastes are swapped", 1, []tastes{usualTastes, usualTastes.swapGroups()}},
	{partLow, "Response rates of 1 to 4 %", 1, []tastes{usualTastes.lowerRates()}},
}

// findOfferScenario returns nil for a part that is no scenario.
func findOfferScenario(part string) *offerScenario {
	i := slices.IndexFunc(offerScenarios, func(s offerScenario) bool { return s.part == part })
	if i < 0 {
		return nil
	}
	return &offerScenarios[i]
}

func (s *offerScenario) exportAudience(w io.Writer, seed uint64) error {
	return json.NewEncoder(w).Encode(generateAudience(seed, s.phases...))
}

func (s *offerScenario) scoreLevel(level, seed uint64) (offerScore, error) {
	a := generateAudience(seed, s.phases...)
	offers, err := observeOffers(level, s.raftGroups, a)
	if err != nil {
		return offerScore{}, fmt.Errorf("part %s, level %d: %w", s.part, level, err)
	}
	from := len(offers) - a.Scored
	return scoreOffers(a.Triggers[from:], offers[from:]), nil
}

// The fixed policy always offers the coupon. Three of the four groups prefer another action, so the estimate rests
// mostly on exploration.
const (
	fixedAction   = 0
	estimateSeeds = 20
)

// estimateTrial is one seed's estimate of the fixed policy's response rate.
type estimateTrial struct {
	seed     uint64
	estimate rateEstimate
	truth    float64
}

func runEstimateTrials(firstSeed uint64, seeds int) ([]estimateTrial, error) {
	var trials []estimateTrial
	for n := range uint64(seeds) {
		trial, err := runEstimateTrial(firstSeed + n)
		if err != nil {
			return nil, fmt.Errorf("part %s, seed %d: %w", partEstimate, firstSeed+n, err)
		}
		trials = append(trials, trial)
	}
	return trials, nil
}

func runEstimateTrial(seed uint64) (estimateTrial, error) {
	a := generateAudience(seed, usualTastes)
	offers, err := observeOffers(currentLevel, 1, a)
	if err != nil {
		return estimateTrial{}, err
	}
	estimate, err := estimateRate(offers, fixedAction)
	return estimateTrial{seed, estimate, computeTrueRate(a.Triggers, fixedAction)}, err
}

func summariseTrials(trials []estimateTrial) (covered int, widestMargin float64) {
	for _, t := range trials {
		if t.estimate.covers(t.truth) {
			covered++
		}
		widestMargin = max(widestMargin, t.estimate.margin)
	}
	return covered, widestMargin
}
