package order

import (
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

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
	b.policy, b.rules = p, sc.compileRules(shadow, p.Allocation)
	b.chooseAlone(o)
	e := &event.ShadowCompared{
		Name: policy.NameAllocation, Order: a.c.Key(), Attempt: a.head.Attempt, Time: a.c.LogTime(),
		Version: a.policy.Version, Shadow: p.Version, Wanted: event.WholeUnits(a.wantedUnits(), a.decimals), Same: a.servesLike(b),
	}
	e.Chosen, e.Instead = a.summariseChoice(), b.summariseChoice()
	o.Compared.Emit(a.c, e.Name, e)
}

// chooseAlone plans an order's demand under a's policy, counting undecided holds when
// startRound would.
func (a *attempt) chooseAlone(o *Order) {
	result := a.loadRows(o, false).choosePlan()
	if filled := result.best.filled; filled < a.wantedUnits() {
		result = a.loadRows(o, true).choosePlan()
		if result.best.filled <= filled {
			result = a.loadRows(o, false).choosePlan()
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
	c := event.Choice{Cost: a.assignedCost().Total}
	for _, rule := range a.excludingRules() {
		c.Rules = appendName(c.Rules, strings.TrimPrefix(rule, rulePrefix))
	}
	for _, k := range a.usedPlaces() {
		c.Filled += a.places[k].units
		c.From = appendName(c.From, a.places[k].location)
		for _, added := range a.places[k].added {
			c.Rules = appendName(c.Rules, added.Rule)
		}
	}
	c.Filled = event.WholeUnits(c.Filled, a.decimals)
	return c
}

// appendName adds a name to a short list, once.
func appendName(list []string, name string) []string {
	if len(list) == maxChoiceNames || slices.Contains(list, name) {
		return list
	}
	return append(list, name)
}
