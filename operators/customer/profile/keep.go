package profile

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// The simple way to bound a list is to drop its oldest entries. But what a person does most would then push out
// all the rest: a regular's purchases their views, or an evening of browsing their cart. So from
// feature.KeptInterests on, entries compete only with those of their own kind.

// Limits of the lists of a partial, and of a fold. With very long names a list has fewer entries.
const (
	// Limit (customers): SKUs in each of a profile's three lists: bought, viewed, and cart or favourites.
	// Beyond (forgets profile_skus): The list's oldest SKU is dropped. A bought SKU's purchase time is kept.
	keptSKUs = event.MaxInterests
	// Limit (customers): Older SKUs for which a profile keeps only the last purchase time.
	// Beyond (forgets profile_earlier_purchases): The oldest is dropped, and can be recommended as new.
	keptEarlier = 2_048
	// Limit (customers): Brands per profile. There is always room for 16 brands that the customer has neither bought
	// nor reviewed.
	// Beyond (forgets profile_brands): The oldest brand is dropped, with the customer's lifecycle phase for it.
	keptBrands       = 32
	keptLookedBrands = 16
	// Limit (customers): Categories per profile.
	// Beyond (forgets profile_categories): The least recently active category is dropped.
	keptCategories = 32
	// Limit (customers): Recent purchases that a refund can still remove from a customer profile, counted once per day
	// and brand.
	// Beyond (forgets profile_purchases): Refunding an older purchase lowers spending. Its purchase day still counts,
	// unless all of that week's spending but a fee was refunded.
	keptPurchases = 64
	// Limit (customers): Service cases per profile.
	// Beyond (forgets profile_cases): The oldest case is dropped. Open cases count as 90 days newer than they are, so
	// they are kept longer.
	keptCases = 16
	// Limit (customers): Groups of anonymous orders tracked per payment token, with one group per day, location and
	// channel. These orders have no identifier except the token.
	// Beyond (forgets profile_anonymous_days): The oldest group's orders stay counted as anonymous, even if the token
	// is later linked to a customer.
	keptAnonymous = 64
	// Limit (customers): Visit times kept per profile for deduplication.
	// Beyond (forgets profile_visits): An older visit counts twice if two of the customer's identifiers reported it.
	keptStays = 64
)

var (
	maxSKUs       = limit{keptSKUs, 20_000}
	maxBrands     = limit{keptBrands, 6_000}
	maxPurchases  = limit{keptPurchases, 4_000}
	maxCategories = limit{keptCategories, 6_000}
	maxCases      = limit{keptCases, 4_000}
	maxAnonymous  = limit{keptAnonymous, 4_000}
	maxStays      = limit{keptStays, 4_000}
)

// Forgotten counts the entries that the limits have dropped, by list.
type Forgotten struct {
	SKUs, Earlier, Brands, Categories, Purchases, Cases, Anonymous, Stays, CartChanges, Days int
}

// MayLackPurchases reports whether the SKUs of a partial that holds its goods may have lost a bought one. Earlier
// purchases show that, but were not noted below feature.KeptInterests.
func (p *PartialProfile) MayLackPurchases(level uint8) bool {
	competing := 0
	for i := range p.SKUs {
		if p.SKUs[i].LastBought != 0 || level < feature.KeptInterests {
			competing++
		}
	}
	return competing >= keptSKUs || len(p.Earlier) > 0
}

// cartChangeBytes is the most that a packed [CartChange] takes. It counts like a name, so that the goods fit into a row.
const cartChangeBytes = 18

// skuRanks has a rank for each kind of SKU. It is 0 for an SKU that is not of that kind.
var skuRanks = [...]func(*SKU) state.Time{(*SKU).rankAsBought, (*SKU).rankAsChosen, (*SKU).rankAsLooked}

func (s *SKU) rankAsBought() state.Time { return s.LastBought }

// rankAsChosen ranks carts and favourites. Try-ons and removals get the places that those leave. A removal matters
// because another identifier may have the addition.
func (s *SKU) rankAsChosen() state.Time {
	chosen := max(s.Favoured, s.Unfavoured)
	if n := len(s.Carted); n > 0 && s.Carted[n-1].Time > s.LastBought {
		chosen = max(chosen, s.Carted[n-1].Time)
	}
	switch {
	case s.isFavourite() || s.inCart() > 0:
		return chosen + purchaseRetention
	case s.Tried > 0 && s.Last > s.LastBought:
		return s.Last
	}
	return chosen
}

// rankAsLooked ranks what was touched since it was bought. A view comes before what was only listed, advertised or returned.
func (s *SKU) rankAsLooked() state.Time {
	switch {
	case s.Last <= s.LastBought:
		return 0
	case s.Viewed+s.Tried > 0:
		return s.Last + purchaseRetention
	}
	return s.Last
}

func (s *SKU) countKeptBytes() int { return s.countBytes() + cartChangeBytes*len(s.Carted) }

