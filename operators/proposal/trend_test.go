package proposal_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

var otherSKUs = []string{"1", "2", "3", "4", "5", "6", "7", "8"}

func (s *shop) stockOthers(location string) {
	for _, sku := range otherSKUs {
		s.sendEvent("stock.received", &event.StockReceived{SKU: sku, Location: location, Quantity: 100_000})
	}
}

// tradeOthers sells each of the other SKUs so many times a day at each location, and H at A every other day.
func (s *shop) tradeOthers(days, daily int, locations ...string) {
	for day := range days {
		for i := range daily * len(locations) {
			s.receipts++
			s.sendEvent("sale.completed", &event.SaleCompleted{Receipt: fmt.Sprint(s.receipts), Channel: "own_store",
				Location: locations[i/daily], Currency: "EUR", Lines: listLines(otherSKUs...)})
		}
		if day%2 == 0 {
			s.sellUnits("A", 1)
		}
		s.passTime(state.Day)
	}
}

// readOutlook empties A of H, and returns the forecast behind the refill.
func (s *shop) readOutlook() (outlook *event.Outlook) {
	s.rig.Emitted = func(r *operators.Record) {
		if alert, ok := r.Payload.Value.(*event.StockAlert); ok && alert.Kind == event.AlertReplenish {
			outlook = alert.Outlook
		}
	}
	s.sendEvent("stock.counted", &event.StockCounted{SKU: "H", Location: "A"})
	s.passTime(2 * state.Hour)
	if outlook == nil {
		s.t.Fatal("no refill was proposed")
	}
	return outlook
}

// H sells alike in all cases, so what changes its forecast is the rest of the shop.
func TestForecastFollowsShop(t *testing.T) {
	plan := buildPlan(t)
	double := func(s *shop) { s.tradeOthers(20, 8, "A") }
	for _, c := range []struct {
		name         string
		level        uint64
		groups       int
		then         func(*shop)
		shop, perDay [2]state.Decimal // from and to, in hundredths
	}{
		{"steady", feature.ShopTrend, 1, func(s *shop) { s.tradeOthers(20, 4, "A") }, [2]state.Decimal{97, 103}, [2]state.Decimal{46, 53}},
		{"rise", feature.ShopTrend, 1, double, [2]state.Decimal{125, 160}, [2]state.Decimal{56, 70}},
		{"rise in four groups", feature.ShopTrend, 4, double, [2]state.Decimal{125, 160}, [2]state.Decimal{56, 70}},
		{"rise below the level", feature.ShopTrend - 1, 1, double, [2]state.Decimal{0, 0}, [2]state.Decimal{46, 53}},
		{"fall", feature.ShopTrend, 1, func(s *shop) { s.tradeOthers(28, 1, "A") }, [2]state.Decimal{50, 80}, [2]state.Decimal{35, 45}},
		{"closed week", feature.ShopTrend, 1, func(s *shop) {
			s.passTime(7 * state.Day)
			s.tradeOthers(6, 4, "A")
		}, [2]state.Decimal{95, 103}, [2]state.Decimal{36, 50}},
		{"store that opens long after it was stocked", feature.ShopTrend, 1, func(s *shop) {
			s.stockOthers("B")
			s.tradeOthers(14, 4, "A")
			s.tradeOthers(24, 4, "A", "B")
		}, [2]state.Decimal{97, 105}, [2]state.Decimal{46, 53}},
		{"shorter window", feature.ShopTrend, 1, func(s *shop) {
			s.changePolicy(func(p *event.ProposalsPolicy) { p.PaceWindow = 14 * state.Day })
		}, [2]state.Decimal{97, 103}, [2]state.Decimal{44, 53}},
		{"rise with a rush that is cancelled", feature.ShopTrend, 1, func(s *shop) {
			s.tradeOthers(10, 8, "A")
			for n := range 500 {
				s.sendEvent("order.placed", &event.OrderPlaced{Order: fmt.Sprint(n), Channel: "own_online", Currency: "EUR", Lines: listLines(otherSKUs[0])})
			}
			s.tradeOthers(5, 8, "A")
			for n := range 500 {
				s.sendEvent("order.cancelled", &event.OrderCancelled{Order: fmt.Sprint(n)})
			}
			s.tradeOthers(5, 8, "A")
		}, [2]state.Decimal{105, 160}, [2]state.Decimal{54, 70}}, // less than the plain rise, since the rush has raised what was expected
		{"giant orders", feature.ShopTrend, 1, func(s *shop) {
			for range 3 {
				s.sellLines(0, []event.Line{{Line: 1, SKU: otherSKUs[0], Quantity: 20_000, UnitPrice: state.One}})
				s.tradeOthers(6, 4, "A")
			}
		}, [2]state.Decimal{97, 103}, [2]state.Decimal{46, 53}},
	} {
		t.Run(c.name, func(t *testing.T) {
			rig, err := operatortest.NewRigAt(c.level, c.groups, plan, 20_000*state.Day)
			if err != nil {
				t.Fatal(err)
			}
			s := watchShop(t, rig)
			s.receiveUnits("A", 1000)
			s.stockOthers("A")
			s.passTime(12 * state.Hour)
			s.tradeOthers(36, 4, "A")
			c.then(s)
			s.expectAlerts("code=", 0)
			o := s.readOutlook()
			isWithin := func(got state.Decimal, want [2]state.Decimal) bool {
				return 100*got >= want[0]*state.One && 100*got <= want[1]*state.One
			}
			if !isWithin(o.ShopTrend, c.shop) || !isWithin(o.PerDay, c.perDay) {
				t.Errorf("outlook = %s; want shop_trend in %d and per_day in %d hundredths", operatortest.Print(o), c.shop, c.perDay)
			}
		})
	}
}

