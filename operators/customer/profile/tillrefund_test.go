package profile_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// tillReceipt is a sale with one unit for each price.
func tillReceipt(day int64, prices ...state.Decimal) event.Fact {
	f := event.Fact{Kind: "sale.completed", Time: on(day), Receipt: "R"}
	for _, price := range prices {
		f.Items = append(f.Items, event.NewFactItem("A", 1, price*state.One, nil))
	}
	return f
}

// tillRefund is a receipt's negative lines, which name no purchase.
func tillRefund(day int64, prices ...state.Decimal) event.Fact {
	f := tillReceipt(day, prices...)
	f.Kind = "return.received"
	return f
}

// moneyRefund is a receipt with only a negative price.
func moneyRefund(day int64, amount state.Decimal) event.Fact {
	f := tillRefund(day, amount)
	f.Items[0].SKU = ""
	return f
}

// A refund at a till counts like one that names its purchase, in any order and from any identifier.
func TestTillRefundsFindTheirPurchase(t *testing.T) {
	sale, refund := tillReceipt, tillRefund
	named := func(day, bought int64, prices ...state.Decimal) event.Fact {
		f := refund(day, prices...)
		f.Ordered = on(bought)
		return f
	}
	type list = []event.Fact
	r, random := rules(), rand.New(rand.NewPCG(1, 2))
	for _, test := range []struct {
		name                 string
		sales, refunds, like list
		days                 int64
	}{
		{"the only purchase", list{sale(0, 100)}, list{refund(1, 100)}, list{named(1, 0, 100)}, 0},
		{"on the same day", list{sale(3, 100)}, list{refund(3, 100)}, list{named(3, 3, 100)}, 0},
		{"the first purchase", list{sale(0, 100), sale(9, 30), sale(20, 50)},
			list{refund(30, 100)}, list{named(30, 0, 100)}, 2},
		{"not a larger one since", list{sale(0, 100), sale(1, 150)}, list{refund(2, 100)}, list{named(2, 0, 100)}, 1},
		{"two, beside a sofa", list{sale(0, 2_000), sale(8, 100), sale(9, 3), sale(10, 80)},
			list{refund(15, 100, 80)}, list{named(15, 8, 100), named(15, 10, 80)}, 2},
		{"a part", list{sale(0, 60, 40)}, list{refund(9, 40)}, list{named(9, 0, 40)}, 1},
		{"a part, not the smaller ones since", list{sale(0, 60, 10), sale(1, 7), sale(2, 7)},
			list{refund(9, 10)}, list{named(9, 0, 10)}, 3},
		{"in two parts", list{sale(0, 60, 40)}, list{refund(9, 40), refund(20, 60)}, list{named(20, 0, 60, 40)}, 0},
		{"one part named", list{sale(0, 60, 40), named(5, 0, 60)}, list{refund(9, 40)}, list{named(9, 0, 40)}, 0},
		{"with its discount", list{sale(0, 100, -20)}, list{refund(9, 80)}, list{named(9, 0, 80)}, 0},
		{"with its discount as a line", list{sale(0, 100, -20)}, list{refund(9, 100, -20)}, list{named(9, 0, 80)}, 0},
		{"the first purchase, with its discount", list{sale(0, 100, -30)}, list{refund(1, 100, -30)},
			list{named(1, 0, 70)}, 0},
		{"one of two sizes", list{sale(0, 20), sale(7, 20, 20)}, list{refund(8, 20)}, list{named(8, 7, 20)}, 2},
		{"two days in one line of money", list{sale(0, 100), sale(1, 90)}, list{moneyRefund(2, 190)},
			list{named(2, 0, 100), named(2, 1, 90)}, 0},
		{"less a fee", list{sale(0, 100)}, list{refund(9, 95)}, list{named(9, 0, 95)}, 0},
		{"not a later week's purchase", list{sale(20, 100)}, list{refund(1, 100)}, nil, 1},
	} {
		facts := slices.Concat(test.sales, test.refunds)
		want := profile.BuildProfile("c", []*profile.PartialProfile{partial(r, slices.Concat(test.sales, test.like)...)},
			on(40), r)
		for range 10 {
			random.Shuffle(len(facts), func(i, j int) { facts[i], facts[j] = facts[j], facts[i] })
			cut := random.IntN(len(facts))
			got := profile.BuildProfile("c",
				[]*profile.PartialProfile{partial(r, facts[:cut]...), partial(r, facts[cut:]...)}, on(40), r)
			if got.Purchases != test.days || !reflect.DeepEqual(got.Value, want.Value) {
				t.Errorf("%s: %d days, %+v; want %d, %+v", test.name, got.Purchases, got.Value, test.days, want.Value)
				break
			}
		}
		row := partial(r, facts...)
		before := encodeProfile(t, row)
		valueOn(40, r, row)
		if !bytes.Equal(before, encodeProfile(t, row)) {
			t.Errorf("%s: the valuation has changed the row", test.name)
		}
	}
}

