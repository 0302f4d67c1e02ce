package profile

import (
	"cmp"
	"slices"
	"sort"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A negative line on a receipt does not say which purchase it refunds. A partial only sums such refunds by week, in
// [Week.Exchanged]. This file matches the sums with a fold's purchases, and books them like refunds that have named
// those purchases. It works on the fold, so the result depends neither on the order of arrival nor on which identifier
// brought the refund.
//
// It compares the amounts of whole days, because amounts that were converted late are not known by brand.

// lot is spending that a refund can be matched with: that of one purchase day, or that of a week's days which
// [PartialProfile.Purchases] no longer lists.
type lot struct {
	day       int64         // the first day of the week, if purchases is empty
	purchases []Purchase    // the day's entries
	units     int64         // net of refunds that have named their purchase
	paid      state.Decimal // likewise
	left      state.Decimal // of paid, after the refunds that are matched so far
}

// takeAmount refunds as much of an amount as the lot has left, and returns the rest of the amount.
func (l *lot) takeAmount(amount state.Decimal) state.Decimal {
	taken := min(l.left, amount)
	l.left -= taken
	return amount - taken
}

// isRefunded reports whether the customer has kept none of the lot's goods. A refund can be a little less than the
// price, because of a changed exchange rate. The refund of a single unit can also be reduced by a fee.
func (l *lot) isRefunded() bool {
	if l.units == 1 {
		return l.left <= l.paid/5
	}
	return l.left <= l.paid/100
}

// matchTillRefunds returns p with its refunds booked on the purchases that they most probably undo. It does not change
// p. A refund beyond all spending up to its week lowers only the average spend.
func (p *PartialProfile) matchTillRefunds() *PartialProfile {
	if !slices.ContainsFunc(p.Weeks, func(w Week) bool { return w.Exchanged != 0 }) {
		return p
	}
	matched := *p
	matched.Weeks, matched.Purchases = slices.Clone(p.Weeks), slices.Clone(p.Purchases)
	matched.deductReturnedDiscounts()
	lots := matched.listLots()
	for i := range matched.Weeks {
		w := &matched.Weeks[i]
		if w.Exchanged != 0 {
			matchRefund(lots[:findLot(lots, (w.Week+1)*daysPerWeek)], w)
			w.Exchanged = 0
		}
	}
	for i := range lots {
		if lots[i].left < lots[i].paid {
			matched.bookRefund(&lots[i])
		}
	}
	return &matched
}

// deductReturnedDiscounts lowers each week's refunds, in place, by the discounts that came back with the goods. Those
// are booked as spending without a purchase, which can be recognised only in the weeks whose purchases are all kept.
func (p *PartialProfile) deductReturnedDiscounts() {
	for i := range p.Weeks {
		w := &p.Weeks[i]
		from := w.Week * daysPerWeek
		if w.Exchanged == 0 || len(p.Purchases) == 0 || from <= p.Purchases[0].Day {
			continue
		}
		discounts := min(w.Exchanged, findMissing(w.sumUnlisted(p.findPurchases(from, daysPerWeek))))
		w.Exchanged, w.Refunded = w.Exchanged-discounts, saturatingAdd(w.Refunded, discounts)
	}
}

// listLots returns the spending of the kept weeks that is not refunded yet, oldest first. The lots point into p.
func (p *PartialProfile) listLots() []lot {
	lots, later := make([]lot, 0, max(len(p.Weeks), len(p.Purchases))), p.Purchases
	for i := range p.Weeks {
		w := &p.Weeks[i]
		var listed []Purchase
		_, later = cutPurchases(later, w.Week*daysPerWeek)
		listed, later = cutPurchases(later, (w.Week+1)*daysPerWeek)
		if spent, refunded := w.sumUnlisted(listed); spent > refunded {
			lots = append(lots, lot{day: w.Week * daysPerWeek, paid: spent - refunded, left: spent - refunded})
		}
		for len(listed) > 0 {
			l := lot{day: listed[0].Day}
			l.purchases, listed = cutPurchases(listed, l.day+1)
			for j := range l.purchases {
				x := &l.purchases[j]
				l.units += x.Units
				l.paid += x.Spent - x.Refunded
			}
			l.left = l.paid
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

// matchRefund takes a week's refunds off the lots up to that week. It prefers the explanation that fits best:
//
//  1. A recent purchase of the same amount has come back.
//  2. Some of the latest purchases add up to the amount, and have come back.
//  3. A part of a larger recent purchase has come back.
//  4. The latest purchases have come back, the largest first, and a part of the last one.
func matchRefund(lots []lot, w *Week) {
	amount := w.Exchanged
	recent := lots[findLot(lots, w.Week*daysPerWeek-dayOf(event.BuyerRetention)):]
	if same := findNewestLot(recent, func(l *lot) bool { return isSameAmount(l.left, amount) }); same != nil {
		same.takeAmount(amount)
		return
	}
	latest := listLatestLots(lots, amount)
	larger := findNewestLot(recent, func(l *lot) bool { return l.left > amount })
	if larger != nil && !addsUpTo(latest, amount) {
		larger.takeAmount(amount)
		return
	}
	for _, l := range latest {
		amount = l.takeAmount(amount)
	}
}

func findNewestLot(lots []lot, matches func(*lot) bool) *lot {
	for i := len(lots) - 1; i >= 0; i-- {
		if lots[i].left > 0 && matches(&lots[i]) {
			return &lots[i]
		}
	}
	return nil
}

// listLatestLots returns as many of the latest lots as cover an amount, the largest first.
func listLatestLots(lots []lot, amount state.Decimal) (latest []*lot) {
	for i := len(lots) - 1; i >= 0 && amount >= roundingError; i-- {
		if lots[i].left > 0 {
			latest = append(latest, &lots[i])
			amount -= lots[i].left
		}
	}
	slices.SortStableFunc(latest, func(a, b *lot) int { return cmp.Compare(b.left, a.left) })
	return latest
}

// addsUpTo reports whether the first few lots add up to exactly an amount.
func addsUpTo(lots []*lot, amount state.Decimal) bool {
	var sum state.Decimal
	for _, l := range lots {
		sum = saturatingAdd(sum, l.left)
		if isSameAmount(sum, amount) {
			return true
		}
	}
	return false
}

func isSameAmount(a, b state.Decimal) bool { return max(a, b)-min(a, b) < roundingError }

// bookRefund records in place what was matched with a lot. [PartialProfile.Returned] includes it already.
func (p *PartialProfile) bookRefund(l *lot) {
	amount := l.paid - l.left
	p.Weeks = addEntry(p.Weeks, Week{Week: l.day / daysPerWeek, Refunded: amount})
	if len(l.purchases) == 0 {
		return
	}
	refund := PartialProfile{FirstRefundDay: state.Time(l.day) * state.Day, FirstRefund: amount}
	p.FirstRefundDay, p.FirstRefund = firstRefund(p, &refund)
	l.purchases[0].mergeFrom(&Purchase{Refunded: amount})
	if l.isRefunded() {
		for i := range l.purchases {
			l.purchases[i].Units, l.purchases[i].packed = 0, ""
		}
	}
}
