package retail_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// Purchases from before and after an identifier became shared reach their buyers, and so does what follows them.
func TestPurchasesOutliveSharedIdentifier(t *testing.T) {
	for common, ownType := range map[string]string{
		"phone:desk": "email", "email:desk": "phone", "loyalty:desk": "email", "account:desk phone:desk": "email",
		"@north phone:desk": "email", "@north email:desk": "phone",
	} {
		inSubjectShops(t, common, func(s *subjectShop) {
			const buyers = 14
			for i := range buyers {
				who := fmt.Sprintf("%s %s:%d", common, ownType, i)
				s.order(fmt.Sprint("O", i), who)
				s.sell(fmt.Sprint("R", i), who)
			}
			for i := range buyers {
				s.tellAll(fmt.Sprintf("order.cancelled order=O%d document=C%[1]d\n"+
					"return receipt=R%[1]d receipt_location=A receipt_day=2026-06-01 document=B%[1]d location=A "+
					"sku=HAT line=1 quantity=1", i))
				key := fmt.Sprint(ownType, ":", i)
				s.expectCustomer(key, key)
				s.expectPurchases(key, fmt.Sprint("order.cancelled O", i), fmt.Sprint("order.placed O", i),
					fmt.Sprint("return.received R", i), fmt.Sprint("sale.completed R", i))
			}
		})
	}
}

// An erased number stays erased, but does not swallow the purchases of those who give it with their own address.
func TestPurchasesOutliveErasedPhone(t *testing.T) {
	inSubjectShops(t, "guests and an account", func(s *subjectShop) {
		s.link("account:bob email:bob")
		s.order("O", "email:ann phone:desk")
		s.erase("email:ann")
		for _, name := range []string{"ann", "bob", "carl", "dora"} {
			who := "phone:desk email:" + name + " cookie:" + name
			s.order("O"+name, who)
			s.sell("R"+name, who)
			s.tellAll(fmt.Sprintf("order.cancelled order=O%s document=C%[1]s\n"+
				"return receipt=R%[1]s receipt_location=A receipt_day=2026-06-01 document=B%[1]s location=A "+
				"sku=HAT line=1 quantity=1", name))
		}
		s.order("O-guest", "phone:desk cookie:guest")
		for _, key := range []string{"phone:desk", "email:ann", "cookie:ann", "cookie:guest"} {
			s.expectCustomer(key, "")
		}
		s.expectCustomer("email:carl", "cookie:carl email:carl")
		for _, name := range []string{"bob", "carl", "dora"} {
			s.expectPurchases("email:"+name, "order.cancelled O"+name, "order.placed O"+name,
				"return.received R"+name, "sale.completed R"+name)
		}
	})
	inSubjectShops(t, "a service case", func(s *subjectShop) {
		s.erase("phone:home")
		s.send("service.contacted",
			&event.ServiceContacted{Customer: parseIdentifiers("phone:home email:bob"), Case: "K1", Medium: "phone"})
		s.send("service.resolved", &event.ServiceResolved{Case: "K1"})
		if timeline := s.view("email:bob").Timeline; len(timeline) != 2 {
			s.t.Errorf("Bob has the facts %+v; want the contact and its resolution", timeline)
		}
	})
	inSubjectShops(t, "an employee's number", func(s *subjectShop) {
		s.send("staff", &event.Staff{Staff: "G1", Role: "guide", Own: parseIdentifiers("phone:staff")})
		s.erase("phone:staff")
		s.order("O1", "phone:staff email:staff")
		s.sell("R1", "phone:staff email:staff")
		s.tellAll("return receipt=R1 receipt_location=A receipt_day=2026-06-01 document=B1 location=A " +
			"sku=HAT line=1 quantity=1")
		s.expectCustomer("email:staff", "")
	})
	inSubjectShops(t, "an order from before the erasure", func(s *subjectShop) {
		before := s.Now() - 1
		s.erase("phone:ann")
		e := &event.OrderPlaced{Order: "O1", Channel: "own_online", Currency: "CNY",
			Customer: parseIdentifiers("phone:ann email:ann"), Lines: listOneHat()}
		s.readEffects(s.Rig.Tell("order.placed", e, operatortest.Envelope{Time: before}))
		s.expectCustomer("email:ann", "")
	})
}

