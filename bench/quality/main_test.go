package main

import (
	"fmt"
	"reflect"
	"testing"

	"anabranch.dev/internal/testing/tier"
)

// Tune on seeds 1 to 9, never on these.
func TestIdentityOfLargePopulation(t *testing.T) {
	tier.Require(t, tier.Full) // applies a season of 20,000 people twice for each seed
	for _, seed := range []uint64{101, 102} {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { checkIdentityTargets(t, seed, 20_000) })
	}
}

// One household can decide the targets at this size, so this test looks for mistakes that should not occur at all.
func TestIdentityOfSmallPopulation(t *testing.T) {
	events := generateShopping(1, generatePopulation(1, 400))
	r, err := resolveWithProduct(currentLevel, events)
	if err != nil {
		t.Fatal(err)
	}
	ev := gatherEvidence(events, defaultCrowd)
	got, linkAll := scoreResolution(ev, r), scoreResolution(ev, mergeEverything(events))
	for _, kind := range []string{mergedStrangers, purchaseLost, purchaseRepeated} {
		if got.mistakes[kind] > 0 {
			t.Errorf("%s = %v; want none", kind, got.examples[kind])
		}
	}
	if got.recall.share() < linkAll.recall.share()-0.1 {
		t.Errorf("recall = %v; want at most 0.1 below %v, that of merging everything", got.recall, linkAll.recall)
	}
}

func checkIdentityTargets(t *testing.T, seed uint64, people int) {
	c, err := compareIdentity(seed, people, defaultCrowd)
	if err != nil {
		t.Fatal(err)
	}
	t.Log(c.formatReport())
	if got := c.current.precisionApart; got.share() < 0.995 {
		t.Errorf("precision among people kept apart = %v; want at least 0.995", got)
	}
	if got, base := c.current.recall, c.baseline.recall; got.share() < base.share()-0.02 {
		t.Errorf("recall = %v; want at most 0.02 below the baseline's %v", got, base)
	}
	if got := c.current.right; got.share() < 0.99 {
		t.Errorf("purchases in the right profile = %v; want at least 0.99", got)
	}

	// The targets mean nothing if the population lacks the hard cases.
	if c.current.rightEarly.whole == 0 {
		t.Error("no purchase came before an identifier became public")
	}
	for _, kind := range []string{mergedClose, mergedStrangers} {
		if got := c.linkAll.mistakes[kind]; got < people/20 {
			t.Errorf("merging everything: %s = %d; want at least %d", kind, got, people/20)
		}
	}
}

func TestSeedDeterminesEvents(t *testing.T) {
	generate := func(seed uint64) []*personEvent { return generateShopping(seed, generatePopulation(seed, 50)) }
	if !reflect.DeepEqual(generate(1), generate(1)) {
		t.Error("one seed gave different events")
	}
	if reflect.DeepEqual(generate(1), generate(2)) {
		t.Error("two seeds gave the same events")
	}
}
