package profile_test

import (
	"slices"
	"testing"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Repeat spending is net of its own refunds, but not of a partial refund of the first
// purchase.
func TestWhatWasGivenBack(t *testing.T) {
	r := rules()
	first := event.Fact{Kind: "order.placed", Time: on(0), SKU: "glasses-7", Quantity: 2, Amount: 90 * state.One}
	second := event.Fact{Kind: "order.placed", Time: on(50), SKU: "glasses-8", Quantity: 2, Amount: 40 * state.One}
	spend := func(facts ...event.Fact) state.Decimal {
		return profile.BuildProfile("c", []*profile.PartialProfile{partial(r, facts...)}, on(60), r).Value.Terms.Spend
	}
	back := func(f event.Fact) event.Fact {
		return event.Fact{Kind: "return.received", Time: f.Time + 5*state.Day, SKU: f.SKU, Quantity: 1, Amount: f.Amount / 2, Ordered: f.Time}
	}
	kept := spend(first, second)
	if got := spend(back(first), first, second); got != kept {
		t.Errorf("without the first purchase he spends %s; want %s as before", got, kept)
	}
	if got := spend(first, second, back(first), back(second)); got >= kept {
		t.Errorf("without both purchases he spends %s; want less than %s", got, kept)
	}
}

func TestDiscountsAndExchanges(t *testing.T) {
	r := rules()
	fact := func(kind string, day int64, amounts ...state.Decimal) event.Fact {
		f := event.Fact{Kind: kind, Time: on(day), Receipt: "R"}
		for _, amount := range amounts {
			f.Items = append(f.Items, event.NewFactItem("A", 1, amount*state.One, nil))
		}
		return f
	}
	sale := func(day int64, amounts ...state.Decimal) event.Fact { return fact("sale.completed", day, amounts...) }
	cancelled := fact("order.cancelled", 30, -20)
	cancelled.Ordered = on(0)
	large := []event.Fact{sale(0, 100), sale(30, 50), fact("return.received", 50, 70)}
	index := func(facts ...event.Fact) state.Decimal {
		return profile.BuildProfile("c", []*profile.PartialProfile{partial(r, facts...)}, on(60), r).Value.Index
	}
	for _, test := range []struct {
		name        string
		facts, like []event.Fact
	}{
		{"a discount", []event.Fact{sale(0, 100, -20), sale(30, 50, -10)}, []event.Fact{sale(0, 80), sale(30, 40)}},
		{"a discount that is cancelled", []event.Fact{cancelled, sale(0, 100, -20), sale(30, 50)}, []event.Fact{sale(0, 100), sale(30, 50)}},
		{"a refund in a later week", []event.Fact{fact("return.received", 50, 30, -5), sale(0, 100), sale(30, 50)}, []event.Fact{sale(0, 100), sale(30, 25)}},
		// One unit for 70 cannot be from the day on which 50 were spent.
		{"a refund of more than the latest purchase", large, []event.Fact{sale(0, 30), sale(30, 50)}},
	} {
		if got, want := index(test.facts...), index(test.like...); got != want {
			t.Errorf("with %s the index is %s; want %s", test.name, got, want)
		}
	}
	r = r.LegacyRules()
	if got, want := index(large...), index(sale(0, 80), sale(30, 0)); got != want {
		t.Errorf("at the earlier level, a refund of more than one week's spending leaves %s; want %s", got, want)
	}
}

// A fully cancelled or returned purchase counts only as interest, in any order of arrival.
func TestUndone(t *testing.T) {
	r := rules()
	order := func(day int64, brand string) event.Fact {
		return event.Fact{Kind: "order.placed", Time: on(day), SKU: brand + "-1", Brand: brand, Quantity: 2, Amount: 8_000 * state.One}
	}
	undo := func(f event.Fact, units int64) event.Fact {
		f.Ordered, f.Kind, f.Time, f.Quantity, f.Amount = f.Time, "order.cancelled", f.Time+state.Day, units, f.Amount/2*state.Decimal(units)
		return f
	}
	tv, radio, phone := order(1, "Lumen"), order(20, "Lumen"), order(20, "Halda")
	for _, test := range []struct {
		name      string
		facts     []event.Fact
		purchases int64
		lumen     string
	}{
		{"nothing undone", []event.Fact{tv, radio, phone}, 2, event.StageLoyal},
		{"one of two units", []event.Fact{undo(tv, 1), tv, radio}, 2, event.StageLoyal},
		{"the first", []event.Fact{tv, radio, undo(tv, 2)}, 1, event.StagePurchased},
		{"the second, in two steps", []event.Fact{undo(radio, 1), tv, radio, undo(radio, 1)}, 1, event.StagePurchased},
		{"one of two brands of a day", []event.Fact{tv, radio, phone, undo(radio, 2)}, 2, event.StagePurchased},
		{"all", []event.Fact{undo(radio, 2), tv, undo(tv, 2), radio}, 0, event.StageInterested},
	} {
		p := profile.BuildProfile("c", []*profile.PartialProfile{partial(r, test.facts...)}, on(22), r)
		i := slices.IndexFunc(p.Stages, func(s event.BrandStage) bool { return s.Brand == "Lumen" })
		if p.Purchases != test.purchases || p.Stages[i].Stage != test.lumen {
			t.Errorf("%s: %d purchases, %s; want %d, %s", test.name, p.Purchases, p.Stages[i].Stage, test.purchases, test.lumen)
		}
		if v := &p.Value; test.purchases == 0 && (v.Tier != "basic" || v.Terms.Expected != 0 || v.Index > 10*state.One) {
			t.Errorf("%s: %+v; want a customer who has bought nothing", test.name, v)
		}
	}
}
