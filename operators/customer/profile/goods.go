package profile

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Goods is a person's engagement with SKUs and categories. It is most of a profile's bytes, and
// the customer's value does not depend on it.
type Goods struct {
	SKUs       []SKU      `v:"skus"`
	Categories []Category `v:"categories"`

	// Earlier says when the SKUs were bought that have been dropped; see earlier.go.
	Earlier []byte `v:"earlier" since:"feature.KeptInterests" rare:"true"`
}

// InlineGoods returns the goods that p holds itself, without those of a journal.
func (p *PartialProfile) InlineGoods() Goods { return Goods{p.SKUs, p.Categories, p.Earlier} }

// SetGoods replaces all goods of p, including those of a journal.
func (p *PartialProfile) SetGoods(g Goods) {
	p.SKUs, p.Categories, p.Earlier, p.Journal = g.SKUs, g.Categories, g.Earlier, nil
}

// MergeGoods adds more goods in place, without a limit.
func (g *Goods) MergeGoods(more Goods) {
	g.SKUs, g.Categories = mergeInto(g.SKUs, more.SKUs), mergeInto(g.Categories, more.Categories)
	g.Earlier = mergeEarlier(g.Earlier, more.Earlier)
}

// addFact adds a fact's goods in place, with its [ValueRules.priceQuintiles].
func (g *Goods) addFact(f *event.Fact, quintiles string) {
	d, _, counts := engagementOf(f.Kind)
	if !counts {
		return
	}
	for item := range f.Goods {
		quintile := int64(0)
		if quintiles != "" {
			quintile, quintiles = int64(quintiles[0]), quintiles[1:]
		}
		if item.SKU != "" {
			g.SKUs = addEntry(g.SKUs, skuOf(f, &item))
		}
		if item.Category != "" && d != noEngagement {
			g.Categories = addEntry(g.Categories, categoryOf(item.Category, d, f.Time, quintile))
		}
	}
}

// trimToLimits is trimByKind below feature.KeptInterests, where all SKUs share one limit.
func (g *Goods) trimToLimits(lost *Forgotten) {
	forgetRepeats(g.SKUs)
	if len(g.SKUs) > maxSKUs.entries || g.countSKUBytes() > maxSKUs.bytes {
		g.SKUs = keepCounting(g.SKUs, maxSKUs, &lost.SKUs)
	}
	if len(g.Categories) > maxCategories.entries || g.countCategoryBytes() > maxCategories.bytes {
		g.Categories = keepCounting(g.Categories, maxCategories, &lost.Categories)
	}
}

// countSKUBytes and countCategoryBytes are [nameBytes] without a call for each entry.
func (g *Goods) countSKUBytes() (n int) {
	for i := range g.SKUs {
		n += g.SKUs[i].countBytes()
	}
	return n
}

func (g *Goods) countCategoryBytes() (n int) {
	for i := range g.Categories {
		n += len(g.Categories[i].Category)
	}
	return n
}

// SKU is a person's engagement with one SKU. Like [Brand] and [Category] it is an entry of a
// [PartialProfile], from which interests are ranked.
type SKU struct {
	SKU        string       `v:"sku"`
	Brand      string       `v:"brand"`
	Category   string       `v:"category"`
	Viewed     int64        `v:"viewed"`
	Tried      int64        `v:"tried"`
	Favoured   state.Time   `v:"favoured"`   // last added to the favourites
	Unfavoured state.Time   `v:"unfavoured"` // last removed from them
	Carted     []CartChange `v:"carted"`     // the newest cart changes
	Bought     int64        `v:"bought"`     // units, less those returned
	LastBought state.Time   `v:"last_bought"`
	Last       state.Time   `v:"last"`

	BoughtBefore state.Time `v:"bought_before" since:"feature.RepeatGoods" rare:"true"` // the last purchase on a day before that of LastBought
}

func skuOf(f *event.Fact, item *event.FactItem) SKU {
	s := SKU{SKU: item.SKU, Brand: item.Brand, Category: item.Category, Last: f.Time}
	units := countUnits(f, item)
	switch f.Kind {
	case "product.viewed", "code.scanned":
		s.Viewed = 1
	case event.FactTriedOn:
		s.Tried = 1
	case "product.favourited":
		s.Favoured = f.Time
	case "product.unfavourited":
		s.Unfavoured = f.Time
	case "cart.added":
		s.Carted = []CartChange{{Time: f.Time, Units: units}}
	case "cart.removed":
		if item.Quantity == 0 { // below feature.CartLines every removal has a quantity
			units = wholeCartLine
		}
		s.Carted = []CartChange{{Time: f.Time, Units: -units}}
	case "order.placed", "sale.completed":
		s.Bought, s.LastBought = units, f.Time
	case "return.received", "order.cancelled":
		s.Bought = -units
	}
	return s
}