func TestHouseholdPurchases(t *testing.T) {
	inSubjectShops(t, "family phone", func(s *subjectShop) {
		s.addHousehold()
		s.order("O1", "phone:home email:bob")
		s.sell("R1", "phone:home email:bob")
		s.expectPurchases("account:bob", "order.placed O1", "sale.completed R1")
		s.erase("account:bob")
		s.tellAll("order.cancelled order=O1 document=C1\n" +
			"return receipt=R1 receipt_location=A receipt_day=2026-06-01 document=B1 location=A sku=HAT line=1 quantity=1")
		s.expectPurchases("account:ann")
	})
	inSubjectShops(t, "another account takes the second phone later", func(s *subjectShop) {
		s.link("account:ann email:ann phone:ann")
		s.order("O1", "email:ann phone:home")
		s.link("account:bob email:bob phone:home")
		s.expectPurchases("account:ann", "order.placed O1")
		s.expectPurchases("account:bob")
	})
	for _, ann := range []string{"account:ann", "loyalty:ann"} {
		inSubjectShops(t, "family mailbox of "+ann, func(s *subjectShop) {
			s.link(ann + " email:home phone:ann")
			s.link("account:bob email:home phone:bob")
			s.order("O1", "email:home phone:bob")
			s.tellAll("order.cancelled order=O1 document=C1")
			s.expectPurchases("account:bob", "order.cancelled O1", "order.placed O1")
			s.expectPurchases(ann)
		})
	}
}

func TestSecondAddressNeedsEvidence(t *testing.T) {
	inSubjectShops(t, "household", func(s *subjectShop) {
		s.logIn("account:ann email:ann phone:ann cookie:laptop")
		s.link("account:ann phone:home")
		s.order("O1", "email:bob cookie:laptop")
		s.order("O2", "email:bob phone:home")
		s.order("O3", "email:carl phone:ann") // Ann has authenticated the number, but Carl has not
		s.order("O4", "email:work account:ann")
		s.expectCustomer("email:bob", "email:bob")
		s.expectPurchases("email:bob", "order.placed O1", "order.placed O2")
		s.expectPurchases("email:carl", "order.placed O3")
		s.consent("email:carl", true)
		s.expectMarketing("account:ann", false)
		s.erase("email:carl")
		s.expectPurchases("account:ann", "order.placed O4")
		s.logIn("email:private phone:ann")
		s.expectPurchases("email:private", "order.placed O4")
	})
}

func TestErasureLeavesOtherPeople(t *testing.T) {
	for _, bob := range []string{"account:bob", "email:bob"} {
		inSubjectShops(t, bob, func(s *subjectShop) {
			s.addHousehold()
			s.order("O1", "cookie:own")
			s.erase(bob + " cookie:laptop cookie:own phone:home")
			s.expectAlerts("not_erased cookie:laptop contested", "not_erased phone:home contested")
			s.erase("cookie:laptop") // Bob's links are gone by now
			s.erase("phone:home")
			s.erase("account:bob email:ann")
			s.expectAlerts("not_erased cookie:laptop contested", "not_erased email:ann other_customer",
				"not_erased phone:home contested")
			s.expectCustomer("account:ann", allOfAnn)
			s.expectCustomer("account:bob", "")
			s.expectCustomer("cookie:own", "")
		})
	}
	inSubjectShops(t, "the owner of the phone", func(s *subjectShop) {
		s.addHousehold()
		s.order("O1", "phone:home")
		s.consent("account:bob", true)
		s.erase("account:ann phone:home")
		s.tellAll("clock +2s")
		s.erase("phone:home")
		s.order("O2", "email:bob phone:home")
		s.consent("phone:home", false)
		s.consent("phone:home", true) // it may be Ann's
		s.expectCustomer("account:ann", "")
		s.expectPurchases("account:bob", "order.placed O2")
		s.expectMarketing("account:bob", false)
	})
	inSubjectShops(t, "the mailbox and the own phone", func(s *subjectShop) {
		s.link("loyalty:ann email:home")
		s.link("account:bob email:home phone:bob")
		s.consent("email:home phone:bob", true)
		s.expectMarketing("loyalty:ann", false)
		s.expectMarketing("account:bob", true)
		s.erase("email:home phone:bob")
		s.expectCustomer("loyalty:ann", "email:home loyalty:ann")
		s.expectCustomer("account:bob", "")
	})
	inSubjectShops(t, "an unknown account", func(s *subjectShop) {
		s.order("O1", "email:ann phone:home")
		s.erase("account:bob email:bob phone:home")
		s.expectCustomer("email:ann", "email:ann phone:home")
	})
	inSubjectShops(t, "the heir of the phone", func(s *subjectShop) {
		s.link("account:ann email:ann phone:home")
		s.link("email:bob phone:home")
		s.erase("account:ann")
		s.tellAll("clock +2s")
		s.expectCustomer("email:bob", "email:bob phone:home")
		s.erase("email:bob")
		s.expectCustomer("email:bob", "")
	})
	inSubjectShops(t, "only the laptop", func(s *subjectShop) {
		s.addHousehold()
		s.erase("cookie:laptop")
		s.expectAlerts("not_erased cookie:laptop contested")
		s.expectCustomer("account:ann", allOfAnn)
		s.expectCustomer("account:bob", "account:bob email:bob")
	})
}

