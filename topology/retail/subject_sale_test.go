package retail_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

func TestSaleIsItsSubjectsVisit(t *testing.T) {
	for _, buyer := range []string{"email:home phone:bob", "account:bob device:tablet", "account:bob device:bob"} {
		inSubjectShops(t, buyer, func(s *subjectShop) {
			s.link("account:ann email:home phone:ann device:tablet")
			s.link("account:bob email:home phone:bob")
			s.sell("R1", buyer)
			for key, want := range map[string]bool{"account:ann": false, "account:bob": true} {
				hasVisit := slices.ContainsFunc(s.view(key).Timeline, func(f event.Fact) bool {
					return f.Kind == event.FactVisitStarted
				})
				if hasVisit != want {
					s.t.Errorf("%s has a visit: %v; want %v", key, hasVisit, want)
				}
			}
		})
	}
}

// The ledger's inquiry reaches the family's phone number before or after the order itself.
func TestSaleIsAttributedByItsSubject(t *testing.T) {
	inSubjectShops(t, "family phone", func(s *subjectShop) {
		s.tellAll("credit")
		s.addHousehold()
		for _, name := range []string{"ann", "bob"} {
			s.send("staff.assisted", &event.StaffAssisted{Staff: "for-" + name, Customer: parseIdentifiers("account:" + name)})
		}
		random := rand.New(rand.NewPCG(1, 1))
		s.Rig.Slow(true)
		for i := range 40 {
			order := &event.OrderPlaced{Order: fmt.Sprint("O", i), Channel: "own_online", Currency: "CNY",
				Customer: parseIdentifiers("phone:home email:bob"), Lines: listOneHat()}
			s.Rig.Skip(state.Millisecond)
			s.readEffects(s.Rig.Tell("order.placed", order, operatortest.Envelope{}))
			s.deliverAll(random)
			response, err := s.Rig.Query("ledger", "credit", event.OrderSale(order.Order),
				&credit.SaleQuestion{Role: "assister"})
			if err != nil || response == nil {
				s.t.Fatalf("%s is not booked: %v", order.Order, err)
			}
			if shares := response.(*credit.SaleAnswer).Shares; len(shares) != 1 || shares[0].Account != "staff:for-bob" {
				s.t.Errorf("%s has the assisters %v; want only Bob's", order.Order, shares)
			}
		}
	})
}

func (s *subjectShop) deliverAll(random *rand.Rand) {
	for {
		effects, isDelivered, err := s.Rig.Deliver(random.IntN)
		s.readEffects(effects, err)
		if !isDelivered {
			return
		}
	}
}
