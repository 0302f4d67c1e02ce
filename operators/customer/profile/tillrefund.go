package profile

import (
	"math/bits"
	"slices"
	"sort"

	"anabranch.dev/state"
)

// A negative line on a receipt does not say which purchase it refunds. A partial only sums such refunds by week, in
// [Week.Exchanged]. This file matches the sums with a fold's purchases, and books them like refunds that have named
// those purchases. It works on the fold, so the result depends neither on the order of arrival nor on which identifier
// brought the refund.
//
// It compares the amounts of whole days, because amounts that were converted late are not known by brand. A refund that
// dwarfs every purchase may be of a gift, or of goods from before the customer's history. One such unit is believed, and
// each further one undoes a purchase day.

// lot is spending that a refund can be matched with: that of one purchase day, or that of a week's days which
// [PartialProfile.Purchases] no longer lists.
type lot struct {
	day       int64         // the first day of the week, if purchases is empty
	purchases []Purchase    // the day's entries
	units     int64         // net of refunds that have named their purchase
	paid      state.Decimal // likewise
	left      state.Decimal // of paid, after the refunds that are matched so far
	discount  state.Decimal // what the list prices were above paid
	fee       keptFee       // the part of units, paid and left that a shop may keep when the goods come back
	whole     *lot          // in a copy without the fee, the original

	returnedUnits int64         // by the refunds that are matched so far
	isExchange    bool          // a refund was paid on the lot's day
	feeOf         state.Decimal // that refund, if the lot is small enough to be its fee
}

const (
	// priceGapDivisor gives the part by which a fee or a coupon can make the refund of goods differ from their price.
	priceGapDivisor = 4
	// rateChangeDivisor gives the part of a refund by which a changed exchange rate can lift it above the price.
	rateChangeDivisor = 20
	// leastAssumedUnits applies to a week whose refunds were added before their units were counted.
	leastAssumedUnits = 2
	// markdownDivisor gives the least part of its refund that a marked-down purchase is assumed to have cost.
	markdownDivisor = 4
	// believedGifts is how many returned units that no purchases explain leave the purchase days as they are.
	believedGifts = 1
)

// takeAmount refunds as much of an amount as the lot has left above a kept part, and returns the rest of the amount.
func (l *lot) takeAmount(amount, kept state.Decimal) state.Decimal {
	taken := min(max(0, l.left-kept), amount)
	l.left -= taken
	return amount - taken
}

// isRefunded reports whether the customer has kept none of the lot's goods. A fee can reduce the refund.
func (l *lot) isRefunded(scale *spendScale) bool {
	switch {
	case l.returnedUnits < l.units:
		return l.left < scale.smallBasket && scale.isFee(l.left, l.paid)
	case l.isExchange:
		return !l.isUpgrade()
	}
	return l.left <= l.paid/priceGapDivisor
}

// isUpgrade reports whether the lot may be an exchange for dearer goods, with the difference paid.
func (l *lot) isUpgrade() bool { return l.isExchange && l.left > l.paid/feeDivisor }

// matchTillRefunds returns p with its refunds booked on the purchases that they most probably undo. It does not change
// p. A refund that is taken for a gift lowers only the average spend.
func (p *PartialProfile) matchTillRefunds(scale *spendScale) *PartialProfile {
	if !slices.ContainsFunc(p.Weeks, func(w Week) bool { return w.Exchanged != 0 }) {
		return p
	}
	matched := *p
	matched.Weeks, matched.Purchases = slices.Clone(p.Weeks), slices.Clone(p.Purchases)
	matched.deductReturnedDiscounts()
	lots, giftsLeft := matched.listLots(scale), int64(believedGifts)
	for i := range matched.Weeks {
		w := &matched.Weeks[i]
		if w.Exchanged != 0 {
			giftsLeft -= matchWeek(lots, w, giftsLeft, scale)
			w.Exchanged = 0
		}
	}
	for i := range lots {
		l := &lots[i]
		if l.left < l.paid {
			matched.bookRefund(l, scale)
		}
		if l.feeOf != 0 {
			matched.addTurnover(l, l.feeOf)
		}
	}
	return &matched
}

// deductReturnedDiscounts lowers each week's refunds, in place, by the discounts that came back with the goods. Those
// are booked as spending without a purchase, which can be recognised only in the weeks whose purchases are all kept.
func (p *PartialProfile) deductReturnedDiscounts() {
	if len(p.Purchases) == 0 {
		return
	}
	_, first, _ := countDays(p.Days)
	hasAll := first >= p.Purchases[0].Day && len(p.Purchases) < keptPurchases
	for i := range p.Weeks {
		w := &p.Weeks[i]
		from := w.Week * daysPerWeek
		if w.Exchanged == 0 || !hasAll && from <= p.Purchases[0].Day {
			continue
		}
		discounts := min(w.Exchanged, findMissing(w.sumUnlisted(p.findPurchases(from, daysPerWeek))))
		w.Exchanged, w.Refunded = w.Exchanged-discounts, saturatingAdd(w.Refunded, discounts)
		w.Discounted = saturatingAdd(w.Discounted, discounts)
	}
}

