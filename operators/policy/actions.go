package policy

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// NameActions names the policy of next best actions.
const NameActions = "actions"

var (
	builtInActions = &event.Policy{Name: NameActions, Actions: enableLearning(defaultActions())}
	greedyActions  = &event.Policy{Name: NameActions, Actions: defaultActions()}
	formerActions  = &event.Policy{Name: NameActions, Actions: repeatWelcome(defaultActions())}
)

// BuiltInExplorationShare is the built-in policy's `exploration.share`.
const BuiltInExplorationShare = state.One * 8 / 100

// enableLearning makes the built-in policy what it is from feature.ResponseModels on. Propensities then fall to the real
// response rates, which are a few percent, so doing nothing must have a much lower priority.
func enableLearning(p *event.ActionPolicy) *event.ActionPolicy {
	p.Nothing = state.One / 1000
	p.Exploration = &event.Exploration{Share: BuiltInExplorationShare}
	return p
}

// keepExploration returns the exploration of a new version, which keeps that of the version before if it names none.
// before is nil while the built-in policy is in force.
func keepExploration(p, before *event.ActionPolicy) *event.Exploration {
	return cmp.Or(p.Exploration, cmp.Or(before, builtInActions.Actions).Exploration)
}

// repeatWelcome makes the built-in policy what it is below feature.WelcomeOnce.
func repeatWelcome(p *event.ActionPolicy) *event.ActionPolicy {
	for i := range p.Rules {
		if p.Rules[i].Once == event.OncePerCustomer {
			p.Rules[i].Once = event.OncePerTrigger
		}
	}
	return p
}

func findBuiltInActions(r operators.Reader) *event.Policy {
	switch level := operators.LevelOf(r); {
	case level < feature.WelcomeOnce:
		return formerActions
	case level < feature.ResponseModels:
		return greedyActions
	}
	return builtInActions
}

// Actions returns the action policy in force. It must not be modified.
func Actions(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return cmp.Or(policies.Get(r, NameActions), findBuiltInActions(r))
}

func defaultActions() *event.ActionPolicy {
	return &event.ActionPolicy{
		Rules: defaultActionRules(),
		Caps: []event.ContactCap{
			{Cap: "re_engage_weekly", Actions: []string{"re_engage"}, Most: 1, Days: 7},
			{Cap: "marketing_daily", Most: 3, Days: 1},
			{Cap: "marketing_weekly", Most: 10, Days: 7},
		},
		QuietFrom: "21:00", QuietUntil: "08:00",
		CoolDown:  30 * state.Day,
		NewShare:  state.One / 5,
		Nothing:   state.One / 50,
		HalfValue: 100 * state.One,
		Delivery:  2 * state.Day,
	}
}

