package retail_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/customers"
)

// subjectShop sends events about people, a second apart, and fails its test at the first dead letter.
type subjectShop struct {
	growthShop
	alerts []string // kind, identifier and reason of each identity alert
}

// inSubjectShops runs a test in one group and in four.
func inSubjectShops(t *testing.T, name string, test func(s *subjectShop)) {
	for _, groups := range []int{1, 4} {
		t.Run(fmt.Sprintf("%s, %d groups", name, groups), func(t *testing.T) {
			story, err := newStory(groups, false)
			if err != nil {
				t.Fatal(err)
			}
			s := &subjectShop{growthShop: growthShop{story, t}}
			s.tellAll("location location=A kind=store lat=30 lon=120 takes_returns\ncount sku=HAT location=A quantity=500")
			test(s)
		})
	}
}

// parseIdentifiers reads keys between spaces. A leading "@NAME" makes them a brand's.
func parseIdentifiers(text string) (ids []event.Identifier) {
	brand := ""
	for key := range strings.FieldsSeq(text) {
		if name, isBrand := strings.CutPrefix(key, "@"); isBrand {
			brand = name
			continue
		}
		id := event.IdentifierOf(key)
		id.Brand = brand
		ids = append(ids, id)
	}
	return ids
}

func (s *subjectShop) send(typ string, e state.Visitable) {
	s.t.Helper()
	s.readEffects(s.Rig.Tell(typ, e, operatortest.Envelope{}))
	s.readEffects(s.Rig.Step(state.Second))
}

func (s *subjectShop) readEffects(effects *operatortest.Effects, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range effects.Records {
		if d := operatortest.DeadLetterOf(r); d != nil {
			s.t.Fatalf("dead letter %s at stage %s: %v", d.Code, d.Stage, d.Fields)
		}
		if a, isAlert := r.Payload.Value.(*event.IdentityAlert); isAlert {
			s.alerts = append(s.alerts, strings.TrimSpace(a.Kind+" "+a.Identifier+" "+a.Reason))
		}
	}
}

func (s *subjectShop) logIn(who string) {
	s.send("identity.linked", &event.IdentityLinked{Identifiers: parseIdentifiers(who), Authenticated: true, Rule: "login"})
}

func (s *subjectShop) link(who string) {
	s.send("identity.linked", &event.IdentityLinked{Identifiers: parseIdentifiers(who), Rule: identity.RuleTogether})
}

func (s *subjectShop) split(who string) {
	s.send("identity.split", &event.IdentitySplit{Identifiers: parseIdentifiers(who)})
}

func (s *subjectShop) erase(who string) {
	s.send("subject.erased", &event.SubjectErased{Identifiers: parseIdentifiers(who)})
}

func (s *subjectShop) consent(who string, isGranted bool) {
	s.send("consent.changed",
		&event.ConsentChanged{Identifiers: parseIdentifiers(who), Purpose: "marketing", Granted: isGranted})
}

// withdrawAt sends a withdrawal of consent with an event time in the past.
func (s *subjectShop) withdrawAt(who string, at state.Time) {
	e := &event.ConsentChanged{Identifiers: parseIdentifiers(who), Purpose: "marketing"}
	s.readEffects(s.Rig.Tell("consent.changed", e, operatortest.Envelope{Time: at}))
}

func listOneHat() []event.Line {
	return []event.Line{{Line: 1, SKU: "HAT", Quantity: 1, UnitPrice: 50 * state.One}}
}

func (s *subjectShop) order(number, who string) {
	s.send("order.placed", &event.OrderPlaced{Order: number, Channel: "own_online", Currency: "CNY",
		Customer: parseIdentifiers(who), Lines: listOneHat()})
}

func (s *subjectShop) sell(number, who string) {
	s.send("sale.completed", &event.SaleCompleted{Receipt: number, Location: "A", Channel: "own_store", Currency: "CNY",
		Customer: parseIdentifiers(who), Lines: listOneHat()})
}

// view returns an empty view for an identifier without a customer.
func (s *subjectShop) view(key string) *customer.View {
	s.t.Helper()
	place, err := s.Query(customers.StageIdentifier, "place", key, &operators.NoQuestion{})
	if err != nil {
		s.t.Fatal(err)
	}
	status, isKnown := place.(*identity.Status)
	if !isKnown || status.Home == "" {
		return &customer.View{}
	}
	view, err := s.Query(customers.StageCustomer, "customer", status.Home, &customer.Question{Identifier: key})
	if err != nil || view == nil {
		s.t.Fatalf("%s is not at its home: %v", key, err)
	}
	return view.(*customer.View)
}

// expectCustomer checks all identifiers of a customer.
func (s *subjectShop) expectCustomer(key, want string) {
	s.t.Helper()
	if got := strings.Join(s.view(key).Identifiers, " "); got != want {
		s.t.Errorf("the customer of %s has %q; want %q", key, got, want)
	}
}

// expectPurchases checks the facts about a customer's orders and receipts, in alphabetical order.
func (s *subjectShop) expectPurchases(key string, want ...string) {
	s.t.Helper()
	var got []string
	for _, f := range s.view(key).Timeline {
		if f.Order+f.Receipt != "" {
			got = append(got, f.Kind+" "+f.Order+f.Receipt)
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		s.t.Errorf("%s has %q; want %q", key, got, want)
	}
}

func (s *subjectShop) expectMarketing(key string, want bool) {
	s.t.Helper()
	consents := s.view(key).Profile.Consents
	if got := event.ConsentsAt(feature.Subjects, consents).AllowsMarketing("email", ""); got != want {
		s.t.Errorf("%s allows marketing: %t; want %t (%+v)", key, got, want, consents)
	}
}

func (s *subjectShop) expectAlerts(want ...string) {
	s.t.Helper()
	slices.Sort(s.alerts)
	if !slices.Equal(s.alerts, want) {
		s.t.Errorf("alerts %q; want %q", s.alerts, want)
	}
	s.alerts = nil
}

// addHousehold adds Ann and Bob, who have an account and an email address each. Ann used their laptop and phone first.
func (s *subjectShop) addHousehold() {
	for _, name := range []string{"ann", "bob"} {
		s.logIn("account:" + name + " email:" + name + " cookie:laptop")
		s.link("account:" + name + " phone:home")
	}
}

const allOfAnn = "account:ann cookie:laptop email:ann phone:home"
