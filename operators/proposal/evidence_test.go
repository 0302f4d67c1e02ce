package proposal_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

func (s *shop) sellEvenly(location string, sales int, pause state.Time) {
	for range sales {
		s.passTime(pause)
		s.sellUnits(location, 1)
	}
}

var replenished = regexp.MustCompile(`kind=replenish sku=H .*?quantity=(\d+)`)

// measureRefill empties a place, and returns how many units are then proposed.
func (s *shop) measureRefill(location string) int {
	s.t.Helper()
	s.sendEvent("stock.counted", &event.StockCounted{SKU: "H", Location: location})
	s.passTime(2 * state.Hour)
	found := replenished.FindStringSubmatch(fmt.Sprint(s.alerts))
	if found == nil {
		s.t.Fatalf("alerts = %q; want one to replenish", s.alerts)
	}
	units, err := strconv.Atoi(found[1])
	if err != nil {
		s.t.Fatal(err)
	}
	return units
}

func TestFewSalesProposeNothing(t *testing.T) {
	plan := buildPlan(t)
	for _, sales := range []int64{1, 3, 7} {
		for _, units := range []int64{1, 80} {
			for _, campaign := range []state.Time{0, state.Hour, 8 * state.Hour} {
				for _, age := range []state.Time{0, 10 * state.Day} {
					s := openShop(t, plan, feature.DemandPosterior)
					s.receiveUnits("A", sales*units+1)
					s.receiveUnits("B", 50)
					if s.passTime(age); campaign > 0 {
						s.sendEvent("campaign", &event.Campaign{Campaign: "K", Until: s.rig.Now() + campaign})
					}
					for range sales {
						s.sellUnits("A", units)
						s.passTime(state.Minute)
					}
					if s.passTime(7 * state.Day); len(s.alerts) > 0 {
						t.Errorf("%d sales of %d after %d days, campaign of %d hours: %q; want nothing", sales, units, age/state.Day, campaign/state.Hour, s.alerts)
					}
				}
			}
		}
	}
}

func listLines(skus ...string) (lines []event.Line) {
	for i, sku := range skus {
		lines = append(lines, event.Line{Line: int64(i + 1), SKU: sku, Quantity: 1, UnitPrice: state.One})
	}
	return lines
}

func (s *shop) sellLines(at state.Time, lines []event.Line) {
	s.receipts++
	sale := &event.SaleCompleted{Receipt: fmt.Sprint(s.receipts), Channel: "own_store", Location: "A", Currency: "EUR", Lines: lines}
	if _, err := s.rig.Tell("sale.completed", sale, operatortest.Envelope{Time: at}); err != nil {
		s.t.Fatal(err)
	}
}

// Eight units sell out in a category that sells fast. Only separate buyers are evidence.
func TestDocumentIsOneDemand(t *testing.T) {
	plan, eight := buildPlan(t), listLines(slices.Repeat([]string{"H"}, 8)...)
	for _, c := range []struct {
		name    string
		sell    func(*shop)
		refills int
	}{
		{"receipt", func(s *shop) { s.sellLines(0, eight) }, 0},
		{"late receipt", func(s *shop) { s.sellLines(s.rig.Now()-state.Hour, eight) }, 0},
		{"mixed receipt", func(s *shop) { s.sellLines(0, listLines(slices.Repeat([]string{"G", "H"}, 8)...)) }, 0},
		{"order", func(s *shop) {
			s.sendEvent("order.placed", &event.OrderPlaced{Order: "O", Channel: "own_online", Currency: "EUR", Lines: eight})
		}, 0},
		{"eight receipts of one time", func(s *shop) {
			at := s.rig.Now()
			for range 8 {
				s.sellLines(at, listLines("G", "H"))
			}
		}, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := openShop(t, plan, feature.DemandPosterior)
			s.sku = "G"
			s.sendEvent("product", &event.Product{SKU: "G", Category: "fast"})
			s.receiveUnits("A", 1000)
			s.sellEvenly("A", 96, 4*state.Hour)
			s.sku = "H"
			s.sendEvent("product", &event.Product{SKU: "H", Category: "fast"})
			s.receiveUnits("A", 8)
			s.passTime(state.Minute)
			c.sell(s)
			s.passTime(state.Day)
			s.expectAlerts("kind=replenish sku=H", c.refills)
		})
	}
}

func TestSteadySellerSellsOutEarlyInCampaign(t *testing.T) {
	s := openShop(t, buildPlan(t), feature.DemandPosterior)
	s.sendEvent("product", &event.Product{SKU: "H"})
	s.receiveUnits("A", 50)
	s.sellEvenly("A", 27, state.Day)
	s.sendEvent("campaign", &event.Campaign{Campaign: "K", From: s.rig.Now() + state.Hour, Until: s.rig.Now() + 21*state.Day})
	s.passTime(2 * state.Hour)
	s.sellUnits("A", 23)
	if got := s.measureRefill("A"); got < 27 || got > 30 {
		t.Errorf("refill = %d; want 27 to 30, as at the usual pace", got)
	}
}

// A place sells one unit a day, so a refill for 21 days is 21 units and what the spread adds.
func TestRefillOfSteadySeller(t *testing.T) {
	plan := buildPlan(t)
	serve := func(percent state.Decimal) func(*shop) {
		return func(s *shop) {
			s.changePolicy(func(p *event.ProposalsPolicy) { p.ServiceLevel = percent * state.One / 100 })
		}
	}
	for _, c := range []struct {
		name        string
		level       uint64
		then        func(*shop)
		least, most int
	}{
		{"service level 0.5", 6, serve(50), 21, 21},
		{"default service level", 6, serve(0), 28, 30},
		{"service level 0.99", 6, serve(99), 34, 36},
		{"one huge order", 6, func(s *shop) { s.sellUnits("A", 500) }, 31, 42},
		{"sales and policy of level 5", 5, func(s *shop) {
			serve(0)(s)
			if err := s.rig.Raise(6); err != nil {
				s.t.Fatal(err)
			}
		}, 28, 36},
	} {
		s := openShop(t, plan, c.level)
		s.receiveUnits("A", 1000)
		s.sellEvenly("A", 27, state.Day)
		c.then(s)
		if got := s.measureRefill("A"); got < c.least || got > c.most {
			t.Errorf("%s: refill = %d; want %d to %d", c.name, got, c.least, c.most)
		}
	}
}

// The same eight sales promise more in a category whose other products sell fast.
func TestCategoryGivesPrior(t *testing.T) {
	plan, refills := buildPlan(t), map[string]int{}
	for _, category := range []string{"slow", "unknown", "fast"} {
		s := openShop(t, plan, feature.DemandPosterior)
		s.changePolicy(func(p *event.ProposalsPolicy) { p.ServiceLevel = state.One / 2 })
		for sku, sales := range map[string]int{"slow": 4, "fast": 96} {
			s.sku = sku
			s.sendEvent("product", &event.Product{SKU: sku, Category: sku})
			s.receiveUnits("A", 1000)
			s.sellEvenly("A", sales, 16*state.Day/state.Time(sales))
		}
		s.sku = "H"
		s.sendEvent("product", &event.Product{SKU: "H", Category: category})
		s.receiveUnits("A", 1000)
		s.sellEvenly("A", 8, 18*state.Hour)
		refills[category] = s.measureRefill("A")
	}
	if refills["slow"] >= refills["unknown"] || refills["unknown"] >= refills["fast"] {
		t.Errorf("refills by category = %v; want slow < unknown < fast", refills)
	}
}
