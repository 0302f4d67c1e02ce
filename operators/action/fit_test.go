package action_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

func TestOtherSizesAreNotRecommended(t *testing.T) {
	const now = 20_000 * state.Day
	rig, err := operatortest.NewRigOf(2, plan(t), now)
	if err != nil {
		t.Fatal(err)
	}
	tell := func(kind string, e state.Visitable) {
		if _, err := rig.Tell(kind, e, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
	}
	describe := func(p event.Product, size, colour string, repeat state.Decimal) {
		p.Variant = []event.Attribute{{Name: "Size", Value: size}, {Name: "colour", Value: colour}}
		tell("product", &p)
		tell("neighbours", &event.Neighbours{SKU: p.SKU, Popularity: state.One / 10, Repeat: repeat})
	}
	for sku, size := range map[string]string{"white-m": "M", "white-l": "L", "blue-m": "Medium", "blue-l": "L"} {
		describe(event.Product{SKU: sku, Brand: "A", Style: "shirt"}, size, sku[:len(sku)-2], 0)
	}
	describe(event.Product{SKU: "other-l", Brand: "B", Style: "shirt"}, "L", "white", 0)
	describe(event.Product{SKU: "tea-100", Style: "tea"}, "100 g", "", state.One/2)
	describe(event.Product{SKU: "tea-500", Style: "tea"}, "500 g", "", 0)
	describe(event.Product{SKU: "ring-1", Sizes: []string{"ring-1", "ring-2"}}, "", "", 0)
	describe(event.Product{SKU: "ring-2", Sizes: []string{"ring-1", "ring-2"}}, "", "", 0)
	// The other brand's style is beyond its bound, and sorts first.
	for i := range 2_100 {
		tell("product", &event.Product{SKU: fmt.Sprint("a", i), Brand: "B", Style: "shirt"})
	}
	all := strings.Fields("blue-l blue-m other-l ring-1 ring-2 tea-100 tea-500 white-l white-m")
	bought := func(sku string, units int64, days state.Time) []event.Interest {
		return []event.Interest{{SKU: sku, Bought: units, LastBought: now - days*state.Day}}
	}
	inCart := []event.Interest{{SKU: "white-l", InCart: 1, Last: now - state.Hour}}
	for name, c := range map[string]struct {
		profile event.CustomerProfile
		leftOut string
	}{
		"nothing bought":     {event.CustomerProfile{}, ""},
		"bought M":           {event.CustomerProfile{Bought: bought("white-m", 1, 1)}, "blue-l white-l white-m"},
		"long ago":           {event.CustomerProfile{Bought: bought("white-m", 1, 90)}, "blue-l white-l"},
		"returned":           {event.CustomerProfile{Bought: bought("white-m", 0, 1)}, "white-m"},
		"both sizes":         {event.CustomerProfile{Bought: slices.Concat(bought("white-m", 1, 1), bought("white-l", 1, 2))}, "white-l white-m"},
		"wants L at once":    {event.CustomerProfile{Bought: bought("white-m", 1, 1), Interests: inCart}, "blue-l white-l white-m"},
		"wants L much later": {event.CustomerProfile{Bought: bought("white-m", 1, 90), Interests: inCart}, "blue-l"},
		"buys M regularly":   {event.CustomerProfile{Bought: []event.Interest{{SKU: "white-m", Bought: 2, LastBought: now, Regular: true}}}, "blue-l white-l"},
		"a consumable":       {event.CustomerProfile{Bought: bought("tea-100", 1, 1)}, ""},
		"listed sizes":       {event.CustomerProfile{Bought: bought("ring-1", 1, 1)}, "ring-1 ring-2"},
		"known by its hash":  {event.CustomerProfile{Earlier: event.NewEarlierPurchase("white-m", now-90*state.Day).AppendTo(nil)}, "blue-l white-l"},
	} {
		answer, err := rig.Query("action", "shortlist", "W", &action.ShortlistQuestion{Profile: c.profile})
		if err != nil {
			t.Fatal(err)
		}
		leftOut := slices.DeleteFunc(slices.Clone(all), func(sku string) bool {
			return slices.ContainsFunc(answer.(*action.Shortlist).Items, func(x action.Recommendation) bool { return x.SKU == sku })
		})
		if got := strings.Join(leftOut, " "); got != c.leftOut {
			t.Errorf("%s: left out %q; want %q", name, got, c.leftOut)
		}
	}
}
