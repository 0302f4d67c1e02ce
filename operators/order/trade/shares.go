package trade

import (
	"maps"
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

// firstShareLine is beyond the numbers of a return's goods, and beyond the negated numbers of its deductions.
const firstShareLine = -event.MaxLine - 1

// IsShare reports whether [Basket.AssignReversed] has added the line, which the return itself does not have.
func (l GoodsLine) IsShare() bool { return l.Line <= firstShareLine }

// FindItem returns the position in the basket of the kept goods that such a line is for.
func (l GoodsLine) FindItem() int { return int(firstShareLine - l.Line) }

// AssignReversed follows [Basket.PayBack]. It moves the discount that a return's discount lines reverse to the goods
// that had it: first to the returned goods, then to the goods that the buyer keeps. For each line of kept goods, it
// appends a line without units. The sum of the return does not change.
func (b Basket) AssignReversed(lines []RefundLine) []RefundLine {
	if b.findUnit() == 0 || !slices.ContainsFunc(lines, func(l RefundLine) bool { return l.reversed > 0 }) {
		return lines
	}
	r := reversal{basket: b, lines: lines, byItem: map[int][]int{}, kept: make([]state.Decimal, len(b))}
	bySKU, reversed := b.IndexGoods(), map[string]state.Decimal{}
	var unassigned state.Decimal
	for i := range lines {
		if l := &lines[i]; l.isDiscount() {
			reversed[l.SKU] += l.reversed
		} else {
			r.byItem[l.Item] = append(r.byItem[l.Item], i)
		}
	}
	var assigned state.Decimal
	for _, sku := range slices.Sorted(maps.Keys(reversed)) {
		own := r.assign(reversed[sku], bySKU[sku])
		assigned, unassigned = assigned+own, unassigned+reversed[sku]-own
	}
	all := make([]int, len(b))
	for i := range all {
		all[i] = i
	}
	assigned += r.assign(unassigned, all)

	for i := range lines {
		moved := min(assigned, lines[i].reversed)
		lines[i].Amount += moved
		assigned -= moved
	}
	for i, amount := range r.kept {
		if amount > 0 {
			share := GoodsLine{Line: firstShareLine - int64(i), SKU: b[i].SKU, Amount: -amount, WithoutStock: true}
			lines = append(lines, RefundLine{GoodsLine: share})
		}
	}
	return lines
}

// reversal is the state of [Basket.AssignReversed].
type reversal struct {
	basket Basket
	lines  []RefundLine
	byItem map[int][]int   // the return's lines of goods
	kept   []state.Decimal // what is assigned to each item's units that have not come back
}

// assign gives as much of an amount to some items as their discount shares allow, and returns how much that is.
func (r *reversal) assign(amount state.Decimal, items []int) (assigned state.Decimal) {
	var returned []*RefundLine
	var returnedRoom, keptRoom []state.Decimal
	for _, item := range items {
		for _, i := range r.byItem[item] {
			l := &r.lines[i]
			room := min(l.Amount, l.share-max(0, l.price-l.Amount)) // a lower price has reversed a part of the share
			returned, returnedRoom = append(returned, l), append(returnedRoom, max(0, room))
		}
		l := &r.basket[item]
		keptRoom = append(keptRoom, max(0, l.DiscountOf(l.Returned, l.Sold-l.Returned)-r.kept[item]))
	}
	for i, share := range divideUpTo(amount, returnedRoom, r.basket.findUnit()) {
		returned[i].Amount -= share
		assigned += share
	}
	for i, share := range divideUpTo(amount-assigned, keptRoom, r.basket.findUnit()) {
		r.kept[items[i]] += share
		assigned += share
	}
	return assigned
}

// divideUpTo prorates as much of an amount as there is room for.
func divideUpTo(amount state.Decimal, room []state.Decimal, unit state.Decimal) []state.Decimal {
	var all state.Decimal
	for _, one := range room {
		all += one
	}
	return DivideInUnits(min(amount, all), room, unit)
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
	if p != nil && level >= feature.MinorUnits { // a deduction counts for its product's brand, as in the sales reports
		item.Brand = p.Brand
	}
	return item
}
