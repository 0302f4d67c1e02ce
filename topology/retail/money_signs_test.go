package retail_test

import (
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

func (s *moneyShop) wantReturnedUnits(after string, want int64) {
	s.t.Helper()
	var got int64
	err := s.Rows("totals", s.currency, func(_ *state.Table, _ string, row state.Visitable) {
		if total, ok := row.(*statistics.Total); ok && total.Outcome == trade.OutcomeReturned {
			got += total.Units
		}
	})
	if err != nil || got != want {
		s.t.Errorf("%s: returned units = %d, %v; want %d", after, got, err, want)
	}
}

func TestSignsOfVoidsAndExchanges(t *testing.T) {
	// The coat is listed at 100 and the bag at 120. The pot has no price. Units are changes of the stock.
	for lines, want := range map[string]struct {
		net, coats, bags, returned int64
		isUnclear                  bool
	}{
		"coat@-100 bag@120":                  {20, 1, -1, 1, false},
		"bag@100 coat@-100":                  {0, 1, -1, 1, false},
		"coat@-100 coat@10 bag@120":          {30, 1, -1, 1, false},
		"coat@-100 coat@10 bag@80":           {-10, 1, -1, 1, false},
		"coat@-100 voucher@10 bag@120":       {30, 1, -1, 1, false},
		"voucher@10 coat@-100":               {-90, 1, 0, 1, false},
		"promo@10 coat@-100":                 {-90, 1, 0, 1, false},
		"coat@10 coat@-100":                  {-90, 1, 0, 1, false},
		"coat@60 coat@-100":                  {-40, 1, 0, 1, false},
		"pot@10 pot@-100":                    {-90, 0, 0, 1, false},
		"coat@-100 bag*-1@-10":               {-90, 1, -1, 1, false},
		"coat@-100 bag*-1@-120":              {20, 1, -1, 1, false},
		"coat@-100 promo@10 bag*-1@-120":     {30, 1, -1, 1, false},
		"coat@-100 bag*-1@-120 bag*-1@20":    {0, 1, -1, 1, false},
		"refund*-1@20":                       {-20, 0, 0, 0, false},
		"coat*-1@40":                         {-40, 1, 0, 1, false},
		"coat@100 coat@-60 promo@-10":        {30, -1, 0, 0, false},
		"coat@40 coat@-50 bag@120":           {110, -1, -1, 0, false},
		"set@90 cup@-10":                     {80, 0, 0, 0, false},
		"coat*-1@-100 bag@120 voucher@-10":   {10, 1, -1, 1, false},
		"coat*-1@100 coat*-1@-10 bag@120":    {30, 1, -1, 1, false},
		"coat@-40":                           {-40, 0, 0, 0, true},
		"coat@-40 bag@120":                   {80, 0, -1, 0, true},
		"pot@-100 bag@120":                   {20, 0, -1, 0, true},
		"coat*-1@-100":                       {-100, 1, 0, 1, false},
		"coat*-1@-100 coat*-1@10 promo*-1@5": {-85, 1, 0, 1, false},
		"coat*-1@100 voucher@20":             {-80, 1, 0, 1, false},
	} {
		t.Run(lines, func(t *testing.T) {
			s := openMoneyShop(t, feature.Newest, 3, false)
			s.tellDirective("product sku=coat brand=coat price=100 currency=CNY")
			s.tellDirective("product sku=bag brand=bag price=120 currency=CNY")
			s.tellDirective("product sku=cup brand=set price=10 currency=CNY")
			s.tellDirective("clock +1s")
			if got := s.tellStep("buy " + lines); strings.Contains(got, event.AlertReturnUnclear) != want.isUnclear {
				t.Errorf("published:\n%s\nwant an alert: %t", got, want.isUnclear)
			}
			if got := s.tellStep("buy " + lines); strings.Contains(got, event.AlertReturnUnclear) {
				t.Errorf("a repeat published:\n%s\nwant no alert", got)
			}
			if got := s.readSums(); got["sales"]-got["returns"] != state.Decimal(want.net)*state.One {
				t.Errorf("sales = %s, returns = %s; want a difference of %d", got["sales"], got["returns"], want.net)
			}
			s.wantReturnedUnits(lines, want.returned)
			s.wantOnHand("coat", "S1", 100_000+want.coats)
			s.wantOnHand("bag", "S1", 100_000+want.bags)
			for _, sku := range []string{"voucher", "promo", "refund"} {
				s.wantOnHand(sku, "S1", 0)
			}
		})
	}
}

func TestRefundAtTheTillLeavesNoSpending(t *testing.T) {
	for _, steps := range [][2]string{
		{"buy bag@100 coupon@-20", "till bag*-1@100 coupon@20"},
		{"buy bag@100 coupon@-20", "till bag*-1@100 coupon@20 voucher@80"},
		{"buy bag@100 coupon@-20", "till bag*-1@100 coupon*-1@-20 voucher@80"},
		{"buy bag@100", "till bag*-1@100 voucher@60 voucher@40"},
		{"buy bag@100", "till bag*-1@100 giftcard@100"},
		{"buy bag@100", "till bag*-1@100 voucher@100"},
	} {
		s := openMoneyShop(t, feature.Newest, 3, false)
		s.tellDirective("product sku=giftcard without_stock=true")
		s.tellDirective("clock +1s")
		s.tellStep(steps[0])
		s.tellStep(steps[1])
		s.wantSums(steps[1], moneySums{"spent": 0})
	}
}

func TestPurchaseBesideARefundIsNoStoreCredit(t *testing.T) {
	for step, spent := range map[string]state.Decimal{
		"till bag*-1@100 coat@100 fee@60":                  160,
		"till bag*-1@100 voucher@40 voucher@40 voucher@40": 120,
		"till bag*-1@100 coat@60 voucher@40":               60,
		"till bag*-1@100 coat@90 fee@6":                    96,
	} {
		s := tellSteps(t, false, "buy bag@100; "+step)
		s.wantSums(step, moneySums{"spent": spent * state.One, "returned": 100 * state.One})
		s.wantOnHand("bag", "S1", 100_000)
	}
}

func TestVoucherForTheRestOfADiscountedRefund(t *testing.T) {
	const steps = "buy bag@100 coupon@-20; till bag*-1@100 coupon*-1@-20 coat@50 voucher@30"
	tellSteps(t, false, steps).wantSums(steps, moneySums{"spent": 50 * state.One, "returned": 80 * state.One})
}

func TestEarlyReturnOfAnAmountCountsItsUnitsOnce(t *testing.T) {
	s := openMoneyShop(t, feature.Newest, 3, false)
	s.tellStep("return coat@100 voucher@30")
	s.tellStep("buy coat@100 voucher@30")
	want := tellSteps(t, false, "buy coat@100 voucher@30; return coat@100 voucher@30")
	s.wantSums("an early return", moneySums{"returned": want.readSums()["returned"]})
	s.wantReturnedUnits("an early return", 2)
}

func TestGoodwillRefundLowersSales(t *testing.T) {
	for steps, want := range map[string]struct{ sold, returned state.Decimal }{
		"buy bag@100; return refund@-20":                                {100, 20},
		"buy bag@100 voucher@-30; return refund@-20":                    {70, 20},
		"buy bag@100 voucher@-30; return Adjustment@-5 refund*2@-10":    {70, 25},
		"buy bag*2@100 voucher@-30; return refund@-20; return bag":      {170, 105},
		"buy bag@100; return bag adjustment@-5":                         {100, 95},
		"buy bag*2@100 adjustment@-30; return bag@100 adjustment@-15":   {170, 85},
		"buy bag@100 voucher@-30; return refund@-20; return refund@-10": {70, 30},
	} {
		for _, isOrder := range []bool{true, false} {
			s := tellSteps(t, isOrder, steps)
			s.wantSums(steps, expectSums(want.sold*state.One, want.returned*state.One))
			s.wantOnHand("refund", "S1", 0)
		}
	}
}

func TestRefundBesideNegatedGoodsIsNoDiscount(t *testing.T) {
	for _, isOrder := range []bool{true, false} {
		tellSteps(t, isOrder, "buy bag@100 voucher@-30").wantRefusal("return bag@-100 refund@-20", trade.CodeLineUnknown)
	}
}

func TestGoodwillRefundWithoutASaleHasNoUnits(t *testing.T) {
	for _, price := range []string{"-20", "20"} {
		s := openMoneyShop(t, feature.Newest, 3, false)
		s.tellDirective("return location=S1 currency=CNY document=G line=1 sku=refund quantity=1 unit_price=%s", price)
		s.tellDirective("clock +1s")
		s.wantSums(price, moneySums{"returned": 20 * state.One, "returns": 20 * state.One})
		s.wantReturnedUnits(price, 0)
		s.wantOnHand("refund", "S1", 0)
	}
}

func TestCreditNoteWithAFreeGift(t *testing.T) {
	const step = "return hat@-100 gift@0"
	s := openMoneyShop(t, feature.Newest, 3, false)
	s.tellDirective("count sku=hat location=S1 quantity=10")
	s.wantRefusal(step, till.CodeReceiptUnknown)
	s.passDays(9)
	s.tellStep(step)
	s.wantSums(step, moneySums{"returned": 100 * state.One})
	s.wantOnHand("hat", "S1", 11)
	s.wantOnHand("gift", "S1", 1)
}

func TestGoodwillRefundMayExceedWhatIsLeft(t *testing.T) {
	for _, steps := range []string{"return refund@-20; return bag", "return refund@-120"} {
		for _, isOrder := range []bool{true, false} {
			// The ledger takes back no more credit than a sale has.
			want := moneySums{"returned": 120 * state.One, "returns": 120 * state.One, "credit of sales": 0}
			tellSteps(t, isOrder, "buy bag@100; "+steps).wantSums(steps, want)
		}
	}
}