func defaultActionRules() []event.ActionRule {
	const minute, day = state.Minute, state.Day
	tenths := func(n int64) state.Decimal { return state.Decimal(n) * state.One / 10 }
	return []event.ActionRule{
		{Rule: "service_first", Action: "service_recovery", Purpose: event.PurposeService,
			On: []string{"service.contacted"}, When: "trigger.case != ''", About: event.AboutExchange, To: event.ToAgent,
			Once: event.OncePerCase, Valid: 2 * day, Propensity: tenths(6), Context: state.One, Lever: tenths(9),
			Escalation: []event.TimeOut{{After: 15 * minute}, {After: 30 * minute}, {After: 60 * minute}, {After: 120 * minute}},
			Say:        "has an open case: solve it first"},
		{Rule: "endless_aisle", Action: "ship_or_hold", Purpose: event.PurposeService,
			On: []string{"stock.asked"}, About: event.AboutTrigger, Suits: "stock.here == 0 && stock.elsewhere > 0",
			To: event.ToGuide, Once: event.OncePerItem, Again: day, Valid: 60 * minute,
			Propensity: tenths(5), Context: state.One, Lever: tenths(8), Say: "offer to ship it or to hold it elsewhere"},
		{Rule: "returning_browser", Action: "tell_guide", Purpose: event.PurposeMarketing,
			On: []string{event.FactVisitStarted, "identity.linked"}, When: "customer.in_store && customer.interests > 0",
			About: event.AboutInterests, To: event.ToGuide, Once: event.OncePerVisit, Valid: 30 * minute,
			Propensity: tenths(3), Context: state.One, Lever: tenths(7)},
		{Rule: "regular_guest", Action: "show_new", Purpose: event.PurposeMarketing,
			On: []string{event.FactVisitStarted}, When: "customer.in_store && customer.interests == 0 && customer.purchases > 0",
			About: event.AboutNew, Suits: "stock.here > 0", To: event.ToGuide, Once: event.OncePerVisit, Valid: 30 * minute,
			Propensity: tenths(2), Context: tenths(8), Lever: tenths(5), Say: "show what is new"},
		{Rule: "left_without_buying", Action: "re_engage", Purpose: event.PurposeMarketing,
			On: []string{event.FactVisitEnded}, When: "!trigger.bought", To: event.ToCustomer, Once: event.OncePerTrigger,
			Valid: 720 * minute, Propensity: tenths(2), Context: tenths(8), Lever: tenths(6), Say: "nice that you were here"},
		{Rule: "undecided", Action: "service_certainty", Purpose: event.PurposeMarketing,
			On:   []string{event.FactSessionEnded},
			When: "customer.in_cart > 0 || customer.favourites > 0", About: event.AboutInterests,
			Suits: "(item.in_cart > 0 || item.favourite) && stock.here + stock.elsewhere > 0", To: event.ToCustomer,
			Once: event.OncePerItem, Again: 7 * day, Valid: day, Propensity: tenths(3), Context: tenths(9), Lever: tenths(7),
			Say: "what you have chosen is there"},
		{Rule: "still_wanted", Action: "service_certainty", Purpose: event.PurposeMarketing,
			On: []string{"product.favourited"}, After: day, When: "!trigger.bought", About: event.AboutTrigger,
			Suits: "item.favourite && stock.here + stock.elsewhere > 0", To: event.ToCustomer, Once: event.OncePerItem,
			Again: 7 * day, Valid: day, Propensity: tenths(3), Context: tenths(8), Lever: tenths(7), Say: "what you like is there"},
		{Rule: "back_in_stock", Action: "service_certainty", Purpose: event.PurposeMarketing,
			On: []string{"product.favourited", "cart.added", "stock.asked"}, After: 60 * day, Restocked: true, When: "!trigger.bought",
			About: event.AboutTrigger, Suits: "stock.here + stock.elsewhere > 0", To: event.ToCustomer, Once: event.OncePerItem,
			Again: 7 * day, Valid: day, Propensity: tenths(4), Context: tenths(9), Lever: tenths(8), Say: "what you have waited for is back"},
		{Rule: "two_weeks_later", Action: "after_care", Purpose: event.PurposeService,
			On: []string{"order.shipped"}, After: 14 * day, When: "customer.cases == 0", To: event.ToCustomer, Once: event.OncePerOrder,
			Valid: day, Propensity: tenths(3), Context: tenths(8), Lever: tenths(5),
			Say: "is everything as it should be? We install, repair and take back"},
		{Rule: "warranty_ends", Action: "after_care", Purpose: event.PurposeService,
			On: []string{"sale.completed", "order.placed"}, After: 30 * day, Warranty: true, To: event.ToCustomer, Once: event.OncePerItem,
			Valid: 7 * day, Propensity: tenths(2), Context: tenths(8), Lever: tenths(5),
			Say: "its warranty ends in 30 days: we gladly have a look at it"},
		{Rule: "in_the_neighbourhood", Action: "whats_on", Purpose: event.PurposeMarketing,
			On: []string{event.FactDistrictEntered}, When: "customer.brands > 0 && !customer.in_store", To: event.ToCustomer,
			Once: event.OncePerVisit, Valid: 60 * minute, Propensity: tenths(1), Context: tenths(7), Lever: tenths(5),
			Say: "near you: brands that you like"},
		{Rule: "about_to_lapse", Action: "win_back", Purpose: event.PurposeMarketing,
			On: []string{"customer.value"}, When: "customer.strategy == 'win_back'", To: event.ToCustomer,
			Once: event.OncePerTrigger, Valid: 3 * day, Propensity: tenths(1), Context: tenths(8), Lever: tenths(8),
			Say: "we have not seen you for a while"},
		{Rule: "new_friend", Action: "welcome", Purpose: event.PurposeMarketing,
			On: []string{"social.followed", "code.scanned"}, When: "customer.purchases == 0", To: event.ToCustomer,
			Once: event.OncePerCustomer, Valid: day, Propensity: tenths(2), Context: tenths(8), Lever: tenths(5),
			Say: "welcome"},
	}
}

