package money

import (
	"slices"

	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// A refund is final, so returned units keep the discount share that they had when they came back. Otherwise a later
// edit or cancellation would change their sale but not their refund, and the difference would stay in net sales.

// noteReturnedShares follows [trade.Basket.AssignReversed]. It updates copies of the returned lines, which the caller
// stores, and stores the other lines itself.
func (s *Spread) noteReturnedShares(lines []orderrow.Line) {
	if s.unit == 0 {
		return
	}
	isReturned := make([]bool, len(s.lines))
	for i := range lines {
		at, shares := s.positions[lines[i].Line], lines[i].ReadShares()
		item := &s.sold[at]
		shares.Returned, shares.Reversed = item.DiscountOf(0, item.Returned), item.Reversed
		lines[i].SetShares(shares)
		isReturned[at] = true
	}
	for at := range s.lines {
		if reversed := s.sold[at].Reversed; !isReturned[at] && reversed != s.lines[at].ReadShares().Reversed {
			s.editShares(at, func(shares *orderrow.Shares) { shares.Reversed = reversed })
		}
	}
}

// stranded is discount that a return has reversed for units which have since been cancelled, removed or lost. It has
// lowered a refund, so it must lower the sales too, and does not lapse with those units.
type stranded struct {
	sum    state.Decimal
	shares []state.Decimal // by line; nil if there is none
}

func (st *stranded) findShare(line int) state.Decimal {
	if st.shares == nil {
		return 0
	}
	return st.shares[line]
}

// keepReversedDiscounts finds the stranded discount.
func (s *Spread) keepReversedDiscounts() {
	if s.unit == 0 || s.row.Reclaimed == nil {
		return
	}
	sold, _ := s.sold.SumShares()
	excess := s.row.Reclaimed.Taken + s.row.Reclaimed.Priced - sold
	if excess <= 0 {
		return
	}
	lost := make([]state.Decimal, len(s.lines))
	for i := range s.lines {
		item := &s.sold[i]
		lost[i] = max(0, item.Reversed-item.DiscountOf(0, item.Sold))
		s.stranded.sum += lost[i]
	}
	s.stranded.sum = min(s.stranded.sum, excess) // an edit may have moved those shares to other units
	s.stranded.shares = trade.DivideInUnits(s.stranded.sum, lost, s.unit)
	for i, share := range s.stranded.shares { // it has lapsed in the state that the line's lost units have
		l, item := &s.lines[i], &s.ordered[i]
		expired := min(share, s.expired, item.DiscountOf(item.Sold, l.Expired))
		failed := min(share-expired, s.failed, item.DiscountOf(item.Sold+l.Expired, l.Failed))
		s.expired, s.failed = s.expired-expired, s.failed-failed
		s.addLapsed(expired + failed - share)
	}
}

// StrandedOf returns the discount that a line has although its units were never sold.
func (s *Spread) StrandedOf(line int64) state.Decimal { return s.stranded.findShare(s.positions[line]) }

// addLapsed changes the cancelled discount. It falls below 0 only if the failed and expired discounts are used up too.
func (s *Spread) addLapsed(amount state.Decimal) {
	s.cancelled += amount
	for _, other := range []*state.Decimal{&s.failed, &s.expired} {
		taken := min(*other, max(0, -s.cancelled))
		s.cancelled, *other = s.cancelled+taken, *other-taken
	}
}

// hasMovedReturnedShares reports whether the proration gives any returned units another share than their refund did.
func (s *Spread) hasMovedReturnedShares() bool {
	for i := range s.lines {
		if l := &s.lines[i]; s.sold[i].DiscountOf(0, l.Returned) != l.ReadShares().Returned {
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
	var goods []int
	for i := range sold {
		if sold[i].IsSold() {
			goods = append(goods, i)
		}
	}
	var shares, prices []state.Decimal // of the unreturned units
	var rest state.Decimal
	for _, i := range sold.SortForRounding(goods) {
		item := &sold[i]
		rest += item.DiscountOf(0, item.Sold) - s.lines[i].ReadShares().Returned
		shares = append(shares, max(0, item.DiscountOf(item.Returned, item.Sold-item.Returned)))
		item.Quantity = item.Sold
		prices = append(prices, item.PriceOf(item.Returned, item.Sold-item.Returned))
	}
	shares = divideWithin(max(0, rest), shares, prices, s.unit)
	for k, i := range goods {
		item := &sold[i]
		item.Fixed, item.FixedPaid = item.Returned, item.PriceOf(0, item.Returned)-s.lines[i].ReadShares().Returned
		item.Paid = item.FixedPaid + prices[k] - shares[k]
		rest -= shares[k]
	}
	s.sold = sold
	s.addLapsed(rest)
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
