package money

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// DropChanceNumbers clears the numbers by which returned goods would be taken for the discount that has their SKU,
// and reports whether there were any. A return often numbers its own lines. So a line without a price is that
// discount only if all the goods that are out stand beside it. Below feature.MinorUnits, some are enough if the
// return has the order's numbers.
// From that level on, it also clears numbers that select a bundle's component by chance.
func DropChanceNumbers(level uint8, rows *orderrow.Rows, given []event.Line) (hasDropped bool) {
	if level >= feature.MinorUnits && rows.Head.ReadExtras().Bundles {
		hasDropped = dropComponentNumbers(rows, given)
	}
	if !rows.Head.ReadExtras().WithoutStock {
		return hasDropped
	}
	sent, out := trade.SumBySKU(given), map[string]int64{}
	for _, l := range rows.ListLines(nil) {
		if !isDiscount(l) {
			out[l.SKU] += l.Shipped - l.Returned
		}
	}
	for _, g := range given {
		if g.UnitPrice < 0 {
			sent[g.SKU] -= g.Quantity
		}
	}
	hasOwnNumbers := level >= feature.MinorUnits || slices.ContainsFunc(given, func(g event.Line) bool {
		l, _ := rows.ReadLine(g.Line)
		return l.SKU != g.SKU && l.DescribeSent().SKU != g.SKU
	})
	for i, g := range given {
		l, _ := rows.ReadLine(g.Line)
		hasDiscountsNumber := l.SKU == g.SKU && isDiscount(&l)
		beside := sent[g.SKU] - g.Quantity
		meansGoods := beside < out[g.SKU] && (beside == 0 || hasOwnNumbers)
		if hasDiscountsNumber && g.UnitPrice == 0 && meansGoods {
			given[i].Line, hasDropped = 0, true
		}
	}
	return hasDropped
}

func dropComponentNumbers(rows *orderrow.Rows, given []event.Line) (hasDropped bool) {
	var basket trade.Basket
	for _, l := range rows.ListLines(nil) {
		item := newItem(l)
		item.Sold = l.Shipped
		basket = append(basket, item)
	}
	for i, isSelected := range basket.FindComponents(given) {
		if l, _ := rows.ReadLine(given[i].Line); l.Bundle != nil && l.SKU == given[i].SKU && !isSelected {
			given[i].Line, hasDropped = 0, true
		}
	}
	return hasDropped
}

// IndexReturnable lists the positions of each SKU's lines in the order in which they come back. As on a
// receipt, a bundle is broken up last.
func IndexReturnable(lines []*orderrow.Line) map[string][]int {
	bySKU := map[string][]int{}
	var parts []int
	for i, l := range lines {
		if l.Bundle == nil {
			bySKU[l.SKU] = append(bySKU[l.SKU], i)
		} else {
			parts = append(parts, i)
		}
	}
	slices.SortStableFunc(parts, func(a, b int) int { return cmp.Compare(lines[a].Bundle.Line, lines[b].Bundle.Line) })
	for _, i := range parts {
		bySKU[lines[i].SKU] = append(bySKU[lines[i].SKU], i)
	}
	return bySKU
}

// Blender prices units of one line of an order that a return lists at several prices.
type Blender struct {
	Level uint8
	Rows  *orderrow.Rows

	spread   *Spread
	isLoaded bool
}

// BlendPrice returns the average price of the units found so far and some more.
func (b *Blender) BlendPrice(found event.Line, units int64, price state.Decimal) state.Decimal {
	if found.Quantity == 0 || found.UnitPrice == price {
		return price
	}
	before, added := b.completePrice(found.Line, found.UnitPrice), b.completePrice(found.Line, price)
	if added < before {
		return added + event.ShareOf(before-added, 0, found.Quantity, found.Quantity+units)
	}
	return before + event.ShareOf(added-before, 0, units, found.Quantity+units)
}

// completePrice returns a stated price, or else what was paid for a unit.
func (b *Blender) completePrice(line int64, stated state.Decimal) state.Decimal {
	if stated != 0 {
		return stated
	}
	if !b.isLoaded {
		b.spread, b.isLoaded = Load(b.Level, b.Rows), true
	}
	l, _ := b.Rows.ReadLine(line)
	amount := event.Amount(l.UnitPrice, l.CountSold(), l.Decimals)
	if b.spread == nil || amount <= 0 {
		return l.UnitPrice
	}
	paid := amount - b.spread.DiscountOf(line, l.CountSold())
	return event.ShareOf(l.UnitPrice, 0, max(0, paid), amount)
}
