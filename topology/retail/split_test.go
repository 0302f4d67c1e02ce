package retail_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

func (s *subjectShop) splitByRule(rule, who string) {
	s.send("identity.split", &event.IdentitySplit{Identifiers: parseIdentifiers(who), Rule: rule})
}

func (s *subjectShop) linkByRule(rule, who string) {
	s.send("identity.linked", &event.IdentityLinked{Identifiers: parseIdentifiers(who), Rule: rule})
}

func (s *subjectShop) shareStoreNumber() {
	for i := range 20 {
		s.link(fmt.Sprint("email:stranger", i, " phone:store"))
	}
	s.expectCustomer("phone:store", "")
}

func TestSplitByRuleSeparatesOrAlerts(t *testing.T) {
	inSubjectShops(t, "three guests", func(s *subjectShop) {
		for _, name := range []string{"ann", "bob", "cleo"} {
			s.link("email:" + name + " cookie:laptop")
		}
		s.splitByRule(identity.RuleTogether, "email:ann email:bob email:cleo")
		s.expectCustomer("email:ann", "cookie:laptop email:ann")
		s.expectCustomer("email:bob", "email:bob")
		s.expectAlerts()
	})
	inSubjectShops(t, "another way", func(s *subjectShop) {
		s.linkByRule("crm", "email:ann email:bob")
		s.link("email:ann cookie:laptop")
		s.link("email:bob cookie:laptop")
		s.splitByRule("crm", "email:ann email:bob")
		s.expectAlerts("not_split email:ann")
		s.split("email:ann email:bob")
		s.expectCustomer("email:bob", "email:bob")
		s.expectAlerts()
	})
	inSubjectShops(t, "a circle of one rule", func(s *subjectShop) {
		s.linkByRule("crm", "email:ann email:bob email:cleo")
		s.linkByRule("crm", "email:bob email:cleo")
		s.splitByRule("crm", "email:ann email:bob email:cleo")
		s.expectCustomer("email:bob", "email:bob")
		s.expectAlerts()
	})
}

// Earlier releases accepted a split of any size, so a large one is not rejected.
func TestLargeSplitReportsWhomItLeavesTogether(t *testing.T) {
	inSubjectShops(t, "seventeen", func(s *subjectShop) {
		who := ""
		for i := range 17 {
			who += fmt.Sprint(" email:e", i)
		}
		s.link("email:e0 cookie:laptop")
		s.link("email:e1 cookie:laptop")
		s.link("email:e2 email:e3")
		s.split(who)
		s.expectCustomer("email:e2", "email:e2")
		s.expectAlerts("not_split email:e0")
	})
}

func TestLateWithdrawalCrossesSplitThatLeavesNoLink(t *testing.T) {
	divisions := []struct {
		name   string
		divide func(s *subjectShop)
	}{
		{"a split of one rule", func(s *subjectShop) { s.splitByRule("crm", "email:bob phone:store") }},
		{"a split of one rule, and then a merge with another home", func(s *subjectShop) {
			s.splitByRule("crm", "email:bob phone:store")
			s.link("account:bob cookie:bob")
			s.link("account:bob email:bob")
		}},
		{"an identifier of the split becomes shared", func(s *subjectShop) {
			s.split("email:bob phone:store")
			s.shareStoreNumber()
		}},
		{"an identifier of the split is erased with its side", func(s *subjectShop) {
			s.splitByRule("crm", "email:bob phone:store")
			s.split("email:ann phone:store")
			s.erase("phone:store")
			s.expectCustomer("phone:store", "")
		}},
	}
	for _, division := range divisions {
		for _, cards := range []int{0, 60} { // a small home and a large one
			for _, names := range [][2]string{{"ann", "bob"}, {"bob", "ann"}} {
				name := fmt.Sprint(division.name, ", ", cards, " cards, withdrawn by ", names[0])
				inSubjectShops(t, name, func(s *subjectShop) {
					s.linkByRule("crm", "email:ann phone:store")
					s.linkByRule("crm", "email:bob phone:store")
					for i := range cards {
						s.link(fmt.Sprint("email:ann payment_token:", i))
					}
					s.consent("email:ann", true)
					s.consent("email:bob", true)
					beforeSplit := s.Now() - 1
					if s.view("email:ann").Profile.Customer != s.view("email:bob").Profile.Customer {
						s.t.Fatal("the two were never one customer")
					}
					division.divide(s)
					s.tellAll("clock +1m")
					withdrawer, other := "email:"+names[0], "email:"+names[1]
					s.consent(withdrawer, false)
					s.tellAll("clock +5s")
					s.expectMarketing(other, true)
					s.withdrawAt(withdrawer, beforeSplit)
					s.tellAll("clock +5s")
					s.expectMarketing(other, false)
				})
			}
		}
	}
}

