package money

import (
	"slices"

	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// A refund is final, so returned units keep the discount share that they had when they came back. Otherwise a later
// edit or cancellation would change their sale but not their refund, and the difference would stay in net sales.

// noteReturnedShares follows [Spread.payBack]. It updates copies of the returned lines, which the caller stores.
func (s *Spread) noteReturnedShares(lines []orderrow.Line) {
	if s.unit == 0 {
		return
	}
	for i := range lines {
		item := &s.sold[s.positions[lines[i].Line]]
		lines[i].ReturnedShare = item.DiscountOf(0, item.Returned)
	}
}

// hasMovedReturnedShares reports whether the proration gives any returned units another share than their refund did.
func (s *Spread) hasMovedReturnedShares() bool {
	for i := range s.lines {
		if l := &s.lines[i]; s.sold[i].DiscountOf(0, l.Returned) != l.ReturnedShare {
			return true
		}
	}
	return false
}

// keepReturnedShares gives the returned units their shares again. The other sold units make up the difference as far
// as they can. The remainder changes the discount that has lapsed.
func (s *Spread) keepReturnedShares() {
	if s.unit == 0 || !s.hasMovedReturnedShares() {
		return
	}
	sold := slices.Clone(s.sold)
	shares, prices := make([]state.Decimal, len(sold)), make([]state.Decimal, len(sold)) // of the unreturned units
	var rest state.Decimal
	for i := range sold {
		item := &sold[i]
		if !item.IsSold() {
			continue
		}
		rest += item.DiscountOf(0, item.Sold) - s.lines[i].ReturnedShare
		shares[i] = max(0, item.DiscountOf(item.Returned, item.Sold-item.Returned))
		item.Quantity = item.Sold
		prices[i] = item.PriceOf(item.Returned, item.Sold-item.Returned)
	}
	shares = divideWithin(max(0, rest), shares, prices, s.unit)
	for i := range sold {
		if item := &sold[i]; item.IsSold() {
			item.Fixed, item.FixedPaid = item.Returned, item.PriceOf(0, item.Returned)-s.lines[i].ReturnedShare
			item.Paid = item.FixedPaid + prices[i] - shares[i]
			rest -= shares[i]
		}
	}
	s.sold = sold
	cancelled := max(rest, -s.cancelled)
	s.cancelled, s.failed = s.cancelled+cancelled, max(0, s.failed+rest-cancelled)
}

// divideWithin prorates as much of an amount as the prices allow. It fills the earlier shares first, then the other
// room of the lines that had a share, and then all other room. So a discount for one SKU stays with that SKU if it can.
func divideWithin(amount state.Decimal, earlier, prices []state.Decimal, unit state.Decimal) []state.Decimal {
	shares, room := make([]state.Decimal, len(prices)), make([]state.Decimal, len(prices))
	fill := func(limit func(i int) state.Decimal) {
		var all state.Decimal
		for i := range room {
			room[i] = max(0, limit(i)-shares[i])
			all += room[i]
		}
		for i, share := range trade.DivideInUnits(min(amount, all), room, unit) {
			shares[i] += share
			amount -= share
		}
	}
	fill(func(i int) state.Decimal { return min(earlier[i], prices[i]) })
	fill(func(i int) state.Decimal {
		if earlier[i] == 0 {
			return 0
		}
		return prices[i]
	})
	fill(func(i int) state.Decimal { return prices[i] })
	return shares
}
