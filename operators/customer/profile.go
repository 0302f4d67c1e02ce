package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// BuildProfile builds a customer's profile at an event time. It is a pure function of the
// partials and the rules; the caller adds presence, consents and media. The tier assumes no
// previous one; see [AssignTier].
func BuildProfile(customer string, parts []*PartialProfile, now state.Time, r *ValueRules) event.CustomerProfile {
	p := foldPartials(parts).dedupeVisits().dropRefunded()
	now = max(now, p.Newest)
	value, list := r.valueOf(customer, "", p, now)
	profile, lists := unrankedProfile(p, &value, list), ranker{brands: p.Brands, now: now}
	for _, part := range parts {
		lists.sources = append(lists.sources, journaledGoods{base: part.inlineGoods()})
	}
	lists.Rank(&profile)
	return profile
}

// unrankedProfile returns a profile without the lists that a [ranker] adds.
func unrankedProfile(p *PartialProfile, value *event.CustomerValue, list []event.BrandStage) event.CustomerProfile {
	profile := event.CustomerProfile{Customer: value.Customer, Value: *value, Cases: openCases(p.Cases), Visits: p.Visits, Last: p.Newest, Stages: list}
	profile.Purchases, _, _ = countDays(p.Days)
	if p.Destination.Time != 0 {
		profile.Destination = &event.Destination{Lat: p.Destination.Lat, Lon: p.Destination.Lon}
	}
	if p.First.Kind != "" {
		profile.FirstTouch, profile.LastTouch = &p.First, &p.Last
	}
	return profile
}

// Lengths of a profile's ranked lists.
const (
	maxProfileBrands = 8
	maxTastes        = 8
)

// ranker builds a profile's ranked lists on demand, from parts of immutable rows.
type ranker struct {
	sources []journaledGoods // of each identifier
	brands  []Brand
	now     state.Time
}

// Rank implements [event.Ranker].
func (r *ranker) Rank(p *event.CustomerProfile) {
	var all Goods
	for i := range r.sources {
		if one := r.sources[i].replayJournal(); i == 0 {
			all = one
		} else {
			all = Goods{mergeLists(all.SKUs, one.SKUs), mergeLists(all.Categories, one.Categories)}
		}
	}
	all.trimToLimits()
	p.Interests = topInterests(all.SKUs, func(s *SKU) int64 { return s.interestScore(r.now) })
	p.Bought = topInterests(all.SKUs, func(s *SKU) int64 { return int64(s.LastBought) })
	p.Brands, p.Tastes = topBrands(r.brands), tastesOf(all.Categories)
}

// MostBytes implements [event.Ranker]. An SKU can be in two lists.
func (r *ranker) MostBytes() int {
	const perEntry = 160 // besides its names
	names := 0
	for i := range r.sources {
		names += nameBytes(r.sources[i].base.SKUs)
		for _, more := range r.sources[i].journal {
			names += nameBytes(more.SKUs)
		}
	}
	return (2*event.MaxInterests+maxProfileBrands+maxTastes)*perEntry + 2*names + nameBytes(r.brands) + maxCategories.bytes
}

// topInterests returns the SKUs with the highest positive rank, the newest first among equals.
func topInterests(skus []SKU, rank func(*SKU) int64) (list []event.Interest) {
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
		list[i] = places[i].sku.asInterest()
	}
	return list
}

func openCases(cases []Case) (list []string) {
	for i := range cases {
		if cases[i].isOpen() {
			list = append(list, cases[i].Case)
		}
	}
	return list
}

func tastesOf(categories []Category) (list []event.Taste) {
	categories = slices.Clone(categories)
	period := int64(0)
	for i := range categories {
		period = max(period, categories[i].Affinity.Period)
	}
	slices.SortFunc(categories, func(a, b Category) int {
		return cmp.Or(cmp.Compare(b.Affinity.valueIn(period), a.Affinity.valueIn(period)), cmp.Compare(a.Category, b.Category))
	})
	for i := range categories[:min(len(categories), maxTastes)] {
		list = append(list, event.Taste{Category: categories[i].Category, PriceTier: categories[i].priceTier()})
	}
	return list
}

// topBrands returns the brands with the highest affinity.
func topBrands(brands []Brand) (names []string) {
	liked := slices.DeleteFunc(slices.Clone(brands), func(b Brand) bool { return b.Brand == "" })
	period := int64(0)
	for i := range liked {
		period = max(period, liked[i].Affinity.Period)
	}
	slices.SortFunc(liked, func(a, b Brand) int {
		return cmp.Or(cmp.Compare(b.Affinity.valueIn(period), a.Affinity.valueIn(period)), cmp.Compare(a.Brand, b.Brand))
	})
	for _, b := range liked[:min(len(liked), maxProfileBrands)] {
		names = append(names, b.Brand)
	}
	return names
}
