package profile

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// This file has the ways in which [matchWeek] looks for the lots that a refund undoes. None of them changes a lot.

func isSameAmount(a, b state.Decimal) bool { return max(a, b)-min(a, b) < roundingError }

// hasPrice reports whether an amount is what is left of the lot, its list price, or the price of some of its units.
func (l *lot) hasPrice(amount state.Decimal, units int64) bool {
	switch {
	case isSameAmount(l.left, amount):
		return true
	case l.left == l.paid && isSameAmount(saturatingAdd(l.paid, l.discount), amount):
		return true
	}
	return units < l.units-l.returnedUnits && amount < l.left &&
		isSameAmount(fixed.MulDiv(l.paid, state.Decimal(units), state.Decimal(l.units)), amount)
}

// findExactLots returns the lots whose price is exactly a week's refund, or nil, and the amount that they explain.
// That is the newest such lot. A refund without goods may also be the sum of the latest lots.
func findExactLots(lots []lot, w *Week, units int64) (refunded []*lot, explained state.Decimal) {
	if w.ExchangeDays&moneyRefund != 0 {
		refunded, explained = findLotsWithSum(lots, w.Exchanged)
		if refunded != nil {
			return refunded, explained
		}
	}
	for i := len(lots) - 1; i >= 0; i-- {
		if l := &lots[i]; l.hasPrice(w.Exchanged, units) {
			return []*lot{l}, min(w.Exchanged, l.left+roundingError)
		}
	}
	return nil, 0
}

// findLotsOfGoods matches a week's refund with the lots as they are without their fees. It returns nil if none has
// a fee, or if the refund is neither a lot's price nor fully covered.
func findLotsOfGoods(lots []lot, w *Week, units int64) (refunded []*lot, explained state.Decimal) {
	if !slices.ContainsFunc(lots, func(l lot) bool { return l.fee.amount != 0 }) {
		return nil, 0
	}
	goods := make([]lot, len(lots))
	for i := range lots {
		goods[i] = lots[i].subtractFee()
		goods[i].whole = &lots[i]
	}
	refunded, explained = findExactLots(goods, w, units)
	isExact := refunded != nil
	if refunded == nil {
		refunded, explained = findRefundedLots(goods, w.Exchanged, units)
	}
	if refunded == nil {
		refunded, explained = findLotsWithSum(goods, w.Exchanged)
	}
	// The whole lots may cover the rest, since a fee may have been refunded before.
	if !isExact && w.Exchanged-explained >= roundingError {
		return nil, 0
	}
	for i := range refunded {
		refunded[i] = refunded[i].whole
	}
	return refunded, explained
}

// findLotsWithSum returns the latest lots if they add up to exactly an amount, or else nil. It may leave out the newest
// lot, which can be a bag that was bought beside the refund.
func findLotsWithSum(lots []lot, amount state.Decimal) (refunded []*lot, sum state.Decimal) {
	for skipped := range 2 {
		refunded, sum = nil, 0
		for i := len(lots) - 1 - skipped; i >= 0 && findMissing(amount, sum) != 0; i-- {
			if lots[i].left > 0 {
				refunded, sum = append(refunded, &lots[i]), saturatingAdd(sum, lots[i].left)
			}
		}
		if isSameAmount(sum, amount) {
			return refunded, sum
		}
	}
	return nil, 0
}

// findAllLots returns all lots and how much of an amount they cover, if the amount is about their sum, or else nil. A fee
// or an exchange rate can cause the difference.
func findAllLots(lots []lot, amount state.Decimal) (all []*lot, covered state.Decimal) {
	for i := range lots {
		covered = saturatingAdd(covered, lots[i].left)
	}
	if amount < covered-covered/feeDivisor || covered < amount-amount/rateChangeDivisor {
		return nil, 0
	}
	return findLargestLots(lots, amount, int64(len(lots)))
}

// findLargestLots returns one lot for each unit, the largest first, and how much of an amount they cover. Taking the
// newest instead would let a token purchase protect a large one.
func findLargestLots(lots []lot, amount state.Decimal, units int64) (largest []*lot, covered state.Decimal) {
	if units == 0 {
		return nil, 0
	}
	for i := len(lots) - 1; i >= 0; i-- {
		if lots[i].left > 0 {
			largest = append(largest, &lots[i])
		}
	}
	sortByLeft(largest)
	largest = largest[:min(int64(len(largest)), units)]
	for _, l := range largest {
		covered = saturatingAdd(covered, l.left)
	}
	return largest, min(amount, covered)
}

// sortByLeft puts the lot that has most left first.
func sortByLeft(lots []*lot) {
	slices.SortStableFunc(lots, func(a, b *lot) int { return cmp.Compare(b.left, a.left) })
}

// findRefundedLots returns the lots that explain most of a refund, the largest first, and the amount that they explain.
// They are as many of the latest lots as can have held the units.
func findRefundedLots(lots []lot, amount state.Decimal, units int64) (refunded []*lot, explained state.Decimal) {
	latest, covered := listLatestLots(lots, amount, units)
	if units == 1 && covered < amount-amount/rateChangeDivisor {
		i := slices.IndexFunc(latest, func(l *lot) bool { return l.left >= amount-amount/priceGapDivisor })
		if i < 0 {
			return nil, 0
		}
		return latest[i : i+1], latest[i].left
	}
	if covered < amount/2 {
		return nil, 0
	}
	sortByLeft(latest)
	return latest, min(amount, covered)
}

// listLatestLots goes back until the lots cover an amount, and returns how much they cover. Each unit comes from one
// lot, so ten small purchases do not cover the refund of one coat.
func listLatestLots(lots []lot, amount state.Decimal, units int64) (latest []*lot, covered state.Decimal) {
	var left, largestSum state.Decimal
	var largest []state.Decimal // what was paid for the largest lots, one for each unit, in ascending order
	for i := len(lots) - 1; i >= 0 && findMissing(amount, covered) != 0; i-- {
		l := &lots[i]
		if l.left == 0 {
			continue
		}
		at, _ := slices.BinarySearch(largest, l.paid)
		largest, largestSum = slices.Insert(largest, at, l.paid), saturatingAdd(largestSum, l.paid)
		if int64(len(largest)) > units {
			largestSum -= largest[0]
			largest = slices.Delete(largest, 0, 1)
		}
		latest, left = append(latest, l), saturatingAdd(left, l.left)
		covered = min(left, largestSum)
	}
	return latest, covered
}
