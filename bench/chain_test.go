package bench

import (
	"fmt"
	"io"
	"strings"
	"testing"
)

// Orders are decided and all kinds of lookups answered, in a chain whose SKUs have an index. The checks see a doubled decision.
func TestChainMeasuresBothChains(t *testing.T) {
	cfg := ChainConfig{Config: smallConfig(1), Stores: 100, SKUs: 30, MaxLines: 6, Lookups: 50}
	cfg.Rate = 120
	cfg.tamper = func(order int) int { return max(1, loseAndDouble(order)) }
	r, err := Chain(t.Context(), cfg, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	if r.Events != 120 || r.Checks != (Checks{Doubled: 2}) {
		t.Errorf("events = %d, checks %+v; want 120, and one doubled in each chain", r.Events, r.Checks)
	}
	for _, c := range []ChainResult{r.Chain.Small, r.Chain.Large} {
		if c.WithLookups.P50 <= 0 || c.WithoutLookups.P50 <= 0 || c.Lookups.P50 <= 0 || c.CountsPerSecond <= 0 || c.CPUPerOrder <= 0 ||
			c.Lines < 150 || c.UnfilledLines > 0 {
			t.Errorf("result = %+v; want all of it measured, and each line filled", c)
		}
	}
}

// Only the policy's validation knows the largest budget, so its rejection shows that the budget is published.
func TestChainPublishesSplitSearchBudget(t *testing.T) {
	cfg := ChainConfig{Config: smallConfig(1), Stores: 8, SKUs: 1, MaxLines: 1, Lookups: 1, SplitSearchBudget: 1 << 40}
	if _, err := Chain(t.Context(), cfg, io.Discard); err == nil || !strings.Contains(err.Error(), "policy was not taken") {
		t.Errorf("Chain() with a budget of %d = %v; want the policy rejected", cfg.SplitSearchBudget, err)
	}
}

func TestChainTallyFindsOversoldShelf(t *testing.T) {
	load, tally := newChainGenerator(8, 3, 1, 1), new(chainTally)
	units := load.openingUnits(2, 2)
	for _, attempt := range []int{1, 1, 2} {
		tally.keepIfFirst(fmt.Appendf(nil, `{"attempt":%d,"lines":[{"sku":"%s","parts":[{"location":"%s","quantity":%d}]}]}`, attempt, skuName(2), locationName(2), units))
	}
	if oversold, err := tally.fillResult(new(ChainResult), load); err != nil || oversold != units || units == 0 {
		t.Errorf("oversold = %d, %v; want %d", oversold, err, units)
	}
}

func TestChainRefuses(t *testing.T) {
	if _, err := Chain(t.Context(), ChainConfig{Config: smallConfig(1), Stores: 2, SKUs: 1, MaxLines: 1, Lookups: 1}, io.Discard); err == nil {
		t.Error("Chain() of two stores = nil; want an error")
	}
}
