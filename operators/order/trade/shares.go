package trade

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A sale books its discounts on its goods. This file does the same for refunds and for the customer's history.
// Otherwise reports by SKU or brand would disagree, and a purchase that is undone would leave amounts in them.

// NewBasket prorates the discounts of resolved lines.
func NewBasket(lines []event.ResolvedLine, unit state.Decimal) Basket {
	b := make(Basket, len(lines))
	for i, l := range lines {
		b[i] = Item{Line: l.Line, Sold: l.Quantity, Unit: unit}
		if l.Bundle != nil {
			b[i].Bundle, b[i].BundleLine = l.Bundle.SKU, l.Bundle.Line
		}
	}
	b.SpreadDiscounts()
	return b
}

// SplitReceipt separates the lines that a receipt sells from the lines that come back on it. The returned lines get
// positive quantities, and share the discounts that come back with them.
func (b Basket) SplitReceipt() (sold, returned Basket) {
	for _, l := range b {
		if l.Quantity > 0 {
			sold = append(sold, l)
		} else {
			l.Quantity, l.Sold = -l.Quantity, -l.Quantity
			returned = append(returned, l)
		}
	}
	returned.SpreadDiscounts()
	return sold, returned
}

// CoversDiscounts reports whether the basket has discounts, and goods that are worth at least as much.
func (b Basket) CoversDiscounts() bool {
	return slices.ContainsFunc(b, func(l Item) bool { return IsDiscount(l.Line) }) &&
		slices.ContainsFunc(b, func(l Item) bool { return l.IsSold() }) &&
		!slices.ContainsFunc(b, func(l Item) bool { return l.Paid < 0 })
}

// DeductShares moves the discounts of a refund without a known sale into the amounts of its goods. The basket and
// the goods have the same lines.
func (b Basket) DeductShares(goods []GoodsLine) {
	if b.findUnit() == 0 || !b.CoversDiscounts() {
		return
	}
	for i := range goods {
		goods[i].Amount = b[i].Paid
	}
}

// AppendWithShare appends a line of goods and its discount share; see [event.Line.IsShareOf].
func AppendWithShare(lines []event.Line, goods event.Line, share state.Decimal) []event.Line {
	lines = append(lines, goods)
	if share > 0 {
		lines = append(lines, event.Line{Line: goods.Line, Quantity: 1, UnitPrice: -share})
	}
	return lines
}

// ListWithShares returns the basket's lines, with the goods' shares in place of the discounts if the goods cover them.
func (b Basket) ListWithShares() (lines []event.Line) {
	isCovered := b.CoversDiscounts()
	for i := range b {
		switch l := &b[i]; {
		case !isCovered:
			lines = append(lines, l.Line)
		case l.IsSold():
			lines = AppendWithShare(lines, l.Line, l.DiscountOf(0, l.Quantity))
		}
	}
	return lines
}

// ListReturnedItems is [ListItems] without the discount lines whose amounts were moved to the goods.
func ListReturnedItems(level uint8, goods []GoodsLine) []event.StatisticItem {
	if level >= feature.MinorUnits && slices.ContainsFunc(goods, GoodsLine.IsEmpty) {
		goods = slices.DeleteFunc(slices.Clone(goods), GoodsLine.IsEmpty)
	}
	return ListItems(goods)
}

// MergeLines adds up adjacent lines of a refund that have the same number.
func MergeLines(lines []RefundLine) []RefundLine {
	merged := lines[:0]
	for _, l := range lines {
		if n := len(merged); n > 0 && merged[n-1].Line == l.Line {
			last := &merged[n-1]
			last.Quantity, last.Amount, last.kept = last.Quantity+l.Quantity, last.Amount+l.Amount, l.kept
		} else {
			merged = append(merged, l)
		}
	}
	return merged
}

// FindComponents reports for each line of a return whether its number selects a bundle's component. A return often
// numbers its own lines. So if the buyer also has separately sold units of the SKU, the number needs support: the
// component's price, or the number of another component of the same bundle.
func (b Basket) FindComponents(sent []event.Line) []bool {
	components, loose := map[int64]*Item{}, map[string]int64{}
	for i := range b {
		if l := &b[i]; l.Bundle != "" {
			components[l.Line.Line] = l
		} else if l.IsSold() {
			loose[l.SKU] += l.Sold - l.Returned
		}
	}
	named := map[int64]int{} // by the bundle's line number
	for _, g := range sent {
		if l := components[g.Line]; l != nil && l.SKU == g.SKU && g.UnitPrice >= 0 {
			named[l.BundleLine]++
		}
	}
	selects := make([]bool, len(sent))
	for i, g := range sent {
		if l := components[g.Line]; l != nil && l.SKU == g.SKU {
			hasPrice := g.UnitPrice > 0 && g.UnitPrice == l.UnitPrice
			selects[i] = loose[g.SKU] == 0 || hasPrice || named[l.BundleLine] > 1
		}
	}
	return selects
}

// NewRefundItem returns a returned line as the buyer's history gets it. p is nil for an unknown product.
func NewRefundItem(level uint8, l *RefundLine, p *event.Product) event.FactItem {
	item := event.NewFactItem(l.SKU, l.CountUndone(), l.Amount, p)
	item.MarkNonStock(level, p)
	if p != nil && level >= feature.MinorUnits { // a deduction counts for its product's brand, as in the sales reports
		item.Brand = p.Brand
	}
	return item
}
