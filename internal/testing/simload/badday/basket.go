package badday

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file prices an order whose lines change. It follows docs/reference/features/money.md and orders.md#bundles.

// basket is the newest version of an order.
type basket []*item

// item is a line as the shop sends it.
type item struct {
	event.Line
	parts []*part // one, unless the item is a bundle
}

// part is the units of an item that have one SKU and one price.
type part struct {
	item  *item
	sku   string
	each  int64 // units per unit of the item
	price state.Decimal

	decidedAs                    int64 // its line number in decisions, or 0 if an edit has added it
	shipped, cancelled, returned int64

	shares   []state.Decimal // of the discounts, for each shipped unit and then for each open unit
	refunded state.Decimal   // the shares with which its returned units were refunded
	reported state.Decimal   // the shares that the sales report has for it
	reversed state.Decimal   // the shares that a return has reversed although the units never shipped
}

func (it *item) isDiscount() bool { return it.UnitPrice < 0 }
func (it *item) isBundle() bool   { return !it.isDiscount() && recipes[it.SKU] != nil }
func (it *item) isGoods() bool    { return !it.isDiscount() && it.SKU != skuFee }

// countWhole returns how many units of the item have all their parts in some state.
func (it *item) countWhole(count func(*part) int64) int64 {
	units := it.Quantity
	for _, p := range it.parts {
		units = min(units, count(p)/p.each)
	}
	return units
}

func (it *item) hasShipped() bool {
	return slices.ContainsFunc(it.parts, func(p *part) bool { return p.shipped > 0 })
}

func (p *part) countOrdered() int64 { return p.item.Quantity * p.each }
func (p *part) countSold() int64    { return p.countOrdered() - p.cancelled }
func (p *part) countOpen() int64    { return p.countSold() - p.shipped }
func (p *part) countKept() int64    { return p.shipped - p.returned }
func (p *part) countShipped() int64 { return p.shipped }

func (p *part) sumPrice(units int64) state.Decimal { return state.Decimal(units) * p.price }

// sumShares returns the discount of some units. after is the number of units before them.
func (p *part) sumShares(after, units int64) state.Decimal {
	return sumAmounts(p.shares[after : after+units])
}

func sumAmounts(amounts []state.Decimal) (sum state.Decimal) {
	for _, amount := range amounts {
		sum += amount
	}
	return sum
}

// listParts returns the parts of the items that match.
func (b basket) listParts(matches func(*item) bool) (parts []*part) {
	for _, it := range b {
		if matches(it) {
			parts = append(parts, it.parts...)
		}
	}
	return parts
}

func (b basket) listGoods() []*part { return b.listParts((*item).isGoods) }

// listSold returns the goods and fees, in the sequence in which amounts are rounded.
func (b basket) listSold() []*part {
	parts := b.listParts(func(it *item) bool { return !it.isDiscount() })
	slices.SortFunc(parts, func(x, y *part) int {
		return cmp.Or(cmp.Compare(x.item.Line.Line, y.item.Line.Line),
			cmp.Compare(x.sku, y.sku), cmp.Compare(x.price, y.price))
	})
	return parts
}

func countUnits(parts []*part, count func(*part) int64) (units int64) {
	for _, p := range parts {
		units += count(p)
	}
	return units
}

// divideItem returns the parts of an item at its price.
func divideItem(it *item) (parts []*part) {
	if !it.isBundle() {
		return []*part{{item: it, sku: it.SKU, each: 1, price: it.UnitPrice}}
	}
	var whole state.Decimal
	for _, c := range recipes[it.SKU] {
		whole += state.Decimal(c.Quantity) * listPrices[c.SKU]
	}
	left := it.UnitPrice
	for _, c := range recipes[it.SKU] {
		p := &part{item: it, sku: c.SKU, each: c.Quantity, price: roundDown(it.UnitPrice * listPrices[c.SKU] / whole)}
		parts, left = append(parts, p), left-p.sumPrice(p.each)
	}
	if left == 0 {
		return parts
	}
	single := slices.IndexFunc(parts, func(p *part) bool { return p.each == 1 })
	if single < 0 {
		single, parts = len(parts), append(parts, &part{item: it, sku: parts[0].sku, each: 1, price: parts[0].price})
		parts[0].each--
	}
	parts[single].price += left
	return parts
}

