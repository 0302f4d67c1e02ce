package action

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// MaxRecommended is how many candidates one lookup or alert may ask for their stock.
const MaxRecommended = 50

// ranking orders items for one customer, whatever their stock. Scored items come first (score.go).
// Live bestsellers fill the list up, and are all that is new in a shop without neighbours.
type ranking struct {
	o            *Operator
	r            operators.Reader
	profile      *event.CustomerProfile
	now          state.Time
	rest         state.Time // 0: nothing rests
	onlyNew      bool
	ignoresRest  bool // what rests is listed, but not as new
	needsConsent bool // brands without consent are left out, not only refused ones
	limit        int

	offered []event.OfferedItem
	sizes   keptSizes
	list    []Recommendation
}

// rankItems fills the list. A longer list begins with the shorter one.
func (k *ranking) rankItems() {
	if row := k.o.offered.Stored(k.r, ""); row != nil && k.rest > 0 {
		k.offered = row.Items
	}
	if _, some := k.o.Neighbours.First(k.r, ""); some != nil || !k.onlyNew {
		k.addVaried(k.scoreItems())
	}
	for category, sku := range k.walkCategoryBestsellers {
		if len(k.list) < k.limit {
			k.addItem(Recommendation{SKU: sku, Reason: reasonCategory, Because: category})
		}
		if len(k.list) == k.limit {
			return
		}
	}
}

// addVaried takes the best item again and again. Each lowers the scores of its neighbours, so that
// the list is not one thing in ten colours.
func (k *ranking) addVaried(s *scores) {
	if k.needsConsent { // most items may fail, and each would cost a pass
		s.items = slices.DeleteFunc(s.items, func(x *scoredItem) bool { return k.isBrandExcluded(x.SKU, nil) })
	}
	for left := s.items; len(left) > 0 && len(k.list) < k.limit; left = left[1:] {
		for i, x := range left {
			if x.Score > left[0].Score || x.Score == left[0].Score && x.SKU < left[0].SKU {
				left[0], left[i] = x, left[0]
			}
		}
		if !k.addItem(left[0].Recommendation) {
			continue
		}
		for _, n := range k.findNeighbours(left[0].SKU).Items {
			if x := s.bySKU[n.SKU]; x != nil {
				x.Score -= mulDecimal(x.Score, n.Share) / 2
			}
		}
	}
}

// addItem appends an item unless it is listed, rests, is unwelcome or has the wrong size.
func (k *ranking) addItem(x Recommendation) (added bool) {
	own := k.findOwnItem(x.SKU)
	if own != nil && (k.onlyNew || k.isResting(own.LastBought) && !k.o.isBoughtRegularly(k.r, k.profile, x.SKU)) {
		return false
	}
	offer := findOffered(k.offered, x.SKU)
	if offer >= 0 && (k.onlyNew || k.isResting(k.offered[offer].Time)) ||
		slices.ContainsFunc(k.list, func(y Recommendation) bool { return y.SKU == x.SKU }) || k.isBrandExcluded(x.SKU, own) {
		return false
	}
	if k.sizes.isWrongSize(k.o, k.r, k.profile, x.SKU, k.now-k.rest) {
		return false
	}
	isStyleSeen := openStyles(k.o).findStyleInterest(k.r, k.profile, x.SKU) != nil
	if isStyleSeen && k.onlyNew {
		return false
	}
	x.New = own == nil && offer < 0 && !isStyleSeen
	k.list = append(k.list, x)
	return true
}

func (k *ranking) isResting(since state.Time) bool {
	return k.rest > 0 && !k.ignoresRest && since != 0 && since > k.now-k.rest
}

// isBrandExcluded reports whether the customer has said no to this brand in particular, or has not given a consent that is needed.
func (k *ranking) isBrandExcluded(sku string, own *event.Interest) bool {
	if k.needsConsent {
		return !k.allowsMarketing(k.o.brandOf(k.r, sku, own))
	}
	return slices.ContainsFunc(k.profile.Consents, func(c event.Consent) bool {
		return !c.Granted && c.Brand != "" && event.IsSameWord(operators.LevelOf(k.r), c.Brand, k.o.brandOf(k.r, sku, own)) && !k.allowsMarketing(c.Brand)
	})
}