func TestGrantReachesOnlyItsSubject(t *testing.T) {
	for who, isBobs := range map[string]bool{
		"account:bob cookie:laptop": true, "email:bob phone:home": true, "account:bob email:ann": true,
		"cookie:laptop": false, "phone:home": false,
	} {
		inSubjectShops(t, who, func(s *subjectShop) {
			s.addHousehold()
			s.consent(who, true)
			s.expectMarketing("account:ann", false)
			s.expectMarketing("account:bob", isBobs)
			if !isBobs {
				s.expectAlerts("not_applied " + who + " contested")
			}
		})
	}
	inSubjectShops(t, "the laptop changes hands", func(s *subjectShop) {
		s.consent("cookie:laptop", true)
		s.link("account:bob cookie:laptop")
		s.expectMarketing("account:bob", true)
		s.logIn("account:ann cookie:laptop")
		s.expectMarketing("account:ann", false)
	})
}

func TestWithdrawalHolds(t *testing.T) {
	share := func(s *subjectShop) {
		for i := range 9 {
			s.link(fmt.Sprint("email:ann account:", i))
		}
		s.expectAlerts("shared email:ann")
	}
	withdraw := func(s *subjectShop) { s.consent("email:ann", false) }
	grant := func(s *subjectShop) { s.consent("email:ann", true) }
	split := func(s *subjectShop) { s.split("loyalty:ann email:ann") }
	takeOver := func(s *subjectShop) { s.logIn("loyalty:bob email:ann") }
	for name, steps := range map[string][]func(*subjectShop){
		"then shared": {withdraw, share}, "already shared": {share, withdraw},
		"with a new phone": {share, func(s *subjectShop) { s.consent("email:ann phone:new", false) }},
		"then split":       {withdraw, split}, "replaced, then split": {withdraw, grant, split},
		"then another's": {withdraw, takeOver}, "already another's": {takeOver, withdraw},
	} {
		inSubjectShops(t, name, func(s *subjectShop) {
			s.consent("loyalty:ann email:ann", true)
			s.expectMarketing("loyalty:ann", true)
			for _, step := range steps {
				step(s)
			}
			s.expectCustomer("loyalty:ann", "loyalty:ann")
			s.expectMarketing("loyalty:ann", false)
		})
	}
}

