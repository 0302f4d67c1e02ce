package profile_test

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// withNonStock adds one unit of a non-stock product for each price.
func withNonStock(f event.Fact, prices ...state.Decimal) event.Fact {
	product := &event.Product{Brand: "shop", WithoutStock: true}
	for _, price := range prices {
		item := event.NewFactItem("N", 1, price*state.One, product)
		item.MarkNonStock(feature.EarnedValue, product)
		f.Items = append(f.Items, item)
	}
	return f
}

// namePurchase makes a refund name its purchase, with one fact for each line.
func namePurchase(f event.Fact, bought int64) (lines factList) {
	f.Ordered = on(bought)
	for item := range f.Goods {
		line := f
		line.NarrowTo(item)
		lines = append(lines, line)
	}
	return lines
}

// A fee does not keep a purchase day whose goods have come back, in any order and from any identifier.
func TestKeptFeeKeepsNoPurchaseDay(t *testing.T) {
	sale, refund := tillReceipt, tillRefund
	r, random := rules(), rand.New(rand.NewPCG(1, 2))
	for _, test := range []struct {
		name         string
		sale, refund event.Fact
		days         int64
	}{
		{"shipping", withNonStock(sale(0, 25), 5), refund(3, 25), 0},
		{"shipping that costs more than the goods", withNonStock(sale(0, 3), 5), refund(3, 3), 0},
		{"shipping and a restocking fee", withNonStock(sale(0, 25), 5), refund(3, 22), 0},
		{"shipping and a coupon", withNonStock(sale(0, 25, -5), 5), refund(3, 20), 0},
		{"everything is refunded", withNonStock(sale(0, 25), 5), withNonStock(refund(3, 25), 5), 0},
		{"one of two items is kept", withNonStock(sale(0, 25, 4), 5), refund(3, 25), 1},
		{"it is kept, and shipping refunded", withNonStock(sale(0, 25, 4), 5), withNonStock(refund(3, 25), 5), 1},
		{"only shipping is refunded", withNonStock(sale(0, 4), 5), withNonStock(refund(3), 5), 1},
		{"a haircut beside returned goods", withNonStock(sale(0, 25), 60), refund(3, 25), 1},
		{"a refunded haircut", withNonStock(sale(0), 60), withNonStock(refund(3), 60), 0},
		{"one of two cheap services is kept", withNonStock(sale(0), 8, 9), withNonStock(refund(3), 9), 1},
	} {
		for way, refunds := range map[string]factList{"at a till": {test.refund}, "named": namePurchase(test.refund, 0)} {
			facts := append(refunds, test.sale)
			for range 10 {
				random.Shuffle(len(facts), func(i, j int) { facts[i], facts[j] = facts[j], facts[i] })
				cut := random.IntN(len(facts))
				parts := []*profile.PartialProfile{partial(r, facts[:cut]...), partial(r, facts[cut:]...)}
				if got := profile.BuildProfile("c", parts, on(40), r).Purchases; got != test.days {
					t.Errorf("%s, %s: %d days; want %d", test.name, way, got, test.days)
					break
				}
			}
			row := partial(r, facts...)
			before := encodeProfile(t, row)
			valueOn(40, r, row)
			if !bytes.Equal(before, encodeProfile(t, row)) {
				t.Errorf("%s, %s: the valuation has changed the row", test.name, way)
			}
		}
	}
}

// The same holds for several orders in a week, and for those that the profile no longer lists.
func TestRepeatedFeesAndServices(t *testing.T) {
	r := rules()
	for _, rounds := range []int64{6, int64(2 * profile.Limits.Purchases)} {
		for nonStock, want := range map[state.Decimal]int64{5: 0, 60: rounds} {
			for _, isNamed := range []bool{false, true} {
				facts := repeatFacts(rounds, 3, func(day int64) factList {
					refunds := factList{tillRefund(day+1, 25)}
					if isNamed {
						refunds = namePurchase(refunds[0], day)
					}
					return slices.Concat(factList{withNonStock(tillReceipt(day, 25), nonStock)}, refunds)
				})
				got := valueAtLastFact(facts, r, r)
				if want == 0 && (got.Purchases != 0 || got.Value.Tier != "basic") || want > 0 && got.Value.Tier != "gold" {
					t.Errorf("%d orders with %d, named %t: %d days, %s; want %d",
						rounds, nonStock, isNamed, got.Purchases, got.Value.Tier, want)
				}
			}
		}
	}
}

func TestServiceAloneCountsLikeGoods(t *testing.T) {
	r := rules()
	for _, price := range []state.Decimal{10, 60} {
		got := valueAtLastFact(factList{withNonStock(tillReceipt(0, -2), price)}, r, r).Value.Index
		if want := valueAtLastFact(factList{tillReceipt(0, price, -2)}, r, r).Value.Index; got != want {
			t.Errorf("a service for %d: index %s; want %s", price, got, want)
		}
	}
}

func TestFeeIsJudgedInTheHomeCurrency(t *testing.T) {
	r := rules()
	for nonStock, want := range map[state.Decimal]int64{50: 0, 600: 1} {
		conversions, p := profile.Conversions{Home: "EUR"}, new(profile.PartialProfile)
		for _, f := range append(namePurchase(tillRefund(3, 250), 0), withNonStock(tillReceipt(0, 250), nonStock)) {
			f.Currency = "SEK"
			waiting := conversions.ConvertFact(&f, r, func(string, int64) reference.Conversion { return reference.Conversion{} })
			p.AddFact(waiting.Fact, r)
		}
		late := new(profile.PartialProfile)
		conversions.Days[0].Rate = reference.Conversion{Source: 10 * state.One, Target: state.One}
		conversions.Days[0].ReleaseAmounts(feature.EarnedValue, p, late)
		if got := profile.BuildProfile("c", []*profile.PartialProfile{p, late}, 0, r).Purchases; got != want {
			t.Errorf("%d crowns for a non-stock product: %d days; want %d", nonStock, got, want)
		}
	}
}

func TestPackedFactsKeepNonStockMarks(t *testing.T) {
	facts := append(namePurchase(withNonStock(tillRefund(3, 25), 5), 0), withNonStock(tillReceipt(0, 25), 5), tillReceipt(1, 7, 8))
	packed := profile.PackBlocks(facts)[0].Facts
	for _, packed := range []string{packed, string(profile.PackPurchases(packed))} {
		if got := profile.AppendFacts(nil, packed); !reflect.DeepEqual(got, facts) {
			t.Errorf("unpacked %+v; want %+v", got, facts)
		}
	}
}

// One of two fees was refunded earlier. The till's refund of the goods must still be deducted in full.
func TestRefundedFeeKeepsNoPartOfALaterRefund(t *testing.T) {
	r := rules()
	facts := slices.Concat(factList{withNonStock(tillReceipt(0, 48), 5, 8)},
		namePurchase(withNonStock(tillRefund(1), 8), 0), factList{tillRefund(8, 48)})
	if got := profile.BuildProfile("c", []*profile.PartialProfile{partial(r, facts...)}, on(40), r); got.Purchases != 0 {
		t.Errorf("%d purchase days; want 0", got.Purchases)
	}
	named := slices.Concat(facts[:len(facts)-1], namePurchase(tillRefund(8, 48), 0))
	got, want := valueAtLastFact(facts, r, r).Value.Terms.Behaviour, valueAtLastFact(named, r, r).Value.Terms.Behaviour
	if got != want {
		t.Errorf("behaviour = %s; want %s, as for a refund that names its purchase", got, want)
	}
}
