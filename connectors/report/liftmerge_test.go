package report

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func (s liftShop) splitIdentifiers(a, b string) {
	s.send("identity.split", `"identifiers":%s`, formatIdentifiers(a, b))
}

// predictArm is for a founder to whom no offer can be sent.
func predictArm(who string) string {
	if policy.IsHeldOut("half", state.One/2, identity.CustomerID(event.IdentifierKey(parseIdentifier(who)), 0)) {
		return "held_out"
	}
	return "treated"
}

// mergeStories begin before the hold-out. What they return runs during it, and returns the further customers that it leaves.
var mergeStories = map[string]func(p *shopper) func() []*shopper{
	"a cookie renews and withdraws its consent": func(p *shopper) func() []*shopper {
		p.other = "cookie:" + p.who
		return func() []*shopper {
			p.grantConsent(p.other)
			p.arm = nameMerge(p.arm, predictArm(p.other))
			p.linkIdentifiers(p.who, p.other)
			p.grantConsent(p.other)
			p.send("consent.changed", `"identifiers":%s,"purpose":"marketing","granted":false`, formatIdentifiers(p.other))
			return nil
		}
	},
	"an old link comes late": func(p *shopper) func() []*shopper {
		p.grantConsent(p.other)
		then := p.Now()
		p.grantConsent(p.other)
		return func() []*shopper {
			p.arm = nameMerge(p.arm, p.observeArm(p.other))
			p.linkAt(then)
			return nil
		}
	},
	"an earlier merge is split": func(p *shopper) func() []*shopper {
		p.grantConsent(p.other)
		p.linkIdentifiers(p.who, p.other)
		return func() []*shopper {
			p.splitIdentifiers(p.who, p.other)
			return []*shopper{{arm: nameMerge(p.arm, p.observeArm(p.other))}}
		}
	},
	"an address is known only by a link": func(p *shopper) func() []*shopper {
		cookie := "cookie:" + p.who
		p.placeOrder(cookie, 5)
		p.linkIdentifiers(cookie, p.other)
		return func() []*shopper {
			p.linkIdentifiers(p.who, p.other)
			p.arm = nameMerge(p.arm, predictArm(cookie))
			return nil
		}
	},
	"a new address acts before its link arrives": func(p *shopper) func() []*shopper {
		return func() []*shopper {
			then := p.Now()
			p.grantConsent(p.other)
			p.linkAt(then)
			return nil
		}
	},
}

func (p *shopper) linkAt(at state.Time) {
	ends := []event.Identifier{parseIdentifier(p.who), parseIdentifier(p.other)}
	_, err := p.Tell("identity.linked", &event.IdentityLinked{Identifiers: ends, Authenticated: true, Rule: "login"}, operatortest.Envelope{Time: at})
	check(p.t, err)
	_, err = p.Step(state.Second)
	check(p.t, err)
}

func TestMergesCountAsTheyHappened(t *testing.T) {
	for name, begin := range mergeStories {
		for _, groups := range []int{1, 4} {
			s := openLiftShop(t, groups)
			var all, further []*shopper
			var sequels []func() []*shopper
			for n := range 8 {
				all = append(all, s.addShopper(n))
				sequels = append(sequels, begin(all[n]))
			}
			s.publishHoldOuts(half)
			for n, p := range all {
				p.arm = s.observeArm(p.who)
				further = append(further, sequels[n]()...)
			}
			s.expectTotals(fmt.Sprintf("%s, in %d groups", name, groups), "1", append(all, further...)...)
		}
	}
}

// signUp gives consent for several new identifiers at once, and returns the offers of the next minutes.
func (s liftShop) signUp(keys ...string) (offers int) {
	consent := &event.ConsentChanged{Purpose: event.PurposeMarketing, Granted: true}
	for _, key := range keys {
		consent.Identifiers = append(consent.Identifiers, parseIdentifier(key))
	}
	atOnce, err := s.Tell("consent.changed", consent, operatortest.Envelope{})
	check(s.t, err)
	later, err := s.Step(2 * state.Minute)
	check(s.t, err)
	for _, r := range slices.Concat(atOnce.Records, later.Records) {
		if _, is := r.Payload.Value.(*event.ActionOffered); is {
			offers++
		}
	}
	return offers
}

// The identifiers of a sign-up are customers of their own until their link arrives, and a welcome may come before it.
func TestWelcomedCustomersAreNotCountedAsHeldOut(t *testing.T) {
	const people = 16
	for _, groups := range []int{1, 4} {
		for _, after := range []state.Time{0, state.Minute} {
			s := openLiftShop(t, groups)
			s.send("policy.published", `"name":"actions","actions":{"half_value":"100","hold_outs":[%s],"rules":[{"rule":"greet","action":"greet","purpose":"marketing",
				"on":["consent.changed"],"after_us":%d,"to":"customer","once":"customer","valid_us":600000000,"propensity":"1","context":"1","lever":"1"}]}`, half, int64(after))
			before := map[string]int{}
			for n := range people {
				offers := s.signUp(fmt.Sprint("email:", n), fmt.Sprint("loyalty:", n))
				a, err := s.computeLift(nil)
				check(t, err)
				now := readTotals(t, a)
				wrongArm := "held_out customers"
				if offers == 0 {
					wrongArm = "treated customers"
				}
				if now[wrongArm] != before[wrongArm] {
					t.Errorf("%d groups, after %d µs: person %d has had %d offers, and counts among the %s", groups, int64(after), n, offers, wrongArm)
				}
				before = now
			}
			if before["held_out customers"] == 0 || before["treated customers"] == 0 {
				t.Errorf("%d groups, after %d µs: %v; want those compared who keep the id of their address", groups, int64(after), before)
			}
		}
	}
}
