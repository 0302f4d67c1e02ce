package main

import (
	"encoding/json"
	"fmt"
	"io"
)

// reportHeadlines prints the main shares of the three benchmarks at the current level, as JSON for bench/figures.
func reportHeadlines(w io.Writer, seed uint64, people, crowd int) error {
	events := generateShopping(seed, generatePopulation(seed, people))
	resolved, err := resolveWithProduct(currentLevel, events)
	if err != nil {
		return fmt.Errorf("resolve identities: %w", err)
	}
	identity := scoreResolution(gatherEvidence(events, crowd), resolved)
	store, err := scoreStore(currentLevel, generateStore(seed, noisyStore))
	if err != nil {
		return err
	}
	offers, err := findOfferScenario(partUsual).scoreLevel(currentLevel, seed)
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(map[string]float64{
		"identity_precision":         identity.precision.share(),
		"identity_recall":            identity.recall.share(),
		"purchases_in_right_profile": identity.right.share(),
		"true_exit_alerts":           store.exits.precision.share(),
		"thefts_alerted_in_time":     store.exits.recall.share(),
		"exact_skus":                 store.counts.exact.share(),
		"right_visits":               store.visits.all.right.share(),
		"offer_gain":                 offers.gain,
	})
}
