package retail_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/state"
)

const halfOff = " bag@100 coat@100 promo@-100"

// creditOff lets the lines of a receipt be forgotten soon after its return period.
const creditOff = "credit credit.enabled=false"

// tellSteps begins at the released level if one of the steps is "upgrade".
func tellSteps(t *testing.T, isOrder bool, steps string) *moneyShop {
	level := uint64(feature.Newest)
	if strings.Contains(steps, "upgrade") {
		level = feature.SpreadDiscounts - 1
	}
	s := openMoneyShop(t, level, 1, isOrder)
	for step := range strings.SplitSeq(steps, "; ") {
		if step != "upgrade" {
			s.tellStep(step)
		} else if err := s.Raise(feature.Newest); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func TestDiscountComesBackOnce(t *testing.T) {
	for steps, returned := range map[string]state.Decimal{
		"return bag":                                  50,
		"return bag promo":                            0,
		"return promo; return bag":                    0,
		"return bag; return promo":                    0,
		"return bag; return coat promo":               100,
		"return bag; return coat; return promo":       100,
		"return bag promo; return coat promo":         100,
		"return bag promo@-20":                        80,
		"return bag promo@-20; return coat":           100,
		"return promo@-50; return bag":                50,
		"return bag; return promo@-50":                50,
		"return bag; return coat promo@-50":           100,
		"return bag promo@-50; return coat promo@-50": 100,
		"return bag@50; return coat":                  100,
		"return bag@30; return coat":                  80,
		"return bag@70; return coat@100 promo":        70,
		"return bag coat promo@-110":                  90,
		"upgrade; return bag":                         50,
		"return bag; upgrade; return coat":            100,
		"return bag@50; upgrade; return coat":         100,
		"return bag; upgrade; return coat promo":      100,
	} {
		for _, isOrder := range []bool{true, false} {
			tellSteps(t, isOrder, "buy"+halfOff+"; "+steps).wantSums(steps, expectSums(100*state.One, returned*state.One))
		}
	}
}

func TestReturnFindsTheSameLinesInOrdersAndReceipts(t *testing.T) {
	const twoPromos = "buy bag@100 coat@100 promo@-10 promo@-30; "
	for steps, want := range map[string]struct{ sold, returned state.Decimal }{
		"buy coat@100 coat@-30 bag@50; return bag coat":                   {120, 120},
		"buy coat@-30 coat@100 bag@50; return coat":                       {120, 70},
		"buy coat@100 coat@-30 bag@50; return coat coat":                  {120, 70},
		"buy coat@-30 coat@100 bag@50; return coat coat":                  {120, 70},
		"buy bag*3@100; return bag@100 bag@60":                            {300, 160},
		"buy bag*3@100; return bag@60 bag":                                {300, 160},
		"buy bag*3@100 promo@-150; return bag bag@30":                     {150, 80},
		"buy bag@20 bag@10; return 2:bag":                                 {30, 10},
		"buy bag@20 bag@10; return 2:bag; return 2:bag":                   {30, 30},
		"buy set@90 set@30; return 2:set":                                 {120, 30},
		"buy bag@20 bag@10 coat@5; return bag@10; return bag@20":          {35, 30},
		"buy bag@20 bag@10 coat@10 promo@-4; return bag@9; return bag@18": {36, 27},
		twoPromos + "return bag 4:promo":                                  {160, 70},
		twoPromos + "return bag promo promo":                              {160, 60},
		"buy" + halfOff + "; return bag promo@-10 promo@-5":               {100, 85},
		"buy" + halfOff + "; return bag promo@20":                         {100, 80},

		// Lines of one SKU have different prices, and the return's numbers do not say which it means.
		"buy 8:bag@20 3:bag@10; return bag":                {30, 10},
		"buy 8:set@90 3:set@30; return set":                {120, 30},
		"buy 1:set@30 7:set@60 6:set@90; return 2:pot*2":   {180, 40},
		"buy set@90 cup@50; return 5:cup":                  {140, 50},
		"buy set@90 cup@50 set@30; return set*2":           {170, 120},
		"buy cup@50 set@90 set@30; return set; return set": {170, 120},
		"buy bag@5 fee@40 fee@-6 fee@20; return fee*2":     {59, 54},
		"buy bag@40 bag@-6 bag@20; return 2:bag 4:bag":     {54, 54},

		// A return may deduct what its purchase has no line for.
		"buy bag@100 coat@50; return bag restock@-5":               {150, 95},
		"buy bag@100 coat@50; return restock@-5 bag; return coat":  {150, 145},
		"buy bag@100 coat@50; return bag@100 restock@-5 wrap*2@-1": {150, 93},
		"buy bag*2@100; return bag bag@-5; return bag":             {200, 195},
		"buy set@90; return set restock@-5":                        {90, 85},
		"buy" + halfOff + "; return voucher@-50; return bag":       {100, 50},
		"buy" + halfOff + "; return bag coat promo restock@-5":     {100, 95},
	} {
		for _, isOrder := range []bool{true, false} {
			tellSteps(t, isOrder, steps).wantSums(steps, expectSums(want.sold*state.One, want.returned*state.One))
		}
	}
}

func TestReturnWithADeductionMovesItsGoodsOnce(t *testing.T) {
	for _, isOrder := range []bool{true, false} {
		s := tellSteps(t, isOrder, "buy bag*3@100; kiosk bag restock@-5")
		s.documents-- // another system reports the same return
		s.tellStep("kiosk 7:bag 8:restock@-5")
		s.wantOnHand("bag", "kiosk", 1)
		s.wantOnHand("restock", "kiosk", 0)
		s.wantSums("a repeat", moneySums{"returned": 95 * state.One, "credit of sales": 205 * state.One})
	}
}

func TestReturnLeavesTheSalesOfAnEarlierRelease(t *testing.T) {
	const steps = "place" + halfOff + "; cancel bag; ship; upgrade; return coat"
	tellSteps(t, true, steps).wantSums(steps, moneySums{"sales": 0, "sold": 50 * state.One, "returned": 50 * state.One})
}

func TestDiscountFollowsTheGoodsOfAnOrder(t *testing.T) {
	const place, short = "place" + halfOff + "; ", "place rare@100 coat@100 promo@-100; "
	for steps, want := range map[string]struct{ sold, returned state.Decimal }{
		place + "cancel bag; ship":                                               {50, 0},
		place + "cancel bag; ship; return coat":                                  {50, 50},
		place + "cancel bag; ship; return coat promo":                            {50, 50},
		place + "cancel bag@50; ship":                                            {50, 0},
		place + "cancel bag@90; ship; return coat":                               {10, 10},
		place + "cancel bag promo@-100; ship; return coat":                       {100, 100},
		place + "cancel bag promo@-20; ship; return coat":                        {20, 20},
		place + "cancel bag; cancel promo@-100; ship":                            {100, 0},
		place + "cancel bag coat":                                                {0, 0},
		place + "cancel bag; cancel":                                             {0, 0},
		place + "cancel bag; ship bag coat":                                      {100, 0},
		place + "cancel bag@50; cancel; edit" + halfOff + "; ship":               {100, 0},
		place + "cancel bag; edit coat@100 promo@-50; ship":                      {50, 0},
		place + "ship bag; cancel":                                               {50, 0},
		place + "ship bag; return bag; ship coat":                                {100, 50},
		place + "ship; void; cancel bag; ship":                                   {50, 0},
		place + "ship; edit" + halfOff + " pot@200; ship; return bag":            {300, 75},
		place + "edit bag@100 coat@100; ship; return bag":                        {200, 100},
		place + "ship bag; upgrade; ship coat; return bag":                       {100, 50},
		place + "cancel bag; upgrade; ship":                                      {50, 0},
		place + "ship; return bag promo; upgrade; return coat":                   {100, 100},
		short + "ship; return coat":                                              {50, 50},
		short + "edit coat@100 promo@-30; ship":                                  {70, 0},
		"place rare@100 promo@-10":                                               {0, 0},
		"place bag@100 bag@-10 coat@100 coat@-40; cancel bag; ship; return coat": {60, 60},
	} {
		sums := expectSums(want.sold*state.One, want.returned*state.One)
		if strings.Contains(steps, "rare") { // goods that have failed count as wanted, which is worth as much as this
			sums["spent"] += 60 * state.One
		}
		got := tellSteps(t, true, steps).wantSums(steps, sums)
		// With or without a discount, units stay in the totals as cancelled if they ship, and as failed if they are removed.
		countsTwice := strings.Contains(steps, "cancel bag; ship bag") || strings.HasPrefix(steps, short+"edit")
		if open := got["ordered"] - got["cancelled"] - got["failed"] - got["sold"]; open != 0 && !countsTwice {
			t.Errorf("%s: the totals leave %s open; want 0 in %v", steps, open, got)
		}
	}
	tellSteps(t, true, place+"ship bag").wantSums("one of two parcels", moneySums{"sold": 50 * state.One, "sales of bag": 50 * state.One, "credit of sales": 100 * state.One})
}

func TestImportedOrderSpreadsItsDiscount(t *testing.T) {
	pot := []event.Line{{Line: 1, SKU: "pot", Quantity: 1}}
	placed := &event.OrderPlaced{Order: "P", Channel: "own_store", Currency: "CNY", Lines: pricePots(100, -150)}
	placed.Lines[0].Quantity = 3
	importRows := func(rows ...event.OrderImported) *moneyShop {
		s := openMoneyShop(t, feature.Newest, 3, true)
		for _, row := range rows {
			row.Order = "P"
			if _, err := s.Rig.Tell("order.imported", &row, operatortest.Envelope{Source: operators.ImportSource}); err != nil {
				t.Fatal(err)
			}
			s.tellDirective("clock +1s")
		}
		return s
	}
	past := importRows(event.OrderImported{Placed: placed},
		event.OrderImported{Cancelled: &event.OrderCancelled{Order: "P", Lines: pot}},
		event.OrderImported{Shipped: &event.OrderShipped{Order: "P", Location: "S1"}},
		event.OrderImported{Returned: &event.ReturnReceived{Order: "P", Document: "R", Location: "S1", Lines: pot}})
	past.tellStep("return pot")
	past.wantSums("a past order", moneySums{"cancelled": 50 * state.One, "sold": 100 * state.One, "sales": 100 * state.One, "returned": 100 * state.One})

	half := event.OpenLine{Shipped: []event.Part{{Location: "S1", Quantity: 1}}, Reserved: []event.Part{{Location: "S1", Quantity: 2}}}
	open := importRows(event.OrderImported{Placed: placed, Open: []event.OpenLine{half, {}}})
	open.tellStep("ship")
	open.wantSums("the rest of an open order", moneySums{"sold": 100 * state.One, "sales": 150 * state.One}) // reports also have what left before the import
}

func TestRefundAtATillTakesBackCredit(t *testing.T) {
	for steps, left := range map[string]state.Decimal{
		"buy coat@200; till coat*-1@200":                             0,
		"buy coat@200 promo@-40; till coat*-1@200 promo*-1@-40":      0,
		"buy coat@200; till coat*-1@200 bag@80":                      80,
		"till coat@200; buy coat*-1@200 bag@280; return bag":         0,
		"till coat@200; buy coat*-1@200 bag@200; return bag":         0,
		"buy coat@200; upgrade; till coat*-1@200":                    0,
		"till coat@200; buy coat*-1@200 bag@80; upgrade; return bag": 200, // that exchange was booked with 0, and stays so
	} {
		tellSteps(t, false, steps).wantSums(steps, moneySums{"credit of sales": left * state.One, "credit of staff:G1": left * state.One * 3 / 4})
	}
}

func (s *moneyShop) wantOnHand(sku, location string, want int64) {
	s.t.Helper()
	var got int64
	if stock, _ := s.ask("inventory", "stock", sku, new(inventory.StockQuestion)).(*inventory.StockAnswer); stock != nil {
		for _, p := range stock.Places {
			if p.Location == location {
				got += p.OnHand
			}
		}
	}
	if got != want {
		s.t.Errorf("%s at %s = %d; want %d", sku, location, got, want)
	}
}

func (s *moneyShop) wantAlerts(published string, late, notTaken int) {
	s.t.Helper()
	if strings.Count(published, event.AlertReturnLate) != late || strings.Count(published, event.AlertReturnsNotTaken) != notTaken {
		s.t.Errorf("published %s; want %d late returns and %d that are not taken", published, late, notTaken)
	}
}

func (s *moneyShop) passDays(days int) {
	for range days {
		s.tellDirective("clock +1d")
	}
}

func TestReturnThatBreaksARuleIsBooked(t *testing.T) {
	for _, isOrder := range []bool{true, false} {
		for _, upgrade := range []string{"", "; upgrade"} {
			s := tellSteps(t, isOrder, "buy bag@100 coat*3@100 promo@-200"+upgrade)
			s.passDays(15)
			s.wantAlerts(s.tellStep("return bag coat"), 1, 0)
			s.passDays(17)
			s.wantAlerts(s.tellStep("kiosk coat"), 1, 1)
			s.wantSums("late returns", moneySums{"returned": 150 * state.One, "credit of sales": 50 * state.One})
			if newest := s.readAnn().Last; upgrade == "" && newest < s.Now()-state.Day {
				t.Errorf("Ann's last act is of %s; want her late return", newest)
			}
			s.tellDirective(creditOff)
			s.passDays(20) // the receipt is forgotten
			s.wantAlerts(s.tellStep("kiosk coat"), 1, 1)
			s.wantAlerts(s.tellDirective("return document=X location=kiosk line=1 sku=coat quantity=1"), 0, 1)
			s.wantAlerts(s.tellDirective("sell receipt=X location=kiosk line=1 sku=coat quantity=-1 unit_price=1"), 0, 1)
			s.wantOnHand("coat", "kiosk", 4)
		}
	}
}

func TestCreditNoteWithoutTheLinesOfItsReceipt(t *testing.T) {
	s := tellSteps(t, false, "return hat@-100 promo@10")
	s.wantSums("an unknown receipt", moneySums{"returned": 90 * state.One})
	s.wantRefusal("return promo@-10", till.CodeReceiptUnknown)
	s.wantOnHand("hat", "S1", 1)
	s.wantOnHand("promo", "S1", 0)

	s = tellSteps(t, false, "buy bag@100")
	s.tellDirective(creditOff)
	s.passDays(29) // only the time of the receipt is left
	s.tellStep("return hat@-100")
	s.wantOnHand("hat", "S1", 1)
}

func TestLargestDiscountedPurchaseComesBackLate(t *testing.T) {
	lines := []event.Line{{Line: event.MaxLines, SKU: "promo", Quantity: 1, UnitPrice: -state.One}}
	var back []event.Line
	for i := range int64(event.MaxLines - 1) {
		l := event.Line{Line: i + 1, SKU: "bag", Quantity: 1}
		back = append(back, l)
		l.UnitPrice = state.One
		lines = append(lines, l)
	}
	s := openMoneyShop(t, feature.Newest, 1, true)
	tell := func(eventType string, e state.Visitable, after state.Time) {
		_, err := s.Rig.Tell(eventType, e, operatortest.Envelope{})
		_, stepErr := s.Step(after)
		if err != nil || stepErr != nil {
			t.Fatal(eventType, err, stepErr)
		}
	}
	tell("order.placed", &event.OrderPlaced{Order: "P", Channel: "own_store", Currency: "CNY", Customer: ada, Lines: lines}, state.Second)
	tell("order.shipped", &event.OrderShipped{Order: "P"}, 15*state.Day)
	tell("return.received", &event.ReturnReceived{Order: "P", Document: "R", Location: "kiosk", Lines: back}, state.Second)
	s.wantSums(fmt.Sprint(len(lines), " lines"), moneySums{"returned": (event.MaxLines - 2) * state.One, "credit of sales": 0})
	s.wantOnHand("bag", "kiosk", event.MaxLines-1)
}