// divideAmount prorates as much of an amount as the weights allow. Cumulative sums are rounded down.
func divideAmount(amount state.Decimal, weights []state.Decimal) []state.Decimal {
	shares, whole := make([]state.Decimal, len(weights)), sumAmounts(weights)
	var weighed, given state.Decimal
	for i := 0; i < len(weights) && whole > 0; i++ {
		weighed += weights[i]
		shares[i] = roundDown(min(amount, whole)*weighed/whole) - given
		given += shares[i]
	}
	return shares
}

// divideShare returns the shares of some units that have one discount together.
func (p *part) divideShare(discount state.Decimal, units int64) (shares []state.Decimal) {
	paid := p.sumPrice(units) - discount
	sumFirst := func(n int64) state.Decimal { return roundDown(paid * state.Decimal(n) / state.Decimal(units)) }
	for n := range units {
		shares = append(shares, p.price-(sumFirst(n+1)-sumFirst(n)))
	}
	return shares
}

func (b basket) sumDiscounts() (sum state.Decimal) {
	for _, p := range b.listParts((*item).isDiscount) {
		sum -= p.sumPrice(p.countOrdered())
	}
	return sum
}

// prorate sets the shares of all units. It must follow each change of the lines, and each return.
func (b basket) prorate() {
	parts := b.listSold()
	paid := make([]state.Decimal, len(parts))
	for i, p := range parts {
		paid[i] = p.sumPrice(p.countOrdered())
	}
	deduct := func(discount state.Decimal, takesPart func(*part) bool) (left state.Decimal) {
		weights := make([]state.Decimal, len(parts))
		for i, p := range parts {
			if takesPart(p) {
				weights[i] = paid[i]
			}
		}
		for i, share := range divideAmount(discount, weights) {
			paid[i], discount = paid[i]-share, discount-share
		}
		return discount
	}
	bySKU := map[string]state.Decimal{}
	for _, p := range b.listParts((*item).isDiscount) {
		bySKU[p.sku] -= p.sumPrice(p.countOrdered())
	}
	var general state.Decimal
	for _, sku := range slices.Sorted(maps.Keys(bySKU)) {
		general += deduct(bySKU[sku], func(p *part) bool { return p.sku == sku || p.item.SKU == sku })
	}
	deduct(general, func(*part) bool { return true })
	for i, p := range parts {
		p.shares = p.divideShare(p.sumPrice(p.countOrdered())-paid[i], p.countOrdered())[:p.countSold()]
	}
	if slices.ContainsFunc(parts, func(p *part) bool { return p.sumShares(0, p.returned) != p.refunded }) {
		keepRefundedShares(parts)
	}
}

// keepRefundedShares lets the units that have not come back make up for the shares that the returned units keep.
func keepRefundedShares(parts []*part) {
	var left state.Decimal
	earlier, shares := make([]state.Decimal, len(parts)), make([]state.Decimal, len(parts))
	for i, p := range parts {
		left += sumAmounts(p.shares) - p.refunded
		earlier[i] = sumAmounts(p.shares[p.returned:])
	}
	for round := range 3 { // the earlier shares, then the lines that had one, then all lines
		room := make([]state.Decimal, len(parts))
		for i, p := range parts {
			if round == 0 {
				room[i] = earlier[i]
			} else if round == 2 || earlier[i] > 0 {
				room[i] = p.sumPrice(p.countSold()-p.returned) - shares[i]
			}
		}
		for i, share := range divideAmount(max(0, left), room) {
			shares[i], left = shares[i]+share, left-share
		}
	}
	for i, p := range parts {
		p.shares = append(p.divideShare(p.refunded, p.returned), p.divideShare(shares[i], p.countSold()-p.returned)...)
	}
}
