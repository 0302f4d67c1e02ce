package trade

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file says what a return pays back. A discount can come back with its goods, in a price that the return
// states, or as a line of its own. A purchase remembers how much has, so that none comes back twice.

// Reclaimed is what returns have taken back of a purchase's discounts.
type Reclaimed struct {
	Taken  state.Decimal `v:"taken"`  // by discount lines, and with goods that had no price
	Named  state.Decimal `v:"named"`  // the sum of those discount lines, as they were sent
	Priced state.Decimal `v:"priced"` // by stated prices below those of the purchase
}

// RefundLine is a line of a return that was found in its purchase.
type RefundLine struct {
	GoodsLine      // its amount is the stated one until [Basket.PayBack] sets it
	Item      int  // the position of its goods in the basket; a discount has none
	IsPriced  bool // the return states the amount of these goods

	price, share state.Decimal // of its goods in the purchase: before discounts, and of the discounts
	kept         int64         // the quantity of those goods that the buyer still has
	reversed     state.Decimal // of a discount line: the part that reverses the purchase's discounts
}

// CountUndone returns how many whole units of the purchase the line undoes. Weighed goods are rounded up, so
// their pieces would otherwise undo more than was bought.
func (l *RefundLine) CountUndone() int64 {
	return event.WholeUnits(l.kept+l.Quantity, l.Decimals) - event.WholeUnits(l.kept, l.Decimals)
}

func (l *RefundLine) isDiscount() bool { return l.Quantity == 0 }

// SumShares returns the discounts that fall to the sold units, and to those of them that have come back.
func (b Basket) SumShares() (sold, returned state.Decimal) {
	for i := range b {
		sold += b[i].DiscountOf(0, b[i].Sold)
		returned += b[i].DiscountOf(0, b[i].Returned)
	}
	return sold, returned
}

// PayBack sets the amounts of a return's lines, and notes its goods as returned. It returns by how much the
// purchase's credit falls.
func (b Basket) PayBack(r *Reclaimed, lines []RefundLine) (credit state.Decimal) {
	granted, due := b.SumShares()
	ahead := max(0, r.Taken+r.Priced-due)
	var named, shares state.Decimal
	for i := range lines {
		l := &lines[i]
		if l.isDiscount() {
			named -= l.Amount
			continue
		}
		b[l.Item].takeBack(l)
		r.Priced += min(max(0, l.price-l.Amount), l.share)
		shares += l.share
	}
	credit = b.sumCredit(lines)
	if named == 0 {
		taken := deductShares(lines, ahead, max(0, granted-r.Taken-r.Priced), b.isAllBack())
		r.Taken += taken
		return credit - taken
	}

	// What exceeds all discounts of the purchase is the return's own deduction, such as a charge for restocking.
	own := max(0, named-b.SumDiscounts())
	taken := r.takeNamed(named-own, shares, granted)
	limitDiscounts(lines, taken+own)
	noteReversed(lines, taken)
	return credit - taken - min(own, max(0, credit-taken))
}

// sumCredit counts no goods above their price, unless the return may mean a dearer line of their SKU.
func (b Basket) sumCredit(lines []RefundLine) (credit state.Decimal) {
	dearest := map[string]state.Decimal{}
	for i := range b {
		if l := &b[i]; l.IsSold() {
			dearest[l.SKU] = max(dearest[l.SKU], l.UnitPrice)
		}
	}
	for i := range lines {
		switch l := &lines[i]; {
		case l.isDiscount():
		case b[l.Item].UnitPrice < dearest[l.SKU]:
			credit += l.Amount
		default:
			credit += min(l.Amount, l.price)
		}
	}
	return credit
}

// takeBack gives a line the next units of the item, at their price before discounts unless it states another.
func (l *Item) takeBack(back *RefundLine) {
	back.price, back.share = l.PriceOf(l.Returned, back.Quantity), l.DiscountOf(l.Returned, back.Quantity)
	l.Returned += back.Quantity
	back.kept = l.Sold - l.Returned
	if !back.IsPriced {
		back.Amount = back.price
	}
}

func (b Basket) isAllBack() bool {
	for i := range b {
		if b[i].IsSold() && b[i].Returned < b[i].Sold {
			return false
		}
	}
	return true
}

// deductShares takes their shares off the goods without a stated price, less what has come back ahead of them.
// The last goods take all that is left, so that the refunds add up to what was paid.
func deductShares(lines []RefundLine, ahead, left state.Decimal, isLast bool) (taken state.Decimal) {
	deduct := func(l *RefundLine, amount state.Decimal) {
		amount = min(amount, l.Amount, left-taken)
		l.Amount -= amount
		taken += amount
	}
	var unpriced []*RefundLine
	for i := range lines {
		if l := &lines[i]; !l.isDiscount() && !l.IsPriced {
			unpriced = append(unpriced, l)
		}
	}
	slices.SortStableFunc(unpriced, func(a, b *RefundLine) int { return a.Item - b.Item }) // however the return lists them
	for _, l := range unpriced {
		covered := min(ahead, max(0, l.share))
		ahead -= covered
		deduct(l, l.share-covered)
	}
	if isLast {
		for _, l := range unpriced {
			deduct(l, left)
		}
	}
	return taken
}

// takeNamed returns how much of a named discount has not come back yet. Up to the shares of the goods beside it,
// it is theirs. Beyond that it first stands for what earlier goods have taken with them.
func (r *Reclaimed) takeNamed(named, shares, granted state.Decimal) state.Decimal {
	r.Named = min(r.Named+named, granted)
	taken := max(r.Named-r.Taken, min(named, shares))
	taken = max(0, min(taken, granted-r.Taken))
	r.Taken += taken
	return taken
}

// limitDiscounts cuts the discount lines down to a sum, the last ones first.
func limitDiscounts(lines []RefundLine, sum state.Decimal) {
	for i := range lines {
		if l := &lines[i]; l.isDiscount() {
			l.Amount = max(l.Amount, -sum)
			sum += l.Amount
		}
	}
}

// noteReversed divides the reversed discount among the discount lines, the first ones first.
func noteReversed(lines []RefundLine, reversed state.Decimal) {
	for i := range lines {
		if l := &lines[i]; l.isDiscount() {
			l.reversed = min(reversed, max(0, -l.Amount))
			reversed -= l.reversed
		}
	}
}

// ListGoods returns the lines as stock and totals see them.
func ListGoods(lines []RefundLine) []GoodsLine {
	goods := make([]GoodsLine, len(lines))
	for i := range lines {
		goods[i] = lines[i].GoodsLine
	}
	return goods
}
