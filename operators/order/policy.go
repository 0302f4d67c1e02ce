package order

import (
	"slices"
	"strings"

	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/policy"
)

// An attempt uses the version of the policy that is in force in its group when all SKUs have
// answered, for all rounds. Recently replaced versions stay broadcast for this. If its version is
// dropped, the attempt chooses again under the current one.

// pinPolicy binds the attempt to the version in force.
func (o *Order) pinPolicy() *event.Policy {
	p := o.loadShared().policy
	o.head.Policy = p.Version
	return p
}

// attemptPolicy returns the attempt's version, or nil if it is no longer kept.
func (o *Order) attemptPolicy() *event.Policy {
	if p := o.loadShared().policy; p.Version == o.head.Policy || planted.Is("allocation: policy changes in an attempt") {
		return p
	}
	return policy.AllocationVersion(o.c, o.Policies, o.head.Policy)
}

func (o *Order) isPolicyDropped() bool {
	return o.attemptPolicy() == nil
}

// Scratch slots: of the two compiled policies, and of the shadow's attempt.
const (
	inForce = iota
	shadow
	shadowAttempt
)

// maxChoiceNames bounds the lists of a [event.Choice].
const maxChoiceNames = 8

// compareShadow reports to the policy stage what the shadow policy would have chosen instead. It uses
// the same answers: a place whose capacity was not requested counts as full.
func (a *attempt) compareShadow() {
	o := a.o
	p := o.loadShared().shadow
	if p == nil || a.policy.Version != o.loadShared().policy.Version {
		return // an attempt under an earlier policy says nothing about the one in force
	}
	sc := o.scratch
	b := &sc.attempts[shadowAttempt]
	b.policy, b.market.Rules = p, sc.rules[shadow].Compile(&sc.compiler, p.Allocation)
	b.chooseAlone(o)
	e := &event.ShadowCompared{
		Name: policy.NameAllocation, Order: a.c.Key(), Attempt: a.head.Attempt, Time: a.c.LogTime(),
		Version: a.policy.Version, Shadow: p.Version, Wanted: event.WholeUnits(a.market.Wanted, a.market.Decimals), Same: a.servesLike(b),
	}
	e.Chosen, e.Instead = a.summariseChoice(), b.summariseChoice()
	o.Compared.Emit(a.c, e.Name, e)
}

// chooseAlone plans an order's demand under a's policy, counting undecided holds when
// startRound would.
func (a *attempt) chooseAlone(o *Order) {
	result := a.loadRows(o, countFree).choosePlan()
	if filled := result.Best.Filled; filled < a.market.Wanted {
		result = a.loadRows(o, countUndecided).choosePlan()
		if result.Best.Filled <= filled {
			result = a.loadRows(o, countFree).choosePlan()
		}
	}
	if a.assignParts(result) == 0 || a.mustFail() {
		a.clearParts()
	}
}

// servesLike reports whether two attempts serve every line from the same places.
func (a *attempt) servesLike(b *attempt) bool {
	for i := range a.skus {
		for j := range a.skus[i].lines {
			if !slices.Equal(a.skus[i].lines[j].Parts, b.skus[i].lines[j].Parts) {
				return false
			}
		}
	}
	return true
}

// summariseChoice sums up what is assigned.
func (a *attempt) summariseChoice() event.Choice {
	cost := a.assignedCost()
	c := event.Choice{Cost: cost.Total - cost.Terms.Opportunity} // which is no expense, and which the other policy may lack
	for _, rule := range a.market.ListExcludingRules() {
		c.Rules = appendName(c.Rules, strings.TrimPrefix(rule, sourcing.RulePrefix))
	}
	for _, k := range a.usedPlaces() {
		c.Filled += a.market.Places[k].Units
		c.From = appendName(c.From, a.market.Places[k].Location)
		for _, added := range a.market.Places[k].Added {
			c.Rules = appendName(c.Rules, added.Rule)
		}
	}
	c.Filled = event.WholeUnits(c.Filled, a.market.Decimals)
	return c
}

// appendName adds a name to a short list, once.
func appendName(list []string, name string) []string {
	if len(list) == maxChoiceNames || slices.Contains(list, name) {
		return list
	}
	return append(list, name)
}