func (k *ranking) allowsMarketing(brand string) bool {
	return event.ConsentsAt(operators.LevelOf(k.r), k.profile.Consents).AllowsContact(&event.Addressee{Role: roleGuide}, brand)
}

// allowsOnlySomeBrands reports whether the customer has consented for single brands, but not in general.
func (k *ranking) allowsOnlySomeBrands() bool {
	return slices.ContainsFunc(k.profile.Consents, func(c event.Consent) bool { return c.Brand != "" && k.allowsMarketing(c.Brand) }) &&
		!k.allowsMarketing("")
}

// findOwnItem returns the customer's purchase of an SKU, or else their interest in it, or nil.
func (k *ranking) findOwnItem(sku string) *event.Interest {
	if bought := findInterest(k.profile.Bought, sku); bought != nil {
		return bought
	}
	if interest := findInterest(k.profile.Interests, sku); interest != nil {
		return k.sizes.addVariantPurchases(k.o, k.r, k.profile, interest)
	}
	if earlier := event.FindEarlierPurchase(k.profile.Earlier, sku); earlier != 0 {
		return &event.Interest{SKU: sku, LastBought: earlier}
	}
	return nil
}

func findInterest(list []event.Interest, sku string) *event.Interest {
	for i := range list {
		if list[i].SKU == sku {
			return &list[i]
		}
	}
	return nil
}

// maxCategories is how many of a customer's categories are searched for bestsellers.
const maxCategories = 4

// walkCategoryBestsellers yields the live bestsellers in the categories of the customer's strongest
// interests and newest purchases.
func (k *ranking) walkCategoryBestsellers(yield func(category, sku string) bool) {
	looked := make([]string, 0, maxCategories)
	for _, list := range [...][]event.Interest{k.profile.Interests, k.profile.Bought} {
		for i := 0; i < len(list) && len(looked) < maxCategories; i++ {
			category := list[i].Category
			if category == "" {
				category = cmp.Or(k.o.Products.Get(k.r, list[i].SKU), noProduct).Category
			}
			if category == "" || slices.Contains(looked, category) {
				continue
			}
			looked = append(looked, category)
			for _, x := range cmp.Or(k.o.Bestsellers.Get(k.r, category), noBestsellers).Items {
				if !yield(category, x.SKU) {
					return
				}
			}
		}
	}
}

// maxShopCategories bounds the search for the whole shop's live bestsellers.
//
// Limit (customers): Categories whose current bestsellers can fill up a recommendation list.
// Beyond (refusal): The alphabetically last categories are omitted, and the response has `categories_left_out`.
const maxShopCategories = 512

// addShopBestsellers fills the list up for a customer of whom too little is known. It reports whether the shop
// has more categories than it has searched.
func (k *ranking) addShopBestsellers() (leftOut bool) {
	if len(k.list) == k.limit {
		return false
	}
	var all []event.Seller
	categories := 0
	k.o.Bestsellers.Scan(k.r, "", func(_ string, b *event.Bestsellers) bool {
		leftOut = categories == maxShopCategories
		if !leftOut {
			all, categories = append(all, b.Items...), categories+1
		}
		return !leftOut
	})
	slices.SortFunc(all, func(a, b event.Seller) int { return cmp.Or(cmp.Compare(b.Units, a.Units), cmp.Compare(a.SKU, b.SKU)) })
	for i := 0; i < len(all) && len(k.list) < k.limit; i++ {
		k.addItem(Recommendation{SKU: all[i].SKU, Reason: reasonBestseller})
	}
	return leftOut
}

// These stand in for missing reference data.
var (
	noProduct     = &event.Product{}
	noBestsellers = &event.Bestsellers{}
	noNeighbours  = &event.Neighbours{}
)

func (k *ranking) findNeighbours(sku string) *event.Neighbours {
	return cmp.Or(k.o.Neighbours.Get(k.r, sku), noNeighbours)
}
