package retail_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// wantNetByBrand compares the net sales of each brand. A brand that is not listed must have none.
func (s *moneyShop) wantNetByBrand(after string, want map[string]state.Decimal) {
	s.t.Helper()
	sums := s.readSums()
	for _, brand := range []string{"", "bag", "coat", "tea", "set", "fee"} {
		if net := sums["sales of "+brand] - sums["returns of "+brand]; net != want[brand]*state.One {
			s.t.Errorf("%s (order: %t): net sales of brand %q = %s; want %d", after, s.isOrder, brand, net, want[brand])
		}
	}
}

func TestReversedDiscountIsBookedOnTheGoodsThatHadIt(t *testing.T) {
	const two, three = "buy bag@100 coat@50 promo@-30; ", "buy bag@100 coat@100 cup@100 promo@-150; "
	type net = map[string]state.Decimal
	for _, c := range []struct {
		steps, refunds string
		net            net
	}{
		{two + "return bag@100; return coat promo@-30", "100.00 20.00", nil},
		{two + "return bag@100 coat@50; return promo@-30", "150.00 -30.00", nil},
		{two + "return bag@100; return coat", "100.00 20.00", nil},
		{two + "return bag@100 coat", "120.00", nil},
		{two + "return bag@100; return promo@-20", "100.00 -20.00", net{"coat": 40}},
		{two + "return bag@100; return coat promo@-10", "100.00 40.00", net{"bag": -20}},
		{two + "return promo@-15; return bag@80; return coat", "-15.00 80.00 50.00", net{"bag": 5}},
		{two + "return promo@-30; return bag@80", "-30.00 80.00", net{"bag": 20, "coat": 50}},
		{three + "return promo@-60; return bag", "-60.00 100.00", net{"coat": 55, "set": 55}},
		{three + "return promo@-60; return bag; return coat; return cup", "-60.00 100.00 60.00 50.00", nil},
		{three + "return promo@-30; return bag@100; return coat; return cup", "-30.00 100.00 50.00 30.00", nil},
	} {
		for _, isOrder := range []bool{true, false} {
			s := openMoneyShop(t, feature.Newest, 1, isOrder)
			s.wantRefunds(c.steps, c.refunds)
			s.wantNetByBrand(c.steps, c.net)
			if c.net == nil {
				s.wantNet(c.steps, 0)
			}
		}
	}
}

func TestReversedDiscountLeavesCancelledGoods(t *testing.T) {
	const steps = "place bag@100 coat@100 cup@100 promo@-150; ship bag; return promo@-60; return bag; cancel"
	s := tellSteps(t, true, steps)
	s.wantNetByBrand(steps, nil)
	s.wantNet(steps, 0)
}

// Each return states the list price or none, and the last one names the discounts that are left.
func TestReturnsInAnySequenceLeaveNoSalesInAnyBrand(t *testing.T) {
	for seed := range uint64(40) {
		random := rand.New(rand.NewPCG(seed, 0))
		units := []string{"bag@44.01", "bag@44.01", "coat@19.99", "set@10", "tea*500@7", "fee@3"}
		if seed%2 == 0 {
			units = append(units, fmt.Sprintf("promo@-%d.07", 1+random.IntN(20)))
		}
		random.Shuffle(len(units), func(i, j int) { units[i], units[j] = units[j], units[i] })
		steps := "buy bag*2@44.01 coat@19.99 set@10 tea*500@7 fee@3 coat@-2 promo@-31"
		for _, unit := range units {
			if random.IntN(2) == 0 && !strings.HasPrefix(unit, "promo") {
				unit, _, _ = strings.Cut(unit, "@")
			}
			steps += "; return " + unit
		}
		steps += "; return promo@-33"
		for _, isOrder := range []bool{true, false} {
			s := tellSteps(t, isOrder, steps)
			s.wantNetByBrand(steps, nil)
			s.wantNet(steps, 0)
		}
	}
}

func TestSubstitutesCostAsMuchAsTheReplacedGoods(t *testing.T) {
	for _, c := range []struct {
		level                  uint64
		currency, ordered, sku string
		quantity               int
		sold, returns, refunds string
	}{
		{level: feature.Newest, currency: "CNY", ordered: "bag@10", sku: "cup", quantity: 3, sold: "10.00",
			returns: "return cup; return cup; return cup", refunds: "3.33 3.33 3.34"},
		{level: feature.Newest, currency: "JPY", ordered: "bag@1000", sku: "cup", quantity: 3, sold: "1000.00",
			returns: "return cup; return cup*2", refunds: "333.00 667.00"},
		{level: feature.Newest, currency: "CNY", ordered: "bag@0.02", sku: "cup", quantity: 3, sold: "0.02",
			returns: "return cup*3", refunds: "0.02"},
		{level: feature.Newest, currency: "CNY", ordered: "bag@10.005", sku: "cup", quantity: 1, sold: "10.005",
			returns: "return cup", refunds: "10.005"},
		{level: feature.Newest, currency: "CNY", ordered: "bag@10 promo@-1", sku: "cup", quantity: 3, sold: "9.00",
			returns: "return cup*3", refunds: "9.00"},
		{level: feature.Newest, currency: "CNY", ordered: "bag@10", sku: "tea", quantity: 333, sold: "10.00",
			returns: "return tea*333", refunds: "10.00"},
		{level: feature.Newest, currency: "CNY", ordered: "bag@10", sku: "tea", quantity: 7000, sold: "10.00",
			returns: "return tea*7000", refunds: "10.00"},
		{level: feature.MinorUnits - 1, currency: "CNY", ordered: "bag@10", sku: "cup", quantity: 3, sold: "9.999999",
			returns: "return cup", refunds: "3.333333"},
	} {
		s := openMoneyShop(t, c.level, 1, true)
		s.currency = c.currency
		s.tellStep("place " + c.ordered)
		s.shipSubstitute(c.sku, c.quantity)
		if sums := s.readSums(); sums["sold"].String() != c.sold || sums["sales"] != sums["sold"] {
			t.Errorf("%+v: the total has %s and the reports have %s", c, sums["sold"], sums["sales"])
		}
		s.wantOnHand(c.sku, "S1", int64(100_000-c.quantity))
		s.wantRefunds(c.returns, c.refunds)
	}
}

func TestVoidTakesBackBothLinesOfASubstitute(t *testing.T) {
	s := tellSteps(t, true, "place bag@10")
	s.shipSubstitute("cup", 3)
	s.tellStep("void cup*3")
	s.wantOnHand("cup", "S1", 100_000)
	s.wantNetByBrand("the void", nil)
	s.tellStep("ship")
	s.wantNet("the ordered bag", 10*state.One)
}

// shipSubstitute replaces one bag.
func (s *moneyShop) shipSubstitute(sku string, quantity int) {
	s.t.Helper()
	decimals := map[string]int{"tea": 3}[sku]
	s.tellDirective("%s substitutes.sku=%s substitutes.quantity=%d substitutes.decimals=%d "+
		"substitutes.replaces=bag substitutes.replaces_quantity=1", s.expandStep("ship"), sku, quantity, decimals)
	s.tellDirective("clock +1s")
}
