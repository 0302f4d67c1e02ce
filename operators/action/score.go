package action

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// A score is roughly the chance that an item is in the customer's next basket. The weights of purchases,
// neighbours and popularity were chosen on public sales; see bench/recommendations. Those sales have no
// clicks, so the weights of interests are a judgement.
const (
	unknownRepeat    = state.One / 20
	ownPopularity    = state.One * 3 / 2 // weight of popularity for an item that the customer has bought
	otherPopularity  = state.One * 2 / 5 // and for any other
	togetherWeight   = state.One / 10
	affinityFactor   = state.One * 5 / 4 // for a favourite category, and again for a favourite brand
	usualBasket      = 20                // SKUs
	purchaseHalfDays = 365               // before the customer's newest purchase
	interestHalfDays = 30
	// maxPopular of the shop's most popular items are scored.
	// No limit: it chooses candidates, as any ranking does.
	maxPopular = 200
)

// scores are the scored items of one ranking.
type scores struct {
	items []*scoredItem
	bySKU map[string]*scoredItem
}

type scoredItem struct {
	Recommendation
	strongest state.Decimal // the largest term of the score, which gives the reason
}

func (s *scores) addTerm(sku string, term state.Decimal, reason, because string) {
	if term <= 0 {
		return
	}
	x := s.bySKU[sku]
	if x == nil {
		x = &scoredItem{Recommendation: Recommendation{SKU: sku}}
		s.items, s.bySKU[sku] = append(s.items, x), x
	}
	if x.Score += term; term > x.strongest {
		x.strongest, x.Reason, x.Because = term, reason, because
	}
}

// scoreItems scores the customer's own items, their neighbours, and what is popular.
func (k *ranking) scoreItems() *scores {
	s := &scores{bySKU: map[string]*scoredItem{}}
	k.scorePurchases(s)
	k.scoreInterests(s)
	own := len(s.items)
	weight := togetherWeight * state.One / squareRoot(state.Decimal(max(1, own))*state.One)
	for _, x := range s.items[:own] {
		x.strongest = state.One // what the customer did stays the reason
	}
	for _, x := range s.items[:own] {
		for _, n := range k.findNeighbours(x.SKU).Items {
			s.addTerm(n.SKU, mulDecimal(weight, n.Share), reasonTogether, x.SKU)
		}
	}
	// The smallest term only makes these candidates; scorePopularity does the rest.
	for category, sku := range k.walkCategoryBestsellers {
		s.addTerm(sku, min(1, k.findNeighbours(sku).Popularity), reasonCategory, category)
	}
	popular := 0
	k.o.PopularItems.Scan(k.r, "", func(_ string, x *reference.Item) bool {
		s.addTerm(x.SKU, 1, reasonBestseller, "")
		popular++
		return popular < maxPopular
	})
	for _, x := range s.items[own:] {
		k.scorePopularity(x)
	}
	return s
}

// scorePurchases scores buying again. A profile does not count the purchases of an SKU, so its units
// stand in for that. An item of a small basket was wanted more than one of a large basket.
func (k *ranking) scorePurchases(s *scores) {
	bought := k.profile.Bought
	basketSizes := map[state.Time]state.Decimal{}
	for i := range bought {
		basketSizes[bought[i].LastBought]++
	}
	for i := range bought {
		x := &bought[i]
		if x.Bought <= 0 || !canBeKey(x.SKU) { // all of it was returned
			continue
		}
		n := k.findNeighbours(x.SKU)
		times := state.Decimal(min(x.Bought, event.MaxQuantity)) * state.One / state.Decimal(max(1, n.UsualUnits))
		times = max(state.One, min(times, state.Decimal(k.profile.Purchases)*state.One))
		score := cmp.Or(n.Repeat, unknownRepeat) + mulDecimal(ownPopularity, n.Popularity)
		score = mulDecimal(score, squareRoot(squareRoot(times*usualBasket/basketSizes[x.LastBought])))
		s.addTerm(x.SKU, fadeScore(score, bought[0].LastBought-x.LastBought, purchaseHalfDays), reasonBought, "")
	}
}

// scoreInterests scores what the customer has shown interest in since they last bought it.
func (k *ranking) scoreInterests(s *scores) {
	for i := range k.profile.Interests {
		x := k.sizes.addVariantPurchases(k.o, k.r, k.profile, &k.profile.Interests[i])
		score, reason := state.Decimal(min(x.Viewed, 4))*state.One/20, reasonViewed
		switch {
		case !canBeKey(x.SKU):
			continue
		case x.InCart > 0:
			score, reason = state.One*8/10, reasonInCart
		case x.LastBought != 0 && (x.LastBought >= x.Last || x.Bought == 0):
			continue
		case x.Favourite:
			score, reason = state.One*4/10, reasonFavourite
		case x.Tried > 0:
			score, reason = state.One*3/10, reasonTried
		}
		s.addTerm(x.SKU, fadeScore(score, k.now-x.Last, interestHalfDays), reason, "")
	}
}

// scorePopularity adds an item's popularity, and weighs the sum by the customer's affinities.
func (k *ranking) scorePopularity(x *scoredItem) {
	p := cmp.Or(k.o.Products.Get(k.r, x.SKU), noProduct)
	factor, reason, because := state.One, reasonBestseller, ""
	if p.Brand != "" && slices.Contains(k.profile.Brands, p.Brand) {
		factor, reason, because = affinityFactor, reasonBrand, p.Brand
	}
	if p.Category != "" && slices.ContainsFunc(k.profile.Tastes, func(t event.Taste) bool { return t.Category == p.Category }) {
		factor, reason, because = mulDecimal(factor, affinityFactor), reasonCategory, p.Category
	}
	popularity := mulDecimal(otherPopularity, k.findNeighbours(x.SKU).Popularity)
	if x.Reason != reasonTogether { // a neighbour says more to a person than a sales figure
		x.Reason, x.Because = reason, because
	}
	x.Score = mulDecimal(x.Score+popularity, factor)
}

// fadeScore returns half of a score after halfDays, and a third after twice as long.
func fadeScore(score state.Decimal, age state.Time, halfDays state.Decimal) state.Decimal {
	return score * halfDays / (halfDays + state.Decimal(max(0, age)/state.Day))
}

func squareRoot(x state.Decimal) state.Decimal {
	return state.Decimal(fixed.Sqrt(fixed.MulDiv(int64(x), state.One, 1)))
}
