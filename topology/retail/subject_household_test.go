package retail_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// A new identifier that comes with a household's identifier could be anybody's, so it must not stand for the owner.
func TestContestedIdentifierJoinsNothingElse(t *testing.T) {
	for _, who := range []string{
		"cookie:laptop session:new", "device:new cookie:laptop", "phone:home email:new", "phone:home cookie:new",
		"email:home phone:new", "email:new cookie:laptop",
	} {
		for name, isLate := range map[string]bool{"": false, ", before Bob's links": true} {
			if isLate && !strings.Contains(who, "cookie:laptop") { // a contact keeps its earlier links
				continue
			}
			inSubjectShops(t, who+name, func(s *subjectShop) {
				addUser := func(account string) {
					s.logIn(account + " cookie:laptop")
					s.link(account + " phone:home")
					s.link(account + " email:home")
				}
				addUser("account:ann")
				s.order("O1", "account:ann")
				s.consent("account:ann", false)
				if isLate {
					s.link(who)
				}
				addUser("loyalty:bob")
				s.consent(who, true)
				s.expectMarketing("account:ann", false)
				if who != "email:new cookie:laptop" { // an address outranks a device
					s.consent("loyalty:bob", true)
					s.consent(who, false)
					s.expectMarketing("loyalty:bob", false)
				}
				s.erase(who)
				s.expectCustomer("account:ann", "account:ann cookie:laptop email:home phone:home")
				s.expectPurchases("account:ann", "order.placed O1")
			})
		}
	}
	inSubjectShops(t, "the guest keeps their own requests", func(s *subjectShop) {
		s.link("account:ann phone:home")
		s.link("account:bob phone:home")
		s.order("O1", "phone:home email:carl")
		s.consent("phone:home email:carl", true)
		s.expectMarketing("email:carl", true)
		s.expectPurchases("email:carl", "order.placed O1")
		s.consent("phone:home", false)
		s.expectMarketing("email:carl", false)
		s.erase("phone:home email:carl")
		s.expectCustomer("email:carl", "")
	})
}

func TestIdentifierJoinsNothingAfterAnErasure(t *testing.T) {
	for erased, stays := range map[string]string{"account:ann": "account:bob", "account:bob": "account:ann"} {
		inSubjectShops(t, erased, func(s *subjectShop) {
			s.link("account:ann phone:home")
			s.link("account:bob phone:home")
			s.erase(erased)
			s.tellAll("clock +2s")
			s.consent("phone:home email:new", true)
			s.expectMarketing(stays, false)
			s.erase("email:new")
			s.expectCustomer(stays, stays+" phone:home")
		})
	}
}

func TestSecondAccountCutsNoEarlierLinks(t *testing.T) {
	inSubjectShops(t, "a loyalty card", func(s *subjectShop) {
		s.link("email:ann phone:ann")
		s.link("account:ann email:ann")
		s.link("loyalty:ann email:ann")
		s.link("email:ann phone:new")
		s.expectCustomer("phone:ann", "account:ann email:ann phone:ann")
		s.expectCustomer("phone:new", "phone:new")
		s.erase("account:ann loyalty:ann email:ann")
		s.expectCustomer("phone:ann", "")
		s.expectAlerts("not_erased email:ann other_user")
	})
}

func TestHouseholdActivityFollowsOwnIdentifier(t *testing.T) {
	inSubjectShops(t, "phone and token", func(s *subjectShop) {
		s.addHousehold()
		s.link("account:bob payment_token:bob")
		s.link("account:ann payment_token:joint")
		s.link("account:bob payment_token:joint")
		s.order("O1", "phone:home payment_token:bob")
		s.sell("R1", "phone:home payment_token:bob cookie:laptop")
		s.order("O2", "phone:home payment_token:joint")
		s.order("O3", "phone:home payment_token:new cookie:new")
		s.tellAll("order.cancelled order=O1 document=C1\norder.cancelled order=O3 document=C3\n" +
			"return receipt=R1 receipt_location=A receipt_day=2026-06-01 document=B1 location=A sku=HAT line=1 quantity=1")
		s.expectPurchases("account:bob", "order.cancelled O1", "order.placed O1", "return.received R1", "sale.completed R1")
		s.expectPurchases("account:ann", "order.cancelled O3", "order.placed O2", "order.placed O3")
	})
	inSubjectShops(t, "the third member's token", func(s *subjectShop) {
		s.addHousehold()
		s.link("account:carl phone:home payment_token:carl")
		s.order("O1", "phone:home payment_token:carl")
		s.expectPurchases("account:carl", "order.placed O1")
	})
	inSubjectShops(t, "nothing tells the account", func(s *subjectShop) {
		s.addHousehold()
		s.link("account:carl payment_token:carl")
		s.order("O1", "phone:home payment_token:carl")
		s.order("O2", "phone:home card:new")
		s.expectPurchases("account:ann", "order.placed O1", "order.placed O2")
		for i := range 9 {
			s.link(fmt.Sprint("phone:home account:", i))
		}
		s.expectPurchases("card:new", "order.placed O2")
	})
	inSubjectShops(t, "one person with accounts at two brands", func(s *subjectShop) {
		s.link("@north account:n email:ann")
		s.link("@south account:s email:ann")
		s.link("account:bob payment_token:bob")
		s.order("O1", "email:ann payment_token:bob")
		s.expectPurchases("email:ann", "order.placed O1")
	})
	inSubjectShops(t, "a joint card", func(s *subjectShop) {
		s.link("account:ann email:ann card:joint")
		s.order("O1", "email:bob card:joint")
		s.expectCustomer("email:bob", "email:bob")
		s.erase("email:bob card:joint")
		s.expectCustomer("account:ann", "account:ann card:joint email:ann")
	})
}

