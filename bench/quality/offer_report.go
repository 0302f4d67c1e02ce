package main

import (
	"fmt"
	"io"
	"slices"
)

// offerSelection says which runs the benchmark of offers makes.
type offerSelection struct {
	seed   uint64
	part   string // empty: all
	levels []uint64
	seeds  int // of the estimate
}

func (s offerSelection) includes(part string) bool { return s.part == "" || s.part == part }

// reportOffers prints each figure as soon as it is known, because all runs together take minutes.
func reportOffers(w io.Writer, s offerSelection) error {
	fmt.Fprintf(w, "%d simulated customers, %d triggers a day. Only conversions are reported.\n",
		audienceSize, triggersPerDay)
	if s.part != partEstimate {
		if err := reportGains(w, s); err != nil {
			return err
		}
	}
	// The baseline records no probabilities.
	if s.includes(partEstimate) && slices.Contains(s.levels, currentLevel) {
		trials, err := runEstimateTrials(s.seed, s.seeds)
		if err != nil {
			return err
		}
		reportTrials(w, trials)
	}
	return nil
}

func reportGains(w io.Writer, s offerSelection) error {
	const row = "%-28s  %5v  %9s  %16v\n"
	fmt.Fprintf(w, "\nThe last %d triggers. A random choice gains 0 %%, and the best 100 %%.\n", scoredTriggers)
	fmt.Fprintf(w, row, "", "Level", "Gain", "Without an offer")
	for _, scenario := range offerScenarios {
		if !s.includes(scenario.part) {
			continue
		}
		for _, level := range s.levels {
			got, err := scenario.scoreLevel(level, s.seed)
			if err != nil {
				return err
			}
			fmt.Fprintf(w, row, scenario.title, level, fmt.Sprintf("%.1f %%", 100*got.gain), got.unoffered)
		}
	}
	return nil
}

func reportTrials(w io.Writer, trials []estimateTrial) {
	fmt.Fprintf(w, "\nInverse-propensity estimates of the response rate if every trigger got %q.\n",
		offerActions[fixedAction])
	for _, t := range trials {
		fmt.Fprintf(w, "Seed %d: %.4f ± %.4f, true rate %.4f\n", t.seed, t.estimate.rate, t.estimate.margin, t.truth)
	}
	covered, widest := summariseTrials(trials)
	fmt.Fprintf(w, "%d of %d intervals (95 %%) cover the true rate. The widest is ±%.4f.\n", covered, len(trials), widest)
}
