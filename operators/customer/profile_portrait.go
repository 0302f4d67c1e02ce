package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// How much a portrait tells.
const (
	maxPortraitBrands = 8
	maxTastes         = 8
)

// BuildPortrait is what is known of a customer at an event time, from what his identifiers
// have brought. Where he is, his consents and by what he can be reached are left to
// who keeps him. The tier is that of a customer who had none; see [SettleTier].
func BuildPortrait(customer string, parts []*Partial, now state.Time, r *ValueRules) event.Portrait {
	p := fold(parts).once().lasting()
	now = max(now, p.Newest)
	value, list := r.valueOf(customer, "", p, now)
	portrait, lists := portraitOf(p, &value, list), ranker{brands: p.Brands, now: now}
	for _, part := range parts {
		lists.sources = append(lists.sources, journaledGoods{base: part.goods()})
	}
	lists.Rank(&portrait)
	return portrait
}

// portraitOf is a portrait without the lists that a [ranker] adds.
func portraitOf(p *Partial, value *event.CustomerValue, list []event.BrandStage) event.Portrait {
	portrait := event.Portrait{Customer: value.Customer, Value: *value, Cases: openCases(p.Cases), Visits: p.Visits, Last: p.Newest, Stages: list}
	portrait.Purchases, _, _ = counted(p.Days)
	if p.Sent.Time != 0 {
		portrait.Destination = &event.Destination{Lat: p.Sent.Lat, Lon: p.Sent.Lon}
	}
	if p.First.Kind != "" {
		portrait.FirstTouch, portrait.LastTouch = &p.First, &p.Last
	}
	return portrait
}

// valueOf values a customer who had a tier until now.
func (r *ValueRules) valueOf(customer, tier string, p *Partial, now state.Time) (event.CustomerValue, []event.BrandStage) {
	index, terms := r.worthOf(p, now)
	list, highest := r.stagesOf(p, now)
	v := event.CustomerValue{Customer: customer, Index: index, Terms: terms, Stage: highest, Trend: r.trendOf(p, now), Policy: r.policy}
	SettleTier(&v, tier, r)
	return v, list
}

// ranker holds what the ranked lists of a portrait are made of: parts of rows, which never change.
type ranker struct {
	sources []journaledGoods // of each identifier
	brands  []Brand
	now     state.Time
}

// Rank implements [event.Ranker].
func (r *ranker) Rank(p *event.Portrait) {
	var all Goods
	for i := range r.sources {
		if one := r.sources[i].replay(); i == 0 {
			all = one
		} else {
			all = Goods{union(all.SKUs, one.SKUs), union(all.Categories, one.Categories)}
		}
	}
	all.bound()
	p.Interests = ranked(all.SKUs, func(s *SKU) int64 { return s.strength(r.now) })
	p.Bought = ranked(all.SKUs, func(s *SKU) int64 { return int64(s.LastBought) })
	p.Brands, p.Tastes = brandsOf(r.brands), tastesOf(all.Categories)
}

// ranked lists those that have a rank, the highest first; of equal ones the newest.
func ranked(skus []SKU, rank func(*SKU) int64) (list []event.Interest) {
	type place struct {
		rank int64
		sku  *SKU
	}
	places := make([]place, 0, event.MaxInterests)
	for i := range skus {
		if n := rank(&skus[i]); n > 0 {
			places = append(places, place{n, &skus[i]})
		}
	}
	slices.SortFunc(places, func(a, b place) int {
		if a.rank != b.rank {
			return cmp.Compare(b.rank, a.rank)
		}
		return cmp.Or(cmp.Compare(b.sku.Last, a.sku.Last), cmp.Compare(a.sku.SKU, b.sku.SKU))
	})
	if places = places[:min(len(places), event.MaxInterests)]; len(places) == 0 {
		return nil
	}
	list = make([]event.Interest, len(places))
	for i := range places {
		list[i] = places[i].sku.interest()
	}
	return list
}

func openCases(cases []Case) (list []string) {
	for i := range cases {
		if cases[i].open() {
			list = append(list, cases[i].Case)
		}
	}
	return list
}

func tastesOf(categories []Category) (list []event.Taste) {
	categories = slices.Clone(categories)
	period := int64(0)
	for i := range categories {
		period = max(period, categories[i].Liking.Period)
	}
	slices.SortFunc(categories, func(a, b Category) int {
		return cmp.Or(cmp.Compare(b.Liking.in(period), a.Liking.in(period)), cmp.Compare(a.Category, b.Category))
	})
	for i := range categories[:min(len(categories), maxTastes)] {
		list = append(list, event.Taste{Category: categories[i].Category, PriceTier: categories[i].tier()})
	}
	return list
}