// A phone number that gains users slowly never becomes shared.
func TestPhoneWithManyAccounts(t *testing.T) {
	inSubjectShops(t, "limits are counted", func(s *subjectShop) {
		addAccounts := func(from, to int) {
			for i := from; i < to; i++ {
				s.link(fmt.Sprintf("account:%02d phone:office payment_token:%02d", i, i))
				s.tellAll("clock +5d")
			}
		}
		addAccounts(0, 32)
		s.order("O1", "phone:office payment_token:31")
		s.expectPurchases("account:31", "order.placed O1")
		if n := s.Forgotten["household_accounts"]; n != 0 {
			s.t.Errorf("%d events are counted as beyond the limit of accounts; want none", n)
		}
		addAccounts(32, 33)
		s.order("O2", "phone:office payment_token:32")
		s.erase("phone:office")
		if s.Forgotten["household_accounts"] == 0 || s.Forgotten["other_users"] != 32-16 {
			s.t.Errorf("forgotten = %v; want household_accounts, and 16 other_users", s.Forgotten)
		}
		s.expectPurchases("account:31", "order.placed O1")
	})
}

func TestVerifiedContactOfAnotherUser(t *testing.T) {
	inSubjectShops(t, "a verified landline is contested", func(s *subjectShop) {
		s.logIn("account:ann phone:home")
		s.link("account:bob phone:home")
		s.consent("phone:home", true)
		s.expectMarketing("account:ann", false)
		s.erase("phone:home")
		s.expectCustomer("account:ann", "account:ann phone:home")
	})
	for _, contact := range []string{"phone:home", "email:home"} {
		inSubjectShops(t, "the grant does not follow "+contact, func(s *subjectShop) {
			s.link("loyalty:bob " + contact)
			s.consent(contact, true)
			s.logIn("account:ann " + contact)
			s.expectCustomer("account:ann", "account:ann "+contact)
			s.expectMarketing("account:ann", false)
		})
	}
	inSubjectShops(t, "typing a verified address does not block its owner", func(s *subjectShop) {
		s.logIn("account:ann email:ann")
		s.link("loyalty:bob email:ann")
		s.consent("email:ann", true)
		s.expectMarketing("account:ann", true)
		s.erase("email:ann")
		s.expectCustomer("account:ann", "")
		s.expectCustomer("loyalty:bob", "loyalty:bob")
		s.expectAlerts("not_erased email:ann other_user")
	})
}

func TestOwnersErasureSparesOtherUsers(t *testing.T) {
	inSubjectShops(t, "two guests stay apart", func(s *subjectShop) {
		s.link("account:ann email:ann phone:home")
		s.link("email:bob phone:home")
		s.link("email:carl phone:home")
		s.consent("email:bob", false)
		s.consent("email:carl", true)
		s.erase("account:ann")
		s.tellAll("clock +2s")
		s.expectMarketing("email:bob", false)
		s.expectMarketing("email:carl", true)
		s.consent("phone:home", false)
		s.expectMarketing("email:carl", false)
	})
	inSubjectShops(t, "a guest with the owner's authenticated number", func(s *subjectShop) {
		s.logIn("account:ann email:ann phone:home")
		s.order("O1", "email:carl phone:home")
		s.erase("account:ann")
		s.tellAll("clock +2s")
		s.order("O2", "email:carl phone:home")
		s.expectPurchases("email:carl", "order.placed O1", "order.placed O2")
	})
	inSubjectShops(t, "an opt-out on the laptop", func(s *subjectShop) {
		s.addHousehold()
		s.consent("account:bob", true)
		s.erase("account:ann")
		s.tellAll("clock +2s")
		s.erase("cookie:laptop") // it may be Ann's repeated request
		s.expectMarketing("account:bob", true)
		s.consent("cookie:laptop", false)
		s.expectMarketing("account:bob", false)
	})
}

