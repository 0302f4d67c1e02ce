package trade

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Basket is the lines of one purchase, with parts in place of bundles. It says what was paid for each, whether
// the purchase is an order or a receipt. docs/reference/features/money.md has the rule.
type Basket []Item

// Item is a line of a [Basket].
type Item struct {
	event.Line
	Bundle   string        // the SKU of the bundle that it is a part of
	Sold     int64         // of Quantity; an order may have lost the others
	Returned int64         // of Sold
	Paid     state.Decimal // for all of Quantity; below 0 if the discounts exceed the whole purchase

	BundleLine int64 // the line number of its bundle
	SentAs     int64 // its number or its bundle's in the newest version of an order, if that differs
	// Unit is the minor unit in which discounts are prorated. It is the same for all items of a basket. It is 0 for a
	// purchase that was booked in millionths, below feature.MinorUnits.
	Unit state.Decimal

	// The first Fixed units cost FixedPaid, and the other units share the rest of Paid. An order sets both if its
	// discounts have moved after a refund.
	Fixed     int64
	FixedPaid state.Decimal

	// Reversed is the discount that refunds have booked on the item. The purchase stores it, unless Unit is 0.
	Reversed state.Decimal
}

// IsDiscount reports whether a line gives a discount, rather than taking one back.
func IsDiscount(l event.Line) bool { return l.Quantity > 0 && l.UnitPrice < 0 }

// IndexGoods lists the lines of sold goods under their SKU, and parts also under their bundle's. What was
// sold by itself comes first, so that a return breaks a bundle up last.
func (b Basket) IndexGoods() map[string][]int {
	bySKU := map[string][]int{}
	for _, parts := range []bool{false, true} {
		for i := range b {
			if l := &b[i]; l.IsSold() && parts == (l.Bundle != "") {
				bySKU[l.SKU] = append(bySKU[l.SKU], i)
				if parts {
					bySKU[l.Bundle] = append(bySKU[l.Bundle], i)
				}
			}
		}
	}
	return bySKU
}

// SpreadDiscounts sets what was paid. It takes a discount off the goods of its SKU, and what is left of all
// discounts off all goods and fees.
func (b Basket) SpreadDiscounts() {
	var all []int
	discounts := map[string]state.Decimal{}
	for i := range b {
		switch l := &b[i]; {
		case l.IsSold():
			l.Paid = event.LineAmount(&l.Line)
			all = append(all, i)
		case IsDiscount(l.Line):
			discounts[l.SKU] -= event.LineAmount(&l.Line)
		}
	}
	if len(discounts) == 0 {
		return
	}
	var general state.Decimal
	bySKU := b.IndexGoods()
	for _, sku := range slices.Sorted(maps.Keys(discounts)) {
		own := min(discounts[sku], b.sumPaid(bySKU[sku]))
		b.deductFrom(bySKU[sku], own)
		general += discounts[sku] - own
	}
	b.deductFrom(all, general)
}

func (b Basket) sumPaid(lines []int) (paid state.Decimal) {
	for _, i := range lines {
		paid += b[i].Paid
	}
	return paid
}

// deductFrom lowers what was paid for some lines in proportion.
func (b Basket) deductFrom(lines []int, discount state.Decimal) {
	if b.findUnit() != 0 {
		lines = b.SortForRounding(slices.Clone(lines))
	}
	weights := make([]state.Decimal, len(lines))
	for k, i := range lines {
		weights[k] = b[i].Paid
	}
	for k, share := range DivideInUnits(discount, weights, b.findUnit()) {
		b[lines[k]].Paid -= share
	}
}

// SortForRounding sorts positions of items. The sequence decides which line gets an odd cent, so it must be the same
// for a receipt, an order and an edit. An edit may number a bundle's components in any way.
func (b Basket) SortForRounding(positions []int) []int {
	slices.SortStableFunc(positions, func(x, y int) int {
		return cmp.Or(cmp.Compare(b[x].findSentLine(), b[y].findSentLine()),
			cmp.Compare(b[x].SKU, b[y].SKU), cmp.Compare(b[x].UnitPrice, b[y].UnitPrice))
	})
	return positions
}

// SumDiscounts returns what the discount lines give, as a positive amount.
func (b Basket) SumDiscounts() (sum state.Decimal) {
	for i := range b {
		if IsDiscount(b[i].Line) {
			sum -= event.LineAmount(&b[i].Line)
		}
	}
	return sum
}

// PriceOf returns the price before discounts of some units, which follow so many others.
func (l *Item) PriceOf(before, units int64) state.Decimal {
	return l.shareAmount(event.LineAmount(&l.Line), before, units)
}

// DiscountOf returns the share that those units have of the discounts.
func (l *Item) DiscountOf(before, units int64) state.Decimal {
	return l.PriceOf(before, units) - l.findPaid(before, units)
}

// findPaid returns what was paid for those units.
func (l *Item) findPaid(before, units int64) state.Decimal {
	if l.Fixed > 0 {
		return l.sumWithFixed(before+max(0, units)) - l.sumWithFixed(before)
	}
	if l.Unit == 0 || l.Paid == event.LineAmount(&l.Line) {
		return l.shareAmount(l.Paid, before, units)
	}
	sumFirst := func(n int64) state.Decimal {
		paid := l.shareAmount(l.Paid, 0, n)
		if n < l.Quantity {
			paid -= paid % l.Unit
		}
		return paid
	}
	return sumFirst(before+max(0, units)) - sumFirst(before)
}

// sumWithFixed returns what was paid for the first units of a line that has fixed units.
func (l *Item) sumWithFixed(units int64) state.Decimal {
	fixed, others := Item{Line: l.Line, Unit: l.Unit, Paid: l.FixedPaid}, Item{Line: l.Line, Unit: l.Unit}
	fixed.Quantity, others.Quantity, others.Paid = l.Fixed, l.Quantity-l.Fixed, l.Paid-l.FixedPaid
	return fixed.findPaid(0, units) + others.findPaid(0, units-l.Fixed)
}

// findSentLine returns the number of the line that the sender knows.
func (l *Item) findSentLine() int64 { return cmp.Or(l.SentAs, l.BundleLine, l.Line.Line) }

func (b Basket) findUnit() state.Decimal {
	if len(b) == 0 {
		return 0
	}
	return b[0].Unit
}

// shareAmount gives nothing to units that the line does not have, or to a line that sells nothing.
func (l *Item) shareAmount(amount state.Decimal, before, units int64) state.Decimal {
	units = min(units, l.Quantity-before)
	switch {
	case !l.IsSold() || units <= 0:
		return 0
	case amount < 0:
		return -event.ShareOf(-amount, before, units, l.Quantity)
	}
	return event.ShareOf(amount, before, units, l.Quantity)
}
