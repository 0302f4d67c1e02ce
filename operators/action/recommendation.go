package action

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Recommendation is an item for a customer, with its reason.
type Recommendation struct {
	SKU      string        `v:"sku"`
	Score    state.Decimal `v:"score"`    // orders the list; 0 for a live bestseller that fills it up
	Reason   string        `v:"reason"`   // why the product is recommended
	Because  string        `v:"because"`  // the SKU, category or brand that the reason refers to
	Message  string        `v:"message"`  // the reason in words
	New      bool          `v:"new"`      // not known to have been bought, looked at or offered
	Consent  bool          `v:"consent"`  // the customer allows marketing for its brand by some medium
	Stock    int64         `v:"stock"`    // to promise at the location, or at all places if there is none
	Decimals int64         `v:"decimals"` // 3 if the stock is in thousandths
}

const (
	reasonInCart     = "in_cart"
	reasonFavourite  = "favourite"
	reasonTried      = "tried"
	reasonViewed     = "viewed"
	reasonBought     = "bought_before"
	reasonTogether   = "bought_together"
	reasonCategory   = "liked_category"
	reasonBrand      = "liked_brand"
	reasonBestseller = "bestseller"
)

// reasonWords are followed by what the reason refers to.
var reasonWords = map[string]string{
	reasonInCart: "in their cart", reasonFavourite: "one of their favourites", reasonTried: "they tried it",
	reasonViewed: "they looked at it", reasonBought: "they bought it before", reasonTogether: "often bought with ",
	reasonCategory: "sells well, and they like ", reasonBrand: "sells well, and they like ", reasonBestseller: "sells well",
}

// ShortlistQuestion ("shortlist") asks for the items that suit a customer best.
type ShortlistQuestion struct {
	Profile    event.CustomerProfile `v:"profile"`
	Location   string                `v:"location"` // empty: any place
	OnlyNew    bool                  `v:"only_new"`
	IgnoreRest bool                  `v:"ignore_rest"`
}

// Shortlist holds at most [MaxRecommended] candidates, best first, whose stock is not known yet.
type Shortlist struct {
	Items         []Recommendation `v:"items"`
	Location      string           `v:"location"`
	LocationKnown bool             `v:"location_known"` // from reference data
	OptedOut      bool             `v:"opted_out"`      // so nothing of the customer's history was used
	Policy        event.PolicyRef  `v:"policy"`
	SurvivorID    string           `v:"heir"` // set for an alias: ask there instead

	CategoriesLeftOut bool `v:"categories_left_out" since:"feature.SteppedScans" rare:"true"` // see maxShopCategories

	// Styles are the customer's interests that name a style. An item with such a code stands for any of the variants.
	Styles []StyleVariants `v:"styles" since:"feature.StyleInterest" rare:"true"`
}

func (o *Operator) queryShortlist(r operators.Reader, q *ShortlistQuestion) (*Shortlist, error) {
	head, _ := o.heads.Get(r, "")
	p := policy.Actions(r, o.Policies)
	s := &Shortlist{Location: q.Location, LocationKnown: o.Locations.Get(r, q.Location) != nil, SurvivorID: head.SurvivorID,
		OptedOut: event.ConsentsAt(operators.LevelOf(r), q.Profile.Consents).OptedOut(), Policy: event.PolicyRef{Name: policy.NameActions, Version: p.Version}}
	k := ranking{o: o, r: r, profile: &q.Profile, now: r.LogTime(), rest: p.Actions.CoolDown, onlyNew: q.OnlyNew, ignoresRest: q.IgnoreRest, limit: MaxRecommended}
	if s.OptedOut {
		k.profile, k.rest = &event.CustomerProfile{Consents: q.Profile.Consents}, 0
	}
	k.rankItems()
	s.CategoriesLeftOut = k.addShopBestsellers()
	s.Styles = k.listStyles()
	for _, x := range k.list {
		x.Message = reasonWords[x.Reason] + x.Because
		if x.Reason == reasonTogether {
			x.Message = reasonWords[x.Reason] + o.nameProduct(r, x.Because)
		}
		x.Consent = !s.OptedOut && k.allowsMarketing(o.brandOf(r, x.SKU, k.findOwnItem(x.SKU)))
		x.Decimals = cmp.Or(openStyles(o).findProduct(r, x.SKU), noProduct).Decimals
		s.Items = append(s.Items, x)
	}
	return s, nil
}

// PickInStock asks for the stock of one candidate after the other, until it has limit items. A style is
// replaced by its first variant that is in stock.
func (s *Shortlist) PickInStock(limit int, findStock func(*event.StockRequested) (*event.StockFound, error)) (picked []Recommendation, asked int64, err error) {
	for _, x := range s.Items {
		if len(picked) == limit {
			break
		}
		for _, sku := range s.FindVariants(x.SKU).SKUs {
			if slices.ContainsFunc(picked, func(y Recommendation) bool { return y.SKU == sku }) {
				break // a style and one of its variants are both candidates
			}
			found, err := findStock(&event.StockRequested{SKU: sku, Location: s.Location})
			if err != nil {
				return nil, 0, err
			}
			asked++
			x.SKU, x.Stock = sku, countAvailable(found, s.Location)
			if x.Stock > 0 {
				picked = append(picked, x)
				break
			}
		}
	}
	return picked, asked, nil
}

// countAvailable returns the stock at a customer's location, or all stock if they are at none.
func countAvailable(found *event.StockFound, location string) int64 {
	if location == "" {
		return found.Elsewhere
	}
	return found.Here
}
