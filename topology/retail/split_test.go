package retail_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

func (s *subjectShop) splitByRule(rule, who string) {
	s.send("identity.split", &event.IdentitySplit{Identifiers: parseIdentifiers(who), Rule: rule})
}

func (s *subjectShop) linkByRule(rule, who string) {
	s.send("identity.linked", &event.IdentityLinked{Identifiers: parseIdentifiers(who), Rule: rule})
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
