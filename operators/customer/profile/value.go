package profile

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// ValueRules computes a customer's value, stages and tier from a profile, by one value policy.
// It touches no rows. It caches, so it is for one goroutine at a time.
type ValueRules struct {
	policy event.PolicyRef
	level  uint8 // see SetLevel
	event.ValuePolicy
	decayByAge []uint64       // factor by days, times 2³²; filled on demand
	onlyDecays bool           // see [onlyDecays]
	priced     map[string]int // index into Prices, by category
	delta      PartialProfile // of the fact that is being added
	ceilings   engagementCeilings
	scale      spendScale

	// The last lists of a valuation are shared with the next, unless they differ.
	channels, channelBuf []string
	stages, stageBuf     []event.BrandStage
}

// NewValueRules prepares a policy whose Value is set.
func NewValueRules(p *event.Policy) *ValueRules {
	r := &ValueRules{policy: event.PolicyRef{Name: p.Name, Version: p.Version}, ValuePolicy: *p.Value, priced: map[string]int{},
		level: feature.Newest, onlyDecays: onlyDecays(p.Value), ceilings: computeCeilings(p.Value),
		scale: computeSpendScale(&p.Value.Spend),
		// A week decays to nothing before the first day on which it can be dropped.
		decayByAge: make([]uint64, (WeeksKept-1)*daysPerWeek+1)}
	for i := range r.Prices {
		r.priced[r.Prices[i].Category] = i
	}
	return r
}

// SetLevel names the feature level, which decides the formula and what full lists keep. It is the newest at first.
func (r *ValueRules) SetLevel(level uint8) { r.level = level }

// BuiltFrom reports whether r, which may be nil, was made of p.
func (r *ValueRules) BuiltFrom(p *event.Policy) bool {
	return r != nil && r.policy == event.PolicyRef{Name: p.Name, Version: p.Version}
}

// ShareStages offers a list that never changes. The next valuation returns it in place of a new one, if they are equal.
func (r *ValueRules) ShareStages(stages []event.BrandStage) { r.stages = stages }

// valueOf values a customer with a previous tier.
func (r *ValueRules) valueOf(customer, tier string, p *PartialProfile, now state.Time) (event.CustomerValue, []event.BrandStage) {
	index, terms := r.valueIndex(p, now)
	list, highest := r.stagesOf(p, now)
	v := event.CustomerValue{Customer: customer, Index: index, Terms: terms, Stage: highest, Trend: r.trendOf(p, now), Policy: r.policy, Currency: r.Currency}
	AssignTier(&v, tier, r)
	return v, list
}

// valueIndex returns channel factor × (decayed engagement + expected spending), with its
// terms.
func (r *ValueRules) valueIndex(p *PartialProfile, now state.Time) (index state.Decimal, t event.ValueTerms) {
	r.channelBuf = r.channelBuf[:0]
	for _, use := range p.Channels {
		if use.Last > now-state.Time(r.ChannelDays)*state.Day {
			r.channelBuf = append(r.channelBuf, use.Channel)
		}
	}
	t.Channels = shareList(&r.channels, r.channelBuf)
	t.ChannelFactor = r.ChannelFactors[min(max(1, len(t.Channels)), len(r.ChannelFactors))-1].Factor
	h, bought := p.purchaseHistory(now)
	var keptShare state.Decimal
	if r.level >= feature.EarnedValue {
		worth, paid := r.sumPaidDays(p, dayOf(now))
		t.Behaviour = saturatingAdd(r.computeBehaviour(p, dayOf(now)), worth)
		if paid.count > 0 { // otherwise the forecast is of purchases that are worth nothing
			h, keptShare = paid.narrowHistory(p, h), paid.keptShares/state.Decimal(paid.count)
		}
	} else {
		t.Behaviour = r.computeLegacyBehaviour(p, dayOf(now))
	}
	if bought {
		t.Alive = probabilityAlive(&r.Purchases, h)
		t.Purchases = mulDecimal(t.Alive, forecastPurchases(&r.Purchases, h))
		t.Spend = forecastSpend(&r.Spend, h)
		if r.level >= feature.EarnedValue {
			t.Spend = mulDecimal(r.scale.limitExpectedSpend(t.Spend, p, now), keptShare)
		}
		t.Expected = mulDecimal(t.Purchases, t.Spend)
	}
	return mulDecimal(t.ChannelFactor, saturatingAdd(t.Behaviour, t.Expected)), t
}

