package profile

import (
	"strings"

	"anabranch.dev/state"
)

// Brand is a person's engagement with one brand; the empty brand is the shop itself. Stages
// lapse by age, so only the newest evidence of each is kept.
type Brand struct {
	Brand        string     `v:"brand"`
	Affinity     Points     `v:"liking"`
	Seen         state.Time `v:"seen"`
	Looked       state.Time `v:"looked"`      // or more, short of buying
	Bought       state.Time `v:"bought"`      // the newest purchase
	BoughtBefore state.Time `v:"before"`      // the newest purchase on an earlier day
	Recommended  state.Time `v:"recommended"` // reviewed or shared

	packed packedEntry
}

func brandOf(brand string, d engagement, t state.Time) Brand {
	b := Brand{Brand: brand, Affinity: pointsOn(dayOf(t), affinityPoints[d])}
	switch d {
	case seen:
		b.Seen = t
	case looked, wanted, visited, tried:
		b.Looked = t
	case bought:
		b.Bought = t
	case recommended:
		b.Recommended = t
	}
	return b
}

func (b *Brand) compareKey(o *Brand) int { return strings.Compare(b.Brand, o.Brand) }

func (b *Brand) mergeFrom(o *Brand) {
	b.packed = ""
	b.Affinity.add(o.Affinity)
	b.Seen, b.Looked = max(b.Seen, o.Seen), max(b.Looked, o.Looked)
	b.Recommended = max(b.Recommended, o.Recommended)
	newest := max(b.Bought, o.Bought)
	before := state.Time(0)
	for _, t := range [...]state.Time{b.Bought, b.BoughtBefore, o.Bought, o.BoughtBefore} {
		if dayOf(t) < dayOf(newest) {
			before = max(before, t)
		}
	}
	b.Bought, b.BoughtBefore = newest, before
}

func (b *Brand) ageAndSize() (state.Time, int) {
	kept := max(b.Seen, b.Looked)
	if lasting := max(b.Bought, b.Recommended); lasting != 0 {
		kept = max(kept, lasting+purchaseRetention)
	}
	return kept, len(b.Brand)
}

// Category is a person's affinity for a category, and the price level at which they buy in it.
type Category struct {
	Category string     `v:"category"`
	Affinity Points     `v:"liking"`
	Priced   Points     `v:"priced"` // one point per purchase with a known price quintile
	Prices   Points     `v:"prices"` // sum of those quintiles; 1 is the cheapest
	Last     state.Time `v:"last"`
}

func categoryOf(name string, d engagement, t state.Time, quintile int64) Category {
	day := dayOf(t)
	c := Category{Category: name, Affinity: pointsOn(day, affinityPoints[d]), Last: t}
	if quintile > 0 {
		c.Priced, c.Prices = pointsOn(day, 1), pointsOn(day, quintile)
	}
	return c
}

func (c *Category) compareKey(o *Category) int { return strings.Compare(c.Category, o.Category) }

func (c *Category) mergeFrom(o *Category) {
	c.Affinity.add(o.Affinity)
	c.Priced.add(o.Priced)
	c.Prices.add(o.Prices)
	c.Last = max(c.Last, o.Last)
}

func (c *Category) ageAndSize() (state.Time, int) { return c.Last, len(c.Category) }

// priceTier returns the mean price quintile, weighted to recent purchases, or 0 if unknown.
func (c *Category) priceTier() state.Decimal {
	if c.Priced.Sum == 0 {
		return 0
	}
	// Scale both down, so that the product can't overflow.
	prices, priced := c.Prices.Sum, c.Priced.valueIn(c.Prices.Period)
	for priced >= 1<<40 {
		prices, priced = prices>>1, priced>>1
	}
	return state.Decimal(prices * int64(state.One) / max(1, priced))
}
