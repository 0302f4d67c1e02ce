package action_test

import (
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func (s *webShop) countCart() (units int64) {
	s.t.Helper()
	for _, x := range s.readProfile(shopper).Interests {
		units += x.InCart
	}
	return units
}

func TestPurchaseOfAVariantEndsItsStylesCartLine(t *testing.T) {
	style := event.Click{SKU: "oxford", Brand: "halda", Quantity: 2}
	for name, test := range map[string]struct {
		brand  string
		happen func(*webShop)
		want   int64
	}{
		"a variant is bought":         {"halda", func(s *webShop) { s.buy("halda-M", "depot") }, 0},
		"another product is bought":   {"halda", func(s *webShop) { s.buy("cap", "depot") }, 2},
		"the other brand's is bought": {"halda", func(s *webShop) { s.buy("other-M", "depot") }, 2},
		"the line has no brand":       {"", func(s *webShop) { s.buy("other-M", "depot") }, 0},
		"the style is viewed again": {"halda", func(s *webShop) {
			s.buy("halda-M", "depot")
			s.click("product.viewed", style)
		}, 0},
		"many purchases follow": {"halda", func(s *webShop) {
			s.wait(2 * state.Day) // the time of an unlisted purchase is rounded
			s.buy("halda-M", "depot")
			for range event.MaxInterests {
				s.buy(s.nextDocument(), "depot")
			}
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			s := newWebShop(t, feature.StyleInterest, 1)
			s.addShirt("halda", "S", "M")
			s.addShirt("other", "M")
			s.click("cart.added", event.Click{SKU: "oxford", Brand: test.brand, Quantity: 2})
			test.happen(s)
			if got := s.countCart(); got != test.want {
				t.Errorf("%d units in the cart; want %d", got, test.want)
			}
		})
	}
}

func TestStyleAddedAfterAPurchaseIsInTheCart(t *testing.T) {
	runInShops(t, func(t *testing.T, s *webShop) {
		s.buy("halda-M", "depot")
		s.click("cart.added", event.Click{SKU: "oxford"})
		if got := s.countCart(); got != 1 {
			t.Errorf("%d units in the cart; want 1", got)
		}
	})
}

func TestBoughtStyleIsNoAbandonedCart(t *testing.T) {
	runInShops(t, func(t *testing.T, s *webShop) {
		s.count("halda-M", "depot", 4)
		s.click("cart.added", event.Click{SKU: "oxford"})
		s.buy("halda-M", "depot")
		s.wait(40 * state.Day) // past the cooldown
		s.click("product.viewed", event.Click{SKU: "oxford"})
		s.wait(2 * state.Hour)
		if got := strings.Join(s.takeMessages(), "\n"); strings.Contains(got, "chosen") {
			t.Errorf("messages = %q; want no cart reminder", got)
		}
	})
}

func TestStylesCartLineStaysBelowItsLevel(t *testing.T) {
	s := newWebShop(t, feature.StyleInterest-1, 1)
	s.addShirt("halda", "M")
	s.click("cart.added", event.Click{SKU: "oxford", Brand: "halda"})
	s.buy("halda-M", "depot")
	if got := s.readProfile(shopper).Interests[0]; got.InCart != 1 || got.LastAdded != 0 {
		t.Errorf("interest = %+v; want 1 in the cart, without a time", got)
	}
}
