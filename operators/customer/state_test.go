package customer_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// inBothHomes runs a test in four groups, with small homes and with large ones.
func inBothHomes(t *testing.T, test func(t *testing.T, s *stateConsumer)) {
	t.Run("small homes", func(t *testing.T) { test(t, newStateConsumer(t, false, 4, 1)) })
	t.Run("large homes", func(t *testing.T) { test(t, newStateConsumer(t, true, 4, 1)) })
}

// expectStates checks the whole topic. It describes each customer by their founder, and sorts them.
func (s *stateConsumer) expectStates(when string, founders []string, want ...string) {
	s.t.Helper()
	s.requireEqual(when)
	var got []string
	for id, x := range s.latest {
		if i := slices.IndexFunc(founders, func(key string) bool { return identity.CustomerID(key, 0) == id }); i >= 0 {
			id = founders[i]
		}
		text := fmt.Sprintf("%s %s/%s %v", id, x.Tier, x.Stage, x.Segments)
		for _, choice := range x.Consents {
			text += fmt.Sprintf(" %s=%t", choice.Purpose, choice.Granted)
		}
		got = append(got, text)
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		s.t.Fatalf("%s: the topic has %q; want %q", when, got, want)
	}
}

func TestStatesFollowMergeSplitAndErasure(t *testing.T) {
	inBothHomes(t, func(t *testing.T, s *stateConsumer) {
		founders := []string{"email:ann", "loyalty:1"}
		s.switchTopic(true)
		s.settle()
		s.consent(true, "email:ann")
		s.settle()
		s.buy(5000, s.Now(), "loyalty:1")
		s.expectStates("at first", founders, "email:ann / [] marketing=true", "loyalty:1 silver/purchased []")
		if index := s.latest[identity.CustomerID("loyalty:1", 0)].Index; index <= 0 {
			t.Errorf("the buyer's index is %v; want it above 0", index)
		}

		s.logIn("loyalty:1", "email:ann", "cookie:a")
		s.expectStates("after the merge", founders, "email:ann silver/purchased [buyers] marketing=true")
		s.split("loyalty:1", "email:ann")
		s.expectStates("after the split", founders, "email:ann / [] marketing=true", "loyalty:1 silver/purchased []")

		s.erase("email:ann")
		s.expectStates("after the erasure", founders, "loyalty:1 silver/purchased []")
	})
}

func TestErasureIsReportedOnceForEachKnownID(t *testing.T) {
	inBothHomes(t, func(t *testing.T, s *stateConsumer) {
		s.switchTopic(true)
		s.settle()
		s.consent(true, "email:ann")
		s.buy(10, s.Now(), "loyalty:1")
		s.settle()
		s.logIn("loyalty:1", "email:ann", "cookie:never-published")
		s.settle()
		for range 2 {
			s.erase("loyalty:1")
			s.settle()
		}
		var got []string
		for _, r := range s.takeRecords("customer.erased") {
			got = append(got, r.Topic+" "+r.Key)
		}
		want := []string{"customers " + identity.CustomerID("email:ann", 0), "customers " + identity.CustomerID("loyalty:1", 0)}
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) || len(s.latest) > 0 {
			t.Errorf("erasures = %q, and %d states remain; want %q, and none", got, len(s.latest), want)
		}
	})
}

func TestClicksPublishNoState(t *testing.T) {
	s := newStateConsumer(t, false, 1, 1)
	s.switchTopic(true)
	s.settle()
	for range 5 {
		s.send("person.told", &event.ActivityRecorded{Identifiers: parseKeys("", "cookie:a"),
			Fact: event.Fact{Kind: "product.viewed", Time: s.Now(), SKU: "mug"}})
	}
	s.settle()
	if records := s.takeRecords("customer.state"); len(records) != 1 {
		t.Errorf("five clicks published %d states; want 1", len(records))
	}
}

func TestStatesCatchUpAfterTheTopicWasOff(t *testing.T) {
	inBothHomes(t, func(t *testing.T, s *stateConsumer) {
		founders := []string{"email:ann", "email:bob", "loyalty:1"}
		s.consent(true, "email:ann") // the directory does not know this id
		s.consent(true, "email:bob")
		s.buy(5000, s.Now(), "loyalty:1")
		s.settle()
		s.switchTopic(true)
		s.republish()
		s.expectStates("once it is on", founders,
			"email:ann / [] marketing=true", "email:bob / [] marketing=true", "loyalty:1 silver/purchased []")

		s.switchTopic(false)
		s.settle()
		s.records = nil
		s.logIn("loyalty:1", "email:ann", "cookie:a")
		s.consent(false, "email:ann")
		s.erase("email:bob")
		s.settle()
		for _, r := range s.records {
			if r.Topic == "customer-states" || r.Type == "customer.erased" {
				t.Errorf("%s was published while the topic is off", r.Type)
			}
		}
		s.switchTopic(true)
		s.republish()
		s.expectStates("once it is on again", founders, "email:ann silver/purchased [] marketing=false")

		clear(s.latest) // the topic is recreated
		s.republish()
		s.expectStates("after a republish", founders, "email:ann silver/purchased [] marketing=false")
	})
}

