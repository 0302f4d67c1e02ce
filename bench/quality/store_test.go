package main

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/testing/tier"
)

// Tune on seeds 1 to 20, never on these.
func TestStoreWithAllNoise(t *testing.T) {
	tier.Require(t, tier.Full) // applies five stores twice for each seed
	for _, seed := range []uint64{101, 102} {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { checkStoreTargets(t, seed) })
	}
}

func checkStoreTargets(t *testing.T, seed uint64) {
	c, err := compareStores(seed, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Log(c.formatReport())
	t.Run("noise", func(t *testing.T) { checkNoise(t, c) })
	t.Run("exits", func(t *testing.T) { checkExitTargets(t, c) })
	t.Run("counts", func(t *testing.T) { checkCountTargets(t, c) })
	t.Run("visits", func(t *testing.T) { checkVisitTargets(t, c.noisy) })
	for _, r := range c.listResults() {
		checkRejections(t, r.current)
		checkRejections(t, r.baseline)
	}
}

// The least shares that the current level must reach.
const (
	precisionTarget = 0.80
	recallTarget    = 0.85
	stockTarget     = 0.96
	visitTarget     = 0.95
)

func checkShare(t *testing.T, name string, got fraction, least float64) {
	t.Helper()
	if got.share() < least {
		t.Errorf("%s = %v; want at least %.4f", name, got, least)
	}
}

func checkExitTargets(t *testing.T, c *storeComparison) {
	checkShare(t, "true alerts", c.noisy.current.exits.precision, precisionTarget)
	checkShare(t, "thefts alerted in time", c.noisy.current.exits.recall, recallTarget)

	got, base := c.clean.current.exits, c.clean.baseline.exits
	checkShare(t, "clean store: true alerts", got.precision, base.precision.share())
	checkShare(t, "clean store: thefts alerted in time", got.recall, base.recall.share())
	if got.latency.percentile(50) > base.latency.percentile(50) ||
		got.latency.percentile(95) > base.latency.percentile(95) {
		t.Errorf("clean store: delay of an alert = %v; want at most the baseline's %v", got.latency, base.latency)
	}
}

func checkCountTargets(t *testing.T, c *storeComparison) {
	got := c.noisy.current.counts
	checkShare(t, "exact SKUs from an accurate book", got.exact, stockTarget)
	checkShare(t, "exact SKUs from a wrong book", c.wrongBook.current.counts.exact, stockTarget)
	if got.incomplete.writtenOff > 0 || got.lost.writtenOff > 0 {
		t.Errorf("skipped units written off = %d by the incomplete count and %d after the lost upload; want none",
			got.incomplete.writtenOff, got.lost.writtenOff)
	}
}

func checkVisitTargets(t *testing.T, r *storeResult) {
	got, base := r.current.visits, r.baseline.visits
	checkShare(t, "visits counted once and ended in time", got.all.right, visitTarget)
	if got.all.passersCounted.part > base.all.passersCounted.part {
		t.Errorf("passers-by counted = %v; want at most the baseline's %v",
			got.all.passersCounted, base.all.passersCounted)
	}
	// The baseline misses some kinds of phones entirely, so only this kind can be compared.
	delay, baseDelay := got.byKind[scansAlways].arrival, base.byKind[scansAlways].arrival
	if delay.percentile(50) > baseDelay.percentile(50)+uploadBeat {
		t.Errorf("delay of an arrival = %v; want at most one upload after the baseline's %v", delay, baseDelay)
	}
}

// checkNoise fails if the stores lack the hard cases, without which the targets mean nothing.
func checkNoise(t *testing.T, c *storeComparison) {
	exits, visits, counts := c.noisy.baseline.exits, c.noisy.baseline.visits, c.noisy.baseline.counts
	for _, figure := range []struct {
		name  string
		got   fraction
		below float64
	}{
		{"true alerts", exits.precision, 0.05},
		{"exact SKUs from an accurate book", counts.exact, 0.85},
		{"exact SKUs from a wrong book", c.wrongBook.baseline.counts.exact, 0.75},
		{"visits counted once and ended in time", visits.all.right, 0.50},
	} {
		if figure.got.share() >= figure.below {
			t.Errorf("baseline: %s = %v; want below %.2f", figure.name, figure.got, figure.below)
		}
	}
	for _, kind := range doorKinds {
		if kind != stolen && exits.falseAlerts[kind] == 0 {
			t.Errorf("baseline: no false alert for a tag that was %s", kind)
		}
	}
	if counts.incomplete.writtenOff == 0 || counts.lost.writtenOff == 0 || counts.misplaced == 0 {
		t.Errorf("baseline: incomplete count %+v, lost upload %+v, %d misplaced; want harm from each",
			counts.incomplete, counts.lost, counts.misplaced)
	}
	if exits.recall.whole < 100 || visits.all.right.whole < 300 || visits.all.passersCounted.part == 0 {
		t.Errorf("%d thefts, %d visits, %v passers-by counted by the baseline; want at least 100, 300 and 1",
			exits.recall.whole, visits.all.right.whole, visits.all.passersCounted)
	}
	checkShare(t, "baseline: true alerts in the clean store", c.clean.baseline.exits.precision, 0.95)
	checkShare(t, "baseline: thefts alerted in the clean store", c.clean.baseline.exits.recall, 0.90)
}

// checkRejections allows only pings to be rejected. Any other rejection would hide noise from the product.
func checkRejections(t *testing.T, s *storeScore) {
	t.Helper()
	for r, n := range s.rejections {
		if r.typ != eventPing {
			t.Errorf("%d rejections of %q with %s; want none", n, r.typ, r.code)
		}
	}
}

// The baseline's behaviour is fixed, so this test fails only if the benchmark no longer sees what the product does.
func TestSmallStoreIsObserved(t *testing.T) {
	h := generateStore(1, scenario{days: fifthCountDay + 1, skus: 60, depths: usualDepths, departures: 100})
	score, err := scoreStore(baselineLevel, h)
	if err != nil {
		t.Fatal(err)
	}
	checkRejections(t, score)
	checkShare(t, "true alerts", score.exits.precision, 0.7)
	checkShare(t, "thefts alerted in time", score.exits.recall, 0.7)
	checkShare(t, "exact SKUs", score.counts.exact, 0.7)

	h = generateStore(1, scenario{days: learningDays + 1, hasPhones: true})
	if score, err = scoreStore(baselineLevel, h); err != nil {
		t.Fatal(err)
	}
	checkRejections(t, score)
	steady := score.visits.byKind[scansAlways]
	checkShare(t, "visits of phones that always scan", steady.right, 0.8)
	if len(steady.arrival) != visitsPerKind {
		t.Errorf("arrivals of phones that always scan = %d; want %d", len(steady.arrival), visitsPerKind)
	}
}