// shareList returns a copy of a list that never changes: last if that is equal.
func shareList[T comparable](last *[]T, list []T) []T {
	if len(list) == 0 {
		return nil
	}
	if !slices.Equal(*last, list) {
		*last = append(make([]T, 0, len(list)), list...)
	}
	return *last
}

// maxWeeklyEngagements caps each kind, far above what a person can do.
const maxWeeklyEngagements = 100_000

// weekWorth returns a week's worth before decay and diminishing returns, without its purchase days.
func (r *ValueRules) weekWorth(w *Week) state.Decimal {
	if w.Spent <= w.Refunded {
		return r.sumEngagement(w)
	}
	return saturatingAdd(mulDecimal(r.Worth.Spent, w.Spent-w.Refunded), r.sumEngagement(w))
}

// sumEngagement is weekWorth without spending.
func (r *ValueRules) sumEngagement(w *Week) (all state.Decimal) {
	add := func(n int64, worth state.Decimal) {
		if n != 0 {
			all = saturatingAdd(all, state.Decimal(min(n, maxWeeklyEngagements))*worth)
		}
	}
	add(w.Seen, r.Worth.Seen)
	add(w.Looked, r.Worth.Looked)
	add(w.Wanted, r.Worth.Wanted)
	add(w.Visited, r.Worth.Visited)
	add(w.Tried, r.Worth.Tried)
	add(w.Recommended, r.Worth.Recommended)
	return all
}

func (r *ValueRules) applyDecay(worth state.Decimal, days int64) state.Decimal {
	return scaleWorth(worth, r.findDecayFactor(days))
}

// findDecayFactor returns the part of a worth that is left after so many days, times 2³².
func (r *ValueRules) findDecayFactor(days int64) uint64 {
	if days = max(0, days); days >= int64(len(r.decayByAge)) {
		return 0
	}
	part := &r.decayByAge[days]
	if *part == 0 {
		*part = decayFactor(uint64(days), uint64(r.HalfLifeDays)) >> 31
	}
	return *part
}

func scaleWorth(worth state.Decimal, factor uint64) state.Decimal {
	return state.Decimal(mulShift(uint64(worth), factor, 32))
}

// priceQuintiles returns a byte with the priceQuintile of each of a purchase's goods. It may be empty if all are 0.
func (r *ValueRules) priceQuintiles(f *event.Fact) string {
	if len(r.priced) == 0 {
		return ""
	}
	if d, _, _ := engagementOf(f.Kind); d != bought {
		return ""
	}
	var list []byte
	for item := range f.Goods {
		quintile := int64(0)
		if item.Quantity > 0 && item.Amount > 0 {
			quintile = r.priceQuintile(item.Category, item.Amount/state.Decimal(item.Quantity))
		}
		list = append(list, byte(quintile))
	}
	return string(list)
}

// priceQuintile places a price in its category, from 1 (cheapest) to 5; 0 if the policy has no
// prices for it.
func (r *ValueRules) priceQuintile(category string, price state.Decimal) int64 {
	i, known := r.priced[category]
	if !known {
		return 0
	}
	p := &r.Prices[i]
	n := int64(1)
	for _, from := range [...]state.Decimal{p.Second, p.Third, p.Fourth, p.Fifth} {
		if price >= from {
			n++
		}
	}
	return n
}

// stageNames lists the lifecycle stages from none to the highest.
var stageNames = [...]string{"", event.StageAware, event.StageInterested, event.StagePurchased, event.StageLoyal}

// stageLapses has, for each stage, the time up to which its evidence has lapsed.
type stageLapses struct{ aware, interested, purchased, loyal state.Time }

func (r *ValueRules) findLapses(now state.Time) stageLapses {
	ago := func(days int64) state.Time { return now - state.Time(days)*state.Day }
	return stageLapses{ago(r.StageDays.Aware), ago(r.StageDays.Interested), ago(r.StageDays.Purchased), ago(r.StageDays.Loyal)}
}

// stageOf is the index of the highest stage for which there is evidence that has not lapsed.
func (l *stageLapses) stageOf(b *Brand) int {
	isFresh := func(newest, lapsed state.Time) bool { return newest > lapsed && newest != 0 }
	switch {
	case isFresh(max(b.BoughtBefore, b.Recommended), l.loyal):
		return 4
	case isFresh(b.Bought, l.purchased):
		return 3
	case isFresh(max(b.Looked, b.Bought), l.interested):
		return 2
	case isFresh(max(b.Seen, b.Looked, b.Bought), l.aware):
		return 1
	}
	return 0
}

