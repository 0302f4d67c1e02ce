package customer_test

import (
	"slices"
	"strconv"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// upgradedShopper is one customer, and what was published about them.
type upgradedShopper struct {
	observer
	facts   int
	tier    string
	reasons []string // of the triggers of the kind customer.value
}

func newUpgradedShopper(t *testing.T) *upgradedShopper {
	rig, err := operatortest.NewRigAt(feature.EarnedValue-1, 2, planOf(t), start)
	s := &upgradedShopper{observer: observer{t: t, rig: rig}}
	s.must(nil, err)
	rig.Emitted = func(r *operators.Record) {
		switch e := r.Payload.Value.(type) {
		case *event.CustomerValue:
			s.tier = e.Tier
		case *event.ActionTriggered:
			if e.Trigger.Kind == "customer.value" {
				s.reasons = append(s.reasons, e.Trigger.Reason)
			}
		}
	}
	return s
}

func (s *upgradedShopper) sendFact(kind string, amount state.Decimal) {
	s.facts++
	id := strconv.Itoa(s.facts)
	f := event.Fact{Kind: kind, Time: s.rig.Now(), ID: id, Receipt: id, SKU: "A", Quantity: 1,
		Amount: amount * state.One}
	e := &event.ActivityRecorded{Identifiers: []event.Identifier{{Type: "email", Value: "1"}}, Fact: f}
	s.must(s.rig.Tell("person.told", e, operatortest.Envelope{}))
	s.must(s.rig.Step(state.Second))
}

// waitDays lets time pass, with another visitor's clicks to advance the watermark.
func (s *upgradedShopper) waitDays(days int) {
	for range days {
		s.must(s.rig.Step(state.Day))
		e := &event.ActivityRecorded{Identifiers: []event.Identifier{{Type: "cookie", Value: "clock"}},
			Fact: event.Fact{Kind: event.FactDescribed, Time: s.rig.Now()}}
		s.must(s.rig.Tell("person.told", e, operatortest.Envelope{}))
	}
}

func (s *upgradedShopper) upgrade(wantTier string) {
	s.t.Helper()
	if s.tier != wantTier {
		s.t.Fatalf("tier before the upgrade = %s; want %s", s.tier, wantTier)
	}
	s.must(nil, s.rig.Raise(feature.EarnedValue))
	s.reasons = nil
}

func (s *upgradedShopper) expectTier(when, tier string, reasons ...string) {
	s.t.Helper()
	if s.tier != tier || !slices.Equal(s.reasons, reasons) {
		s.t.Errorf("%s: tier %s, triggers %q; want %s, %q", when, s.tier, s.reasons, tier, reasons)
	}
	s.reasons = nil
}

func TestUpgradeTriggersNoLostTier(t *testing.T) {
	for name, earnGold := range map[string]func(*upgradedShopper){
		"shares": func(s *upgradedShopper) {
			for range 25 {
				s.sendFact("product.shared", 0)
			}
		},
		"refunded purchases": func(s *upgradedShopper) {
			for range 7 {
				s.sendFact("sale.completed", 100)
				s.waitDays(1)
				s.sendFact("return.received", 100)
			}
			s.sendFact("product.shared", 0) // so that the phase stays
		},
	} {
		t.Run(name, func(t *testing.T) {
			active, silent := newUpgradedShopper(t), newUpgradedShopper(t)
			for _, s := range []*upgradedShopper{active, silent} {
				earnGold(s)
				s.upgrade("gold")
			}
			active.sendFact("product.viewed", 0)
			active.expectTier("the next click", "basic")
			silent.waitDays(10)
			silent.expectTier("the next check", "basic")

			active.sendFact("sale.completed", 9_000)
			active.expectTier("a purchase", "gold", event.ReasonTierGained)
			active.sendFact("return.received", 9_000)
			active.expectTier("its refund", "basic", event.ReasonTierLost)
		})
	}
}

func TestRealLossesTriggerAfterUpgrade(t *testing.T) {
	silent, returner := newUpgradedShopper(t), newUpgradedShopper(t)
	silent.sendFact("sale.completed", 2_000)
	silent.waitDays(10)
	silent.upgrade("silver")
	silent.waitDays(60)
	silent.reasons = slices.DeleteFunc(silent.reasons, func(reason string) bool { return reason == "" }) // strategies
	silent.expectTier("decay", "basic", event.ReasonTierLost)

	returner.sendFact("sale.completed", 9_000)
	returner.upgrade("gold")
	returner.sendFact("return.received", 9_000)
	returner.expectTier("a refund", "basic", event.ReasonTierLost)
}

// The former rules take a refund off the newest spending even if no purchase explains it. The newest rules do not.
func TestUpgradeTriggersNoGainedTier(t *testing.T) {
	s := newUpgradedShopper(t)
	s.sendFact("sale.completed", 1_400)
	s.sendFact("return.received", 3_000)
	s.upgrade("basic")
	s.sendFact("product.viewed", 0)
	s.expectTier("the next click", "silver")
	s.sendFact("sale.completed", 9_000)
	s.expectTier("a purchase", "gold", event.ReasonTierGained)
}

func TestUpgradeRewardsNoRefundsWithFees(t *testing.T) {
	s := newUpgradedShopper(t)
	s.sendFact("sale.completed", 1_000)
	for range 6 {
		for _, price := range []state.Decimal{60, 75} {
			s.waitDays(2)
			s.sendFact("sale.completed", price)
			s.waitDays(1)
			s.sendFact("return.received", price-1)
		}
	}
	s.upgrade("gold")
	s.sendFact("product.viewed", 0)
	if s.tier != "basic" || slices.ContainsFunc(s.reasons, func(reason string) bool { return reason != "" }) {
		t.Errorf("tier %s, triggers %q; want basic, and none about the tier", s.tier, s.reasons)
	}
}