// listLots returns the spending of the kept weeks that is not refunded yet, oldest first. The lots point into p.
func (p *PartialProfile) listLots(scale *spendScale) []lot {
	lots, later := make([]lot, 0, max(len(p.Weeks), len(p.Purchases))), p.Purchases
	for i := range p.Weeks {
		w := &p.Weeks[i]
		var listed []Purchase
		_, later = cutPurchases(later, w.Week*daysPerWeek)
		listed, later = cutPurchases(later, (w.Week+1)*daysPerWeek)
		if spent, refunded := w.sumUnlisted(listed); spent > refunded {
			paid := spent - refunded
			fee := keptFee{amount: min(paid, w.findUnlistedFee(listed, scale))}
			lots = append(lots, lot{day: w.Week * daysPerWeek, paid: paid, left: paid, fee: fee})
		}
		for len(listed) > 0 {
			l := lot{day: listed[0].Day}
			l.purchases, listed = cutPurchases(listed, l.day+1)
			for j := range l.purchases {
				x := &l.purchases[j]
				l.units += x.Units
				l.paid += x.Spent - x.Refunded
				l.discount = saturatingAdd(l.discount, x.Discounted)
			}
			l.left = l.paid
			l.fee, _ = findFee(l.purchases, scale)
			if l.paid > 0 {
				lots = append(lots, l)
			}
		}
	}
	return lots
}

// findLot returns the index of the first lot on or after a day.
func findLot(lots []lot, day int64) int {
	return sort.Search(len(lots), func(i int) bool { return lots[i].day >= day })
}

// matchWeek takes a week's refunds off the lots up to the day of the last refund. It returns how many units it has
// taken for gifts.
func matchWeek(lots []lot, w *Week, giftsLeft int64, scale *spendScale) (gifts int64) {
	from, days := w.Week*daysPerWeek, int64(daysPerWeek)
	if !w.hasLegacyRefunds() {
		days = int64(bits.Len64(uint64(w.ExchangeDays &^ (moneyRefund | nonStockRefund))))
	}
	lots = lots[:findLot(lots, from+days)]
	sameWeek, units := lots[findLot(lots, from):], w.ExchangedUnits
	if units == 0 || w.hasLegacyRefunds() {
		units += max(leastAssumedUnits, int64(len(sameWeek))+1) // one purchase can be from the week before
	}
	refunded, explained := findExactLots(lots, w, units)
	keepsFees := false
	if refunded == nil && w.ExchangeDays&nonStockRefund == 0 {
		refunded, explained = findLotsOfGoods(lots, w, units)
		keepsFees = refunded != nil
	}
	if refunded == nil {
		refunded, explained = findRefundedLots(lots, w.Exchanged, units)
	}
	if refunded == nil { // a till may book several purchases as one line, whatever its SKU
		refunded, explained = findLotsWithSum(lots, w.Exchanged)
	}
	if refunded == nil {
		refunded, explained = findAllLots(lots, w.Exchanged)
	}
	if refunded == nil && !w.hasLegacyRefunds() { // their units are only assumed
		refunded, explained = findLargestLots(lots, w.Exchanged, units)
		if explained < w.Exchanged/markdownDivisor {
			gifts = min(units, giftsLeft)
			units -= gifts
			refunded, explained = findLargestLots(lots, w.Exchanged, units)
		}
	}
	rest := explained
	for i := 0; i < len(refunded) && rest > 0; i++ {
		l := refunded[i]
		var kept keptFee
		if keepsFees {
			kept = l.fee
		}
		rest = l.takeAmount(rest, kept.amount)
		if w.ExchangeDays&nonStockRefund != 0 {
			l.fee = keptFee{} // what is left may be goods
		}
		returned := max(1, min(units, l.units-kept.units-l.returnedUnits))
		l.returnedUnits, units = l.returnedUnits+returned, units-returned
	}
	for i := range sameWeek {
		if l := &sameWeek[i]; len(l.purchases) > 0 && w.ExchangeDays>>(l.day-from)&1 == 1 {
			l.isExchange = true
			if scale.isFee(l.paid, explained) {
				l.feeOf = explained
			}
		}
	}
	return gifts
}

// bookRefund records in place what was matched with a lot. [PartialProfile.Returned] includes it already.
func (p *PartialProfile) bookRefund(l *lot, scale *spendScale) {
	amount := l.paid - l.left
	p.Weeks = addEntry(p.Weeks, Week{Week: l.day / daysPerWeek, Refunded: amount})
	if len(l.purchases) == 0 {
		return
	}
	refund := PartialProfile{FirstRefundDay: state.Time(l.day) * state.Day, FirstRefund: amount}
	p.FirstRefundDay, p.FirstRefund = firstRefund(p, &refund)
	l.purchases[0].mergeFrom(&Purchase{Refunded: amount})
	if l.isRefunded(scale) || new(l.subtractFee()).isRefunded(scale) {
		clearUnits(l.purchases)
	} else if l.isUpgrade() {
		p.removeTurnover(l, amount)
	}
}

// addTurnover adds an amount to both the spending and the refunds of a listed lot, in place. That leaves its net spend
// as it is, and changes the share that the customer has kept (see [spendScale.computeKeptShare]).
func (p *PartialProfile) addTurnover(l *lot, amount state.Decimal) {
	p.Weeks = addEntry(p.Weeks, Week{Week: l.day / daysPerWeek, Spent: amount, Refunded: amount})
	l.purchases[0].mergeFrom(&Purchase{Spent: amount, Refunded: amount})
}

// removeTurnover is the reverse of addTurnover, for an amount that bookRefund has booked.
func (p *PartialProfile) removeTurnover(l *lot, amount state.Decimal) {
	i, _ := findEntry(p.Weeks, &Week{Week: l.day / daysPerWeek})
	w, x := &p.Weeks[i], &l.purchases[0]
	w.Spent, w.Refunded = w.Spent-amount, w.Refunded-amount
	x.Spent, x.Refunded = x.Spent-amount, x.Refunded-amount
}
