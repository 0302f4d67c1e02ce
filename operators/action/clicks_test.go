package action_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/customers"
)

// webShop sends one shopper's clicks and purchases through all stages, and collects what is offered.
type webShop struct {
	*operatortest.Rig
	t         *testing.T
	offers    []*event.ActionOffered
	withdrawn []string // reasons
	documents int
}

var shopper = []event.Identifier{{Type: "phone", Value: "p1"}}

func newWebShop(t *testing.T, level uint64, groups int) *webShop {
	t.Helper()
	plan := storytest.BuildPlan(t, &customers.Feature{})
	rig, err := operatortest.NewRigAt(level, groups, plan, 20_000*state.Day+10*state.Hour)
	if err != nil {
		t.Fatal(err)
	}
	rig.LetIdle()
	s := &webShop{Rig: rig, t: t}
	s.send("location", &event.Location{Location: "harbour", Kind: "store", Channel: "own_store",
		Timezone: "Europe/London"})
	s.send("location", &event.Location{Location: "depot", Kind: "warehouse", Channel: "own_online",
		Timezone: "Asia/Tokyo"})
	s.send("staff", &event.Staff{Staff: "ann", Role: "guide", Location: "harbour"})
	s.send("consent.changed", &event.ConsentChanged{Identifiers: shopper, Purpose: "marketing", Granted: true})
	return s
}

func (s *webShop) collectRecords(effects *operatortest.Effects, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range effects.Records {
		if letter := operatortest.DeadLetterOf(r); letter != nil {
			s.t.Fatalf("dead letter: %+v", letter)
		}
		switch e := r.Payload.Value.(type) {
		case *event.ActionOffered:
			s.offers = append(s.offers, e)
		case *event.ActionWithdrawn:
			s.withdrawn = append(s.withdrawn, e.Reason)
		}
	}
}

// send applies an event, and lets a second pass.
func (s *webShop) send(eventType string, e state.Visitable) {
	s.t.Helper()
	s.collectRecords(s.Tell(eventType, e, operatortest.Envelope{}))
	s.wait(state.Second)
}

func (s *webShop) wait(d state.Time) {
	s.t.Helper()
	s.collectRecords(s.Step(d))
}

func (s *webShop) click(eventType string, e event.Click) {
	s.t.Helper()
	if e.Customer == nil {
		e.Customer = shopper
	}
	e.Channel = "own_online"
	s.send(eventType, &e)
}

func (s *webShop) nextDocument() string {
	s.documents++
	return fmt.Sprint("d", s.documents)
}

func (s *webShop) buy(sku, location string) {
	s.t.Helper()
	s.send("sale.completed", &event.SaleCompleted{Receipt: s.nextDocument(), Location: location, Pool: "store",
		Channel: "own_store", Currency: "EUR", Customer: shopper,
		Lines: []event.Line{{Line: 1, SKU: sku, Quantity: 1, UnitPrice: state.One}}})
}

func (s *webShop) readProfile(who []event.Identifier) event.CustomerProfile {
	s.t.Helper()
	key := event.IdentifierKey(who[0])
	home := s.query(customers.StageIdentifier, "place", key, &operators.NoQuestion{}).(*identity.Status).Home
	view := s.query(customers.StageCustomer, "customer", home, &customer.Question{Identifier: key})
	return view.(*customer.View).Profile
}

func TestRemovalWithoutQuantityEmptiesTheLine(t *testing.T) {
	for _, test := range []struct {
		level         uint64
		removed, want int64
	}{{feature.CartLines, 0, 0}, {feature.CartLines, 1, 2}, {feature.CartLines - 1, 0, 2}} {
		s := newWebShop(t, test.level, 1)
		s.click("product.viewed", event.Click{SKU: "cap"})
		s.click("cart.added", event.Click{SKU: "cap", Quantity: 3})
		s.click("cart.removed", event.Click{SKU: "cap", Quantity: test.removed})
		if got := s.readProfile(shopper).Interests[0].InCart; got != test.want {
			t.Errorf("%+v: %d in the cart", test, got)
		}
		s.click("cart.added", event.Click{SKU: "cap"})
		if got := s.readProfile(shopper).Interests[0].InCart; got != test.want+1 {
			t.Errorf("%+v: %d in the cart after one more was added", test, got)
		}
	}
}