func TestBrandsLeaveOthersCustomersAlone(t *testing.T) {
	for name, format := range map[string]string{
		"nine brands": "@b%d account:%[1]d email:ann", "nine accounts": "@north account:%d email:ann",
		"nine phones": "@north phone:%d email:ann", "nine cards": "@north loyalty:%d email:ann",
	} {
		inSubjectShops(t, name, func(s *subjectShop) {
			s.link("loyalty:ann email:ann")
			s.logIn("@south account:south email:ann")
			s.order("O1", "email:ann")
			s.consent("email:ann", true)
			for i := range 12 {
				s.logIn(fmt.Sprintf(format, i))
			}
			for _, key := range []string{"loyalty:ann", "email:ann", "account:south"} {
				s.expectPurchases(key, "order.placed O1")
				s.expectMarketing(key, true)
			}
			if name != "nine brands" {
				s.expectCustomer("loyalty:ann", "account:south email:ann loyalty:ann")
			}
		})
	}
}

func TestSplitSeparatesIndirectLinks(t *testing.T) {
	inSubjectShops(t, "two guests", func(s *subjectShop) {
		s.order("O1", "email:ann cookie:laptop phone:home")
		s.order("O2", "email:bob cookie:laptop phone:home")
		s.split("email:ann email:bob")
		s.order("O3", "email:bob cookie:laptop")
		s.expectCustomer("email:ann", "cookie:laptop email:ann phone:home")
		s.expectPurchases("email:ann", "order.placed O1")
		s.expectPurchases("email:bob", "order.placed O2", "order.placed O3")
		s.erase("phone:home")
		s.expectAlerts("not_erased phone:home contested")
		s.link("email:ann email:bob")
		s.expectCustomer("email:ann", "cookie:laptop email:ann email:bob phone:home")
	})
	inSubjectShops(t, "guests with phones", func(s *subjectShop) {
		s.order("O1", "email:ann cookie:laptop")
		s.order("O2", "email:bob phone:bob cookie:laptop")
		s.split("email:ann email:bob")
		s.expectCustomer("email:bob", "email:bob phone:bob")
	})
	inSubjectShops(t, "an account and a guest", func(s *subjectShop) {
		s.link("account:ann phone:home")
		s.link("email:bob phone:home")
		s.split("account:ann email:bob")
		s.erase("phone:home")
		s.expectCustomer("account:ann", "account:ann phone:home")
	})
	inSubjectShops(t, "a device", func(s *subjectShop) {
		s.link("account:ann email:ann")
		s.logIn("email:ann cookie:lent")
		s.split("account:ann cookie:lent")
		s.expectCustomer("account:ann", "account:ann email:ann")
	})
}