func TestLateWithdrawalStopsAtRuleSplitThatDividedNobody(t *testing.T) {
	inSubjectShops(t, "the split arrives before its link", func(s *subjectShop) {
		s.consent("email:ann", true)
		s.consent("email:bob", true)
		beforeSplit := s.Now() - 1
		s.splitByRule("crm", "email:ann email:bob")
		link := &event.IdentityLinked{Identifiers: parseIdentifiers("email:ann email:bob"), Rule: "crm"}
		s.readEffects(s.Rig.Tell("identity.linked", link, operatortest.Envelope{Time: beforeSplit}))
		s.withdrawAt("email:bob", beforeSplit)
		s.expectMarketing("email:bob", false)
		s.expectMarketing("email:ann", true)
	})
}

func TestLateWithdrawalCrossesOnlyItsOwnSplits(t *testing.T) {
	splitAt := func(s *subjectShop, who string, at state.Time) {
		split := &event.IdentitySplit{Identifiers: parseIdentifiers(who), Rule: "crm"}
		s.readEffects(s.Rig.Tell("identity.split", split, operatortest.Envelope{Time: at}))
		s.tellAll("clock +1s")
	}
	inSubjectShops(t, "two splits of one time, whose sides meet later", func(s *subjectShop) {
		s.linkByRule("crm", "email:ann email:bob")
		s.linkByRule("crm", "email:cleo email:dan")
		s.consent("email:bob", true)
		s.consent("email:cleo", true)
		at := s.Now()
		splitAt(s, "email:ann email:bob", at)
		splitAt(s, "email:cleo email:dan", at)
		s.logIn("account:bob email:bob cookie:laptop")
		s.logIn("account:cleo email:cleo cookie:laptop")
		s.withdrawAt("email:ann", at-1)
		s.expectMarketing("email:bob", false)
		s.expectMarketing("email:cleo", true)
	})
	inSubjectShops(t, "a split that divided nobody, and a later division", func(s *subjectShop) {
		s.consent("email:bob", true)
		s.linkByRule("crm", "email:ann loyalty:ann")
		s.linkByRule("pos", "email:ann crm:ann")
		s.linkByRule("pos", "loyalty:ann crm:ann")
		beforeSplit := s.Now() - 1
		s.splitByRule("crm", "email:ann loyalty:ann")
		s.link("email:ann phone:store")
		s.link("email:bob phone:store")
		s.shareStoreNumber()
		s.withdrawAt("email:ann", beforeSplit)
		s.expectMarketing("email:bob", true)
	})
	inSubjectShops(t, "the splits of two rules, the older arriving second", func(s *subjectShop) {
		s.consent("email:bob", true)
		s.linkByRule("crm", "email:ann email:bob")
		s.linkByRule("pos", "email:ann email:bob")
		linked := s.Now()
		s.tellAll("clock +1m")
		s.splitByRule("pos", "email:ann email:bob")
		splitAt(s, "email:ann email:bob", linked+10*state.Second)
		s.withdrawAt("email:ann", linked+20*state.Second)
		s.expectMarketing("email:bob", false)
	})
	inSubjectShops(t, "a second split of the same time", func(s *subjectShop) {
		s.consent("email:cleo", true)
		s.linkByRule("crm", "email:ann phone:ann")
		at := s.Now()
		splitAt(s, "email:ann phone:ann", at)
		link := &event.IdentityLinked{Identifiers: parseIdentifiers("email:ann email:cleo"), Rule: "crm"}
		s.readEffects(s.Rig.Tell("identity.linked", link, operatortest.Envelope{Time: at - 2}))
		splitAt(s, "email:ann email:cleo", at)
		s.withdrawAt("email:ann", at-1)
		s.expectMarketing("email:cleo", false)
	})
	inSubjectShops(t, "an older split that arrives second", func(s *subjectShop) {
		s.consent("email:cleo", true)
		s.linkByRule("crm", "account:ann phone:ann")
		linked := s.Now()
		s.tellAll("clock +1m")
		s.splitByRule("crm", "account:ann phone:ann")
		link := &event.IdentityLinked{Identifiers: parseIdentifiers("account:ann email:cleo"), Rule: "crm"}
		s.readEffects(s.Rig.Tell("identity.linked", link, operatortest.Envelope{Time: linked}))
		splitAt(s, "account:ann email:cleo", linked+20*state.Second)
		s.withdrawAt("account:ann", linked+10*state.Second)
		s.expectMarketing("email:cleo", false)
	})
}