func TestNewestEvidenceDecidesTheTimezone(t *testing.T) {
	const angeles, york, london = "America/Los_Angeles", "America/New_York", "Europe/London"
	s := newWebShop(t, feature.CustomerZones, 2)
	browser := []event.Identifier{{Type: "cookie", Value: "c1"}}
	expectZone := func(after, want string) {
		t.Helper()
		if got := s.readProfile(shopper).Timezone; got != want {
			t.Errorf("time zone after %s = %q; want %q", after, got, want)
		}
	}
	s.click("product.viewed", event.Click{SKU: "cap", Timezone: angeles})
	s.click("product.viewed", event.Click{SKU: "cap"})
	s.click("product.viewed", event.Click{SKU: "cap", Timezone: "Mars/Olympus"})
	expectZone("clicks without a valid zone", angeles)
	if got := s.readProfile(shopper).Interests[0].Viewed; got != 3 {
		t.Errorf("%d views; want 3, including the one with an invalid zone", got)
	}
	late := &event.Click{Customer: shopper, SKU: "cap", Timezone: york}
	s.collectRecords(s.Tell("product.viewed", late, operatortest.Envelope{Time: s.Now() - state.Hour}))
	expectZone("a late click", angeles)

	s.click("product.viewed", event.Click{SKU: "cap", Timezone: york, Customer: browser})
	both := slices.Concat(shopper, browser)
	s.send("identity.linked", &event.IdentityLinked{Identifiers: both, Rule: "login"})
	expectZone("a merge with a newer zone", york)
	s.send("identity.split", &event.IdentitySplit{Identifiers: both})
	expectZone("a split", angeles)

	s.buy("cap", "depot")
	s.wait(state.Day)
	expectZone("a sale from a warehouse", angeles)
	s.buy("cap", "harbour")
	expectZone("a sale in a store", london)
	s.click("product.viewed", event.Click{SKU: "cap", Timezone: angeles})
	expectZone("a click in the store", london)
	s.wait(state.Day)
	s.click("product.viewed", event.Click{SKU: "cap", Timezone: angeles})
	expectZone("a click on the next day", angeles)
	s.buy("cap", "harbour")
	s.wait(state.Day)
	s.click("product.viewed", event.Click{SKU: "cap"})
	expectZone("a visit that has ended", london)

	s.send("subject.erased", &event.SubjectErased{Identifiers: shopper, Document: "e1"})
	s.wait(state.Minute)
	s.send("consent.changed", &event.ConsentChanged{Identifiers: shopper, Purpose: "marketing", Granted: true})
	expectZone("an erasure", "")
}

// It is 10:00 UTC: daytime for the policy and in Paris, and night in Los Angeles.
func TestQuietHoursFollowTheReportedTimezone(t *testing.T) {
	for zone, want := range map[string]int{"": 1, "Europe/Paris": 1, "America/Los_Angeles": 0} {
		s := newWebShop(t, feature.CustomerZones, 1)
		s.count("cap", "depot", 5)
		s.click("cart.added", event.Click{SKU: "cap", Timezone: zone})
		s.wait(2 * state.Hour)
		if len(s.offers) != want {
			t.Errorf("%d offers in the zone %q; want %d", len(s.offers), zone, want)
		}
	}
}

func (s *webShop) reportZone(zone string, who ...event.Identifier) {
	s.t.Helper()
	s.send("identity.linked", &event.IdentityLinked{Identifiers: who, Rule: "identify", Timezone: zone})
}

func TestLinkReportsATimezone(t *testing.T) {
	const angeles = "America/Los_Angeles"
	account, browser := event.Identifier{Type: "account", Value: "a1"}, event.Identifier{Type: "cookie", Value: "c1"}
	for name, who := range map[string][]event.Identifier{
		"a lone identifier": {shopper[0], shopper[0]},
		"a new browser":     {browser, shopper[0]},
		"a new account":     {browser, shopper[0], account},
	} {
		t.Run(name, func(t *testing.T) {
			runInShops(t, func(t *testing.T, s *webShop) {
				s.click("product.viewed", event.Click{SKU: "cap", Timezone: "Europe/Paris"})
				before := s.readProfile(shopper)
				s.reportZone(angeles, who...)
				s.reportZone("Mars/Olympus", who...)
				after := s.readProfile(shopper)
				if after.Timezone != angeles {
					t.Errorf("time zone = %q; want %q", after.Timezone, angeles)
				}
				isSameActivity := after.Last == before.Last && *after.LastTouch == *before.LastTouch
				if after.Value.Index != before.Value.Index || !isSameActivity {
					t.Errorf("profile = %+v; want the value and the last touch of %+v", after, before)
				}
			})
		})
	}
}

// The links move the browser to another home, and then make that home large enough for an index.
func TestTimezoneWithoutActivitySurvivesLinks(t *testing.T) {
	const angeles = "America/Los_Angeles"
	s, browser := newWebShop(t, feature.CustomerZones, 2), event.Identifier{Type: "cookie", Value: "c1"}
	s.reportZone(angeles, browser, browser)
	s.reportZone("", browser, shopper[0])
	for i := range 40 {
		if got := s.readProfile(shopper); got.Timezone != angeles || got.Last != 0 {
			t.Fatalf("after %d more links: zone %q, last activity %d; want %q, 0", i, got.Timezone, got.Last, angeles)
		}
		s.reportZone("", event.Identifier{Type: "cookie", Value: fmt.Sprint("more", i)}, shopper[0])
	}
}

// The restock is at 10:00 UTC, which is night in Los Angeles.
func TestWaitingReminderFollowsTheTimezoneOfALink(t *testing.T) {
	for zone, want := range map[string]int{"Europe/Paris": 1, "America/Los_Angeles": 0} {
		s := newWebShop(t, feature.CustomerZones, 1)
		s.click("product.favourited", event.Click{SKU: "cap"})
		s.reportZone(zone, shopper[0], shopper[0])
		s.count("cap", "depot", 5)
		s.wait(5 * state.Minute)
		if len(s.offers) != want {
			t.Errorf("%d offers in the zone %q; want %d", len(s.offers), zone, want)
		}
	}
}