// stages, the lowest first; the first one is that of who has none.
var stages = [...]string{"", event.StageAware, event.StageInterested, event.StagePurchased, event.StageLoyal}

// stageOf is the highest stage for which there is evidence that has not lapsed.
func (r *ValueRules) stageOf(b *Brand, now state.Time) int {
	for i, evidence := range [...]struct {
		newest state.Time
		days   int64
	}{
		{max(b.Before, b.Recommended), r.StageDays.Loyal},
		{b.Bought, r.StageDays.Purchased},
		{max(b.Looked, b.Bought), r.StageDays.Interested},
		{max(b.Seen, b.Looked, b.Bought), r.StageDays.Aware},
	} {
		if evidence.newest != 0 && evidence.newest > now-state.Time(evidence.days)*state.Day {
			return len(stages) - 1 - i
		}
	}
	return 0
}

// stagesOf lists the stage with each brand, by the brand's name, and the highest.
func (r *ValueRules) stagesOf(p *Partial, now state.Time) (list []event.BrandStage, highest string) {
	top := 0
	for i := range p.Brands {
		if stage := r.stageOf(&p.Brands[i], now); stage > 0 {
			list = append(slices.Grow(list, len(p.Brands)-i), event.BrandStage{Brand: p.Brands[i].Brand, Stage: stages[stage]})
			top = max(top, stage)
		}
	}
	return list, stages[top]
}

// trendOf compares what he did lately, in all channels, with what he did before.
func (r *ValueRules) trendOf(p *Partial, now state.Time) string {
	weeks := max(1, r.TrendDays/daysOfWeek)
	this := dayOf(now) / daysOfWeek
	var lately, before state.Decimal
	for i := range p.Weeks {
		switch w := &p.Weeks[i]; {
		case w.Week > this-weeks:
			lately = sum(lately, r.worth(w))
		case w.Week > this-2*weeks:
			before = sum(before, r.worth(w))
		}
	}
	for i := range p.Days {
		since := (this - weeks + 1) * daysOfWeek
		lately = sum(lately, state.Decimal(p.Days[i].within(since, dayOf(now)+1))*r.Worth.Bought)
		before = sum(before, state.Decimal(p.Days[i].within(since-weeks*daysOfWeek, since))*r.Worth.Bought)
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

// brandsOf lists the brands he likes, the most liked first.
func brandsOf(brands []Brand) (names []string) {
	liked := slices.DeleteFunc(slices.Clone(brands), func(b Brand) bool { return b.Brand == "" })
	period := int64(0)
	for i := range liked {
		period = max(period, liked[i].Liking.Period)
	}
	slices.SortFunc(liked, func(a, b Brand) int {
		return cmp.Or(cmp.Compare(b.Liking.in(period), a.Liking.in(period)), cmp.Compare(a.Brand, b.Brand))
	})
	for _, b := range liked[:min(len(liked), maxPortraitBrands)] {
		names = append(names, b.Brand)
	}
	return names
}

// SettleTier gives a value its tier, entitlements and strategy. A customer keeps the tier
// he had until his index is clearly below it, so that it does not go to and fro.
func SettleTier(v *event.CustomerValue, before string, r *ValueRules) {
	tier, had := 0, slices.IndexFunc(r.Tiers, func(t event.ValueTier) bool { return t.Tier == before })
	for i := range r.Tiers {
		from := r.Tiers[i].From
		if i <= had {
			from -= times(from, r.TierSlack)
		}
		if v.Index >= from {
			tier = i
		}
	}
	v.Tier, v.Entitlements = r.Tiers[tier].Tier, r.Tiers[tier].Entitlements
	v.Strategy = r.strategy(v)
}

// ValueChanged says whether a value is to be told: tier, stage or strategy are others than
// those told before.
func ValueChanged(before, now *event.CustomerValue) bool {
	return before.Tier != now.Tier || before.Stage != now.Stage || before.Strategy != now.Strategy
}

// Moved names a change of tier, if both are known: gained or lost. A customer's first tier
// is neither.
func (r *ValueRules) Moved(before, now string) (reason string) {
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

func (r *ValueRules) strategy(v *event.CustomerValue) string {
	fits := func(list []string, one string) bool { return len(list) == 0 || slices.Contains(list, one) }
	for i := range r.Strategies {
		if s := &r.Strategies[i]; fits(s.Tiers, v.Tier) && fits(s.Stages, v.Stage) && fits(s.Trends, v.Trend) {
			return s.Strategy
		}
	}
	return ""
}
