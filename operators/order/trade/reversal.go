package trade

import (
	"maps"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A return may reverse more or less discount than its goods had. This file books the reversed discount on the goods
// that had it, so that a purchase whose refunds add up to what was paid leaves no sales in any SKU.

// firstShareLine is beyond the numbers of a return's goods, and beyond the negated numbers of its deductions.
const firstShareLine = -event.MaxLine - 1

// IsShare reports whether [Basket.AssignReversed] has added the line, which the return itself does not have.
func (l GoodsLine) IsShare() bool { return l.Line <= firstShareLine }

// AssignReversed follows [Basket.PayBack], and updates [Item.Reversed]. Reversed discount goes to the goods of this
// return, then to those of earlier returns, and then to the goods that the buyer keeps, each up to their shares.
// Goods that the return does not list get a line without units. The sum of the return does not change.
func (b Basket) AssignReversed(lines []RefundLine) []RefundLine {
	if b.findUnit() == 0 {
		return lines
	}
	r := newReversal(b, lines)
	r.assignDiscountLines(lines)
	r.moveSurplus()
	var shares []RefundLine
	for i := range b {
		it := &r.items[i]
		if rest := it.changeLines(); rest != 0 {
			share := GoodsLine{Line: firstShareLine - int64(i), SKU: b[i].SKU, Amount: -rest, WithoutStock: true}
			shares = append(shares, RefundLine{GoodsLine: share})
		}
		// A surplus of this return for which no item has room is just a low price.
		b[i].Reversed = min(it.reversed, max(it.soldShare, b[i].Reversed))
	}
	return append(lines, shares...)
}

// reversal is the state of [Basket.AssignReversed].
type reversal struct {
	basket Basket
	items  []reversedItem // one for each item of the basket
	all    []int          // their positions, sorted for rounding
}

type reversedItem struct {
	lines                    []*RefundLine // of the return
	returnedShare, soldShare state.Decimal
	booked                   state.Decimal // by earlier returns, and by the amounts that the lines have so far
	reversed                 state.Decimal // what is to be booked in all
}

func newReversal(b Basket, lines []RefundLine) *reversal {
	r := &reversal{basket: b, items: make([]reversedItem, len(b))}
	for i := range b {
		returned := b[i].DiscountOf(0, b[i].Returned)
		sold := max(returned, b[i].DiscountOf(0, b[i].Sold)) // the last grams may have a share below 0
		r.items[i] = reversedItem{returnedShare: returned, soldShare: sold,
			booked: b[i].Reversed, reversed: b[i].Reversed}
		r.all = append(r.all, i)
	}
	b.SortForRounding(r.all)
	for i := range lines {
		if l := &lines[i]; !l.isDiscount() {
			it := &r.items[l.Item]
			it.lines = append(it.lines, l)
			it.booked += l.findDeducted()
			it.reversed = it.booked
		}
	}
	return r
}

// findDeducted returns how much discount the amount of returned goods reverses.
func (l *RefundLine) findDeducted() state.Decimal {
	if l.IsPriced {
		return max(0, min(l.price-l.Amount, l.share))
	}
	return l.price - l.Amount
}

// assignDiscountLines takes from the discount lines what the items have room for. The goods of a line's SKU come first.
func (r *reversal) assignDiscountLines(lines []RefundLine) {
	reversed := map[string]state.Decimal{}
	var all, assigned state.Decimal
	for i := range lines {
		if l := &lines[i]; l.reversed > 0 {
			reversed[l.SKU] += l.reversed
			all += l.reversed
		}
	}
	bySKU := r.basket.IndexGoods()
	for _, sku := range slices.Sorted(maps.Keys(reversed)) {
		assigned += r.assign(reversed[sku], r.basket.SortForRounding(bySKU[sku]))
	}
	assigned += r.assign(all-assigned, r.all)
	for i := range lines {
		moved := min(assigned, lines[i].reversed)
		lines[i].Amount += moved
		assigned -= moved
	}
}

// moveSurplus passes on what items have beyond their whole shares. Then it gives returned goods what they still lack,
// as far as earlier returns have booked it on kept goods.
func (r *reversal) moveSurplus() {
	surplus := r.measure(r.all, (*reversedItem).findSurplus)
	r.take(r.assign(sumAmounts(surplus), r.all), surplus)
	ahead := r.measure(r.all, (*reversedItem).findAhead)
	r.take(r.give(sumAmounts(ahead), r.all, (*reversedItem).findDueNow, (*reversedItem).findDue), ahead)
}

// findDueNow is findDue for the goods of this return only.
func (it *reversedItem) findDueNow() state.Decimal {
	if it.lines == nil {
		return 0
	}
	return it.findDue()
}

func (it *reversedItem) findDue() state.Decimal     { return it.returnedShare - it.reversed }
func (it *reversedItem) findAhead() state.Decimal   { return it.reversed - it.returnedShare }
func (it *reversedItem) findRoom() state.Decimal    { return it.soldShare - it.reversed }
func (it *reversedItem) findSurplus() state.Decimal { return it.reversed - it.soldShare }

// assign gives as much of an amount to some items as their shares allow, and returns how much that is.
func (r *reversal) assign(amount state.Decimal, items []int) state.Decimal {
	return r.give(amount, items, (*reversedItem).findDueNow, (*reversedItem).findDue, (*reversedItem).findRoom)
}

// give prorates an amount over one kind of room after the other, and returns how much has fitted.
func (r *reversal) give(
	amount state.Decimal, items []int, kinds ...func(*reversedItem) state.Decimal,
) (given state.Decimal) {
	for _, kind := range kinds {
		if given == amount {
			break
		}
		room := r.measure(items, kind)
		for k, share := range DivideInUnits(min(amount-given, sumAmounts(room)), room, r.basket.findUnit()) {
			r.items[items[k]].reversed += share
			given += share
		}
	}
	return given
}

// take prorates an amount that all items give up together.
func (r *reversal) take(amount state.Decimal, weights []state.Decimal) {
	for k, share := range DivideInUnits(amount, weights, r.basket.findUnit()) {
		r.items[r.all[k]].reversed -= share
	}
}

// measure returns an amount of each item, but none below 0.
func (r *reversal) measure(items []int, find func(*reversedItem) state.Decimal) []state.Decimal {
	amounts := make([]state.Decimal, len(items))
	for k, i := range items {
		amounts[k] = max(0, find(&r.items[i]))
	}
	return amounts
}

// changeLines books the item's change on its lines, and returns the part that they can't take.
func (it *reversedItem) changeLines() (rest state.Decimal) {
	rest = it.reversed - it.booked
	for _, l := range it.lines {
		taken := min(rest, l.Amount)
		l.Amount -= taken
		rest -= taken
	}
	return rest
}

func sumAmounts(amounts []state.Decimal) (sum state.Decimal) {
	for _, amount := range amounts {
		sum += amount
	}
	return sum
}
