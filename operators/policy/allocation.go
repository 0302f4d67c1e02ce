package policy

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// NameAllocation names the policy of allocation decisions.
const NameAllocation = "allocation"

var builtInAllocation = Default(NameAllocation)

// Allocation returns the allocation policy in force. It must not be modified.
func Allocation(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return cmp.Or(policies.Get(r, NameAllocation), builtInAllocation)
}

// AllocationVersion is a version of the allocation policy that is or was in force,
// or nil if it is not broadcast any more. It must not be changed.
func AllocationVersion(r operators.Reader, policies operators.Broadcast[event.Policy], version int64) *event.Policy {
	switch p := Allocation(r, policies); version {
	case p.Version:
		return p
	case 0:
		return builtInAllocation
	}
	return policies.Get(r, replacedRow(NameAllocation, version))
}

// defaultAllocation is the built-in policy: a parcel costs 3.00 and a cent for
// ten kilometres, a second parcel 2.00 more, a unit 0.20 to pick.
func defaultAllocation() *event.AllocationPolicy {
	return &event.AllocationPolicy{
		ShippingPerParcel: 3 * state.One,
		ShippingPerKM:     state.One / 1000,
		SplitPerParcel:    2 * state.One,
		HandlingPerUnit:   state.One / 5,
		CapacityPrice:     state.One,
		ReturnDays:        30,
		OrderTimeout:      30 * state.Second,
		ReservationTTL:    14 * state.Day,
		ReturnsTo:         ReturnsToOnHand,
		PartialOrders:     true,
		RejectionCost:     5 * state.One,
		DepletionAlerts:   DepletionOnline,
	}
}

// Where returned goods go.
const (
	ReturnsToOnHand     = "on_hand"
	ReturnsToInspection = "inspection"
)

// Which locations raise depletion alerts without a customer's inquiry.
const (
	DepletionOnline = "online" // web shops and the like, where customers leave without asking
	DepletionAll    = "all"
	DepletionNone   = "none"
)

var depletionAlerts = []string{DepletionOnline, DepletionAll, DepletionNone}

// Variables of allocation rules, by position.
const (
	OrderChannel = iota
	OrderCurrency
	OrderLocation
	OrderRegion
	OrderCustomerKnown
	OrderLines
	PlaceLocation
	PlaceKind
	PlaceFormat
	PlaceChannel
	PlaceOwner
	PlaceRegion
	PlaceCity
	PlaceTier
	PlaceMetres
	PlacePool // from here on they differ between the offers of a place
	LineSKU
	LineQuantity
	LineBrand
	LineCategory
	PlaceGroups // again the same for all offers. Feature levels add their variables at the end
)

// allocationVariables is the vocabulary of allocation rules.
var allocationVariables = []Variable{
	OrderChannel:       {Name: "order.channel", Kind: KindText},
	OrderCurrency:      {Name: "order.currency", Kind: KindText},
	OrderLocation:      {Name: "order.location", Kind: KindText},
	OrderRegion:        {Name: "order.region", Kind: KindText},
	OrderCustomerKnown: {Name: "order.customer_known", Kind: KindFlag},
	OrderLines:         {Name: "order.lines", Kind: KindNumber},
	PlaceLocation:      {Name: "place.location", Kind: KindText},
	PlaceKind:          {Name: "place.kind", Kind: KindText},
	PlaceFormat:        {Name: "place.format", Kind: KindText},
	PlaceChannel:       {Name: "place.channel", Kind: KindText},
	PlaceOwner:         {Name: "place.owner", Kind: KindText},
	PlaceRegion:        {Name: "place.region", Kind: KindText},
	PlaceCity:          {Name: "place.city", Kind: KindText},
	PlaceTier:          {Name: "place.tier", Kind: KindNumber},
	PlaceMetres:        {Name: "place.metres", Kind: KindNumber},
	PlacePool:          {Name: "place.pool", Kind: KindText},
	LineSKU:            {Name: "line.sku", Kind: KindText},
	LineQuantity:       {Name: "line.quantity", Kind: KindNumber},
	LineBrand:          {Name: "line.brand", Kind: KindText},
	LineCategory:       {Name: "line.category", Kind: KindText},
	PlaceGroups:        {Name: "place.groups", Kind: KindTexts},
}

// Rules holds an allocation policy's compiled rules and the facts to evaluate them on.
type Rules struct {
	Facts *Facts
	Place []Rule // evaluated once per location
	Offer []Rule // evaluated per line and pool

	source []event.AllocationRule
	uses   []bool

	// ForbidsByOrder says that two orders for an SKU may be forbidden different locations.
	ForbidsByOrder bool
}

