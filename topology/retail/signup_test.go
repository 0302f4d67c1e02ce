package retail_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/customers"
)

// signUpShop welcomes a customer a minute after their consent.
type signUpShop struct {
	t      *testing.T
	rig    *operatortest.Rig
	offers int
}

func newSignUpShop(t *testing.T, groups int) *signUpShop {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	rig, err := operatortest.NewRigOf(groups, plan, 20_000*state.Day)
	if err != nil {
		t.Fatal(err)
	}
	s := &signUpShop{t: t, rig: rig}
	welcome := event.ActionRule{Rule: "greet", Action: "greet", Purpose: event.PurposeMarketing, On: []string{"consent.changed"}, After: state.Minute,
		To: event.ToCustomer, Once: "customer", Valid: state.Hour, Propensity: state.One, Context: state.One, Lever: state.One}
	s.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameActions,
		Actions: &event.ActionPolicy{HalfValue: 100 * state.One, Rules: []event.ActionRule{welcome}}})
	return s
}

// sendEvent takes a second.
func (s *signUpShop) sendEvent(eventType string, e state.Visitable) {
	s.countOffers(s.rig.Tell(eventType, e, operatortest.Envelope{}))
	s.countOffers(s.rig.Step(state.Second))
}

func (s *signUpShop) countOffers(effects *operatortest.Effects, err error) {
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range effects.Records {
		offer, is := r.Payload.Value.(*event.ActionOffered)
		if !is {
			continue
		}
		s.offers++
		entry, err := s.rig.Query(customers.StageDirectory, "entry", offer.Customer, &customer.DirectoryQuestion{Customer: offer.Customer})
		if found, _ := entry.(*customer.DirectoryEntry); err != nil || found == nil {
			s.t.Errorf("the directory's entry of %s = %v, %v; want one for each id that has an offer", offer.Customer, entry, err)
		}
	}
}

func (s *signUpShop) setConsent(isGranted bool, who ...event.Identifier) {
	s.sendEvent("consent.changed", &event.ConsentChanged{Identifiers: who, Purpose: event.PurposeMarketing, Granted: isGranted})
}

func (s *signUpShop) linkIdentifiers(both ...event.Identifier) {
	s.sendEvent("identity.linked", &event.IdentityLinked{Identifiers: both, Authenticated: true, Rule: "login"})
}

// No rule acts on history, so a million imported consents need no million published ids.
func TestImportedConsentPublishesNoID(t *testing.T) {
	s := newSignUpShop(t, 1)
	consent := &event.ConsentChanged{Identifiers: []event.Identifier{{Type: "email", Value: "imported"}}, Purpose: event.PurposeMarketing, Granted: true}
	s.countOffers(s.rig.Tell("consent.changed", consent, operatortest.Envelope{Source: operators.ImportSource}))
	s.countOffers(s.rig.Step(3 * state.Minute))
	entries := 0
	err := s.rig.Stored(func(row state.StoredRow) {
		if row.Cell.Stage == state.StageID(state.IDOf(customers.StageDirectory)) {
			entries++
		}
	})
	if err != nil || entries != 0 || s.offers != 0 {
		t.Errorf("after an import: %d entries in the directory, %d offers, %v; want none", entries, s.offers, err)
	}
}

// Somebody who has done nothing but consent can have a reminder, which must follow them as it does a buyer.
func TestWelcomeFollowsCustomerWithoutActivity(t *testing.T) {
	signUps := map[string]func(s *signUpShop, email, card event.Identifier){
		"alone":       func(s *signUpShop, email, _ event.Identifier) { s.setConsent(true, email) },
		"with a card": func(s *signUpShop, email, card event.Identifier) { s.setConsent(true, email, card) },
		"linked afterwards": func(s *signUpShop, email, card event.Identifier) {
			s.setConsent(true, email)
			s.linkIdentifiers(email, card)
		},
		"joins a card that has done nothing": func(s *signUpShop, email, card event.Identifier) {
			s.linkIdentifiers(card, event.Identifier{Type: "phone", Value: card.Value})
			s.setConsent(true, email)
			s.linkIdentifiers(email, card)
		},
		"joins an active customer": func(s *signUpShop, email, card event.Identifier) {
			s.sendEvent("code.scanned", &event.CodeScanned{Customer: []event.Identifier{card}, Code: "poster"})
			s.setConsent(true, email)
			s.linkIdentifiers(email, card)
		},
	}
	sequels := []struct {
		name       string
		send       func(s *signUpShop, email event.Identifier)
		wantOffers int
	}{
		{"nothing", func(*signUpShop, event.Identifier) {}, 1},
		{"a refusal", func(s *signUpShop, email event.Identifier) { s.setConsent(false, email) }, 0},
		{"an erasure", func(s *signUpShop, email event.Identifier) {
			s.sendEvent("subject.erased", &event.SubjectErased{Identifiers: []event.Identifier{email}})
		}, 0},
	}
	for _, groups := range []int{1, 4} {
		for name, signUp := range signUps {
			for _, sequel := range sequels {
				s := newSignUpShop(t, groups)
				for n := range 8 { // Which id survives a merge depends on the identifiers.
					email := event.Identifier{Type: "email", Value: fmt.Sprint(n)}
					s.offers = 0
					signUp(s, email, event.Identifier{Type: "loyalty", Value: fmt.Sprint(n)})
					sequel.send(s, email)
					s.countOffers(s.rig.Step(3 * state.Minute))
					if s.offers != sequel.wantOffers {
						t.Errorf("%d groups, %s, then %s: person %d has had %d offers; want %d", groups, name, sequel.name, n, s.offers, sequel.wantOffers)
					}
				}
			}
		}
	}
}