// At most one returned unit is believed to be a gift, and none that equals the latest purchases.
func TestLargeRefundsUndoPurchases(t *testing.T) {
	sale, refund, r := tillReceipt, tillRefund, rules()
	dresses := repeatFacts(6, 7, func(day int64) factList { return factList{sale(day, 100)} })
	refunds := repeatFacts(6, 7, func(day int64) factList { return factList{refund(day+1, 250)} })
	for _, test := range []struct {
		name string
		more factList
		days int64
	}{
		{"each far above its price", refunds, 0},
		{"each at ten times its price", repeatFacts(6, 7, func(day int64) factList {
			return factList{refund(day+1, 1_000)}
		}), 1},
		{"all at once, far above their price", factList{refund(40, 250, 250, 250, 250, 250, 250)}, 0},
		{"one line with an SKU for all", factList{refund(40, 600)}, 0},
		{"that line less a fee", factList{refund(40, 590)}, 0},
		{"that line at a higher rate", factList{refund(40, 620)}, 0},
		{"that line beside a bag", factList{refund(40, 600), inCents(sale(40, 20))}, 1},
		{"a line of money beside a bag", factList{moneyRefund(40, 600), inCents(sale(40, 20))}, 1},
		{"a negative price beside a bag", factList{inCents(sale(40, -60_000, 20))}, 1},
	} {
		got := valueAtLastFact(slices.Concat(dresses, test.more), r, r)
		if got.Purchases != test.days || got.Value.Tier != "basic" {
			t.Errorf("%s: %d days, %s with an index of %s; want %d, basic",
				test.name, got.Purchases, got.Value.Tier, got.Value.Index, test.days)
		}
	}
}

func TestOneRefundAboveItsPriceUndoesThePurchase(t *testing.T) {
	r := rules()
	got := valueAtLastFact(factList{tillReceipt(0, 30), tillReceipt(5, 5_000), tillRefund(6, 7_000)}, r, r)
	if got.Purchases != 1 || got.Value.Tier != "basic" {
		t.Errorf("%d days, %s; want 1, basic", got.Purchases, got.Value.Tier)
	}
}

func TestSecondReturnedGiftCostsOneDay(t *testing.T) {
	r := rules()
	groceries := repeatFacts(20, 7, func(day int64) factList { return factList{tillReceipt(day, 30)} })
	got := valueAtLastFact(append(groceries, tillRefund(60, 200), tillRefund(135, 200)), r, r)
	if got.Purchases != 19 || got.Value.Tier != "gold" {
		t.Errorf("%d days, %s; want 19, gold", got.Purchases, got.Value.Tier)
	}
}

// A negative price on a receipt that pays out is money, even if its line has an SKU.
func TestNegativePriceWithAnSKURefundsSeveralDays(t *testing.T) {
	sale, r := tillReceipt, rules()
	got := valueAtLastFact(factList{sale(0, 2_000), sale(1, 100), sale(2, 90), sale(3, -190, 5)}, r, r)
	if got.Purchases != 2 {
		t.Errorf("%d days; want 2: the first, and that of the refund", got.Purchases)
	}
}

func TestPriceAdjustmentKeepsThePurchase(t *testing.T) {
	r := rules()
	got := valueOn(40, r, partial(r, tillReceipt(0, 100), tillRefund(9, 30)))
	if want := valueOn(40, r, partial(r, tillReceipt(0, 70))); got.Index != want.Index {
		t.Errorf("index = %s; want %s, as for the lower price", got.Index, want.Index)
	}
}

// Refunded purchases do not count again when they leave the profile's list of purchases.
func TestDailyRefundsEarnNothing(t *testing.T) {
	r, days := rules(), int64(4*profile.Limits.Purchases)
	for _, kind := range []string{"at a till", "return.received", "order.cancelled"} {
		p := new(profile.PartialProfile)
		for day := range days {
			price := state.Decimal(50 + day*37%101)
			refund := tillRefund(day+1, price)
			if kind != "at a till" {
				refund.Kind, refund.Ordered = kind, on(day)
			}
			p.AddFact(new(tillReceipt(day, price)), r)
			p.AddFact(&refund, r)
		}
		if got := valueOn(days, r, p); got.Index != 0 || got.Tier != "basic" {
			t.Errorf("%s: %s with an index of %s; want basic and 0", kind, got.Tier, got.Index)
		}
		if got := valueOn(days, r.LegacyRules(), p); got.Tier != "gold" {
			t.Errorf("%s: %s at the earlier level; want gold", kind, got.Tier)
		}
	}
}

// BenchmarkValuation is of a weekly shopper of two years, who has some or no refunds at a till.
func BenchmarkValuation(b *testing.B) {
	for _, refunds := range []int64{0, 1, 100} {
		r, p := rules(), new(profile.PartialProfile)
		for week := range int64(profile.WeeksKept) {
			p.AddFact(new(tillReceipt(7*week, state.Decimal(20+week), 15)), r)
			if week >= profile.WeeksKept-refunds {
				p.AddFact(new(tillRefund(7*week+1, 15)), r)
			}
		}
		for name, r := range map[string]*profile.ValueRules{"legacy": r.LegacyRules(), "newest": r} {
			b.Run(fmt.Sprint(refunds, " refunds/", name), func(b *testing.B) {
				var s profile.Inactivity
				for b.Loop() {
					s.StartAtNewestFact("c", p, "", r)
				}
			})
		}
	}
}
