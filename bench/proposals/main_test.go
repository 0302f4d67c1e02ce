package main

import (
	"testing"
	"time"

	"anabranch.dev/bench/replay"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
)

// The parameters are those that the command fits before October.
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
