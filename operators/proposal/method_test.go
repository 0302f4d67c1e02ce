package proposal_test

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// tradeWeeks sells single units at A so many times a week, and at each of three other places once a week.
func (s *shop) tradeWeeks(weeks, weekly int) {
	for range weeks {
		s.sellEvenly("A", weekly, 7*state.Day/state.Time(weekly))
		for _, location := range []string{"B", "C", "D"} {
			s.sellUnits(location, 1)
		}
	}
}

// A place that sells one unit a day needs 21 units, and a margin. The legacy values must never change.
func TestRefillAtEachLevel(t *testing.T) {
	plan := buildPlan(t)
	serve := func(level state.Decimal) func(*shop) {
		return func(s *shop) {
			s.changePolicy(func(p *event.ProposalsPolicy) { p.ServiceLevel = level })
			s.sellEvenly("A", 28, state.Day)
		}
	}
	// B sells packs of 24, and A has sold only single units before an order of so many units.
	order := func(units int64) func(*shop) {
		return func(s *shop) {
			s.receiveUnits("B", 10_000)
			for range 28 {
				s.sellUnits("B", 24)
				s.sellEvenly("A", 1, state.Day)
			}
			s.sellUnits("A", units)
		}
	}
	for _, c := range []struct {
		name         string
		trade        func(*shop)
		legacy, want int
	}{
		{"steady seller", serve(0), 26, 26},
		{"service level 0.5", serve(state.One / 2), 22, 22},
		{"service level 0.99", serve(state.One * 99 / 100), 29, 29},
		{"one unit a day among slow peers", func(s *shop) {
			for _, location := range []string{"B", "C", "D"} {
				s.receiveUnits(location, 100)
			}
			s.tradeWeeks(8, 7)
		}, 22, 25},
		{"order of one pack", order(24), 60, 87},
		{"huge order", order(9000), 60, 95},
		{"rise of the shop that the SKU has not shown", func(s *shop) {
			s.stockOthers("A")
			s.passTime(12 * state.Hour)
			s.tradeOthers(36, 4, "A")
			s.tradeOthers(20, 8, "A")
		}, 15, 14},
	} {
		for level, want := range map[uint64]int{feature.RisingDemand - 1: c.legacy, feature.RisingDemand: c.want} {
			t.Run(fmt.Sprint(c.name, " at level ", level), func(t *testing.T) {
				s := openShop(t, plan, level)
				// Without transfers, A's refill is bought.
				s.changePolicy(func(p *event.ProposalsPolicy) { p.MinTransfer = event.MaxQuantity })
				s.receiveUnits("A", 10_000)
				c.trade(s)
				if got := s.measureRefill("A"); got != want {
					t.Errorf("refill = %d; want %d", got, want)
				}
			})
		}
	}
}

// H sells every ten days, which is one demand less than the evidence that a slow place needs.
func TestSoldOutPlaceNeedsLessEvidence(t *testing.T) {
	plan := buildPlan(t)
	for _, c := range []struct {
		level   uint64
		left    int64
		refills int
	}{{feature.RisingDemand, 0, 1}, {feature.RisingDemand, 1, 0}, {feature.RisingDemand - 1, 0, 0}} {
		s := openShop(t, plan, c.level)
		s.receiveUnits("A", 100)
		s.sellEvenly("A", 9, 10*state.Day)
		s.sendEvent("stock.counted", &event.StockCounted{SKU: "H", Location: "A", Quantity: c.left})
		s.passTime(2 * state.Hour)
		s.expectAlerts("kind=replenish sku=H", c.refills)
	}
}

// B sells one unit a day, and has 500 left. A runs out some time after B has had an order of 1,000.
func TestDonorKeepsStockAfterLargeOrder(t *testing.T) {
	plan := buildPlan(t)
	for _, c := range []struct {
		level           uint64
		days, transfers int
	}{{feature.RisingDemand, 7, 0}, {feature.RisingDemand, 70, 1}, {feature.RisingDemand - 1, 7, 1}} {
		s := openShop(t, plan, c.level)
		trade := func(days int) {
			for range days {
				s.sellUnits("B", 1)
				s.sellEvenly("A", 1, state.Day)
			}
		}
		s.receiveUnits("A", 200)
		s.receiveUnits("B", int64(1528+c.days))
		trade(28)
		s.sellUnits("B", 1000)
		trade(c.days)
		s.sendEvent("stock.counted", &event.StockCounted{SKU: "H", Location: "A"})
		s.passTime(2 * state.Hour)
		s.expectAlerts("transfer.suggested", c.transfers)
		s.expectAlerts("kind=replenish sku=H", 1-c.transfers)
	}
}

// A refill of another SKU is proposed before A, which is much busier than its peers, runs out of H.
func TestForecastIsCautiousWhileRefillsAreIgnored(t *testing.T) {
	plan, refills := buildPlan(t), map[bool]int{}
	for _, isFollowed := range []bool{false, true} {
		s := openShop(t, plan, feature.RisingDemand)
		// Without transfers, A's refill is bought.
		s.changePolicy(func(p *event.ProposalsPolicy) { p.MinTransfer = event.MaxQuantity })
		for _, location := range []string{"A", "B", "C", "D"} {
			s.receiveUnits(location, 100)
		}
		s.tradeWeeks(5, 7)
		s.sku = "G"
		s.receiveUnits("A", 11)
		s.sellEvenly("A", 10, state.Hour)
		s.passTime(state.Day)
		if isFollowed {
			s.receiveUnits("A", 1000)
		}
		s.sku = "H"
		s.tradeWeeks(4, 7)
		refills[isFollowed] = s.measureRefill("A")
	}
	if refills[false] >= refills[true] {
		t.Errorf("refill = %d if refills are ignored; want less than the %d otherwise", refills[false], refills[true])
	}
}
