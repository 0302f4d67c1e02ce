package main

import (
	"testing"
	"time"

	"anabranch.dev/bench/replay"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
)

var october = time.Date(2011, time.October, 1, 0, 0, 0, 0, time.UTC)

// The parameters were fitted before October.
func TestProposalsBeatReorderPoint(t *testing.T) {
	tier.Require(t, tier.Full) // simulates a month twice
	demand, err := replay.ReadUCIDemand(dataset.Path(t, "uci-online-retail"))
	if err != nil {
		t.Fatal(err)
	}
	const reorderPointCost = 143_278
	ranks, prices := rankSKUs(selectPeriod(demand, time.Time{}, october))
	demand = selectSKUs(demand, ranks, 1)
	for name, r := range map[string]rule{"fitted": makeProposals(0.8, 14, 4), "built-in": {proposals: &event.DefaultStockPolicy().Proposals}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if o, err := simulateMonth(demand, prices, october, r); err != nil || o.cost >= reorderPointCost {
				t.Errorf("cost of October = £%.0f, %v; want less than the fitted reorder point's £%d", o.cost, err, reorderPointCost)
			}
		})
	}
}

func TestForecastsHoldOnEveryMonth(t *testing.T) {
	tier.Require(t, tier.Full) // fits and simulates seven months
	demand, err := replay.ReadUCIDemand(dataset.Path(t, "uci-online-retail"))
	if err != nil {
		t.Fatal(err)
	}
	var fixed, builtIn float64
	cheaperMonths := 0
	for start := firstMonth; !start.After(october); start = start.AddDate(0, 1, 0) {
		costs, err := judgeMonth(demand, start, reorderPoint, builtInProposals)
		if err != nil {
			t.Fatal(err)
		}
		fixed += costs[0]
		builtIn += costs[1]
		if costs[1] < costs[0] {
			cheaperMonths++
		}
	}
	t.Log(formatCosts("sum", []float64{fixed, builtIn}))
	if cheaperMonths < 6 || builtIn > 0.95*fixed {
		t.Errorf("built-in proposals cost £%.0f against £%.0f, and less in %d months; want 5 %% less, and at least 6", builtIn, fixed, cheaperMonths)
	}
}
