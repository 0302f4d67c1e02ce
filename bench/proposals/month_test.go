package main

import (
	"testing"
	"time"

	"anabranch.dev/bench/replay"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// At 10 units a day the opening stock lasts 21 of 31 days, and either rule refills it in time.
func TestSimulateMonth(t *testing.T) {
	var demand []replay.Demand
	for day := -historyDays; day < 31; day++ {
		demand = append(demand, replay.Demand{Time: october.AddDate(0, 0, day).Add(12 * time.Hour), SKU: "1", Location: "A", Quantity: 10, Price: state.One})
	}
	p := &event.DefaultStockPolicy().Proposals
	p.ShortBelow, p.ServiceLevel = 2*state.One, state.One/2 // as the reorder point, which adds nothing for the spread
	for r, lost := range map[rule]int64{{}: 100, {reorderDays: 14, coverDays: 14, meanDays: 28}: 0, {proposals: p}: 0} {
		o, err := simulateMonth(demand, map[string]float64{"1": 1}, october, r)
		if err != nil || o.lost != lost || o.sold != 310-lost || o.bought > 340 {
			t.Errorf("simulateMonth(%+v) = %+v, %v; want %d of 310 lost, and at most two refills", r, o, err, lost)
		}
	}
}