func TestWildcardWithdrawalIsPublishedAsEmpty(t *testing.T) {
	s := newStateConsumer(t, false, 1, 1)
	s.switchTopic(true)
	s.send("consent.changed", &event.ConsentChanged{Identifiers: parseKeys("", "email:ann"), Purpose: "*", Medium: "all"})
	s.expectStates("after the withdrawal", []string{"email:ann"}, "email:ann / [] =false")
	if medium := s.latest[identity.CustomerID("email:ann", 0)].Consents[0].Medium; medium != "" {
		t.Errorf("the medium is %q; want it empty", medium)
	}
}

func TestConsentsArePublishedInOneSpelling(t *testing.T) {
	inBothHomes(t, func(t *testing.T, s *stateConsumer) {
		s.switchTopic(true)
		s.logIn("email:ann", "cookie:a", "device:a")
		for _, e := range []event.ConsentChanged{
			{Purpose: "marketing", Medium: "E-Mail", Granted: true},
			{Purpose: "Marketing"},
			{Purpose: "news_letter", Brand: "halda", Granted: true},
			{Purpose: "Newsletter", Brand: "Halda"},
			{Purpose: "profiling", Medium: "ALL"},
			{Purpose: "profiling", Medium: "all", Granted: true}, // too vague to replace the withdrawal
		} {
			s.settle()
			e.Identifiers = parseKeys("", "email:ann")
			s.send("consent.changed", &e)
		}
		s.requireEqual("after the choices")
		var got []string
		for _, x := range s.latest {
			for _, c := range x.Consents {
				got = append(got, fmt.Sprintf("%s/%s/%s=%t", c.Purpose, c.Medium, c.Brand, c.Granted))
			}
		}
		slices.Sort(got)
		want := []string{"Newsletter//Halda=false", "marketing//=false", "marketing/email/=true", "profiling//=false",
			"profiling/all/=true"}
		if !slices.Equal(got, want) {
			t.Errorf("consents = %q; want %q", got, want)
		}
	})
}

func (s *stateConsumer) limitRetention() {
	p := policy.Default(policy.NameIdentity).Identity
	p.SharedAbove, p.AnonymousRetention, p.KnownRetention = 2, 2*state.Day, 2*state.Day
	s.publishPolicy(&event.PolicyPublished{Name: policy.NameIdentity, Identity: p})
}

func (s *stateConsumer) waitDays(days int) {
	s.finishWork()
	for range 4 * days {
		s.requireApplied(s.Step(6 * state.Hour))
	}
}

func TestExpiredCustomerLeavesTheTopicAndReturns(t *testing.T) {
	inBothHomes(t, func(t *testing.T, s *stateConsumer) {
		founders := []string{"loyalty:1", "email:bob"}
		s.switchTopic(true)
		s.limitRetention()
		s.buy(5000, s.Now(), "loyalty:1")
		s.logIn("loyalty:1", "cookie:a", "device:a") // so the founder moves
		s.consent(false, "email:bob")
		s.expectStates("at first", founders, "email:bob / [] marketing=false", "loyalty:1 silver/purchased []")
		s.waitDays(5)
		s.expectStates("after the expiry", founders)
		s.consent(true, "loyalty:1")
		s.expectStates("after the return", founders, "loyalty:1 / [] marketing=true")
	})
}

// playRandomStep sends one event about a few people whose identifiers overlap.
func (s *stateConsumer) playRandomStep(r *rand.Rand) {
	pickKey := func() string {
		return fmt.Sprintf("%s:%d", pickOne(r, "account", "email", "phone", "cookie", "device"), r.IntN(4))
	}
	a, b := pickKey(), pickKey()
	switch n := r.IntN(20); {
	case n < 5: // a late event can change the founder
		s.buy(pickOne[int64](r, 5, 200, 5000), s.Now()-state.Time(r.IntN(3))*state.Hour, a)
	case n < 10:
		s.consent(r.IntN(3) > 0, a)
	case n < 11:
		s.erase(a)
	case a == b:
	case n < 17:
		s.logIn(a, b)
	default:
		s.split(a, b)
	}
}

func TestLatestStatesEqualTheHomes(t *testing.T) {
	seeds, counts := 12, map[string]int{}
	if tier.IsFull() {
		seeds = 100
	}
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s, r := newStateConsumer(t, seed%2 == 1, 4, seed), rand.New(rand.NewPCG(seed, 6))
			s.seals = seed%4 >= 2
			s.limitRetention()
			for round := range 8 {
				startsOff := round == 0 || r.IntN(4) == 0
				if startsOff {
					s.switchTopic(false)
				}
				for step := range 24 {
					if startsOff && step == 12 {
						s.switchTopic(true)
						s.republish()
					}
					s.playRandomStep(r)
				}
				s.waitDays(pickOne(r, 0, 0, 1, 3))
				s.requireEqual(fmt.Sprint("round ", round))
			}
			for _, record := range s.records {
				counts[record.Type]++
			}
		})
	}
	for _, typ := range []string{"customer.state", "customer.deleted", "customer.merged", "customer.split", "customer.erased"} {
		if counts[typ] < seeds {
			t.Errorf("%d seeds published %s %d times; want more, or the test proves little", seeds, typ, counts[typ])
		}
	}
}