// maxUnits bounds what one fact can add, so that sums never overflow.
const maxUnits = 1_000_000

// wholeCartLine is what a removal without a quantity takes out of the cart. It is more than all kept changes of an SKU
// can have added, so the removal empties the line in any order of arrival.
const wholeCartLine = maxCartChanges * maxUnits

func (s *SKU) compareKey(o *SKU) int { return strings.Compare(s.SKU, o.SKU) }

func (s *SKU) mergeFrom(o *SKU) {
	// If facts disagree on brand or category, max picks the same one in any order.
	s.Brand, s.Category = max(s.Brand, o.Brand), max(s.Category, o.Category)
	s.Viewed += o.Viewed
	s.Tried += o.Tried
	s.Favoured, s.Unfavoured = max(s.Favoured, o.Favoured), max(s.Unfavoured, o.Unfavoured)
	s.Carted = mergeLists(s.Carted, o.Carted)
	s.Carted = s.Carted[max(0, len(s.Carted)-maxCartChanges):]
	s.Bought += o.Bought
	s.BoughtBefore = max(s.BoughtBefore, o.BoughtBefore)
	s.notePurchase(o.LastBought)
	s.Last = max(s.Last, o.Last)
}

// purchaseRetention is how much longer an entry that matters is kept than another in its list.
const purchaseRetention = 365 * state.Day

func (s *SKU) ageAndSize() (state.Time, int) {
	kept := s.Last
	if s.LastBought != 0 {
		kept = max(kept, s.LastBought+purchaseRetention)
	}
	return kept, s.countBytes()
}

func (s *SKU) countBytes() int { return len(s.SKU) + len(s.Brand) + len(s.Category) }

func (s *SKU) isFavourite() bool { return s.Favoured != 0 && s.Favoured >= s.Unfavoured }

// CartChange is the net number of units added to the cart at a time.
type CartChange struct {
	Time  state.Time `v:"time"`
	Units int64      `v:"units"`
}

// maxCartChanges is how many are kept per SKU.
//
// Limit (customers): Cart changes per SKU in a profile since the SKU's last purchase.
// Beyond (forgets profile_cart_changes): The oldest change no longer counts towards the cart quantity.
const maxCartChanges = 8

// countFullCarts returns for how many of its SKUs a fact will push out a cart change that still counts.
func (g *Goods) countFullCarts(f *event.Fact) (n int) {
	if f.Kind != "cart.added" && f.Kind != "cart.removed" {
		return 0
	}
	for item := range f.Goods {
		at, found := slices.BinarySearchFunc(g.SKUs, item.SKU, compareSKU)
		if found && len(g.SKUs[at].Carted) == maxCartChanges && g.SKUs[at].Carted[0].Time > g.SKUs[at].LastBought {
			n++
		}
	}
	return n
}

func (x *CartChange) compareKey(o *CartChange) int { return cmp.Compare(x.Time, o.Time) }

func (x *CartChange) mergeFrom(o *CartChange) { x.Units += o.Units }

// inCart returns the units put in the cart since the last purchase, in any channel.
func (s *SKU) inCart() (units int64) {
	for _, x := range s.Carted {
		if x.Time > s.LastBought {
			units = max(0, units+x.Units)
		}
	}
	return units
}

// dateCartLines sets LastAdded in the interests that are in the cart. The interests must have been ranked from g.
func (g *Goods) dateCartLines(interests []event.Interest) {
	for i := range interests {
		x := &interests[i]
		if x.InCart == 0 {
			continue
		}
		at, _ := slices.BinarySearchFunc(g.SKUs, x.SKU, compareSKU)
		for _, change := range g.SKUs[at].Carted {
			if change.Units > 0 {
				x.LastAdded = change.Time
			}
		}
	}
}

func compareSKU(s SKU, sku string) int { return strings.Compare(s.SKU, sku) }

// interestScore returns the decayed strength of interest.
func (s *SKU) interestScore(now state.Time) int64 {
	n := min(s.Viewed, 16) + 8*min(s.Tried, 4)
	if s.isFavourite() {
		n += 12
	}
	if s.inCart() > 0 {
		n += 24
	}
	if n == 0 {
		return 0
	}
	days := dayOf(max(0, now-s.Last))
	return n * int64(interestDecay[days%interestHalfLife]>>(days/interestHalfLife)>>43)
}

// interestHalfLife is the number of days in which interest in one product halves.
const interestHalfLife = 30

var interestDecay = listDecayFactors(interestHalfLife)

func (s *SKU) asInterest() event.Interest {
	return event.Interest{
		SKU: s.SKU, Brand: s.Brand, Category: s.Category, Viewed: s.Viewed, Tried: s.Tried, Favourite: s.isFavourite(),
		InCart: s.inCart(), Bought: max(0, s.Bought), Last: s.Last, LastBought: s.LastBought, Regular: s.isRegular(),
	}
}
