package profile

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Lengths of a profile's ranked lists.
const (
	maxProfileBrands = 8
	maxTastes        = 8
)

// rankedEntry is the position of an entry in its list. Lists are sorted by name, which so breaks ties.
type rankedEntry struct {
	rank int64
	last state.Time
	at   int
}

// insertRanked adds an entry to a list with the highest first. What exceeds the list's capacity is dropped.
func insertRanked(list []rankedEntry, e rankedEntry) []rankedEntry {
	at := len(list)
	for at > 0 && (list[at-1].rank < e.rank || list[at-1].rank == e.rank && list[at-1].last < e.last) {
		at--
	}
	list = list[:min(len(list)+1, cap(list))]
	if at < len(list) {
		copy(list[at+1:], list[at:])
		list[at] = e
	}
	return list
}

// makeList returns nil for no entries, as decoding does.
func makeList[T any](n int) []T {
	if n == 0 {
		return nil
	}
	return make([]T, n)
}

// topInterests returns the SKUs with the highest positive rank, the newest first among equals. top is an empty
// list with room for as many as are wanted.
func topInterests(skus []SKU, top []rankedEntry, rank func(*SKU) int64) []event.Interest {
	for i := range skus {
		if n := rank(&skus[i]); n > 0 {
			top = insertRanked(top, rankedEntry{n, skus[i].Last, i})
		}
	}
	list := makeList[event.Interest](len(top))
	for i, e := range top {
		list[i] = skus[e.at].asInterest()
	}
	return list
}

func tastesOf(categories []Category) []event.Taste {
	period, top := int64(0), make([]rankedEntry, 0, maxTastes)
	for i := range categories {
		period = max(period, categories[i].Affinity.Period)
	}
	for i := range categories {
		top = insertRanked(top, rankedEntry{rank: categories[i].Affinity.valueIn(period), at: i})
	}
	list := makeList[event.Taste](len(top))
	for i, e := range top {
		list[i] = event.Taste{Category: categories[e.at].Category, PriceTier: categories[e.at].priceTier()}
	}
	return list
}

// topBrands returns the brands with the highest affinity.
func topBrands(brands []Brand) []string {
	if len(brands) > 0 && brands[0].Brand == "" { // the shop itself
		brands = brands[1:]
	}
	period, top := int64(0), make([]rankedEntry, 0, maxProfileBrands)
	for i := range brands {
		period = max(period, brands[i].Affinity.Period)
	}
	for i := range brands {
		top = insertRanked(top, rankedEntry{rank: brands[i].Affinity.valueIn(period), at: i})
	}
	names := makeList[string](len(top))
	for i, e := range top {
		names[i] = brands[e.at].Brand
	}
	return names
}