func TestErasureRespectsSplit(t *testing.T) {
	inSubjectShops(t, "a phone", func(s *subjectShop) {
		s.link("account:ann phone:ann")
		s.link("email:bob phone:ann")
		s.split("email:bob phone:ann")
		s.erase("email:bob phone:ann")
		s.expectCustomer("account:ann", "account:ann phone:ann")
		s.expectCustomer("email:bob", "")
	})
	for _, guest := range []string{"email:ann", "phone:ann", "card:ann"} {
		inSubjectShops(t, "a guest with only "+guest, func(s *subjectShop) {
			s.order("O1", guest)
			s.link("account:bob " + guest)
			s.split("account:bob " + guest)
			s.erase("account:bob " + guest)
			s.expectPurchases(guest, "order.placed O1")
			s.expectAlerts("not_erased " + guest + " other_customer")
			s.erase("account:bob " + guest) // the split is gone by now
			s.expectPurchases(guest, "order.placed O1")
			s.erase(guest)
			s.expectCustomer(guest, "")
		})
	}
	inSubjectShops(t, "an account", func(s *subjectShop) {
		s.logIn("loyalty:bob account:ann")
		s.split("loyalty:bob account:ann")
		for range 2 {
			s.erase("loyalty:bob account:ann")
			s.expectCustomer("account:ann", "account:ann")
		}
	})
	inSubjectShops(t, "the last of many splits", func(s *subjectShop) {
		for i := range 40 {
			s.split(fmt.Sprintf("account:bob card:%02d", i))
		}
		s.order("O1", "card:39")
		s.erase("account:bob card:39")
		s.expectPurchases("card:39", "order.placed O1")
	})
}

func TestBrandJoinsNoAccountsOfOthers(t *testing.T) {
	senders := map[string]string{"the retailer's": "", "an earlier brand's": "@a ", "a later brand's": "@z "}
	for name, sender := range senders {
		for _, bridge := range []string{"@north account:n email:ann email:bob", "@north email:ann email:bob"} {
			inSubjectShops(t, name+", "+bridge, func(s *subjectShop) {
				s.logIn(bridge)
				s.logIn(sender + "account:ann email:ann")
				s.logIn(sender + "account:bob email:bob")
				s.consent(sender+"account:ann", true)
				s.expectMarketing("account:bob", false)
			})
		}
	}
}

func TestBrandJoinsNoGuestsOfTheRetailer(t *testing.T) {
	for _, guests := range [][2]string{
		{"email:ann cookie:ann", "email:bob cookie:bob"}, {"email:ann", "email:bob"}, {"phone:ann", "phone:bob"},
		{"email:ann phone:ann", "phone:bob"},
	} {
		ann, bob := strings.Fields(guests[0])[0], strings.Fields(guests[1])[0]
		for linkAt := range 3 {
			inSubjectShops(t, fmt.Sprint(guests, ", link at ", linkAt), func(s *subjectShop) {
				for i := range 3 {
					if i == linkAt {
						s.logIn("@north account:1 " + ann + " " + bob)
					}
					if i < len(guests) {
						s.order(fmt.Sprint("O", i), guests[i])
					}
				}
				s.expectPurchases(ann, "order.placed O0")
				s.expectPurchases(bob, "order.placed O1")
			})
		}
	}
	inSubjectShops(t, "the brand's own guests", func(s *subjectShop) {
		s.order("O1", "email:ann")
		s.sell("R1", "@north email:work")
		s.tellAll("clock +2h")
		s.logIn("@north account:1 email:ann email:work")
		s.expectPurchases("account:1", "order.placed O1", "sale.completed R1")
	})
}

func TestSentRuleIsNoReassignment(t *testing.T) {
	for _, sender := range []string{"", "@north "} {
		inSubjectShops(t, "from "+sender, func(s *subjectShop) {
			s.send("identity.linked", &event.IdentityLinked{Rule: identity.RuleReassigned,
				Identifiers: parseIdentifiers(sender + "account:1 email:ann")})
			s.order("O1", "email:ann phone:ann")
			s.expectCustomer("email:ann", "account:1 email:ann phone:ann")
		})
	}
}

func TestBrandContestsNothingForOthers(t *testing.T) {
	for _, guest := range []string{"email:ann", "phone:ann", "device:ann"} {
		inSubjectShops(t, guest, func(s *subjectShop) {
			s.order("O1", guest)
			s.link("@north account:1 " + guest)
			s.link("@north account:2 " + guest)
			s.consent(guest, true)
			s.expectMarketing(guest, true)
			s.expectMarketing("account:1", false)
			s.erase(guest)
			s.expectCustomer(guest, "")
			s.expectCustomer("account:1", "account:1")
			s.expectCustomer("account:2", "account:2")
		})
	}
}
