package profile_test

import (
	"reflect"
	"slices"
	"testing"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// The cart holds what was added and not removed since the last purchase.
func TestCart(t *testing.T) {
	r := rules()
	did := func(kind string, day, units int64) event.Fact {
		return event.Fact{Kind: kind, Time: on(day), SKU: "shoe", Quantity: units}
	}
	two, out, more := did("cart.added", 1, 2), did("cart.removed", 2, 1), did("cart.added", 3, 1)
	for want, facts := range map[int64][]event.Fact{
		2: {two, out, more}, 1: {out, two}, 3: {more, two}, 0: {more, two, did("sale.completed", 4, 1)}, 4: {two, did("sale.completed", 2, 2), did("cart.added", 5, 4)},
	} {
		got := int64(0)
		for _, x := range profile.BuildProfile("c", []*profile.PartialProfile{partial(r, facts...)}, on(9), r).Interests {
			got += x.InCart
		}
		if got != want {
			t.Errorf("%d in the cart after %+v; want %d", got, facts, want)
		}
	}
}

// TestTwoPriceTiers: a cheap lunch and a dear coffee are two tastes, not one score.
func TestTwoPriceTiers(t *testing.T) {
	p := policy.Default(policy.NameValue)
	for _, category := range []string{"coffee", "lunch"} {
		p.Value.Prices = append(p.Value.Prices, event.CategoryPricing{Category: category, Second: 2 * state.One, Third: 4 * state.One, Fourth: 6 * state.One, Fifth: 8 * state.One})
	}
	r := profile.NewValueRules(p)
	buy := func(category string, day, units int64, paid state.Decimal) event.Fact {
		return event.Fact{Kind: "sale.completed", Time: on(day), Category: category, SKU: category, Quantity: units, Amount: paid * state.One}
	}
	got := profile.BuildProfile("c", []*profile.PartialProfile{partial(r, buy("coffee", 0, 1, 9), buy("coffee", 1, 2, 17), buy("lunch", 1, 1, 1), buy("lunch", 91, 1, 3), buy("tea", 1, 1, 3))}, on(91), r).Tastes
	want := []event.Taste{{Category: "coffee", PriceTier: 5 * state.One}, {Category: "lunch", PriceTier: 1_666_666}, {Category: "tea"}}
	slices.SortFunc(got, func(a, b event.Taste) int { return int(a.Category[0]) - int(b.Category[0]) })
	if !reflect.DeepEqual(got, want) {
		t.Errorf("tastes = %v; want %v: what was bought last counts twice after a half-life", got, want)
	}
}

// Purchases and removals clear cart and favourites, in any order of arrival.
func TestCartAndFavourite(t *testing.T) {
	r := rules()
	fact := func(kind string, day int64) event.Fact {
		return event.Fact{Kind: kind, Time: on(day), SKU: "a", Quantity: 2}
	}
	wholeLine := event.Fact{Kind: "cart.removed", Time: on(2), SKU: "a"}
	for _, test := range []struct {
		facts     []event.Fact
		inCart    int64
		favourite bool
	}{
		{[]event.Fact{fact("cart.added", 1), fact("product.favourited", 1)}, 2, true},
		{[]event.Fact{fact("cart.removed", 2), fact("cart.added", 1), fact("product.unfavourited", 2), fact("product.favourited", 1)}, 0, false},
		{[]event.Fact{wholeLine, fact("cart.added", 1), fact("cart.added", 0)}, 0, false},
		{[]event.Fact{fact("cart.added", 3), wholeLine, fact("cart.added", 1)}, 2, false},
		{[]event.Fact{fact("sale.completed", 2), fact("cart.added", 1)}, 0, false},
		{[]event.Fact{fact("cart.added", 3), fact("sale.completed", 2), fact("cart.added", 1)}, 2, false},
	} {
		p := profile.BuildProfile("c", []*profile.PartialProfile{partial(r, test.facts...)}, on(3), r)
		got := append(append(p.Interests, p.Bought...), event.Interest{})[0]
		if got.InCart != test.inCart || got.Favourite != test.favourite {
			t.Errorf("%+v: %d in cart, favourite %t; want %d, %t", test.facts, got.InCart, got.Favourite, test.inCart, test.favourite)
		}
	}
}
