package policy

import (
	"fmt"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Check returns the faults of a proposed policy, up to a total size. It is pure, and its wording is the same on
// every replica.
func Check(e *event.PolicyPublished) []string {
	return checkPolicy(&checker{compiler: new(Compiler), level: feature.Newest}, e)
}

// CheckInDetail is [Check] for a policy's author. It adds the CEL library's messages, which
// can differ between versions, and [FindUnreachable].
func CheckInDetail(e *event.PolicyPublished) []string { return CheckInDetailAt(e, feature.Newest) }

// CheckInDetailAt applies the rules of a feature level.
func CheckInDetailAt(e *event.PolicyPublished, level uint8) []string {
	return append(checkPolicy(&checker{compiler: new(Compiler), level: level, detail: true}, e), FindUnreachable(e)...)
}

// section is the part of a document that holds the policy of one name.
type section struct {
	name  string
	since uint8
	given bool
	check func()
}

// listSections returns the sections that the feature level knows.
func (k *checker) listSections(e *event.PolicyPublished) []section {
	return slices.DeleteFunc([]section{
		{NameAllocation, feature.First, e.Allocation != nil, func() { k.checkAllocation(e.Allocation) }},
		{NameActions, feature.First, e.Actions != nil, func() { k.checkActions(e.Actions) }},
		{NameValue, feature.First, e.Value != nil, func() { k.checkValue(e.Value) }},
		{NameIdentity, feature.First, e.Identity != nil, func() { k.checkIdentity(e.Identity) }},
		{NameStock, feature.StockPolicy, e.Stock != nil, func() { k.checkStock(e.Stock) }},
		{NameCredit, feature.Credits, e.Credit != nil, func() { k.checkCredit(e.Credit) }},
		{NameService, feature.ServiceRouting, e.Service != nil, func() { k.checkService(e.Service) }},
		{NameCoupons, feature.Coupons, e.Coupons != nil, func() { k.checkCoupons(e.Coupons) }},
		{NameScores, feature.PlaceScores, e.Scores != nil, func() { k.checkScores(e.Scores) }},
		{NameTraits, feature.Traits, e.Traits != nil, func() { k.checkTraits(e.Traits) }},
		{NameSegments, feature.Segments, e.Segments != nil, func() { k.checkSegments(e.Segments) }},
		{NameReports, feature.Statistics, e.Reports != nil, func() {}},
		{NameWorklists, feature.Worklists, e.Worklists != nil, func() { k.checkWorklists(e.Worklists) }},
		{NameDeadlines, feature.Deadlines, e.Deadlines != nil, func() { k.checkDeadlines(e.Deadlines) }},
		{NameOutputs, feature.StateTopics, e.Outputs != nil, func() { k.checkOutputs(e.Outputs) }},
	}, func(s section) bool { return k.level < s.since })
}

func checkPolicy(k *checker, e *event.PolicyPublished) []string {
	sections := k.listSections(e)
	var names []any
	for _, s := range sections {
		names = append(names, s.name)
	}
	switch named := append([]any{e.Name}, names...); { // released levels have stored their wording
	case slices.Contains(names, any(e.Name)):
	case k.level < feature.StockPolicy:
		k.faultf("name %q: is no policy; there are %q, %q, %q and %q", named...)
	case k.level < feature.Credits:
		k.faultf("name %q: is no policy; there are %q, %q, %q, %q and %q", named...)
	default:
		k.faultf("name %q: unknown policy; use one of %q", e.Name, names)
	}
	if len(e.Author) > maxText || len(e.Comment) > maxText {
		k.faultf("author, comment: longer than %d bytes", maxText)
	}
	k.checkContent(e, sections)
	return k.faults
}

// checker collects the faults of one policy.
type checker struct {
	compiler *Compiler
	faults   []string
	costly   []string // those of the faults that earlier releases did not find; see [Operator.ScreenInput]
	detail   bool
	level    uint8 // the feature level in force

	faultBytes  int
	isTruncated bool // a fault was left out
}

// maxFaultBytes keeps an invalid policy cheap, since each of its many faults may quote a long list of its own names.
// It needs no feature level: only the field of the first fault is stored.
//
// Limit (policies): The total error text of one policy check.
// Beyond (refusal): The error list ends with `[truncated: there are more faults]`.
const maxFaultBytes = 16 << 10

// MoreFaults ends a list of faults that is incomplete.
const MoreFaults = "[truncated: there are more faults]"

// faultf adds a fault. A dead letter stores the first fault's text up to its first colon, so a change to that text,
// or to the order of the checks, needs a feature level.
func (k *checker) faultf(format string, args ...any) {
	switch {
	case k.faultBytes < maxFaultBytes:
		fault := fmt.Sprintf(format, args...)
		k.faults = append(k.faults, fault)
		k.faultBytes += len(fault)
	case !k.isTruncated:
		k.faults = append(k.faults, MoreFaults)
		k.isTruncated = true
	}
}

// checkContent checks the section that the name selects, which must be the only one.
func (k *checker) checkContent(e *event.PolicyPublished, sections []section) {
	check := func() {}
	for _, s := range sections {
		switch {
		case s.name == e.Name && !s.given:
			k.faultf("%s: is missing", s.name)
			return
		case s.name == e.Name:
			check = s.check
		case s.given:
			k.faultf("%s: does not belong to the policy %s", s.name, e.Name)
		}
	}
	if e.Shadow && e.Name != NameAllocation {
		k.faultf("shadow: only the %s policy can be published as a shadow", NameAllocation)
	}
	if !slices.ContainsFunc(sections, func(s section) bool { return s.given }) {
		k.faultf("%s, %s, %s, %s: all are missing; the document must contain a policy section",
			NameAllocation, NameActions, NameValue, NameIdentity)
	}
	check()
}

func (k *checker) checkAllocation(p *event.AllocationPolicy) {
	k.checkCosts(p)
	k.checkLimits(p)
	k.checkAllocationRules(p)
	k.checkBidPrices(p.BidPrices)
}

func (k *checker) checkRange(field string, n, least, most int64) {
	if n < least || n > most {
		k.faultf("%s: %d is not between %d and %d", field, n, least, most)
	}
}

func (k *checker) checkAmount(field string, d, least, most state.Decimal) {
	if d < least || d > most {
		k.faultf("%s: %s is not between %s and %s", field, d, least, most)
	}
}

func (k *checker) checkShare(field string, d state.Decimal) {
	if d < 0 || d > state.One {
		k.faultf("%s: %s is not between 0 and 1", field, d)
	}
}

func (k *checker) checkDuration(field string, t, most state.Time) {
	if t < 0 || t > most {
		k.faultf("%s: %d is not between 0 and %d", field, int64(t), int64(most))
	}
}

func (k *checker) checkUniqueName(field, name string, names []string) []string {
	switch {
	case name == "" || len(name) > maxRuleName:
		k.faultf("%s: %d bytes, but must have 1 to %d", field, len(name), maxRuleName)
	case slices.Contains(names, name):
		k.faultf("%s: %q is listed twice", field, name)
	}
	return append(names, name)
}

func (k *checker) checkOneOf(field string, names, all []string) {
	for _, n := range names {
		if !k.isTruncated && !slices.Contains(all, n) {
			k.faultf("%s: %q is not one of %v", field, n, all)
		}
	}
}

// Limits of a policy.
const (
	maxCost     = 1_000_000 * state.One
	maxHandling = 500 * state.One // below feature.WideSums: times the units of an order it must not overflow
	// Limit (policies): Rules for pools and franchises in the `allocation` policy.
	// Beyond (refusal): The policy is rejected with `policy_invalid`.
	maxRules    = 200
	maxText     = 1_000
	maxSafety   = 1_000_000
	maxDays     = 400
	maxTimeout  = state.Hour
	minTTL      = state.Minute
	maxTTL      = 365 * state.Day
	maxRuleName = 100
)

func (k *checker) checkCosts(p *event.AllocationPolicy) {
	handling := maxCost
	if k.level < feature.WideSums {
		handling = maxHandling
	}
	for _, c := range []struct {
		name       string
		cost, most state.Decimal
	}{
		{"shipping_per_parcel", p.ShippingPerParcel, maxCost},
		{"shipping_per_km", p.ShippingPerKM, maxCost},
		{"split_per_parcel", p.SplitPerParcel, maxCost},
		{"handling_per_unit", p.HandlingPerUnit, handling},
		{"capacity_price", p.CapacityPrice, maxCost},
		{"rejection_cost", p.RejectionCost, maxCost},
	} {
		if c.cost < 0 || c.cost > c.most {
			k.faultf("%s: %s is not between 0 and %s", c.name, c.cost, c.most)
		}
	}
}

func (k *checker) checkLimits(p *event.AllocationPolicy) {
	if p.SafetyStock < 0 || p.SafetyStock > maxSafety {
		k.faultf("safety_stock: %d is not between 0 and %d", p.SafetyStock, maxSafety)
	}
	if p.ReturnDays < 0 || p.ReturnDays > maxDays {
		k.faultf("return_days: %d is not between 0 and %d", p.ReturnDays, maxDays)
	}
	if p.OrderTimeout < state.Millisecond || p.OrderTimeout > maxTimeout {
		k.faultf("order_timeout_us: %d is not between 1 ms and 1 h", int64(p.OrderTimeout))
	}
	if p.ReservationTTL < minTTL || p.ReservationTTL > maxTTL {
		k.faultf("reservation_ttl_us: %d is not between 1 min and 365 d", int64(p.ReservationTTL))
	}
	if p.PickupPreparation < 0 || p.PickupPreparation > 12*state.Hour {
		k.faultf("pickup_preparation_us: %d is not between 0 and 12 h", int64(p.PickupPreparation))
	}
	if p.PickupWindow < 0 || p.PickupWindow > maxTTL {
		k.faultf("pickup_window_us: %d is not between 0 and 365 d", int64(p.PickupWindow))
	}
	if p.SplitSearchBudget < 0 || p.SplitSearchBudget > maxSplitBudget {
		k.faultf("split_search_budget: %d is not between 0 and %d", p.SplitSearchBudget, maxSplitBudget)
	}
	if p.Currency != "" && event.CheckCurrency(p.Currency) != nil {
		k.faultf("currency: %q is not an ISO 4217 code", p.Currency)
	}
	if p.ReturnsTo != ReturnsToOnHand && p.ReturnsTo != ReturnsToInspection {
		k.faultf("returns_to: %q is neither %q nor %q", p.ReturnsTo, ReturnsToOnHand, ReturnsToInspection)
	}
	k.checkShare("confidence_floor", p.ConfidenceFloor)
	k.checkShare("confidence_weight", p.ConfidenceWeight)
	k.checkShare("acceptance_floor", p.AcceptanceFloor)
	if a := p.DepletionAlerts; a != "" && !slices.Contains(depletionAlerts, a) {
		k.faultf("depletion_alerts: %q is not one of %v", a, depletionAlerts)
	}
}

func (k *checker) checkAllocationRules(p *event.AllocationPolicy) {
	if n := len(p.Pools) + len(p.Franchises); n > maxRules {
		k.faultf("pools, franchises: %d rules, but at most %d are allowed", n, maxRules)
	}
	var names []string
	for i, r := range p.Pools {
		field := fmt.Sprintf("pools[%d]", i)
		names = k.checkRuleName(field, r.Rule, names)
		if r.Pool == "" {
			k.faultf("%s.pool: is missing", field)
		}
		if len(r.Channels) == 0 {
			k.faultf("%s.channels: is missing", field)
		}
		k.checkChannels(field, r.Channels)
	}
	for i, r := range p.Franchises {
		field := fmt.Sprintf("franchises[%d]", i)
		names = k.checkRuleName(field, r.Rule, names)
		if r.Owner == "" {
			k.faultf("%s.owner: is missing", field)
		}
		k.checkChannels(field, r.Channels)
	}
	k.checkConditionalRules(p.Rules, names)
}

func (k *checker) checkRuleName(field, name string, names []string) []string {
	switch {
	case name == "" || len(name) > maxRuleName:
		k.faultf("%s.rule: %d bytes, but must have 1 to %d", field, len(name), maxRuleName)
	case slices.Contains(names, name):
		k.faultf("%s.rule: %q is used twice", field, name)
	}
	return append(names, name)
}

func (k *checker) checkChannels(field string, channels []string) {
	for _, c := range channels {
		if !slices.Contains(event.ChannelClasses, c) {
			k.faultf("%s.channels: %q is not one of %v", field, c, event.ChannelClasses)
		}
	}
}

// maxConditions is how many rules with a condition a policy may have.
//
// Limit (policies): Rules with a condition in the `allocation` policy.
// Beyond (refusal): The policy is rejected with `policy_invalid`.
const maxConditions = 32

// Limit (policies): `split_search_budget` of the `allocation` policy.
// Beyond (refusal): The policy is rejected with `policy_invalid`.
const maxSplitBudget = 5_000_000

func (k *checker) checkConditionalRules(list []event.AllocationRule, names []string) {
	if n := len(list); n > maxConditions {
		k.faultf("rules: %d entries, but at most %d are allowed", n, maxConditions)
		return
	}
	if len(list) == 0 {
		return
	}
	compiler := k.compiler
	if k.level < feature.LocationGroups {
		compiler = &Compiler{lacksGroups: true}
	}
	if err := compiler.initVocabulary(); err != nil {
		k.faultf("rules: %v", err)
		return
	}
	for i := range list {
		r := &list[i]
		field := fmt.Sprintf("rules[%d]", i)
		names = k.checkRuleName(field, r.Rule, names)
		k.checkCondition(field+".when", r.When, compiler.vocabulary, compiler.compileCached)
		switch r.Effect {
		case event.EffectForbid:
			if r.Cost != 0 {
				k.faultf("%s.cost: %s is not allowed with the effect %s; remove cost", field, r.Cost, event.EffectForbid)
			}
		case event.EffectCost:
			if r.Cost <= 0 || r.Cost > maxCost {
				k.faultf("%s.cost: %s must be above 0 and at most %s", field, r.Cost, maxCost)
			}
		default:
			k.faultf("%s.effect: %q is neither %q nor %q", field, r.Effect, event.EffectForbid, event.EffectCost)
		}
	}
}

func (k *checker) addExpressionFault(field string, fault *ExpressionFault) {
	if k.detail && fault.Detail != "" {
		k.faultf("%s: %s: %s", field, fault.Error(), fault.Detail)
		return
	}
	k.faultf("%s: %s", field, fault.Error())
}