// With several groups, a split can also overtake a withdrawal that was sent just before it.
func TestLateWithdrawalCrossesSplit(t *testing.T) {
	for _, devices := range []int{0, 60} { // a small home and a large one
		inSubjectShops(t, fmt.Sprint("three guests with ", devices, " devices"), func(s *subjectShop) {
			for _, name := range []string{"ann", "bob", "carl"} {
				s.link("email:" + name + " cookie:laptop")
			}
			s.link("email:bob weibo:bob")
			for i := range devices {
				s.link(fmt.Sprint("email:ann payment_token:", i))
			}
			s.consent("email:ann", true)
			s.consent("email:carl", true)
			beforeSplits := s.Now() - 1
			s.split("email:ann email:bob")
			s.tellAll("clock +5s")
			s.consent("weibo:bob", false)
			s.expectMarketing("email:ann", true)
			s.withdrawAt("weibo:bob", beforeSplits)
			s.tellAll("clock +5s")
			s.expectMarketing("email:ann", false)
			s.expectMarketing("email:carl", false)
			s.consent("email:ann", true)
			s.expectMarketing("email:ann", true)
		})
	}
	for _, withdrawer := range []string{"email:ann", "email:bob"} {
		inSubjectShops(t, "a split from the laptop, and a withdrawal by "+withdrawer, func(s *subjectShop) {
			s.link("email:ann cookie:laptop")
			s.link("email:bob cookie:laptop")
			s.consent("email:ann", true)
			s.consent("email:bob", true)
			s.consent("account:carl", true)
			beforeSplit := s.Now() - 1
			s.split("email:bob cookie:laptop")
			s.logIn("account:carl email:carl cookie:laptop")
			s.withdrawAt(withdrawer, beforeSplit)
			s.expectMarketing("account:carl", true)
			s.expectMarketing("email:ann", false)
			s.expectMarketing("email:bob", false)
		})
	}
	inSubjectShops(t, "a chain of splits", func(s *subjectShop) {
		s.link("email:a email:b")
		s.link("email:b email:c")
		s.link("email:a cookie:laptop")
		s.consent("email:c", true)
		beforeSplits := s.Now() - 1
		for _, pair := range []string{"email:a cookie:laptop", "email:a email:b", "email:b email:c"} {
			s.split(pair)
		}
		s.link("email:b cookie:laptop")
		s.withdrawAt("email:a", beforeSplits)
		s.expectMarketing("email:c", false)
	})
	inSubjectShops(t, "an address that passes to the account that it was refused to", func(s *subjectShop) {
		s.logIn("loyalty:ann email:family")
		s.consent("loyalty:ann", true)
		s.logIn("loyalty:bob email:family")
		beforeSplit := s.Now() - 1
		s.split("loyalty:ann email:family")
		s.withdrawAt("email:family", beforeSplit)
		s.expectMarketing("loyalty:ann", false)
	})
	inSubjectShops(t, "a repeated split", func(s *subjectShop) {
		s.link("email:ann cookie:laptop")
		s.link("email:bob cookie:laptop")
		s.consent("email:ann", true)
		beforeSplit := s.Now() - 1
		s.split("email:bob cookie:laptop")
		s.logIn("account:carl email:carl cookie:laptop")
		s.split("email:bob cookie:laptop")
		s.withdrawAt("email:bob", beforeSplit)
		s.expectMarketing("email:ann", false)
	})
	inSubjectShops(t, "a side with only a device", func(s *subjectShop) {
		s.link("account:ann device:app")
		beforeSplit := s.Now() - 1
		s.split("account:ann device:app")
		s.withdrawAt("account:ann", beforeSplit)
		if consents := s.view("device:app").Profile.Consents; len(consents) != 1 || consents[0].Granted {
			s.t.Errorf("the device has the consents %+v; want the withdrawal", consents)
		}
	})
	inSubjectShops(t, "a household that the split does not concern", func(s *subjectShop) {
		s.addHousehold()
		s.consent("account:bob", true)
		beforeSplit := s.Now() - 1
		s.split("account:ann email:ann")
		s.withdrawAt("account:ann", beforeSplit)
		s.expectMarketing("account:bob", true)
	})
	inSubjectShops(t, "a phone number that changes hands", func(s *subjectShop) {
		s.logIn("account:ann phone:reused")
		s.consent("account:ann", true)
		beforeSplit := s.Now() - 1
		s.split("account:ann phone:reused")
		s.logIn("account:bob phone:reused")
		s.withdrawAt("account:bob", beforeSplit)
		s.expectMarketing("account:ann", true)
	})
	inSubjectShops(t, "guests who register after the split", func(s *subjectShop) {
		s.link("email:ann cookie:laptop")
		s.link("email:bob cookie:laptop")
		s.consent("email:ann", true)
		beforeSplit := s.Now() - 1
		s.split("email:bob cookie:laptop")
		s.logIn("account:carl email:carl cookie:laptop")
		s.logIn("account:ann email:ann")
		s.logIn("account:bob email:bob")
		s.withdrawAt("email:bob", beforeSplit)
		s.expectMarketing("email:ann", false)
	})
	inSubjectShops(t, "a guest whom the split does not concern", func(s *subjectShop) {
		s.addHousehold()
		s.order("O1", "email:carl cookie:laptop")
		s.consent("email:carl", true)
		beforeSplit := s.Now() - 1
		s.split("account:ann email:ann")
		s.withdrawAt("account:bob", beforeSplit)
		s.expectMarketing("email:carl", true)
	})
	inSubjectShops(t, "two card holders who were never one customer", func(s *subjectShop) {
		s.logIn("loyalty:ann cookie:laptop")
		s.logIn("loyalty:bob cookie:laptop")
		s.consent("loyalty:bob", true)
		beforeSplit := s.Now() - 1
		s.split("loyalty:bob cookie:laptop")
		s.withdrawAt("loyalty:ann", beforeSplit)
		s.expectMarketing("loyalty:bob", true)
	})
	inSubjectShops(t, "a stranger behind a brand's refused link", func(s *subjectShop) {
		s.link("email:ann cookie:a")
		s.link("email:bob cookie:b")
		s.link("@north email:ann email:bob")
		s.consent("email:bob", true)
		beforeSplit := s.Now() - 1
		s.split("email:ann cookie:a")
		s.expectCustomer("email:ann", "email:ann")
		s.withdrawAt("email:ann", beforeSplit)
		s.expectMarketing("email:bob", true)
	})
	inSubjectShops(t, "a link that is split and made again", func(s *subjectShop) {
		s.link("email:a email:b")
		s.link("email:b email:c")
		s.consent("email:a", true)
		beforeSplits := s.Now() - 1
		s.split("email:a email:b")
		s.split("email:b email:c")
		s.link("email:b email:c")
		s.withdrawAt("email:c", beforeSplits)
		s.expectMarketing("email:a", false)
	})
	inSubjectShops(t, "an account that joins one side later", func(s *subjectShop) {
		s.link("email:a cookie:laptop")
		s.link("email:x cookie:laptop")
		s.consent("email:x", true)
		beforeSplit := s.Now() - 1
		s.split("email:a email:x cookie:laptop")
		s.logIn("account:n email:a")
		s.link("account:n cookie:laptop")
		s.link("account:n cookie:tablet")
		s.withdrawAt("account:n", beforeSplit)
		s.expectMarketing("email:x", true)
	})
	inSubjectShops(t, "a split that undoes a brand's merge", func(s *subjectShop) {
		s.link("@north email:a email:b")
		s.consent("email:b", true)
		beforeSplit := s.Now() - 1
		s.split("email:a cookie:x")
		s.withdrawAt("email:a", beforeSplit)
		s.expectMarketing("email:b", false)
	})
	inSubjectShops(t, "more splits than an identifier keeps", func(s *subjectShop) {
		var beforeSplit [9]state.Time
		for i := range beforeSplit {
			pair := fmt.Sprint("account:ann weibo:", i)
			s.link(pair)
			s.consent(fmt.Sprint("weibo:", i), true)
			beforeSplit[i] = s.Now() - 1
			s.split(pair)
		}
		s.withdrawAt("account:ann", beforeSplit[8])
		s.expectMarketing("weibo:7", true)
		s.expectMarketing("weibo:8", false)
		if n := s.Forgotten["past_splits"]; n != 1 {
			s.t.Errorf("%d splits were dropped; want 1", n)
		}
		e := &event.ConsentChanged{Identifiers: parseIdentifiers("account:ann"), Purpose: "profiling"}
		s.readEffects(s.Rig.Tell("consent.changed", e, operatortest.Envelope{Time: beforeSplit[0]}))
		for key, want := range map[string]int{"weibo:0": 1, "weibo:1": 2} { // only the oldest split is dropped
			if consents := s.view(key).Profile.Consents; len(consents) != want {
				s.t.Errorf("%s has the consents %+v; want %d", key, consents, want)
			}
		}
	})
	for seed := range uint64(12) {
		inSubjectShops(t, fmt.Sprint("a split while both sides gain identifiers, seed ", seed), func(s *subjectShop) {
			s.link("email:ann cookie:laptop")
			s.link("email:bob cookie:laptop")
			s.consent("email:ann", true)
			beforeSplit, random := s.Now()-1, rand.New(rand.NewPCG(seed, 1))
			deliver := func() bool {
				effects, hasDelivered, err := s.Rig.Deliver(random.IntN)
				s.readEffects(effects, err)
				return hasDelivered
			}
			s.Rig.Slow(true)
			for _, step := range random.Perm(3) {
				if step == 2 {
					s.split("email:ann email:bob")
				} else {
					s.link(fmt.Sprintf("email:%s cookie:%d-%d", []string{"ann", "bob"}[step], seed, step))
				}
				for range random.IntN(4) {
					deliver()
				}
			}
			for deliver() {
			}
			s.Rig.Slow(false)
			s.withdrawAt("email:bob", beforeSplit)
			s.expectMarketing("email:ann", false)
		})
	}
}
