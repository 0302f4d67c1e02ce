package sourcing

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// RuleCost is what a rule of the policy adds to a parcel.
type RuleCost struct {
	Rule string        `v:"rule"` // the rule's name, and why it could not be evaluated, if so
	Cost state.Decimal `v:"cost"` // the cost that the rule added
}

// RuleCache keeps the compiled rules of one policy until they change.
type RuleCache struct{ rules *policy.Rules }

// Compile returns a policy's compiled rules, or nil if it has none.
func (c *RuleCache) Compile(compiler *policy.Compiler, p *event.AllocationPolicy) *policy.Rules {
	if len(p.Rules) == 0 {
		return nil
	}
	if r := c.rules; r != nil && (r.BuiltFrom(p) || planted.Is("allocation: rules of the version before")) {
		return r
	}
	r, err := compiler.CompileRules(p.Rules)
	if err != nil {
		panic(err) // only the built-in vocabulary can fail
	}
	c.rules = r
	return r
}

// ruleEvaluator evaluates the conditions of a policy for one order, within a bound on their work.
type ruleEvaluator struct {
	r        operators.Reader
	products operators.Broadcast[event.Product]
	rules    *policy.Rules
	level    uint8
	work     uint64 // spent so far

	lastWhy string // saves building the reason again when one rule forbids many places
}

// begin presents an order to the rules, of which it must have some.
func (e *ruleEvaluator) begin(r operators.Reader, products operators.Broadcast[event.Product], order *Request) {
	*e = ruleEvaluator{r: r, products: products, rules: order.Rules, level: order.Level}
	f := e.rules.Facts
	f.SetLevel(order.Level)
	f.SetReader(r)
	f.SetText(policy.OrderChannel, order.Channel)
	f.SetText(policy.OrderCurrency, order.Currency)
	f.SetText(policy.OrderLocation, order.Location)
	region := ""
	if order.Destination != nil {
		region = order.Destination.Region
	}
	f.SetText(policy.OrderRegion, region)
	f.SetFlag(policy.OrderCustomerKnown, order.KnownBuyer)
	f.SetNumber(policy.OrderLines, order.LineCount)
}

// listRuleFacts returns what an order's rules read of the facts that [ruleEvaluator.begin] presents.
func listRuleFacts(order *Request) ruleFacts {
	facts, uses := ruleFacts{rules: order.Rules}, order.Rules.UsesVariable
	if uses(policy.OrderChannel) {
		facts.channel = order.Channel
	}
	if uses(policy.OrderCurrency) {
		facts.currency = order.Currency
	}
	if uses(policy.OrderLocation) {
		facts.location = order.Location
	}
	if uses(policy.OrderRegion) && order.Destination != nil {
		facts.region = order.Destination.Region
	}
	if uses(policy.OrderLines) {
		facts.lines = order.LineCount
	}
	facts.isBuyerKnown = uses(policy.OrderCustomerKnown) && order.KnownBuyer
	return facts
}

// maxRuleWork bounds the rule evaluation of each load of a market, in units of
// [policy.Rule.MaxWork]: some tens of milliseconds. Rules beyond it count as matched.
//
// Limit (policies): Estimated work to evaluate all rule conditions in one sourcing round.
// Beyond (forgets failed_conditions): Further conditions fail with `too_much_work` and are treated as true.
const maxRuleWork = 5_000_000

func (e *ruleEvaluator) setPlaceFacts(p *Place) {
	f, loc := e.rules.Facts, p.row
	f.SetText(policy.PlaceLocation, p.Location)
	f.SetText(policy.PlaceKind, loc.Kind)
	f.SetText(policy.PlaceFormat, loc.Format)
	f.SetText(policy.PlaceChannel, loc.Channel)
	f.SetText(policy.PlaceOwner, loc.Owner)
	f.SetText(policy.PlaceRegion, loc.Region)
	f.SetText(policy.PlaceCity, loc.City)
	f.SetNumber(policy.PlaceTier, loc.Tier)
	if e.rules.UsesVariable(policy.PlaceGroups) {
		f.ClearTexts(policy.PlaceGroups)
		for _, group := range loc.Groups {
			f.AddText(policy.PlaceGroups, group)
		}
	}
	if e.rules.UsesVariable(policy.PlaceMetres) {
		f.SetNumber(policy.PlaceMetres, p.Metres)
	}
}

// setLineFacts presents all lines of an SKU as one.
func (e *ruleEvaluator) setLineFacts(s *SKU) {
	f := e.rules.Facts
	f.SetText(policy.LineSKU, s.Name)
	f.SetNumber(policy.LineQuantity, event.WholeUnits(s.Quantity, s.Decimals))
	if !e.rules.UsesVariable(policy.LineBrand) && !e.rules.UsesVariable(policy.LineCategory) {
		return
	}
	brand, category := "", ""
	if p := e.products.Get(e.r, s.Name); p != nil {
		brand, category = p.Brand, p.Category
	}
	f.SetText(policy.LineBrand, brand)
	f.SetText(policy.LineCategory, category)
}

// evalPlaceRules evaluates the rules over order and place. It returns why the place is excluded, or "".
func (e *ruleEvaluator) evalPlaceRules(p *Place) string {
	e.setPlaceFacts(p)
	return e.evalRules(p, e.rules.Place)
}

// evalOfferRules evaluates the rules that also read a line or pool.
func (e *ruleEvaluator) evalOfferRules(p *Place, pool string, s *SKU) string {
	e.setPlaceFacts(p)
	e.setLineFacts(s)
	e.rules.Facts.SetText(policy.PlacePool, pool)
	return e.evalRules(p, e.rules.Offer)
}

// evalRules evaluates rules in order until one forbids. Each cost is added once to the place's parcel.
func (e *ruleEvaluator) evalRules(p *Place, rules []policy.Rule) (why string) {
	added := len(p.Added)
	for i := range rules {
		r := &rules[i]
		if !r.Forbid && slices.ContainsFunc(p.Added, func(c RuleCost) bool { return c.isOfRule(r.Name) }) {
			continue
		}
		holds, code := true, policy.CodeTooMuchWork
		e.work += r.MaxWork(e.level)
		if e.work <= maxRuleWork {
			holds, code = r.Holds(e.rules.Facts)
		} else {
			operators.CountForgotten(e.r, "failed_conditions", 1)
		}
		if !holds {
			continue
		}
		name := r.Name
		if code != "" {
			name += " (" + code + ")"
		}
		if r.Forbid {
			p.Added = p.Added[:added] // a forbidden offer adds no cost
			if strings.TrimPrefix(e.lastWhy, RulePrefix) != name || name == "" {
				e.lastWhy = RulePrefix + name
			}
			return e.lastWhy
		}
		p.Added = append(p.Added, RuleCost{Rule: name, Cost: r.Cost})
	}
	for _, c := range p.Added[added:] {
		p.RuleCost += c.Cost
	}
	return ""
}

// isOfRule reports whether the cost is a rule's, ignoring an appended error code.
func (c *RuleCost) isOfRule(rule string) bool {
	rest, same := strings.CutPrefix(c.Rule, rule)
	return same && (rest == "" || strings.HasPrefix(rest, " ("))
}
