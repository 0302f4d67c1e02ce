package retail_test

import (
	"cmp"
	"fmt"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/coupons"
)

// Requests race with links, splits, erasures and hirings, in small homes and in large ones.
func TestEveryRequestArrivesOnce(t *testing.T) {
	outcomes := map[string]int{}
	for seed := range uint64(12) {
		plan := planWith(t, nil)
		arrived := map[string]int{}
		port := plan.Stage(coupons.StageWallet).Operator.(*coupon.Wallet).Claimed
		port.Handle = func(c operators.Context, e state.Visitable) error {
			r := e.(*event.CustomerRequest)
			if (r.Customer == "") == (r.NoCustomer == "") || r.Customer != "" && r.Customer != c.Key() {
				t.Errorf("seed %d: %+v arrived at %s; want a customer's key or a reason", seed, r, c.Key())
			}
			arrived[r.Claim.Location]++
			outcomes[cmp.Or(r.NoCustomer, "customer")]++
			return nil
		}
		n, rules := operatortest.NewNetwork(plan, seed), event.DefaultCouponsPolicy()
		rules.Enabled = true
		n.Tell("policy.published", &event.PolicyPublished{Name: policy.NameCoupons, Coupons: rules})
		n.Tell("campaign", &event.Campaign{Campaign: "K", Coupons: true})
		n.Settle()
		claims := raceRequests(n, seed%2 == 0)
		for i := range claims {
			if got := arrived[fmt.Sprint(i)]; got != 1 {
				t.Errorf("seed %d: request %d arrived %d times; want once", seed, i, got)
			}
		}
	}
	for _, want := range []string{"customer", event.NoCustomerAnonymous, event.NoCustomerShared, event.NoCustomerStaff, event.NoCustomerErased} {
		if outcomes[want] == 0 {
			t.Errorf("outcomes = %v; want some %s", outcomes, want)
		}
	}
}

// raceRequests sends claims, each with its number as its location, and returns how many.
func raceRequests(n *operatortest.Network, large bool) (claims int) {
	identifier := func(typ string, i int) event.Identifier { return event.Identifier{Type: typ, Value: fmt.Sprint(i)} }
	link := func(ids ...event.Identifier) {
		n.Tell("identity.linked", &event.IdentityLinked{Identifiers: ids, Rule: "login", Authenticated: true})
	}
	device := func() event.Identifier { return identifier("device", n.Rand.IntN(12)) }
	for i := 0; large && i < 40; i++ {
		link(identifier("account", 0), identifier("device", i))
	}
	for range 200 {
		switch n.Now += state.Millisecond; n.Rand.IntN(40) {
		case 0:
			n.Tell("subject.erased", &event.SubjectErased{Identifiers: []event.Identifier{device()}})
		case 1:
			n.Tell("staff", &event.Staff{Staff: "G1", Own: []event.Identifier{device()}})
		case 2, 3:
			n.Tell("identity.split", &event.IdentitySplit{Identifiers: []event.Identifier{device(), identifier("account", 0)}})
		case 4, 5, 6:
			link(identifier("device", 0), identifier("loyalty", n.Rand.IntN(100)))
		case 7, 8, 9, 10, 11:
			link(device(), identifier("account", n.Rand.IntN(2)))
		default:
			who := []event.Identifier{device(), identifier("cookie", n.Rand.IntN(30))}[:(n.Rand.IntN(12)+7)/8]
			n.Tell("coupon.claimed", &event.CouponClaimed{Campaign: "K", Customer: who, Location: fmt.Sprint(claims)})
			claims++
		}
		for range n.Rand.IntN(20) {
			n.Step()
		}
	}
	for range 300 { // large homes work in steps, and wait for invitations
		n.Settle()
		n.Now += 100 * state.Millisecond
	}
	return claims
}
