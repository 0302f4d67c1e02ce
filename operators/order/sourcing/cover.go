package sourcing

import (
	"slices"

	"anabranch.dev/operators/atlas"
	"anabranch.dev/operators/placeset"
)

// coverLackingSKUs names places that have the SKUs of which the market has too little, in few parcels. It is the greedy
// way to cover a set: take the cheapest of the places that have most of the open SKUs, and go on with those that it lacks.
// It names nothing only if every place that has any of them is out.
func (w *widener) coverLackingSKUs() {
	var room [8]int
	open := room[:0]
	for i := range w.skus {
		if s := &w.skus[i]; s.lacks && s.some.End() > 0 {
			open = append(open, i)
		}
	}
	plenty := func(sku int) placeset.Set { return w.skus[sku].plenty }
	some := func(sku int) placeset.Set { return w.skus[sku].some }
	open = w.coverWith(open, plenty)
	w.coverWith(open, some)
}

// coverWith covers SKUs with the places of one set for each, and returns those that are left.
func (w *widener) coverWith(open []int, placesOf func(sku int) placeset.Set) []int {
	w.covered, w.cover = append(w.covered[:0], open...), w.cover[:0]
	for len(open) > 0 && !w.isCut {
		ranked := w.rankFullest(open, placesOf)
		if len(ranked) == 0 {
			break
		}
		w.cover = append(w.cover, ranked[0])
		open = slices.DeleteFunc(open, func(sku int) bool { return placesOf(sku).Has(ranked[0].Place) })
		if len(ranked) > 1 || len(w.cover) > maxImproved {
			w.namePlaces(ranked)
		}
		// The reason of a decision cites the rule that has kept it from a cheaper place, so that place must be in the market.
		if passed := w.bounds.passed; w.frontier.Steps == 0 && passed.IsBefore(ranked[0]) && w.room > 0 {
			w.nameLocation(passed.Location)
		}
	}
	for i := 0; i < len(w.cover)-1 && len(w.cover) <= maxImproved && w.m.Wanted > MaxExactUnits; i++ {
		w.improveCover(i, placesOf)
	}
	w.namePlaces(w.cover)
	return open
}

// maxImproved is the most places of a cover that is improved.
const maxImproved = 8

// improveCover replaces one place of the cover by the cheapest that has what only this one has. It was chosen for having most,
// but the later ones have some of that too.
func (w *widener) improveCover(position int, placesOf func(sku int) placeset.Set) {
	replaced := w.cover[position].Place
	w.needed = w.needed[:0]
	for _, sku := range w.covered {
		places := placesOf(sku)
		if places.Has(replaced) && !slices.ContainsFunc(w.cover, func(other atlas.Ranked) bool { return other.Place != replaced && places.Has(other.Place) }) {
			w.needed = append(w.needed, sku)
		}
	}
	if len(w.needed) == 0 {
		return
	}
	for _, at := range w.bounds.rankByCost(w.findCommonPlaces(w.needed, placesOf), w.sumQuantities(w.needed), 1, atlas.NoLimit) {
		w.cover[position] = at
	}
}

// findCommonPlaces returns the places that are in the sets of all of some SKUs. They are valid until the next.
func (w *widener) findCommonPlaces(skus []int, placesOf func(sku int) placeset.Set) placeset.Set {
	w.set = w.set.CopyOf(placesOf(skus[0]))
	for _, sku := range skus[1:] {
		w.set = w.set.And(placesOf(sku))
	}
	return w.set
}

func (w *widener) sumQuantities(skus []int) (units int64) {
	for _, sku := range skus {
		units += w.quantityOf(sku)
	}
	return units
}

// rankFullest returns the cheapest of the places that are in the sets of most SKUs and are not out.
func (w *widener) rankFullest(skus []int, placesOf func(sku int) placeset.Set) []atlas.Ranked {
	units, width := w.sumQuantities(skus), w.partWidth()
	if len(w.names)+len(w.cover) == 0 {
		width = w.width()
	}
	ranked := w.bounds.rankByCost(w.findCommonPlaces(skus, placesOf), units, width, atlas.NoLimit)
	if len(ranked) > 0 || len(skus) == 1 {
		return ranked // without counting
	}
	w.counter.reset()
	for _, sku := range skus {
		w.counter.add(placesOf(sku))
	}
	for len(ranked) == 0 {
		var count int
		w.set, count = w.counter.takeHighest(w.set)
		if count == 0 {
			break
		}
		ranked = w.bounds.rankByCost(w.set, units*int64(count)/int64(len(skus)), w.partWidth(), atlas.NoLimit)
	}
	return ranked
}

// counter counts in how many sets each place is. It keeps the counts in binary, one set for each digit, so that adding a set takes a
// few operations for 64 places.
type counter struct {
	digits []placeset.Set // the lowest first
	left   placeset.Set   // the places that are counted and not taken
	carry  placeset.Set
}

func (c *counter) reset() { c.digits, c.left = c.digits[:0], c.left[:0] }

func (c *counter) add(set placeset.Set) {
	c.left, c.carry = c.left.Or(set), c.carry.CopyOf(set)
	for d := 0; c.carry.End() > 0; d++ {
		if d == len(c.digits) {
			c.digits = slices.Grow(c.digits, 1)[:d+1]
			c.digits[d] = c.digits[d].CopyOf(c.carry)
			return
		}
		digit := c.digits[d].Extend(len(c.carry))
		for i, carry := range c.carry {
			digit[i], c.carry[i] = digit[i]^carry, digit[i]&carry
		}
		c.digits[d] = digit
	}
}

// takeHighest removes the places with the highest count, and returns them in a buffer. The count is 0 if none is left.
func (c *counter) takeHighest(buffer placeset.Set) (_ placeset.Set, count int) {
	highest := buffer.CopyOf(c.left)
	for d, digit := range slices.Backward(c.digits) {
		if highest.Overlaps(digit) {
			highest, count = highest.And(digit), count|1<<d
		}
	}
	c.left = c.left.Without(highest)
	return highest, count
}
