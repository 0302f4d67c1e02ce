package policy

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// NameAllocation is the policy of allocation decisions.
const NameAllocation = "allocation"

// Default is the built-in version 0 of a policy, or nil for an unknown name.
func Default(name string) *event.Policy {
	switch name {
	case NameAllocation:
		return &event.Policy{Name: name, Allocation: defaultAllocation()}
	case NameValue:
		return &event.Policy{Name: name, Value: defaultValue()}
	case NameActions:
		return &event.Policy{Name: name, Actions: defaultActions()}
	case NameIdentity:
		return &event.Policy{Name: name, Identity: defaultIdentity()}
	}
	return nil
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

// Which places tell of running out although nobody asked.
const (
	DepletionOnline = "online" // web shops and the like, where nobody asks before he leaves
	DepletionAll    = "all"
	DepletionNone   = "none"
)

var depletionAlerts = []string{DepletionOnline, DepletionAll, DepletionNone}

// builtIn spares a new document for every decision under the default.
var builtIn = Default(NameAllocation)

// Allocation is the allocation policy in force: what is broadcast, or else the
// built-in one. It must not be changed.
func Allocation(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	if p := policies.Get(r, NameAllocation); p != nil {
		return p
	}
	return builtIn
}

// AllocationShadow is the policy that is compared with the one in force, or nil.
// It must not be changed.
func AllocationShadow(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return policies.Get(r, allocationShadow)
}

// shadowRow is the broadcast row of a policy's shadow.
func shadowRow(name string) string { return name + "/shadow" }

var allocationShadow = shadowRow(NameAllocation)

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
)

// variables are what the rules of an allocation policy may speak of.
var variables = []Variable{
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
}

// Rules are the compiled rules of an allocation policy and the facts that they
// are asked about.
type Rules struct {
	Facts *Facts
	Place []Rule // whose condition is the same for all that a place offers
	Offer []Rule // whose condition asks for a line or a pool

	source []event.AllocationRule
	uses   []bool
}

// Rule is one compiled rule.
type Rule struct {
	Name   string
	Forbid bool
	Cost   state.Decimal // where it does not forbid

	when *Expression
}

// Rules compiles the rules of a policy that was published. One that this version
// can't compile any more holds everywhere: see [Rule.Holds].
func (c *Compiler) Rules(list []event.AllocationRule) (*Rules, error) {
	if err := c.open(); err != nil {
		return nil, err
	}
	r := &Rules{Facts: c.vocabulary.NewFacts(), source: slices.Clone(list), uses: make([]bool, len(variables))}
	for i := range list {
		x := &list[i]
		one := Rule{Name: x.Rule, Forbid: x.Effect == event.EffectForbid, Cost: x.Cost}
		offer := false
		if e, fault := c.compile(x.When); fault == nil {
			one.when = e
			for n := range variables {
				r.uses[n] = r.uses[n] || e.Uses(n)
				offer = offer || n >= PlacePool && e.Uses(n)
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

// Of says whether these are the compiled rules of a policy.
func (r *Rules) Of(p *event.AllocationPolicy) bool { return slices.Equal(r.source, p.Rules) }

// Uses says whether any rule asks for a variable.
func (r *Rules) Uses(variable int) bool { return r.uses[variable] }

// Codes of a rule that can't be asked, beside those of an [Expression].
const (
	CodeUncompiled  = "uncompiled"    // it is of another version of the library
	CodeTooMuchWork = "too_much_work" // the rules before it have spent what all may
)

// Work is the most that asking the rule once may cost; see [MaxExpressionCost].
func (r *Rule) Work() uint64 {
	if r.when == nil {
		return 0
	}
	return r.when.Cost()
}

// Holds says whether the rule holds for the facts. What can't be worked out is
// taken to hold, and named by a code: a rule keeps goods from an order rather
// than letting them go by mistake.
func (r *Rule) Holds(f *Facts) (holds bool, code string) {
	if r.when == nil {
		return true, CodeUncompiled
	}
	holds, code = r.when.Holds(f)
	return holds || code != "", code
}

// maxCompiled is how many conditions a [Compiler] knows at most.
const maxCompiled = 4 * maxConditions

// Compiler compiles conditions. It knows those that it has compiled before: the
// next version of a policy has most of them, and compiling one holds up all that
// waits behind it. The zero Compiler is ready.
type Compiler struct {
	vocabulary *Vocabulary
	known      map[string]condition
}

type condition struct {
	expression *Expression
	fault      *ExpressionFault
}

// open makes the vocabulary, the first time.
func (c *Compiler) open() (err error) {
	if c.vocabulary == nil {
		c.vocabulary, err = NewVocabulary(variables)
		c.known = map[string]condition{}
	}
	return err
}

// compile compiles a condition; the compiler is open.
func (c *Compiler) compile(text string) (*Expression, *ExpressionFault) {
	if x, known := c.known[text]; known {
		return x.expression, x.fault
	}
	if len(c.known) == maxCompiled {
		clear(c.known)
	}
	var x condition
	x.expression, x.fault = c.vocabulary.Compile(text)
	c.known[text] = x
	return x.expression, x.fault
}
