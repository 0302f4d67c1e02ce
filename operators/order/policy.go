package order

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/policy"
)

// An attempt uses the version of the policy that is in force in its group when all SKUs have
// answered, for all rounds. Recently replaced versions stay broadcast for this. If its version is
// dropped, the attempt chooses again under the current one.

// planner loads attempts under the right version of the policy, and compares the first choice with that of the shadow policy.
type planner struct {
	*call

	Compared operators.Out[event.ShadowCompared]

	// Memory that calls reuse.
	attempts [3]attempt
	compiler policy.Compiler
	rules    [2]sourcing.RuleCache // of the policy in force and of its shadow
}

// pinPolicy binds the attempt to the version in force.
func (pn *planner) pinPolicy() *event.Policy {
	p := pn.shared.load().policy
	pn.head.Policy = p.Version
	return p
}

// attemptPolicy returns the attempt's version, or nil if it is no longer kept.
func (pn *planner) attemptPolicy() *event.Policy {
	if p := pn.shared.load().policy; p.Version == pn.head.Policy || planted.Is("allocation: policy changes in an attempt") {
		return p
	}
	return policy.AllocationVersion(pn.c, pn.Policies, pn.head.Policy)
}

func (pn *planner) isPolicyDropped() bool {
	return pn.attemptPolicy() == nil
}

// Slots of the planner's memory. A round compares up to three attempts, under two policies.
const (
	slotInForce = iota // the attempt and the rules of the policy in force
	slotShadow         // those of the shadow policy
	slotHopeful        // the attempt that counts other orders' undecided holds as available
)

// maxChoiceNames bounds the lists of a [event.Choice].
const maxChoiceNames = 8

// compareShadow reports to the policy stage what the shadow policy would have chosen instead of an attempt. Unless it has had a
// search of its own, it uses the same answers: a place whose capacity was not requested counts as full.
func (pn *planner) compareShadow(a *attempt) {
	if pn.shared.load().shadow == nil || a.policy.Version != pn.shared.load().policy.Version {
		return // an attempt under an earlier policy says nothing about the one in force
	}
	var shadow *orderrow.ShadowChoice
	switch s := a.rows.Search; {
	case s == nil:
		shadow = pn.chooseInShadow()
	case s.Shadow == nil: // it was published during the search, or its own took too long
		return
	default:
		shadow = s.Shadow
	}
	e := &event.ShadowCompared{
		Name: policy.NameAllocation, Order: pn.c.Key(), Attempt: pn.head.Attempt, Time: pn.c.LogTime(),
		Version: a.policy.Version, Shadow: shadow.Version, Wanted: event.WholeUnits(a.market.Wanted, a.market.Decimals),
	}
	e.Chosen, e.Instead, e.Same = a.summariseChoice(), shadow.Choice, a.hashParts() == shadow.Parts
	pn.Compared.Emit(pn.c, e.Name, e)
}

// bindShadow returns the attempt under the shadow policy, which there must be. It is yet to be loaded.
func (pn *planner) bindShadow() *attempt {
	b, p := &pn.attempts[slotShadow], pn.shared.load().shadow
	b.policy, b.market.Rules = p, pn.rules[slotShadow].Compile(&pn.compiler, p.Allocation)
	return b
}

func (pn *planner) chooseInShadow() *orderrow.ShadowChoice {
	b := pn.bindShadow()
	b.chooseAlone()
	return &orderrow.ShadowChoice{Version: b.policy.Version, Choice: b.summariseChoice(), Parts: b.hashParts()}
}

// chooseAlone plans an order's demand under a's policy, counting undecided holds when
// startRound would.
func (a *attempt) chooseAlone() {
	result := a.loadRows(countFree).choosePlan()
	if filled := result.Best.Filled; filled < a.market.Wanted {
		result = a.loadRows(countUndecided).choosePlan()
		if result.Best.Filled <= filled {
			result = a.loadRows(countFree).choosePlan()
		}
	}
	assigned := a.assignParts(result)
	if assigned == 0 || a.mustFail() {
		a.clearParts()
	}
}

// hashParts returns the same number for two attempts that serve every line from the same places.
func (a *attempt) hashParts() uint64 {
	text := make([]byte, 0, 256)
	for i := range a.skus {
		for _, l := range a.skus[i].lines {
			for _, p := range l.Parts {
				text = operators.AppendRowKey(operators.AppendRowKey(text, p.Location), p.Pool)
				text = binary.AppendVarint(binary.AppendVarint(text, l.Line), p.Quantity)
			}
		}
	}
	return xxh3.Hash(text)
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

// loadAttempt loads the attempt into a slot. It is valid until that slot's next load.
func (pn *planner) loadAttempt(slot int, undecided sourcing.Undecided) *attempt {
	return pn.loadUnderPolicy(pn.attemptPolicy(), slot, undecided)
}

func (pn *planner) loadUnderPolicy(p *event.Policy, slot int, undecided sourcing.Undecided) *attempt {
	return pn.bindPolicy(p, slot).loadRows(undecided)
}

// bindPolicy returns the attempt of a slot under a policy that is no shadow. It is yet to be loaded.
func (pn *planner) bindPolicy(p *event.Policy, slot int) *attempt {
	a := &pn.attempts[slot]
	a.policy, a.market.Rules = p, pn.rules[slotInForce].Compile(&pn.compiler, p.Allocation)
	return a
}
