package report

import (
	"fmt"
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
