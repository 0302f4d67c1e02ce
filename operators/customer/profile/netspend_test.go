package profile_test

import (
	"slices"
	"testing"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

type factList = []event.Fact

// repeatFacts returns the facts of n rounds, which begin so many days apart.
func repeatFacts(n, days int64, round func(day int64) factList) (all factList) {
	for i := range n {
		all = append(all, round(i*days)...)
	}
	return all
}

func inCents(f event.Fact) event.Fact {
	for i := range f.Items {
		f.Items[i].Amount /= 100
	}
	return f
}

// valueAtLastFact returns a profile by the rules, of facts that were added by the rules of addedBy.
func valueAtLastFact(facts factList, addedBy, r *profile.ValueRules) event.CustomerProfile {
	return profile.BuildProfile("c", []*profile.PartialProfile{partial(addedBy, facts...)}, 0, r)
}

// Honest shoppers keep their purchase days, and about the index that they had before net spend limited it.
func TestHonestShoppersKeepTheirValue(t *testing.T) {
	sale, refund, r := tillReceipt, tillRefund, rules()
	buyEvery := func(n, days int64, price state.Decimal) factList {
		return repeatFacts(n, days, func(day int64) factList { return factList{sale(day+1, price)} })
	}
	for _, test := range []struct {
		name  string
		facts factList
		days  int64
	}{
		{"a refund from before the history", append(buyEvery(12, 7, 30), refund(80, 400)), 12},
		{"that refund after more purchases", append(buyEvery(20, 3, 30), refund(60, 400)), 20},
		{"a refund of most of ten purchases", append(buyEvery(10, 7, 30), refund(70, 250)), 10},
		{"that refund on a purchase day", append(buyEvery(12, 7, 10), refund(78, 400)), 12},
		{"an exchange of an item from before the history", factList{refund(0, 100), sale(0, 120)}, 1},
		{"small baskets", buyEvery(20, 7, 4), 20},
		{"more days than the profile lists", buyEvery(200, 1, 4), 200},
	} {
		got, legacy := valueAtLastFact(test.facts, r, r), valueAtLastFact(test.facts, r, r.LegacyRules()).Value.Index
		if got.Purchases != test.days || got.Value.Index < legacy || got.Value.Index > legacy+legacy/20 {
			t.Errorf("%s: %d days, index %s; want %d, and about %s",
				test.name, got.Purchases, got.Value.Index, test.days, legacy)
		}
	}
}

func TestLateTillRefundFindsItsPurchase(t *testing.T) {
	r, named := rules(), tillRefund(75, 300)
	named.Ordered = on(0)
	sales := repeatFacts(10, 7, func(day int64) factList { return factList{tillReceipt(day+5, 30)} })
	sales = append(sales, tillReceipt(0, 300))
	got := valueAtLastFact(slices.Concat(sales, factList{tillRefund(75, 300)}), r, r)
	want := valueAtLastFact(append(sales, named), r, r)
	if got.Purchases != 10 || got.Value.Index != want.Value.Index {
		t.Errorf("%d days, index %s; want 10, %s", got.Purchases, got.Value.Index, want.Value.Index)
	}
}

func TestTillRefundUndoesNoLaterPurchase(t *testing.T) {
	r := rules()
	for day := range int64(7) {
		got := valueAtLastFact(factList{tillRefund(day, 100), tillReceipt(day+3, 100)}, r, r)
		want := valueAtLastFact(factList{tillReceipt(day+3, 100)}, r, r)
		if got.Purchases != 1 || got.Value.Index != want.Value.Index {
			t.Errorf("day %d: %d days, index %s; want 1, %s", day, got.Purchases, got.Value.Index, want.Value.Index)
		}
	}
}

// Goods that are free or come back earn next to nothing, on whichever day of the week they are bought.
func TestNetSpendLimitsValue(t *testing.T) {
	sale, refund, r := tillReceipt, tillRefund, rules()
	returnDress := func(day int64) event.Fact {
		f := refund(day+1, 100)
		f.Ordered = on(day)
		return f
	}
	for _, test := range []struct {
		name  string
		round func(day int64) factList
		most  state.Decimal
	}{
		{"a fee on two units", func(d int64) factList {
			return factList{sale(d, 50, 50), inCents(refund(d+1, 4_750, 4_750))}
		}, 2},
		{"a token item", func(d int64) factList { return factList{sale(d, 100, 2), refund(d+1, 100)} }, 1},
		{"a bag", func(d int64) factList { return factList{inCents(sale(d, 10_000, 10)), returnDress(d)} }, 1},
		{"a gift", func(d int64) factList { return factList{sale(d, 100, 0), returnDress(d)} }, 0},
		{"a voucher", func(d int64) factList { return factList{sale(d, 100, -100), refund(d+1, 100, -100)} }, 0},
		{"a fee as a line, which may be a purchase", func(d int64) factList {
			return factList{sale(d, 100), refund(d+1, 100), sale(d+1, 5)}
		}, 75},
		{"shipping", func(d int64) factList { return factList{sale(d, 100, 5), returnDress(d)} }, 75},
		{"a refund that ignores a coupon", func(d int64) factList {
			return factList{sale(d, 100, -10), refund(d+1, 100)}
		}, 0},
		{"a refund that ignores a large coupon", func(d int64) factList {
			return factList{sale(d, 100, -50), refund(d+1, 100)}
		}, 0},
		{"a refund as a negative price beside a bag", func(d int64) factList {
			return factList{sale(d, 100), inCents(sale(d+1, -10_000, 20))}
		}, 1},
		// In the next three cases, only the fees count, as spending.
		{"a large fee on two units", func(d int64) factList {
			return factList{sale(d, 200, 200), refund(d+1, 190, 190)}
		}, 6},
		{"a fee of a quarter", func(d int64) factList { return factList{sale(d, 100), refund(d+1, 75)} }, 8},
		{"yen with the default spend model", func(d int64) factList {
			return factList{sale(d, 8_000, 8_000), refund(d+1, 7_600, 7_600)}
		}, 240},
		{"daily receipts of nothing", func(d int64) factList {
			return repeatFacts(5, 1, func(i int64) factList { return factList{sale(d+i, 0)} })
		}, 0},
	} {
		for first := range int64(7) {
			facts := repeatFacts(6, 7, func(day int64) factList { return test.round(first + day) })
			if got := valueAtLastFact(facts, r, r).Value.Index; got > test.most*state.One {
				t.Errorf("%s from day %d: index %s; want at most %d", test.name, first, got, test.most)
			}
		}
	}
}

func TestUnexplainedRefundLeavesTheRestMatched(t *testing.T) {
	r := rules()
	got := valueAtLastFact(factList{tillReceipt(0, 3_000), tillRefund(1, 3_000, 200)}, r, r)
	if got.Purchases != 0 || got.Value.Index != 0 {
		t.Errorf("%d days, index %s; want 0, 0", got.Purchases, got.Value.Index)
	}
}

// A customer who returns most goods keeps the purchase days, at a lower worth.
func TestKeptGoodsKeepTheirPurchaseDay(t *testing.T) {
	sale, refund, r := tillReceipt, tillRefund, rules()
	for _, test := range []struct {
		name  string
		weeks int64
		round func(day int64) factList
	}{
		{"one of four items", 12, func(d int64) factList {
			return factList{sale(d, 95, 95, 95, 15), refund(d+1, 95, 95, 95)}
		}},
		{"groceries on the day of a refund", 6, func(d int64) factList {
			return factList{sale(d, 100), refund(d+1, 100), sale(d+1, 9)}
		}},
	} {
		for first := range int64(7) {
			facts := repeatFacts(test.weeks, 7, func(day int64) factList { return test.round(first + day) })
			got := valueAtLastFact(facts, r, r)
			if got.Purchases != test.weeks || got.Value.Index < 75*state.One {
				t.Errorf("%s from day %d: %d days, index %s; want %d, and at least 75",
					test.name, first, got.Purchases, got.Value.Index, test.weeks)
			}
		}
	}
}

// An even exchange brings in no money, whether or not the history has the first purchase.
func TestEvenExchangeAddsNoPurchaseDay(t *testing.T) {
	r, exchange := rules(), factList{tillRefund(9, 100), tillReceipt(9, 100)}
	for _, before := range []factList{nil, {tillReceipt(0, 100)}} {
		got := valueAtLastFact(slices.Concat(before, exchange), r, r)
		if got.Purchases != int64(len(before)) {
			t.Errorf("%d days; want %d", got.Purchases, len(before))
		}
	}
}

// A discount line gives the same value as the lower price, also on days that the profile no longer lists.
func TestDiscountCountsAsALowerPrice(t *testing.T) {
	sale, r := tillReceipt, rules()
	returnGoods := func(day int64, prices ...state.Decimal) event.Fact {
		f := tillRefund(day+1, prices...)
		f.Ordered = on(day)
		return f
	}
	for _, test := range []struct {
		name        string
		round, like func(day int64) factList
	}{
		{"80 % off",
			func(d int64) factList { return factList{sale(d, 100, -80)} },
			func(d int64) factList { return factList{sale(d, 20)} }},
		{"95 % off",
			func(d int64) factList { return factList{sale(d, 100, -95)} },
			func(d int64) factList { return factList{sale(d, 5)} }},
		{"one of two items comes back with its discount",
			func(d int64) factList { return factList{sale(d, 100, 100, -160), returnGoods(d, 100, -80)} },
			func(d int64) factList { return factList{sale(d, 20, 20), returnGoods(d, 20)} }},
		{"only shipping is left",
			func(d int64) factList { return factList{sale(d, 200, -100, 5), returnGoods(d, 200, -100)} },
			func(d int64) factList { return factList{sale(d, 100, 5), returnGoods(d, 100)} }},
	} {
		for _, rounds := range []int64{6, int64(2 * profile.Limits.Purchases)} {
			got := valueAtLastFact(repeatFacts(rounds, 3, test.round), r, r)
			want := valueAtLastFact(repeatFacts(rounds, 3, test.like), r, r)
			if got.Purchases != want.Purchases || got.Value.Index != want.Value.Index {
				t.Errorf("%s, %d times: %d days, index %s; want %d, %s",
					test.name, rounds, got.Purchases, got.Value.Index, want.Purchases, want.Value.Index)
			}
		}
	}
}

func TestRefundsWithFeesAddNothingToASofa(t *testing.T) {
	sale, refund, r := tillReceipt, tillRefund, rules()
	for first := range int64(7) {
		facts := repeatFacts(6, 7, func(day int64) factList {
			day += first + 1
			return factList{sale(day, 60), refund(day+1, 59), sale(day+2, 75), refund(day+3, 74)}
		})
		facts = append(facts, sale(first, 1_000))
		for name, addedBy := range map[string]*profile.ValueRules{"after": r, "before": r.LegacyRules()} {
			got := valueAtLastFact(facts, addedBy, r)
			if got.Purchases != 1 || got.Value.Index > 110*state.One {
				t.Errorf("from day %d, %s the upgrade: %d days, index %s; want 1, and about 100",
					first, name, got.Purchases, got.Value.Index)
			}
		}
	}
}

func TestTokenPurchasesDoNotCompleteEngagement(t *testing.T) {
	r, facts := rules(), factList{tillReceipt(0, 1), tillReceipt(1, 1)}
	for range 25 {
		facts = append(facts, event.Fact{Kind: "product.shared", Time: on(1), SKU: "a"})
	}
	for _, channel := range event.ChannelClasses {
		facts = append(facts, event.Fact{Kind: "product.viewed", Time: on(1), Channel: channel, SKU: "a"})
	}
	v := valueAtLastFact(facts, r, r).Value
	if v.Tier != "basic" {
		t.Errorf("%s with an index of %s; want basic", v.Tier, v.Index)
	}
}

func TestFreeGoodsLeaveTheIndex(t *testing.T) {
	r := rules()
	paid := factList{tillReceipt(3, 100), tillReceipt(17, 60), tillReceipt(30, 80)}
	gifts := repeatFacts(31, 1, func(day int64) factList { return factList{tillReceipt(day, 0)} })
	got, want := valueAtLastFact(slices.Concat(paid, gifts), r, r).Value, valueAtLastFact(paid, r, r).Value
	if got.Index != want.Index {
		t.Errorf("index = %s; want %s, as without the gifts", got.Index, want.Index)
	}
}

func TestTypicalBasketCountsInFullBesideALargeRefund(t *testing.T) {
	r, coat := rules(), tillRefund(1, 900)
	coat.Ordered = on(0)
	got := valueOn(9, r, partial(r, tillReceipt(0, 900, 80), coat))
	if want := valueOn(9, r, partial(r, tillReceipt(0, 80))); got.Index != want.Index {
		t.Errorf("index = %s; want %s, as without the coat", got.Index, want.Index)
	}
}

func TestOldFreeGoodsLeaveTheIndex(t *testing.T) {
	r, later := rules(), int64(7*profile.WeeksKept+40)
	paid := factList{tillReceipt(later, 100), tillReceipt(later+14, 60)}
	gifts := repeatFacts(31, 1, func(day int64) factList { return factList{tillReceipt(day, 0)} })
	got, want := valueAtLastFact(slices.Concat(gifts, paid), r, r).Value, valueAtLastFact(paid, r, r).Value
	if got.Index != want.Index {
		t.Errorf("index = %s; want %s, as without the gifts", got.Index, want.Index)
	}
}

// The refund is of goods from before the history, so only the purchase's week shows that the customer has paid.
func TestDroppingAWeekDoesNotLowerTheIndex(t *testing.T) {
	r, refund, later := rules(), tillRefund(0, 30), int64(7*profile.WeeksKept)
	refund.Ordered = on(-10)
	facts := factList{tillReceipt(0, 30), refund}
	was := index(partial(r, facts...), on(later), r)
	if is := index(partial(r, append(facts, tillReceipt(later, 0))...), on(later), r); is < was {
		t.Errorf("a free gift made the index fall from %s to %s", was, is)
	}
}
