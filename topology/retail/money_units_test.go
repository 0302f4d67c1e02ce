package retail_test

import (
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// wantRefunds tells steps, and compares the refund of each return with the next of some amounts.
func (s *moneyShop) wantRefunds(steps, refunds string) {
	s.t.Helper()
	var got []string
	for step := range strings.SplitSeq(steps, "; ") {
		before := s.readSums()["returned"]
		if step != "upgrade" {
			s.tellStep(step)
		} else if err := s.Raise(feature.Newest); err != nil {
			s.t.Fatal(err)
		}
		if strings.HasPrefix(step, "return") {
			got = append(got, (s.readSums()["returned"] - before).String())
		}
	}
	if strings.Join(got, " ") != refunds {
		s.t.Errorf("%s in %s (order: %t): refunds = %v; want %s", steps, s.currency, s.isOrder, got, refunds)
	}
}

func TestRefundsAreWholeMinorUnits(t *testing.T) {
	const oneByOne = "; return bag; return bag; return bag"
	for _, c := range []struct{ currency, steps, refunds string }{
		{"CNY", "buy bag@19.99 coat@34.99 pot@12.49 promo@-10; return bag; return pot; return coat",
			"17.03 10.63 29.81"},
		{"CNY", "buy 3:pot@12.49 2:coat@34.99 1:bag@19.99 4:promo@-10; return 1:bag; return 3:pot", "17.03 10.63"},
		{"CNY", "buy bag*3@10 promo@-10" + oneByOne, "6.66 6.67 6.67"},
		{"JPY", "buy bag*3@1000 promo@-1000" + oneByOne, "666.00 667.00 667.00"},
		{"KWD", "buy bag*3@10 promo@-10" + oneByOne, "6.666 6.667 6.667"},
		{"CNY", "buy tea*2000@19.99 promo@-5; return tea*333; return tea*1667", "5.82 29.16"},

		{"JPY", "buy set@1000; return cup; return pot; return cup", "333.00 334.00 333.00"},
		{"KWD", "buy set@1; return cup; return pot; return cup", "0.333 0.334 0.333"},
		{"JPY", "buy set@1000; return set@500", "500.00"},
		{"CNY", "buy set*3@90; return set*2@10", "20.00"},
		{"CNY", "buy bag*3@20; return bag*2@10 bag@10.01", "30.01"},
		{"CNY", "buy bag*3@10 promo@-10; return bag bag@5", "11.66"},
	} {
		for _, isOrder := range []bool{true, false} {
			s := openMoneyShop(t, feature.Newest, 1, isOrder)
			s.currency = c.currency
			s.wantRefunds(c.steps, c.refunds)
		}
	}
}

func TestEditsKeepWholeMinorUnits(t *testing.T) {
	for steps, refunds := range map[string]string{
		"place bag*3@1000; edit bag*3@1000 promo@-1000; ship; return bag":                 "666.00",
		"place set@900; edit set@1000; ship; return cup; return pot":                      "333.00 334.00",
		"place bag*3@1000 promo@-1000; cancel bag promo@-1; ship; return bag; return bag": "500.00 501.00",
	} {
		s := openMoneyShop(t, feature.Newest, 1, true)
		s.currency = "JPY"
		s.wantRefunds(steps, refunds)
	}
}

func TestEarlierSalesAreRefundedAsBooked(t *testing.T) {
	const thirds = "6.666666 6.666667 6.666667"
	for _, isOrder := range []bool{true, false} {
		s := openMoneyShop(t, feature.MinorUnits-1, 1, isOrder)
		s.wantRefunds("buy bag*3@10 promo@-10; return bag; upgrade; return bag; return bag", thirds)
		s = openMoneyShop(t, feature.MinorUnits-1, 1, isOrder)
		s.currency = "JPY"
		s.wantRefunds("buy set@1000; upgrade; return cup; return pot", "333.33 333.34")
	}
	s := openMoneyShop(t, feature.MinorUnits-1, 1, true)
	s.wantRefunds("place bag*3@10 promo@-9; upgrade; edit bag*3@10 promo@-10; ship; "+
		"return bag; return bag; return bag", thirds)
	s = openMoneyShop(t, feature.MinorUnits-1, 1, true)
	s.wantRefunds("place bag*3@10; upgrade; edit bag*3@10 promo@-10; ship; return bag", "6.66")
}

func TestImportsAreRefundedInWholeMinorUnits(t *testing.T) {
	lines := pricePots(10, -10)
	lines[0].Quantity = 3
	for _, isOrder := range []bool{true, false} {
		s := openMoneyShop(t, feature.Newest, 1, isOrder)
		placed := &event.OrderPlaced{Order: "P", Channel: "own_store", Location: "S1", Currency: "CNY", Lines: lines}
		eventType, row := "order.imported", state.Visitable(&event.OrderImported{Order: "P", Placed: placed})
		if !isOrder {
			sold := &event.SaleCompleted{Receipt: "P", Channel: "own_store", Location: "S1", Currency: "CNY",
				Lines: append([]event.Line{{Line: 9, SKU: "bag", UnitPrice: state.One}}, lines...)}
			eventType, row = "sale.imported", &event.SaleImported{Sold: sold}
		}
		if _, err := s.Rig.Tell(eventType, row, operatortest.Envelope{Source: operators.ImportSource}); err != nil {
			t.Fatal(err)
		}
		s.tellDirective("clock +1s")
		s.wantRefunds("return pot; return pot*2", "6.66 13.34")
	}
}

func TestUndonePurchaseLeavesNoSalesInAnyBrand(t *testing.T) {
	const buy = "buy bag@19.99 coat*2@34.99 coat@-5 set@12.49 promo@-10; "
	for steps, hasOrder := range map[string]bool{
		"return bag coat*2 set": true,
		"return bag@19.99 coat*2@34.99 coat@-5 set@12.49 promo@-10":             true,
		"return bag@-19.99 coat*2@-34.99 coat@5 set@-12.49 promo@10":            true,
		"return bag coat@-5 promo@-10; return coat; return coat set":            true,
		"till bag@-19.99 coat*2@-34.99 coat@5 set@-12.49 promo@10":              false,
		"till bag*-1@19.99 coat*-2@34.99 coat*-1@-5 set*-1@12.49 promo*-1@-10":  false,
		"till bag*-1@-19.99 coat*-2@-34.99 coat*-1@5 set*-1@-12.49 promo*-1@10": false,
	} {
		for _, isOrder := range []bool{false, hasOrder} {
			s := tellSteps(t, isOrder, buy+steps)
			got := s.wantSums(steps, expectSums(87_460_000, 87_460_000))
			for _, brand := range []string{"", "bag", "coat", "set"} {
				if sold, returned := got["sales of "+brand], got["returns of "+brand]; sold != returned {
					t.Errorf("%s (order: %t): brand %q has sold %s and refunded %s",
						steps, isOrder, brand, sold, returned)
				}
			}
			for _, sku := range []string{"bag", "coat", "cup", "pot"} {
				s.wantOnHand(sku, "S1", 100_000)
			}
			s.wantOnHand("promo", "S1", 0)
		}
	}
}

func TestNegativePricesOnAReceipt(t *testing.T) {
	for lines, want := range map[string]struct{ net, coats, hats int64 }{
		"coat*2@-100":         {-200, 2, 0},
		"coat@-100 promo@10":  {-90, 1, 0},
		"coat@-100 hat@0":     {-100, 1, 1},
		"hat@-20":             {-20, 0, 1}, // it is stocked, but master data lacks it
		"bag@80 coat@-100":    {-20, 1, 0},
		"coat@-30":            {-30, 0, 0}, // a price adjustment
		"promo@-10":           {-10, 0, 0},
		"coat@100 coat@-130":  {-30, -1, 0},
		"coat@-100 coat@100":  {0, -1, 0},
		"bag@20 promo@-50":    {-30, 0, 0},
		"coat*2@100 hat*0@20": {200, -2, 0},
		"hat*0@20":            {0, 0, 0},
	} {
		s := openMoneyShop(t, feature.Newest, 3, false)
		s.tellDirective("product sku=coat brand=coat price=100 currency=CNY")
		s.tellDirective("count sku=hat location=S1 quantity=10")
		s.tellDirective("clock +1s")
		s.tellStep("buy " + lines)
		s.tellStep("buy " + lines) // a repeat
		if got := s.readSums(); got["sales"]-got["returns"] != state.Decimal(want.net)*state.One {
			t.Errorf("%s: sales = %s, returns = %s; want a difference of %d",
				lines, got["sales"], got["returns"], want.net)
		}
		s.wantOnHand("coat", "S1", 100_000+want.coats)
		s.wantOnHand("hat", "S1", 10+want.hats)
		s.wantOnHand("promo", "S1", 0)
	}
}

func TestCreditNoteAgainstAnOldUnknownReceipt(t *testing.T) {
	s := openMoneyShop(t, feature.Newest, 3, false)
	s.tellDirective("count sku=hat location=S1 quantity=10")
	s.passDays(9)
	s.tellStep("return hat@-100")
	s.wantSums("a credit note", moneySums{"returned": 100 * state.One})
	s.wantOnHand("hat", "S1", 11)
	s.tellStep("return promo@-10")
	s.wantSums("a credit note for a voucher", moneySums{"returned": 110 * state.One})
	s.wantOnHand("promo", "S1", 0)
}

func TestVoidReversesDiscountsWhoseSKUIsInMasterData(t *testing.T) {
	for _, steps := range []string{
		"buy coat@100 voucher@-10; till coat@-100 voucher@10",
		"buy tea*2000@50 tea@-10; till tea*2000@-50 tea@10",
	} {
		s := openMoneyShop(t, feature.Newest, 1, false)
		s.tellDirective("product sku=voucher without_stock")
		for step := range strings.SplitSeq(steps, "; ") {
			// The goods are weighed, whatever their sign. Their discount is not.
			directive := strings.ReplaceAll(s.expandStep(step), " decimals=3", "")
			s.tellDirective("%s", strings.ReplaceAll(directive, "quantity=2000", "quantity=2000 decimals=3"))
			s.tellDirective("clock +1s")
		}
		s.wantSums(steps, expectSums(90*state.One, 90*state.One))
		s.wantOnHand("coat", "S1", 100_000)
		s.wantOnHand("tea", "S1", 100_000)
	}
}