// chooseSKUs says which SKUs stay, or returns nil if there are too few to choose. The kinds take turns to
// pick their best, so that they also share the bytes.
func chooseSKUs(skus []SKU) (stays []bool) {
	size := 0
	for i := range skus {
		size += skus[i].countKeptBytes()
	}
	if len(skus) <= keptSKUs && size <= maxSKUs.bytes {
		return nil
	}
	var queues [len(skuRanks)][]rankedEntry
	for kind, rank := range skuRanks {
		queues[kind] = queueSKUs(skus, rank)
	}
	stays, size = make([]bool, len(skus)), 0
	for turn := range keptSKUs * len(queues) {
		queue := &queues[turn%len(queues)]
		next := slices.IndexFunc(*queue, func(e rankedEntry) bool { return !stays[e.at] })
		if next < 0 {
			*queue = nil
			continue
		}
		at := (*queue)[next].at
		size += skus[at].countKeptBytes()
		if size > maxSKUs.bytes {
			break
		}
		stays[at], *queue = true, (*queue)[next+1:]
	}
	return stays
}

// queueSKUs lists the SKUs of one kind, the best first.
func queueSKUs(skus []SKU, rank func(*SKU) state.Time) (queue []rankedEntry) {
	for i := range skus {
		if n := rank(&skus[i]); n > 0 {
			queue = append(queue, rankedEntry{rank: int64(n), at: i})
		}
	}
	slices.SortFunc(queue, func(a, b rankedEntry) int { return cmp.Or(cmp.Compare(b.rank, a.rank), cmp.Compare(a.at, b.at)) })
	return queue
}

// trimSKUsByKind drops the SKUs that no kind has room for, in place, and notes those that were bought
// as earlier purchases. evicted may be nil.
func (g *Goods) trimSKUsByKind(lost *Forgotten, evicted func(SKU)) {
	stays := chooseSKUs(g.SKUs)
	if stays == nil {
		return
	}
	var bought []event.EarlierPurchase
	kept := g.SKUs[:0]
	for i, s := range g.SKUs {
		if stays[i] {
			kept = append(kept, s)
			continue
		}
		if s.LastBought != 0 {
			bought = append(bought, event.NewEarlierPurchase(s.SKU, s.LastBought))
		}
		if evicted != nil {
			evicted(s)
		}
	}
	lost.SKUs += len(g.SKUs) - len(kept)
	g.SKUs = kept
	g.Earlier = addEarlier(g.Earlier, bought, lost)
}

// trimByKind brings the goods within their limits, in place.
func (g *Goods) trimByKind(lost *Forgotten) {
	g.trimSKUsByKind(lost, nil)
	if len(g.Categories) > maxCategories.entries || g.countCategoryBytes() > maxCategories.bytes {
		g.Categories = keepCounting(g.Categories, maxCategories, &lost.Categories)
	}
}

func (b *Brand) isLasting() bool { return b.Bought != 0 || b.Recommended != 0 }

// trimBrands is [evictOldest] for brands. Those that were bought or recommended leave room for others.
func trimBrands(list []Brand, level uint8, evicted func(Brand)) []Brand {
	if level < feature.KeptInterests {
		return evictOldest(list, maxBrands, evicted)
	}
	for len(list) > keptBrands || nameBytes(list) > maxBrands.bytes {
		at := findSpareBrand(list)
		if at < 0 {
			break
		}
		if evicted != nil {
			evicted(list[at])
		}
		list = slices.Delete(list, at, at+1)
	}
	return list
}

// findSpareBrand returns the oldest brand of a kind that is beyond its limit, or -1.
func findSpareBrand(list []Brand) int {
	var lasting, looked struct {
		n, bytes, oldest int
		age              state.Time
	}
	for i := range list {
		kind := &looked
		if list[i].isLasting() {
			kind = &lasting
		}
		age, size := list[i].ageAndSize()
		if kind.n == 0 || age < kind.age {
			kind.oldest, kind.age = i, age
		}
		kind.n, kind.bytes = kind.n+1, kind.bytes+size
	}
	tooLong := lasting.bytes+looked.bytes > maxBrands.bytes
	switch {
	case lasting.n > keptBrands, tooLong && lasting.bytes > looked.bytes:
		return lasting.oldest
	case looked.n > max(keptLookedBrands, keptBrands-lasting.n), tooLong:
		return looked.oldest
	}
	return -1
}

// openCaseRetention is how much longer an open case is kept than a resolved one, since it holds marketing back.
// It is not kept for ever, because another identifier may have had the resolution, and have dropped it.
const openCaseRetention = 90 * state.Day

func (c *Case) rankAsKept() state.Time {
	if c.isOpen() {
		return c.Asked + openCaseRetention
	}
	return c.Resolved
}

// trimCases is [evictOldest] for cases.
func trimCases(list []Case, level uint8, evicted func(Case)) []Case {
	for len(list) > keptCases && level >= feature.KeptInterests {
		spare := slices.MinFunc(list, func(a, b Case) int { return cmp.Compare(a.rankAsKept(), b.rankAsKept()) })
		if evicted != nil {
			evicted(spare)
		}
		list = slices.DeleteFunc(list, func(c Case) bool { return c == spare })
	}
	return evictOldest(list, maxCases, evicted)
}