// Rule is one compiled rule.
type Rule struct {
	Name   string
	Forbid bool
	Cost   state.Decimal // unless Forbid

	when *Expression
}

// CompileRules compiles a published policy's rules. One that this build can't compile always
// holds; see [Rule.Holds].
func (c *Compiler) CompileRules(list []event.AllocationRule) (*Rules, error) {
	if err := c.initVocabulary(); err != nil {
		return nil, err
	}
	r := &Rules{Facts: c.vocabulary.NewFacts(), source: slices.Clone(list), uses: make([]bool, len(allocationVariables))}
	for i := range list {
		x := &list[i]
		one := Rule{Name: x.Rule, Forbid: x.Effect == event.EffectForbid, Cost: x.Cost}
		offer := false
		if e, fault := c.compileCached(x.When); fault == nil {
			one.when = e
			for n := range allocationVariables {
				r.uses[n] = r.uses[n] || e.UsesVariable(n)
				r.ForbidsByOrder = r.ForbidsByOrder || one.Forbid && differsByOrder(n) && e.UsesVariable(n)
				offer = offer || n >= PlacePool && n <= LineCategory && e.UsesVariable(n)
			}
		}
		if offer {
			r.Offer = append(r.Offer, one)
		} else {
			r.Place = append(r.Place, one)
		}
	}
	return r, nil
}

// differsByOrder reports whether a variable can differ between two orders for the same SKU at the same location.
func differsByOrder(variable int) bool {
	return variable < PlaceLocation || variable == PlaceMetres || variable == LineQuantity
}

// BuiltFrom reports whether r was made of p.
func (r *Rules) BuiltFrom(p *event.AllocationPolicy) bool { return slices.Equal(r.source, p.Rules) }

// UsesVariable reports whether any rule reads a variable.
func (r *Rules) UsesVariable(variable int) bool { return r.uses[variable] }

// Codes of a rule that can't be evaluated, besides those of an [Expression].
const (
	// Failed condition: This build cannot compile the condition, which was published by a build with more features.
	CodeUncompiled = "uncompiled"
	// Failed condition: Earlier rules have used up the order's budget for evaluating conditions. This happens only with
	// very many lines, locations and rules.
	CodeTooMuchWork = "too_much_work"
)

// MaxWork is what one evaluation is charged at a feature level, up to [MaxExpressionCost]. The library's estimate alone
// can be far too low, and is even 0 for a condition of literals.
func (r *Rule) MaxWork(level uint8) uint64 {
	switch {
	case r.when == nil:
		return 0
	case level < feature.MeteredConditions:
		return r.when.cost
	}
	return max(r.when.cost, (min(r.when.steps, MaxExpressionSteps)+stepsPerUnit-1)/stepsPerUnit)
}

// Holds evaluates the rule. A failed evaluation holds and returns a code: it is safer to
// withhold goods than to release them by mistake.
func (r *Rule) Holds(f *Facts) (holds bool, code string) {
	if r.when == nil {
		return true, f.countFailure(CodeUncompiled)
	}
	holds, code = r.when.Holds(f)
	return holds || code != "", code
}

// maxCompiled bounds a [Compiler]'s cache.
const maxCompiled = 4 * maxConditions

// Compiler compiles and caches allocation conditions. Compiling blocks the group, and a new
// version of a policy repeats most conditions. The zero value is ready to use.
type Compiler struct {
	vocabulary *Vocabulary
	cache      map[string]condition

	lacksGroups bool // it has the vocabulary below feature.LocationGroups
}

type condition struct {
	expression *Expression
	fault      *ExpressionFault
}

func (c *Compiler) initVocabulary() (err error) {
	variables := allocationVariables
	if c.lacksGroups {
		variables = variables[:PlaceGroups]
	}
	if c.vocabulary == nil {
		c.vocabulary, err = NewVocabulary(variables)
		c.cache = map[string]condition{}
	}
	return err
}

// compileCached needs initVocabulary to have succeeded.
func (c *Compiler) compileCached(text string) (*Expression, *ExpressionFault) {
	if x, known := c.cache[text]; known {
		return x.expression, x.fault
	}
	if len(c.cache) == maxCompiled {
		clear(c.cache)
	}
	var x condition
	x.expression, x.fault = c.vocabulary.Compile(text)
	c.cache[text] = x
	return x.expression, x.fault
}
