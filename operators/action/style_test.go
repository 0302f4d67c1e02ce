package action_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/customers"
)

func (s *webShop) count(sku, location string, units int64) {
	s.t.Helper()
	s.send("stock.counted", &event.StockCounted{SKU: sku, Location: location, Pool: "store", Quantity: units,
		Document: s.nextDocument()})
}

// addShirt describes the style oxford of a brand, with the SKUs BRAND-SIZE.
func (s *webShop) addShirt(brand string, sizes ...string) {
	s.t.Helper()
	for _, size := range sizes {
		s.send("product", &event.Product{SKU: brand + "-" + size, Brand: brand, Category: "shirts", Name: "Shirt",
			Style: "oxford", Variant: []event.Attribute{{Name: "size", Value: size}}})
	}
}

// enterStore starts a visit, and returns the messages to the store associate.
func (s *webShop) enterStore() []string {
	s.t.Helper()
	s.offers = nil
	s.send("staff.assisted", &event.StaffAssisted{Staff: "ann", Customer: shopper, Location: "harbour"})
	return s.takeMessages()
}

func (s *webShop) takeMessages() (messages []string) {
	for _, offer := range s.offers {
		messages = append(messages, offer.Message)
	}
	s.offers = nil
	return messages
}

func (s *webShop) expectMessages(got []string, want ...string) {
	s.t.Helper()
	if !slices.Equal(got, want) {
		s.t.Errorf("messages = %q; want %q", got, want)
	}
}

func (s *webShop) countWatchers(skus ...string) (n int) {
	s.t.Helper()
	for _, sku := range skus {
		err := s.Rows("inventory", sku, func(table *state.Table, _ string, _ state.Visitable) {
			if table.Name == "watchers" {
				n++
			}
		})
		if err != nil {
			s.t.Fatal(err)
		}
	}
	return n
}

