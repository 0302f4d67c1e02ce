package customer_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func joinSealed(list []event.Recipient) string {
	var values []string
	for _, r := range list {
		values = append(values, r.Sealed)
	}
	return strings.Join(values, " ")
}

// expectRecipients checks the recipients of all customers on the topic, in alphabetical order.
func (s *stateConsumer) expectRecipients(when string, want ...string) {
	s.t.Helper()
	s.requireEqual(when)
	var got []string
	for _, x := range s.latest {
		got = append(got, joinSealed(x.Recipients))
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		s.t.Fatalf("%s: the customers have the recipients %q; want %q", when, got, want)
	}
}

func TestRecipientsFollowMergeSplitAndErasure(t *testing.T) {
	inBothHomes(t, func(t *testing.T, s *stateConsumer) {
		s.switchTopic(true)
		s.consent(true, "email:ann")
		s.expectRecipients("before any value is sealed", "")
		s.seals = true
		s.consent(true, "email:ann")
		s.buy(10, s.Now(), "loyalty:1")
		s.expectRecipients("at first", "email:ann", "loyalty:1")
		s.logIn("loyalty:1", "email:ann", "cookie:a")
		s.expectRecipients("after the merge", "email:ann loyalty:1")
		s.split("loyalty:1", "email:ann")
		s.expectRecipients("after the split", "email:ann", "loyalty:1")

		erased := s.Now()
		s.erase("email:ann")
		s.settle()
		s.buy(10, erased, "email:ann", "phone:ann")
		s.buy(10, s.Now(), "email:ann")
		s.expectRecipients("after the erasure", "loyalty:1")
		s.logIn("loyalty:1", "phone:other")
		s.erase("loyalty:1")
		s.settle()
		s.logIn("loyalty:1", "email:ann")
		s.consent(true, "loyalty:1")
		s.expectRecipients("after the return", "email:ann loyalty:1")
	})
}

func TestNobodyIsReachedByAnIdentifierThatOthersUse(t *testing.T) {
	inBothHomes(t, func(t *testing.T, s *stateConsumer) {
		s.seals = true
		s.switchTopic(true)
		s.limitRetention() // three users make an identifier shared
		s.consent(true, "account:ann", "email:ann", "phone:home")
		s.expectRecipients("while Ann is alone", "account:ann email:ann phone:home")
		s.consent(true, "account:bob", "email:bob", "phone:home")
		s.expectRecipients("once the number is contested", "account:ann email:ann", "account:bob email:bob")
		s.consent(true, "account:eve", "phone:home")
		s.expectRecipients("once it is shared", "account:ann email:ann", "account:bob email:bob", "account:eve")
	})
}

func TestSharedAnchorLeavesNoValueOnUnlinkedIdentifiers(t *testing.T) {
	inBothHomes(t, func(t *testing.T, s *stateConsumer) {
		s.switchTopic(true)
		s.limitRetention()
		for _, account := range []string{"account:1", "account:2", "account:3"} {
			s.buy(1, s.Now(), account, "phone:store")
			s.settle()
		}
		s.seals = true
		s.consent(true, "phone:store", "weibo:ann", "weibo:other")
		s.consent(true, "phone:store", "email:bob", "weibo:bob")
		s.logIn("phone:store", "email:eve")
		s.settle()
		s.seals = false // these put the unlinked identifiers on the topic, with any value that they have
		s.consent(true, "weibo:other")
		s.consent(true, "email:eve")
		s.expectRecipients("at the end", "", "", "", "", "", "email:bob weibo:bob", "weibo:ann")
	})
}

func TestRecipientsAreLimitedPerCustomer(t *testing.T) {
	s := newStateConsumer(t, true, 1, 1)
	s.seals = true
	s.switchTopic(true)
	var want []string
	for i := range 20 { // a chain of family phones keeps them all in one home
		account, email := fmt.Sprintf("account:%02d", i), fmt.Sprintf("email:%02d", i)
		s.consent(true, account, email)
		s.settle()
		s.seals = false
		s.buy(1, s.Now(), account, fmt.Sprint("phone:", i), fmt.Sprint("phone:", i+1))
		s.settle()
		s.seals = true
		want = append(want, account+" "+email)
	}
	s.expectRecipients("with 40 values in the home", want...)
}