// Most shelves of a chain sell seldom, and their rows are not written in between. Neither that nor
// goods that come back may pass for a trend, or A's forecast would be off for good.
func TestSteadyChainHasNoTrend(t *testing.T) {
	tier.Require(t, tier.CI) // reviews 2,000 stores for 200 days
	plan := buildPlan(t)
	for name, c := range map[string]struct{ stores, returnPercent int }{
		"slow shelves": {2000, 0},
		"returns":      {500, 40},
	} {
		t.Run(name, func(t *testing.T) {
			rig, err := operatortest.NewRigAt(feature.ShopTrend, 4, plan, 20_000*state.Day)
			if err != nil {
				t.Fatal(err)
			}
			s, random := watchShop(t, rig), rand.New(rand.NewPCG(1, 2))
			s.changePolicy(func(p *event.ProposalsPolicy) { p.MinTransfer = event.MaxQuantity }) // so that A's refill is bought
			s.receiveUnits("A", 10_000)
			for store := range c.stores {
				s.receiveUnits(fmt.Sprint(store), 50)
			}
			for range 200 {
				for range 35 {
					store := fmt.Sprint(random.IntN(c.stores))
					s.sellUnits(store, 1)
					if random.IntN(100) < c.returnPercent {
						s.sendEvent("return.received", &event.ReturnReceived{Document: fmt.Sprint(s.receipts), Location: store, Currency: "EUR", Lines: listLines("H")})
					}
				}
				s.sellEvenly("A", 4, 6*state.Hour)
			}
			s.expectAlerts("code=", 0)
			o := s.readOutlook()
			if o.Trend < state.One*9/10 || o.Trend > state.One*11/10 || o.ShopTrend < state.One*95/100 || o.ShopTrend > state.One*105/100 {
				t.Errorf("outlook = %s; want trend within a tenth of 1, and shop_trend within a twentieth", operatortest.Print(o))
			}
		})
	}
}

// A shop that cancels its unpaid orders each night is as steady as one that never took them.
func TestNightlyCancellationsAreNoTrend(t *testing.T) {
	s := openShop(t, buildPlan(t), feature.ShopTrend)
	s.receiveUnits("A", 100_000)
	for day := range 50 {
		for hour := range 23 {
			s.sendEvent("order.placed", &event.OrderPlaced{Order: fmt.Sprint(day, "-", hour), Channel: "own_online", Currency: "EUR", Lines: listLines("H")})
			s.sellUnits("A", 1)
			s.receiveUnits("A", 1) // which asks for a review
			s.passTime(state.Hour)
		}
		for hour := range 23 {
			s.sendEvent("order.cancelled", &event.OrderCancelled{Order: fmt.Sprint(day, "-", hour)})
		}
		s.passTime(state.Hour)
	}
	if o := s.readOutlook(); o.Trend < state.One*9/10 || o.Trend > state.One*11/10 {
		t.Errorf("outlook = %s; want trend within a tenth of 1", operatortest.Print(o))
	}
}

func TestRefillHasMarginForLeadTime(t *testing.T) {
	s := openShop(t, buildPlan(t), feature.ShopTrend)
	s.receiveUnits("A", 1000)
	s.sellEvenly("A", 28, state.Day)
	if got := s.measureRefill("A"); got < 25 || got > 26 {
		t.Errorf("refill at one unit a day = %d; want 21, and a margin of about 4", got)
	}
}

// H sells once a week, which is half of the evidence. Before it runs out, a refill of another SKU is proposed.
func TestSlowPlaceIsRefilledUnlessRefillsAreIgnored(t *testing.T) {
	plan := buildPlan(t)
	for delivered, refills := range map[int64]int{0: 0, 1000: 1} {
		s := openShop(t, plan, feature.ShopTrend)
		s.receiveUnits("A", 100)
		s.sellEvenly("A", 8, 7*state.Day)
		s.sku = "G"
		s.receiveUnits("A", 11)
		s.sellEvenly("A", 10, state.Hour)
		s.passTime(state.Day)
		s.expectAlerts("kind=replenish sku=G", 1)
		if delivered > 0 {
			s.receiveUnits("A", delivered)
		}
		s.sku = "H"
		s.sellEvenly("A", 4, 6*state.Day)
		s.sendEvent("stock.counted", &event.StockCounted{SKU: "H", Location: "A"})
		s.passTime(2 * state.Hour)
		s.expectAlerts("kind=replenish sku=H", refills)
	}
}