// Variables of action rules, by position.
const (
	TriggerKind = iota
	TriggerChannel
	TriggerLocation
	TriggerZone
	TriggerDistrict
	TriggerSKU
	TriggerBrand
	TriggerCategory
	TriggerCase
	TriggerMedium
	TriggerReason
	TriggerMinutes
	TriggerQuantity
	TriggerBought
	CustomerTier
	CustomerStage
	CustomerStrategy
	CustomerInStore
	CustomerVisits
	CustomerPurchases
	CustomerCases
	CustomerInterests
	CustomerFavourites
	CustomerInCart
	CustomerBrands
	CustomerTraits
	CustomerEntitlements
	ItemSKU // from here on per item: allowed in suits, not in when
	ItemBrand
	ItemCategory
	ItemViewed
	ItemTried
	ItemBought
	ItemFavourite
	ItemInCart
	StockHere
	StockElsewhere
	StockMetres
)

// actionVariables is the vocabulary of action rules.
var actionVariables = []Variable{
	TriggerKind:          {Name: "trigger.kind", Kind: KindText},
	TriggerChannel:       {Name: "trigger.channel", Kind: KindText},
	TriggerLocation:      {Name: "trigger.location", Kind: KindText},
	TriggerZone:          {Name: "trigger.zone", Kind: KindText},
	TriggerDistrict:      {Name: "trigger.district", Kind: KindText},
	TriggerSKU:           {Name: "trigger.sku", Kind: KindText},
	TriggerBrand:         {Name: "trigger.brand", Kind: KindText},
	TriggerCategory:      {Name: "trigger.category", Kind: KindText},
	TriggerCase:          {Name: "trigger.case", Kind: KindText},
	TriggerMedium:        {Name: "trigger.medium", Kind: KindText},
	TriggerReason:        {Name: "trigger.reason", Kind: KindText},
	TriggerMinutes:       {Name: "trigger.minutes", Kind: KindNumber}, // its duration
	TriggerQuantity:      {Name: "trigger.quantity", Kind: KindNumber},
	TriggerBought:        {Name: "trigger.bought", Kind: KindFlag}, // a purchase during it or just after
	CustomerTier:         {Name: "customer.tier", Kind: KindText},
	CustomerStage:        {Name: "customer.stage", Kind: KindText},
	CustomerStrategy:     {Name: "customer.strategy", Kind: KindText},
	CustomerInStore:      {Name: "customer.in_store", Kind: KindFlag},
	CustomerVisits:       {Name: "customer.visits", Kind: KindNumber},
	CustomerPurchases:    {Name: "customer.purchases", Kind: KindNumber},
	CustomerCases:        {Name: "customer.cases", Kind: KindNumber},       // open ones
	CustomerInterests:    {Name: "customer.interests", Kind: KindNumber},   // SKUs
	CustomerFavourites:   {Name: "customer.favourites", Kind: KindNumber},  // SKUs
	CustomerInCart:       {Name: "customer.in_cart", Kind: KindNumber},     // units
	CustomerBrands:       {Name: "customer.brands", Kind: KindNumber},      // liked brands
	CustomerTraits:       {Name: "customer.traits", Kind: KindTexts},       // each as trait:value
	CustomerEntitlements: {Name: "customer.entitlements", Kind: KindTexts}, // of their tier
	ItemSKU:              {Name: "item.sku", Kind: KindText},
	ItemBrand:            {Name: "item.brand", Kind: KindText},
	ItemCategory:         {Name: "item.category", Kind: KindText},
	ItemViewed:           {Name: "item.viewed", Kind: KindNumber},
	ItemTried:            {Name: "item.tried", Kind: KindNumber},
	ItemBought:           {Name: "item.bought", Kind: KindNumber},
	ItemFavourite:        {Name: "item.favourite", Kind: KindFlag},
	ItemInCart:           {Name: "item.in_cart", Kind: KindNumber},
	StockHere:            {Name: "stock.here", Kind: KindNumber},
	StockElsewhere:       {Name: "stock.elsewhere", Kind: KindNumber},
	StockMetres:          {Name: "stock.metres", Kind: KindNumber}, // to the nearest place elsewhere; 0: not known
}