// publishOfferRule has every consent answered by an offer to the customer, after a delay.
func (s *stateConsumer) publishOfferRule(after state.Time) {
	offers := policy.Default(policy.NameActions).Actions
	offers.Caps, offers.CoolDown, offers.Nothing, offers.QuietFrom, offers.QuietUntil = nil, 0, 0, "", ""
	offers.Rules = []event.ActionRule{{Rule: "welcome", Action: "welcome", Purpose: event.PurposeMarketing,
		On: []string{"consent.changed"}, After: after, To: event.ToCustomer, Once: event.OncePerTrigger, Valid: state.Day,
		Propensity: state.One, Context: state.One, Lever: state.One, Say: "welcome"}}
	s.publishPolicy(&event.PolicyPublished{Name: policy.NameActions, Actions: offers})
	s.settle()
}

func (s *stateConsumer) expectOffer(want string) {
	s.t.Helper()
	var got []string
	for _, r := range s.takeRecords("action.offered") {
		got = append(got, joinSealed(r.Payload.Value.(*event.ActionOffered).Recipients))
	}
	if !slices.Equal(got, []string{want}) {
		s.t.Errorf("the offers name %q; want one that names %q", got, want)
	}
}

// The topic of states is off in the tests of offers, so it causes no review.

func TestFirstOfferNamesTheAddressOfTheSignUp(t *testing.T) {
	for seed := range uint64(10) {
		s := newStateConsumer(t, false, 4, seed)
		s.seals = true
		s.publishOfferRule(0)
		keys := []string{fmt.Sprint("account:", seed), fmt.Sprint("email:", seed)}
		s.consent(true, keys...)
		s.settle()
		s.expectOffer(strings.Join(keys, " "))
	}
}

func TestReminderNamesCurrentRecipients(t *testing.T) {
	for _, test := range []struct {
		name   string
		change func(s *stateConsumer)
		want   string
	}{
		{"contested", func(s *stateConsumer) { s.buy(1, s.Now(), "account:bob", "phone:home") }, "account:ann email:ann"},
		{"split off", func(s *stateConsumer) { s.split("account:ann", "phone:home") }, "account:ann email:ann"},
		{"an employee's", func(s *stateConsumer) {
			s.send("staff", &event.Staff{Staff: "g", Role: "guide", Own: parseKeys("", "phone:home")})
			s.settle()
			s.buy(1, s.Now(), "phone:home")
		}, "account:ann email:ann"},
		{"added", func(s *stateConsumer) { s.logIn("account:ann", "loyalty:1") }, "account:ann email:ann loyalty:1 phone:home"},
	} {
		t.Run(test.name, func(t *testing.T) {
			inBothHomes(t, func(t *testing.T, s *stateConsumer) {
				s.seals = true
				s.publishOfferRule(state.Hour)
				s.logIn("account:ann", "email:ann", "phone:home")
				s.settle()
				s.consent(true, "account:ann")
				s.settle()
				test.change(s)
				s.settle()
				s.requireApplied(s.Step(state.Hour))
				s.expectOffer(test.want)
			})
		})
	}
}

// The link ends the email's erasure only after the email has seen, and ignored, the event's value.
func TestErasedEmailOfANewAccountIsARecipient(t *testing.T) {
	inBothHomes(t, func(t *testing.T, s *stateConsumer) {
		s.seals = true
		s.switchTopic(true)
		s.consent(true, "email:ann")
		s.settle()
		s.erase("email:ann")
		s.settle()
		s.logIn("account:2", "email:ann")
		s.settle()
		s.consent(true, "account:2")
		s.expectRecipients("after the return", "account:2 email:ann")
	})
}
