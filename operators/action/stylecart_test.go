package action_test

import (
	"fmt"
	"slices"
	"strconv"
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

// changeCart takes steps such as "+oxford:2", "-halda-M" and "$halda-M", which is a purchase.
func (s *webShop) changeCart(steps string) {
	s.t.Helper()
	for step := range strings.FieldsSeq(steps) {
		code, quantity, _ := strings.Cut(step[1:], ":")
		click := event.Click{SKU: code}
		click.Quantity, _ = strconv.ParseInt(quantity, 10, 64)
		switch step[0] {
		case '+':
			s.click("cart.added", click)
		case '-':
			s.click("cart.removed", click)
		default:
			s.buy(code, "depot")
		}
	}
}

func (s *webShop) describeCart() string {
	s.t.Helper()
	var lines []string
	for _, x := range s.readProfile(shopper).Interests {
		if x.InCart > 0 {
			lines = append(lines, fmt.Sprint(x.SKU, ":", x.InCart))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, " ")
}

func TestRemovalFindsTheLineOfAStyleOrAVariant(t *testing.T) {
	for steps, want := range map[string]string{
		"+oxford -halda-M":                            "",
		"+oxford:3 -halda-M":                          "",
		"+oxford:3 -halda-M:1":                        "oxford:2",
		"+oxford:2 -halda-M:1 -halda-L:1":             "",
		"+oxford -halda-M +oxford":                    "oxford:1",
		"+oxford -halda-M:1 +oxford -oxford:1":        "",
		"-halda-M +oxford":                            "oxford:1",
		"+oxford -cap":                                "oxford:1",
		"+oxford +halda-M -halda-M":                   "oxford:1",
		"+oxford +halda-M -halda-M:2":                 "",
		"+oxford +halda-L -halda-M":                   "halda-L:1",
		"+halda-L -halda-M":                           "halda-L:1",
		"+halda-M +halda-L -halda-M -halda-M":         "halda-L:1",
		"+halda-M:2 -oxford":                          "",
		"+halda-M:2 -oxford:1":                        "halda-M:1",
		"+halda-M -oxford +halda-M":                   "halda-M:1",
		"+halda-M +cap -oxford":                       "cap:1",
		"+halda-M +halda-L -oxford":                   "halda-M:1",
		"+halda-M +halda-L -oxford -oxford":           "",
		"+halda-M +halda-L -oxford:2":                 "",
		"+halda-M:2 +halda-L -oxford:2":               "halda-L:1",
		"+halda-M +halda-L -oxford -halda-L":          "",
		"+halda-M +oxford -oxford":                    "halda-M:1",
		"+oxford $halda-M +oxford":                    "oxford:1",
		"+oxford $halda-M +oxford -halda-L:1":         "",
		"+oxford $halda-M +oxford -oxford:1":          "",
		"+oxford $halda-M +oxford $cap":               "oxford:1",
		"+oxford $cap +oxford":                        "oxford:2",
		"+halda-M $halda-M +halda-L -oxford +halda-M": "halda-M:1",

		// A code's units have left the cart under another code, before the removal that names the code.
		"+oxford $halda-M +halda-L -oxford":                   "",
		"+oxford:2 $halda-M +halda-L:2 -oxford:1":             "halda-L:1",
		"+oxford +halda-L -oxford $halda-M":                   "halda-L:1",
		"+oxford -halda-M +halda-L -oxford":                   "",
		"+oxford:2 -halda-M:1 +halda-L -oxford:1":             "halda-L:1",
		"+oxford:2 -halda-M:1 +halda-L -oxford:2":             "",
		"+halda-M -oxford +oxford -halda-M":                   "",
		"+halda-M -oxford +halda-L -halda-M":                  "halda-L:1",
		"+oxford -halda-M +halda-L -oxford +oxford -halda-L":  "",
		"+oxford -cap +halda-L -oxford":                       "halda-L:1",
		"+halda-M +halda-L -oxford -halda-L +halda-L +oxford": "halda-L:1 oxford:1",
	} {
		s := newWebShop(t, feature.StyleInterest, 1)
		s.addShirt("halda", "M", "L")
		s.changeCart(steps)
		if got := s.describeCart(); got != want {
			t.Errorf("cart after %s = %q; want %q", steps, got, want)
		}
	}
}

func TestRemovalKeepsToItsBrandsStyle(t *testing.T) {
	for _, test := range []struct {
		added, removed event.Click
		want           int64
	}{
		{event.Click{SKU: "oxford", Brand: "halda"}, event.Click{SKU: "other-M"}, 1},
		{event.Click{SKU: "oxford", Brand: "other"}, event.Click{SKU: "other-M"}, 0},
		{event.Click{SKU: "oxford"}, event.Click{SKU: "other-M"}, 0},
		{event.Click{SKU: "other-M"}, event.Click{SKU: "oxford", Brand: "halda"}, 1},
		{event.Click{SKU: "other-M"}, event.Click{SKU: "other:oxford", Brand: "other"}, 0},
		{event.Click{SKU: "other-M"}, event.Click{SKU: "oxford"}, 0},
	} {
		s := newWebShop(t, feature.StyleInterest, 1)
		s.addShirt("halda", "M")
		s.addShirt("other", "M")
		s.click("cart.added", test.added)
		s.click("cart.removed", test.removed)
		if got := s.countCart(); got != test.want {
			t.Errorf("%d units after adding %+v and removing %+v; want %d", got, test.added, test.removed, test.want)
		}
	}
}

func TestRemovedStyleIsNoAbandonedCart(t *testing.T) {
	for steps, isReminded := range map[string]bool{
		"+oxford -halda-M": false, "+halda-M -oxford": false, "+oxford +halda-L -halda-M": true,
	} {
		runInShops(t, func(t *testing.T, s *webShop) {
			s.count("halda-M", "depot", 4)
			s.count("halda-L", "depot", 4)
			s.changeCart(steps)
			s.wait(2 * state.Hour)
			if got := strings.Join(s.takeMessages(), "\n"); strings.Contains(got, "chosen") != isReminded {
				t.Errorf("messages after %s = %q; want a cart reminder: %t", steps, got, isReminded)
			}
		})
	}
}

func TestOnlyTheNewestCartChangesAreMatched(t *testing.T) {
	s := newWebShop(t, feature.StyleInterest, 1)
	s.addShirt("halda", "M", "L")
	s.changeCart("+halda-L")
	for i := range 30 {
		s.changeCart(fmt.Sprintf("+%0128d", i))
	}
	s.changeCart("+halda-M -oxford -oxford")
	s.wait(2 * state.Hour)
	if got := s.describeCart(); !strings.HasSuffix(got, "9:1 halda-L:1") || s.Forgotten["cart_styles"] == 0 {
		t.Errorf("cart = %q, forgotten = %v; want size L but not M, and the loss counted", got, s.Forgotten)
	}
}

func TestManyRemovedLinesLeaveRoomForTheCart(t *testing.T) {
	s := newWebShop(t, feature.StyleInterest, 1)
	s.addShirt("halda", "M", "L")
	s.changeCart("+halda-M")
	for i := range 20 {
		s.changeCart(fmt.Sprintf("+%0128d -%0128[1]d", i))
	}
	s.changeCart("+halda-L -oxford -halda-L +cap")
	s.wait(2 * state.Hour)
	if got := s.describeCart(); got != "cap:1" || s.Forgotten["cart_styles"] == 0 {
		t.Errorf("cart = %q, forgotten = %v; want only the cap, and the loss counted", got, s.Forgotten)
	}
}

func TestRemovalKeepsToItsCodeBelowItsLevel(t *testing.T) {
	s := newWebShop(t, feature.StyleInterest-1, 1)
	s.addShirt("halda", "M")
	s.changeCart("+oxford -halda-M")
	if got := s.describeCart(); got != "oxford:1" {
		t.Errorf("cart = %q; want the style's line", got)
	}
}
