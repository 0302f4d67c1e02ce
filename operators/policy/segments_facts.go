package policy

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Variables of segments, by position. Those that action rules have too mean the same there.
const (
	segmentTier = iota
	segmentStage
	segmentStrategy
	segmentTrend
	segmentValue
	segmentVisits
	segmentPurchases
	segmentCases
	segmentFavourites
	segmentInCart
	segmentSinceFirstSeen
	segmentSinceSeen
	segmentSincePurchase
	segmentTraits // from here on lists
	segmentEntitlements
	segmentChannels
	segmentMedia
	segmentBrandStages
	segmentLikedBrands
	segmentLikedCategories
	segmentBoughtCategories
)

var segmentVariables = []Variable{
	segmentTier:             {"customer.tier", KindText},
	segmentStage:            {"customer.stage", KindText},
	segmentStrategy:         {"customer.strategy", KindText},
	segmentTrend:            {"customer.trend", KindText},
	segmentValue:            {"customer.value", KindNumber},
	segmentVisits:           {"customer.visits", KindNumber},
	segmentPurchases:        {"customer.purchases", KindNumber},
	segmentCases:            {"customer.cases", KindNumber},
	segmentFavourites:       {"customer.favourites", KindNumber},
	segmentInCart:           {"customer.in_cart", KindNumber},
	segmentSinceFirstSeen:   {"customer.days_since_first_seen", KindNumber},
	segmentSinceSeen:        {"customer.days_since_seen", KindNumber},
	segmentSincePurchase:    {"customer.days_since_purchase", KindNumber},
	segmentTraits:           {"customer.traits", KindTexts},
	segmentEntitlements:     {"customer.entitlements", KindTexts},
	segmentChannels:         {"customer.channels", KindTexts},
	segmentMedia:            {"customer.media", KindTexts},
	segmentBrandStages:      {"customer.brand_stages", KindTexts},
	segmentLikedBrands:      {"customer.liked_brands", KindTexts},
	segmentLikedCategories:  {"customer.liked_categories", KindTexts},
	segmentBoughtCategories: {"customer.bought_categories", KindTexts},
}

func newSegmentVocabulary() (*Vocabulary, error) { return NewVocabulary(segmentVariables) }

func setSegmentFacts(f *Facts, p *event.CustomerProfile, now state.Time) {
	f.SetText(segmentTier, p.Value.Tier)
	f.SetText(segmentStage, p.Value.Stage)
	f.SetText(segmentStrategy, p.Value.Strategy)
	f.SetText(segmentTrend, p.Value.Trend)
	f.SetNumber(segmentValue, int64(p.Value.Index/state.One))
	f.SetNumber(segmentVisits, p.Visits)
	f.SetNumber(segmentPurchases, p.Purchases)
	f.SetNumber(segmentCases, int64(len(p.Cases)))
	var favourites, inCart int64
	for i := range p.Interests {
		favourites, inCart = favourites+flagOf(p.Interests[i].Favourite).n, inCart+p.Interests[i].InCart
	}
	f.SetNumber(segmentFavourites, favourites)
	f.SetNumber(segmentInCart, inCart)
	var first, last, bought state.Time
	if p.FirstTouch != nil {
		first, last = p.FirstTouch.Time, p.LastTouch.Time
	}
	if i := slices.IndexFunc(p.Bought, func(x event.Interest) bool { return x.Bought > 0 }); i >= 0 {
		bought = p.Bought[i].LastBought
	}
	f.SetNumber(segmentSinceFirstSeen, countDaysSince(first, now))
	f.SetNumber(segmentSinceSeen, countDaysSince(last, now))
	f.SetNumber(segmentSincePurchase, countDaysSince(bought, now))
	setSegmentLists(f, p)
}

// daysSinceNever makes what never happened older than anything that did.
const daysSinceNever = 100_000

func countDaysSince(t, now state.Time) int64 {
	if t == 0 {
		return daysSinceNever
	}
	return int64(max(0, now-t) / state.Day)
}

func setSegmentLists(f *Facts, p *event.CustomerProfile) {
	same := func(text string) string { return text }
	setTexts(f, segmentEntitlements, p.Value.Entitlements, same)
	setTexts(f, segmentChannels, p.Value.Terms.Channels, same)
	setTexts(f, segmentMedia, p.Media, same)
	setTexts(f, segmentLikedBrands, p.Brands, same)
	setTexts(f, segmentTraits, p.Traits, func(x event.Trait) string { return x.Trait + ":" + x.Value })
	setTexts(f, segmentBrandStages, p.Stages, func(x event.BrandStage) string { return x.Brand + ":" + x.Stage })
	setTexts(f, segmentLikedCategories, p.Tastes, func(x event.Taste) string { return x.Category })
	setTexts(f, segmentBoughtCategories, p.Bought, func(x event.Interest) string {
		if x.Bought <= 0 { // all were returned
			return ""
		}
		return x.Category
	})
}

// setTexts sets a list to the first [maxListed] distinct names that are not empty.
func setTexts[T any](f *Facts, variable int, items []T, nameOf func(T) string) {
	f.ClearTexts(variable)
	list := f.values[variable].list
	for _, item := range items {
		switch name := nameOf(item); {
		case name == "" || slices.Contains(*list, operand{text: name}):
		case len(*list) < maxListed:
			f.AddText(variable, name)
		case f.used>>variable&1 != 0:
			operators.CountForgotten(f.reader, "condition_lists", 1)
		}
	}
}