// ActionRules holds an action policy's compiled rules and the facts to evaluate them on.
type ActionRules struct {
	Facts *Facts

	vocabulary *Vocabulary
	rules      []ActionRule
	on         map[string][]*ActionRule
	source     []event.ActionRule
}

// ActionRule is one compiled rule.
type ActionRule struct {
	*event.ActionRule

	when, suits *Expression
	compiled    bool
	broken      bool
}

// NewActionRules indexes a published policy's rules. Each is compiled on first use.
func NewActionRules(p *event.ActionPolicy) (*ActionRules, error) {
	v, err := NewVocabulary(actionVariables)
	if err != nil {
		return nil, err
	}
	r := &ActionRules{Facts: v.NewFacts(), vocabulary: v, source: p.Rules, rules: make([]ActionRule, len(p.Rules)), on: map[string][]*ActionRule{}}
	for i := range p.Rules {
		c := &r.rules[i]
		c.ActionRule = &p.Rules[i]
		for n, kind := range c.On {
			if !slices.Contains(c.On[:n], kind) {
				r.on[kind] = append(r.on[kind], c)
			}
		}
	}
	return r, nil
}

// BuiltFrom reports whether r was made of p.
func (r *ActionRules) BuiltFrom(p *event.ActionPolicy) bool {
	return len(r.source) == len(p.Rules) && (len(p.Rules) == 0 || &r.source[0] == &p.Rules[0])
}

// ForTrigger returns the rules for a kind of fact, in the policy's order.
func (r *ActionRules) ForTrigger(kind string) []*ActionRule {
	list := r.on[kind]
	for _, a := range list {
		if !a.compiled {
			a.compileConditions(r.vocabulary)
		}
	}
	return list
}

// compileConditions disables a rule that this build can't compile, so that nobody is contacted
// by mistake.
func (a *ActionRule) compileConditions(v *Vocabulary) {
	compile := func(text string) *Expression {
		if text == "" {
			return nil
		}
		e, fault := v.Compile(text)
		a.broken = a.broken || fault != nil
		return e
	}
	a.when, a.suits, a.compiled = compile(a.When), compile(a.Suits), true
}

// MatchesTrigger evaluates the rule's When. A failed evaluation is false.
func (a *ActionRule) MatchesTrigger(f *Facts) bool { return a.evaluateCondition(a.when, f) }

// DependsOn reports whether the rule's When reads a variable.
func (a *ActionRule) DependsOn(variable int) bool {
	return a.when != nil && a.when.UsesVariable(variable)
}

// MatchesItem evaluates the rule's Suits. A failed evaluation is false.
func (a *ActionRule) MatchesItem(f *Facts) bool { return a.evaluateCondition(a.suits, f) }

func (a *ActionRule) evaluateCondition(e *Expression, f *Facts) bool {
	if a.broken {
		f.countFailure(CodeUncompiled)
		return false
	}
	if e == nil {
		return true
	}
	holds, code := e.Holds(f)
	return holds && code == ""
}
