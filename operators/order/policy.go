package order

import (
	"slices"
	"strings"

	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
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

// maxRuleWork bounds the rule evaluation of each load of an attempt, in units of
// [policy.Rule.MaxWork]: some tens of milliseconds. Rules beyond it count as matched.
const maxRuleWork = 5_000_000

// compileRules returns a policy's compiled rules, or nil if it has none. They are cached in slot
// number until they change.
func (sc *scratch) compileRules(number int, p *event.AllocationPolicy) *policy.Rules {
	if len(p.Rules) == 0 {
		return nil
	}
	if r := sc.rules[number]; r != nil && (r.BuiltFrom(p) || planted.Is("allocation: rules of the version before")) {
		return r
	}
	r, err := sc.compiler.CompileRules(p.Rules)
	if err != nil {
		panic(err) // only the built-in vocabulary can fail
	}
	sc.rules[number] = r
	return r
}

func (a *attempt) setOrderFacts() {
	a.work = 0
	if a.rules == nil {
		return
	}
	f := a.rules.Facts
	f.SetText(policy.OrderChannel, a.head.Channel)
	f.SetText(policy.OrderCurrency, a.head.Currency)
	f.SetText(policy.OrderLocation, a.head.Location)
	region := ""
	if a.head.Destination != nil {
		region = a.head.Destination.Region
	}
	f.SetText(policy.OrderRegion, region)
	f.SetFlag(policy.OrderCustomerKnown, a.head.Known)
	f.SetNumber(policy.OrderLines, a.head.Lines)
}

// unknownPlace is a place without reference data.
var unknownPlace event.Location

func (a *attempt) setPlaceFacts(p *placeInfo) {
	f, loc := a.rules.Facts, p.row
	if loc == nil {
		loc = &unknownPlace
	}
	f.SetText(policy.PlaceLocation, p.location)
	f.SetText(policy.PlaceKind, loc.Kind)
	f.SetText(policy.PlaceFormat, loc.Format)
	f.SetText(policy.PlaceChannel, loc.Channel)
	f.SetText(policy.PlaceOwner, loc.Owner)
	f.SetText(policy.PlaceRegion, loc.Region)
	f.SetText(policy.PlaceCity, loc.City)
	f.SetNumber(policy.PlaceTier, loc.Tier)
	if a.rules.UsesVariable(policy.PlaceMetres) {
		f.SetNumber(policy.PlaceMetres, p.metres)
	}
}

// setLineFacts presents all lines of an SKU as one.
func (a *attempt) setLineFacts(s *skuDemand) {
	f := a.rules.Facts
	f.SetText(policy.LineSKU, s.sku)
	f.SetNumber(policy.LineQuantity, event.WholeUnits(s.quantity, s.decimals))
	if !a.rules.UsesVariable(policy.LineBrand) && !a.rules.UsesVariable(policy.LineCategory) {
		return
	}
	brand, category := "", ""
	if p := a.o.Products.Get(a.c, s.sku); p != nil {
		brand, category = p.Brand, p.Category
	}
	f.SetText(policy.LineBrand, brand)
	f.SetText(policy.LineCategory, category)
}

// evalPlaceRules evaluates the rules over order and place. It returns why the place is excluded, or "".
func (a *attempt) evalPlaceRules(p *placeInfo) string {
	a.setPlaceFacts(p)
	return a.evalRules(p, a.rules.Place)
}

// evalOfferRules evaluates the rules that also read a line or pool.
func (a *attempt) evalOfferRules(p *placeInfo, pool string, s *skuDemand) string {
	a.setPlaceFacts(p)
	a.setLineFacts(s)
	a.rules.Facts.SetText(policy.PlacePool, pool)
	return a.evalRules(p, a.rules.Offer)
}

// evalRules evaluates rules in order until one forbids. Each cost is added once to the place's parcel.
func (a *attempt) evalRules(p *placeInfo, rules []policy.Rule) (why string) {
	added := len(p.added)
	for i := range rules {
		r := &rules[i]
		if !r.Forbid && slices.ContainsFunc(p.added, func(c RuleCost) bool { return c.isOfRule(r.Name) }) {
			continue
		}
		holds, code := true, policy.CodeTooMuchWork
		if a.work += r.MaxWork(); a.work <= maxRuleWork {
			holds, code = r.Holds(a.rules.Facts)
		}
		if !holds {
			continue
		}
		name := r.Name
		if code != "" {
			name += " (" + code + ")"
		}
		if r.Forbid {
			p.added = p.added[:added] // a forbidden offer adds no cost
			return rulePrefix + name
		}
		p.added = append(p.added, RuleCost{Rule: name, Cost: r.Cost})
	}
	for _, c := range p.added[added:] {
		p.ruleCost += c.Cost
	}
	return ""
}

// isOfRule reports whether the cost is a rule's, ignoring an appended error code.
func (c *RuleCost) isOfRule(rule string) bool {
	rest, same := strings.CutPrefix(c.Rule, rule)
	return same && (rest == "" || strings.HasPrefix(rest, " ("))
}

// explainRules writes which rules have added to the costs of places:
//
//	rules: how many, and of each: name, cost
//	additions: how many, and of each: place, rule
func (a *attempt) explainRules(f *factWriter, listed []int) {
	if a.rules == nil {
		return
	}
	var rules []RuleCost
	var pairs [][2]int64
	for i, k := range listed {
		for _, c := range a.places[k].added {
			at := slices.Index(rules, c)
			if at < 0 {
				at = len(rules)
				rules = append(rules, c)
			}
			pairs = append(pairs, [2]int64{int64(i), int64(at)})
		}
	}
	f.writeInt(int64(len(rules)))
	for _, c := range rules {
		f.writeString(c.Rule)
		f.writeInt(int64(c.Cost))
	}
	f.writeInt(int64(len(pairs)))
	for _, p := range pairs {
		f.writeInt(p[0])
		f.writeInt(p[1])
	}
}

// readRuleCosts reads what explainRules wrote, if anything.
func (k *factReader) readRuleCosts(places []PlaceTerms) {
	rules := make([]RuleCost, k.readCount())
	for i := range rules {
		rules[i] = RuleCost{Rule: k.readString(), Cost: state.Decimal(k.readInt())}
	}
	for range k.readCount() {
		place, rule := k.readInt(), k.readInt()
		if place < 0 || place >= int64(len(places)) || rule < 0 || rule >= int64(len(rules)) {
			k.broken = true
			return
		}
		t := &places[place]
		t.Added = append(t.Added, rules[rule])
		t.Rules += rules[rule].Cost
	}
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
	cost := a.assignedCost()
	c := event.Choice{Cost: cost.Total - cost.Terms.Opportunity} // which is no expense, and which the other policy may lack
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