// stagesOf returns the stage with each brand, sorted by brand, and the highest.
func (r *ValueRules) stagesOf(p *PartialProfile, now state.Time) (list []event.BrandStage, highest string) {
	brands, lapses, top, n := p.Brands, r.findLapses(now), 0, 0
	list = slices.Grow(r.stageBuf[:0], len(brands))[:len(brands)]
	for i := range brands {
		if stage := lapses.stageOf(&brands[i]); stage > 0 {
			list[n].Brand, list[n].Stage = brands[i].Brand, stageNames[stage]
			top, n = max(top, stage), n+1
		}
	}
	r.stageBuf = list
	return shareList(&r.stages, list[:n]), stageNames[top]
}

// trendOf compares recent engagement in all channels with that of the period before.
func (r *ValueRules) trendOf(p *PartialProfile, now state.Time) string {
	weeks := max(1, r.TrendDays/daysPerWeek)
	this := dayOf(now) / daysPerWeek
	var lately, before state.Decimal
	for i := range p.Weeks {
		switch w := &p.Weeks[i]; {
		case w.Week > this-weeks:
			lately = saturatingAdd(lately, r.weekWorth(w))
		case w.Week > this-2*weeks:
			before = saturatingAdd(before, r.weekWorth(w))
		}
	}
	for i := range p.Days {
		since := (this - weeks + 1) * daysPerWeek
		lately = saturatingAdd(lately, state.Decimal(p.Days[i].countBetween(since, dayOf(now)+1))*r.Worth.Bought)
		before = saturatingAdd(before, state.Decimal(p.Days[i].countBetween(since-weeks*daysPerWeek, since))*r.Worth.Bought)
	}
	switch {
	case p.First.Kind == "" || dayOf(now-p.First.Time) < r.TrendDays: // a first visit counts when it is over
		return event.TrendNew
	case lately == 0:
		return event.TrendSilent
	case lately/2 >= before:
		return event.TrendGrowing
	case lately <= before/2:
		return event.TrendFading
	}
	return event.TrendSteady
}

// AssignTier sets a value's tier, entitlements and strategy. A customer keeps their previous
// tier until the index is clearly below it, so that it does not flap.
func AssignTier(v *event.CustomerValue, before string, r *ValueRules) {
	tier, had := 0, slices.IndexFunc(r.Tiers, func(t event.ValueTier) bool { return t.Tier == before })
	for i := range r.Tiers {
		from := r.Tiers[i].From
		if i <= had {
			from -= mulDecimal(from, r.TierSlack)
		}
		if v.Index >= from {
			tier = i
		}
	}
	v.Tier, v.Entitlements = r.Tiers[tier].Tier, r.Tiers[tier].Entitlements
	v.Strategy = r.chooseStrategy(v)
}

// IsAboveLowestTier reports whether a customer with a tier, which may be empty, has one to lose.
func (r *ValueRules) IsAboveLowestTier(tier string) bool {
	return tier != "" && tier != r.Tiers[0].Tier
}

// ValueChanged reports whether tier, stage or strategy differ.
func ValueChanged(before, now *event.CustomerValue) bool {
	return before.Tier != now.Tier || before.Stage != now.Stage || before.Strategy != now.Strategy
}

// TierChange names a change of tier as gained or lost. A first tier is neither.
func (r *ValueRules) TierChange(before, now string) (reason string) {
	place := func(tier string) int {
		return slices.IndexFunc(r.Tiers, func(t event.ValueTier) bool { return t.Tier == tier })
	}
	switch from, to := place(before), place(now); {
	case from < 0 || from == to:
		return ""
	case from < to:
		return event.ReasonTierGained
	}
	return event.ReasonTierLost
}

func (r *ValueRules) chooseStrategy(v *event.CustomerValue) string {
	fits := func(list []string, one string) bool { return len(list) == 0 || slices.Contains(list, one) }
	for i := range r.Strategies {
		if s := &r.Strategies[i]; fits(s.Tiers, v.Tier) && fits(s.Stages, v.Stage) && fits(s.Trends, v.Trend) {
			return s.Strategy
		}
	}
	return ""
}
