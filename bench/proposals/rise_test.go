package main

import (
	"math"
	"testing"
	"time"

	"anabranch.dev/bench/replay"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/tier"
)

func TestOrdersRiseByHalf(t *testing.T) {
	var demand []replay.Demand
	for at := october.AddDate(0, 0, -28); at.Before(october.AddDate(0, 0, 42)); at = at.Add(5 * time.Minute) {
		demand = append(demand, replay.Demand{Time: at, SKU: "1"}, replay.Demand{Time: at, SKU: "2"})
	}
	for _, method := range []string{riseByThinning, riseByRepeating} {
		reshaped := rise{method: method, seed: 1}.reshapeDemand(demand, october)
		countTwoWeeks := func(day int) float64 {
			return float64(len(selectPeriod(reshaped, october.AddDate(0, 0, day), october.AddDate(0, 0, day+14))))
		}
		for day, want := range map[int]float64{0: 1.25, 28: 1.5} {
			if got := countTwoWeeks(day) / countTwoWeeks(-28); math.Abs(got-want) > 0.05 {
				t.Errorf("%s: rise in the two weeks from day %d = %.2f; want %.2f", method, day, got, want)
			}
		}
		balance := map[time.Time]int{}
		for _, d := range reshaped {
			balance[d.Time] += map[string]int{"1": 1, "2": -1}[d.SKU]
		}
		for at, difference := range balance {
			if difference != 0 {
				t.Fatalf("%s: the order of %v was split", method, at)
			}
		}
	}
}

func TestForecastsHoldWhenDemandRises(t *testing.T) {
	tier.Require(t, tier.Full) // fits and simulates seven months twice
	demand, err := replay.ReadUCIDemand(dataset.Path(t, "uci-online-retail"))
	if err != nil {
		t.Fatal(err)
	}
	for _, method := range []string{riseByThinning, riseByRepeating} {
		for start := firstMonth; !start.After(october); start = start.AddDate(0, 1, 0) {
			t.Run(method+"/"+start.Format("2006-01"), func(t *testing.T) {
				rising := rise{method: method, seed: 1}.reshapeDemand(demand, start)
				costs, err := judgeMonth(rising, start, reorderPoint, builtInProposals)
				if err != nil {
					t.Fatal(err)
				}
				if costs[1] > costs[0] {
					t.Errorf("proposals cost £%.0f; want at most the reorder point's £%.0f", costs[1], costs[0])
				}
			})
		}
	}
}