func (s *webShop) countResponses() (n int) {
	s.t.Helper()
	id := s.readProfile(shopper).Customer
	err := s.Rows(customers.StageAction, id, func(_ *state.Table, _ string, row state.Visitable) {
		if f, isFeedback := row.(*action.Feedback); isFeedback && f.HasResponse {
			n++
		}
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return n
}

// runInShops runs a test in one group, where stock is read at once, and in several, where it is requested.
func runInShops(t *testing.T, test func(t *testing.T, s *webShop)) {
	for _, groups := range []int{1, 3} {
		t.Run(fmt.Sprint(groups, " groups"), func(t *testing.T) {
			s := newWebShop(t, feature.StyleInterest, groups)
			s.addShirt("halda", "S", "M", "L")
			test(t, s)
		})
	}
}

func TestStyleHasTheStockOfItsVariants(t *testing.T) {
	const want = "looked at Shirt (oxford); Shirt (oxford): 12 here, 5 at depot (in this store: 8 of M / 4 of S)"
	for name, prepare := range map[string]func(*webShop) (brand string){
		"with the brand":      func(*webShop) string { return "halda" },
		"without a brand":     func(*webShop) string { return "" },
		"in another spelling": func(*webShop) string { return "Halda" },
		"with a parent record": func(s *webShop) string {
			s.send("product", &event.Product{SKU: "oxford", Brand: "halda", Name: "Shirt"})
			return ""
		},
	} {
		t.Run(name, func(t *testing.T) {
			runInShops(t, func(t *testing.T, s *webShop) {
				s.count("halda-S", "harbour", 4)
				s.count("halda-M", "harbour", 8)
				s.count("halda-M", "depot", 2)
				s.count("halda-L", "depot", 3)
				s.click("product.viewed", event.Click{SKU: "oxford", Brand: prepare(s)})
				s.expectMessages(s.enterStore(), want)
				got := s.askNextAction()
				if got.Message != want || got.Facts.StockHere != 12 || len(got.Facts.Style.Variants) != 3 {
					t.Errorf("next action = %+v; want %q with 12 here and 3 variants", got, want)
				}
			})
		})
	}
}

// askNextAction ranks the actions for a new visit as the API does, and returns the one for the store associate.
func (s *webShop) askNextAction() action.Ranked {
	s.t.Helper()
	profile := s.readProfile(shopper)
	q := &action.NextQuestion{Asked: event.ActionTriggered{Portrait: profile,
		Trigger: event.Fact{Kind: event.FactVisitStarted, Location: "harbour"}}}
	for range action.MaxStockRounds + 1 {
		answer := s.query(customers.StageAction, "next", profile.Customer, q).(*action.NextAnswer)
		for _, want := range answer.Wants {
			found := s.query("inventory", "near", want.SKU, &want).(*event.StockFound)
			q.Stock = append(q.Stock, action.StockLookup{SKU: want.SKU, Found: *found})
		}
		if len(answer.Wants) == 0 {
			isForAnn := func(r action.Ranked) bool { return r.To.Staff == "ann" }
			return answer.Ranked[slices.IndexFunc(answer.Ranked, isForAnn)]
		}
	}
	s.t.Fatal("the query keeps asking for stock")
	return action.Ranked{}
}

func (s *webShop) query(stage, query, key string, q state.Visitable) state.Visitable {
	s.t.Helper()
	answer, err := s.Query(stage, query, key, q)
	if err != nil {
		s.t.Fatal(err)
	}
	return answer
}

func TestStyleCodeOfTwoBrands(t *testing.T) {
	for brand, want := range map[string]string{
		"other": "looked at oxford; oxford: 7 here (in this store: 7 of M)",
		"":      "looked at oxford",
	} {
		runInShops(t, func(_ *testing.T, s *webShop) {
			s.addShirt("other", "M")
			s.count("halda-M", "harbour", 4)
			s.count("other-M", "harbour", 7)
			s.click("product.viewed", event.Click{SKU: "oxford", Brand: brand})
			s.expectMessages(s.enterStore(), want)
		})
	}
}

// The API puts the brand before each code that a brand's token sends.
func TestStyleCodeWithABrandsPrefix(t *testing.T) {
	runInShops(t, func(t *testing.T, s *webShop) {
		s.addShirt("other", "M")
		s.count("halda-M", "harbour", 4)
		s.count("other-M", "harbour", 7)
		s.click("product.viewed", event.Click{SKU: "halda:oxford", Brand: "halda"})
		s.expectMessages(s.enterStore(),
			"looked at Shirt (halda:oxford); Shirt (halda:oxford): 4 here (in this store: 4 of M)")
		s.buy("halda-M", "harbour")
		if len(s.withdrawn) != 1 {
			t.Errorf("withdrawals = %q; want one for the purchase", s.withdrawn)
		}
	})
}

func TestStyleClickedWithAnUnknownBrandIsNotSoldOut(t *testing.T) {
	runInShops(t, func(_ *testing.T, s *webShop) {
		s.count("halda-M", "harbour", 4)
		s.click("product.viewed", event.Click{SKU: "oxford", Brand: "halda outlet"})
		s.expectMessages(s.enterStore(), "looked at Shirt (oxford)")
	})
}

func TestStyleFromBeforeTheUpgrade(t *testing.T) {
	s := newWebShop(t, feature.StyleInterest-1, 1)
	s.addShirt("halda", "S", "M")
	s.count("halda-M", "harbour", 4)
	s.click("product.viewed", event.Click{SKU: "oxford", Brand: "halda"})
	s.expectMessages(s.enterStore(), "looked at oxford; oxford: 0 here")
	s.wait(8 * state.Day)
	if err := s.Raise(feature.StyleInterest); err != nil {
		t.Fatal(err)
	}
	s.expectMessages(s.enterStore(), "looked at oxford; oxford: 4 here (in this store: 4 of M)")
}

func TestLargeStyleSaysThatItIsPartlyChecked(t *testing.T) {
	runInShops(t, func(_ *testing.T, s *webShop) {
		for size := 100; size < 400; size++ {
			s.addShirt("halda", fmt.Sprint(size))
		}
		s.count("halda-355", "harbour", 1) // the last variant within the limit
		s.count("halda-356", "harbour", 2)
		s.click("product.viewed", event.Click{SKU: "oxford"})
		s.expectMessages(s.enterStore(),
			"looked at Shirt (oxford); Shirt (oxford): 1 here (not all variants were checked, in this store: 1 of 355)")
	})
}

func TestPurchaseOfASizeEndsTheOffersOfItsStyle(t *testing.T) {
	runInShops(t, func(t *testing.T, s *webShop) {
		s.count("halda-S", "harbour", 4)
		s.count("halda-M", "harbour", 4)
		s.click("product.viewed", event.Click{SKU: "oxford"})
		s.click("cart.added", event.Click{SKU: "oxford"})
		s.wait(2 * state.Hour)
		s.expectMessages(s.takeMessages(),
			"what you have chosen is there; looked at Shirt (oxford); Shirt (oxford): 8 at harbour")
		s.buy("halda-M", "depot")
		if !slices.Equal(s.withdrawn, []string{action.OutcomeBought}) {
			t.Errorf("withdrawals = %q; want one for the purchase", s.withdrawn)
		}
		if got := s.countResponses(); got != 1 {
			t.Errorf("%d responses; want the purchase to count as one", got)
		}
		s.wait(8 * state.Day)
		s.expectMessages(s.enterStore()) // it is in cool-down
		if got := s.recommendItems(); len(got) > 0 {
			t.Errorf("recommended %q after the purchase; want nothing", got)
		}

		s.wait(100 * state.Day)
		s.click("product.viewed", event.Click{SKU: "cap"})
		s.wait(2 * state.Hour)
		if got := strings.Join(s.takeMessages(), "\n"); strings.Contains(got, "chosen") {
			t.Errorf("messages = %q; want the style to have left the cart", got)
		}
		const want = "Shirt (oxford): 4 here (only their size was checked, in this store: 4 of M)"
		if got := strings.Join(s.enterStore(), "\n"); !strings.Contains(got, want) {
			t.Errorf("messages after the cool-down = %q; want %q", got, want)
		}
	})
}

func TestBrandsConsentCoversItsStyle(t *testing.T) {
	refusal := &event.ConsentChanged{Identifiers: shopper, Purpose: "marketing", Brand: "halda"}
	runInShops(t, func(t *testing.T, s *webShop) {
		s.count("halda-M", "harbour", 4)
		s.click("product.viewed", event.Click{SKU: "oxford"})
		s.enterStore()
		s.send("consent.changed", refusal)
		if !slices.Equal(s.withdrawn, []string{action.ReasonConsent}) {
			t.Errorf("withdrawals = %q; want one for the brand's consent", s.withdrawn)
		}
		s.wait(8 * state.Day)
		s.expectMessages(s.enterStore())
	})
}

func TestStyleComesBackInStock(t *testing.T) {
	all := []string{"oxford", "halda-S", "halda-M", "halda-L"}
	for name, test := range map[string]struct {
		happen   func(*webShop)
		watchers int
		want     []string
	}{
		"nothing happens": {func(*webShop) {}, 4, nil},
		"a size arrives": {func(s *webShop) { s.count("halda-L", "depot", 2) }, 0,
			[]string{"what you have waited for is back; Shirt (oxford): 2 at depot"}},
		"a size is bought": {func(s *webShop) { s.buy("halda-M", "depot") }, 0, nil},
		"erasure": {func(s *webShop) {
			s.send("subject.erased", &event.SubjectErased{Identifiers: shopper, Document: "e1"})
		}, 0, nil},
		"another size is still awaited": {func(s *webShop) {
			s.click("product.favourited", event.Click{SKU: "halda-S"})
			s.buy("halda-M", "depot")
		}, 1, nil},
	} {
		t.Run(name, func(t *testing.T) {
			runInShops(t, func(t *testing.T, s *webShop) {
				s.click("product.favourited", event.Click{SKU: "oxford"})
				test.happen(s)
				s.wait(5 * state.Minute)
				s.expectMessages(s.takeMessages(), test.want...)
				if got := s.countWatchers(all...); got != test.watchers {
					t.Errorf("%d subscriptions; want %d", got, test.watchers)
				}
			})
		})
	}
}

func TestStyleWithOneSizeInStockIsNotAwaited(t *testing.T) {
	runInShops(t, func(t *testing.T, s *webShop) {
		s.count("halda-M", "depot", 2)
		s.click("product.favourited", event.Click{SKU: "oxford"})
		if got := s.countWatchers("oxford", "halda-S", "halda-M", "halda-L"); got != 0 {
			t.Errorf("%d subscriptions; want 0", got)
		}
	})
}

func (s *webShop) recommendItems() (items []string) {
	s.t.Helper()
	profile := s.readProfile(shopper)
	list := s.query(customers.StageAction, "shortlist", profile.Customer, &action.ShortlistQuestion{Profile: profile})
	findStock := func(want *event.StockRequested) (*event.StockFound, error) {
		return s.query("inventory", "near", want.SKU, want).(*event.StockFound), nil
	}
	picked, _, err := list.(*action.Shortlist).PickInStock(10, findStock)
	if err != nil {
		s.t.Fatal(err)
	}
	for _, x := range picked {
		items = append(items, fmt.Sprint(x.SKU, " ", x.Reason, " new=", x.New))
	}
	return items
}

func TestVariantOfAViewedStyleIsRecommended(t *testing.T) {
	runInShops(t, func(t *testing.T, s *webShop) {
		s.count("halda-M", "depot", 2)
		s.count("halda-S", "depot", 2)
		s.send("neighbours", &event.Neighbours{SKU: "halda-S", Popularity: state.One / 100})
		s.click("product.viewed", event.Click{SKU: "oxford"})
		want := []string{"halda-M viewed new=false", "halda-S liked_category new=false"}
		if got := s.recommendItems(); !slices.Equal(got, want) {
			t.Errorf("recommended %q; want %q", got, want)
		}
	})
}

func TestOtherBrandsVariantIsNoResponse(t *testing.T) {
	for bought, want := range map[string]int{"halda-M": 1, "other-M": 0} {
		runInShops(t, func(t *testing.T, s *webShop) {
			s.addShirt("other", "M")
			s.count("halda-M", "harbour", 4)
			s.click("product.viewed", event.Click{SKU: "oxford", Brand: "halda"})
			s.enterStore()
			s.buy(bought, "harbour")
			if got := s.countResponses(); got != want {
				t.Errorf("%d responses after a purchase of %s; want %d", got, bought, want)
			}
		})
	}
}

func TestEnquiryForAStyle(t *testing.T) {
	for name, test := range map[string]struct {
		prepare func(*webShop)
		want    []string
		tables  []string // of the style's code in inventory, besides watchers
	}{
		"a size is here": {func(s *webShop) { s.count("halda-M", "harbour", 4) }, nil, nil},
		"no size is here": {func(*webShop) {},
			[]string{"offer to ship it or to hold it elsewhere; Shirt (oxford): 0 here, 3 at depot"},
			[]string{"askers", "unmet_demand"}},
		"two brands have the code": {func(s *webShop) { s.addShirt("other", "M") }, nil, nil},
	} {
		t.Run(name, func(t *testing.T) {
			runInShops(t, func(t *testing.T, s *webShop) {
				s.count("halda-L", "depot", 3)
				test.prepare(s)
				s.send("stock.asked", &event.StockAsked{SKU: "oxford", Location: "harbour", Staff: "ann",
					Customer: shopper})
				s.expectMessages(s.takeMessages(), test.want...)
				var tables []string
				err := s.Rows("inventory", "oxford", func(table *state.Table, _ string, _ state.Visitable) {
					if table.Name != "watchers" {
						tables = append(tables, table.Name)
					}
				})
				if err != nil {
					t.Fatal(err)
				}
				slices.Sort(tables)
				if !slices.Equal(tables, test.tables) {
					t.Errorf("the style's code has rows in the inventory tables %q; want %q", tables, test.tables)
				}
			})
		})
	}
}
