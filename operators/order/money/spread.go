package money

import (
	"cmp"
	"iter"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// Spread is where an order's discounts are, as its lines stood when it was loaded.
type Spread struct {
	rows      *orderrow.Rows
	head      *orderrow.Head
	lines     []orderrow.Line // as a receipt would list them
	positions map[int64]int   // by line number
	ordered   trade.Basket    // as if all units were sold
	sold      trade.Basket    // with the discounts that are left
	unit      state.Decimal   // see [trade.Item.Unit]

	row               orderrow.Discounts // a copy; see [Spread.storeRow]
	cancelled, failed state.Decimal      // the discounts that have lapsed with such units
	expired           state.Decimal
	stranded          stranded
}

// Load returns nil for an order that has never had both goods and a discount.
func Load(level uint8, rows *orderrow.Rows) *Spread {
	x := rows.Head.ReadExtras()
	if !x.WithoutStock || level < feature.SpreadDiscounts {
		return nil
	}
	lines := rows.ListLines(nil)
	isGoods := func(l *orderrow.Line) bool { return !isDiscount(l) }
	if x.Discounts == nil && !(slices.ContainsFunc(lines, isDiscount) && slices.ContainsFunc(lines, isGoods)) {
		return nil
	}
	s := &Spread{rows: rows, head: rows.Head, positions: make(map[int64]int, len(lines))}
	slices.SortStableFunc(lines, func(a, b *orderrow.Line) int {
		if x.Proration == nil {
			return cmp.Compare(a.DescribeSent().Line, b.DescribeSent().Line)
		}
		return cmp.Compare(a.FindSenderNumber(), b.FindSenderNumber())
	})
	for i, l := range lines {
		s.lines, s.ordered = append(s.lines, *l), append(s.ordered, newItem(l))
		s.positions[l.Line] = i
	}
	if x.Proration != nil {
		s.unit = event.MinorUnit(s.head.Currency)
		for i := range s.ordered {
			s.ordered[i].Unit = s.unit
		}
	}
	if x.Discounts != nil {
		s.row = *x.Discounts
	}
	s.ordered.SpreadDiscounts()
	s.spreadRest(s.deductLapsed())
	s.keepReturnedShares()
	s.keepReversedDiscounts()
	return s
}

// ChooseProration must be called before an order gets new lines. An order keeps the rule under which it got its first
// discount, so that its goods are refunded as they were booked.
func ChooseProration(level uint8, rows *orderrow.Rows, lines []event.ResolvedLine) {
	x := rows.Head.ReadExtras()
	addsDiscount := slices.ContainsFunc(lines, func(l event.ResolvedLine) bool { return l.UnitPrice < 0 })
	if level < feature.MinorUnits || !addsDiscount || x.Proration != nil || x.Discounts != nil {
		return
	}
	if !x.WithoutStock || !slices.ContainsFunc(rows.ListLines(nil), isDiscount) {
		rows.Head.EditExtras().Proration = new(orderrow.Proration)
	}
}

func isDiscount(l *orderrow.Line) bool { return l.UnitPrice < 0 }

// newItem leaves out the units that a substitute has replaced, so that it takes over their part of the discounts.
func newItem(l *orderrow.Line) trade.Item {
	line := event.Line{Line: l.Line, SKU: l.SKU, Quantity: l.Quantity - l.Substituted, UnitPrice: l.UnitPrice, Decimals: l.Decimals}
	item := trade.Item{Line: line, Sold: l.CountSold(), Returned: l.Returned, SentAs: l.SentAs}
	item.Reversed = l.ReadShares().Reversed
	if l.Bundle != nil {
		item.Bundle, item.BundleLine = l.Bundle.SKU, l.Bundle.Line
	}
	return item
}

// deductLapsed finds the discounts that have lapsed, and returns the rest. The units of a line count in the order
// sold, expired, failed, cancelled.
func (s *Spread) deductLapsed() (rest state.Decimal) {
	var expired, failed, cancelled state.Decimal
	for i := range s.lines {
		l, item := &s.lines[i], &s.ordered[i]
		expired += item.DiscountOf(item.Sold, l.Expired)
		failed += item.DiscountOf(item.Sold+l.Expired, l.Failed)
		cancelled += item.DiscountOf(l.Quantity-l.Cancelled, l.Cancelled)
	}
	// An edit may have taken cancelled units off the order, and with them what their cancellation had said.
	named := s.sumBooked(countCancelled)
	s.row.Kept, s.row.Waived = min(s.row.Kept, named), min(s.row.Waived, cancelled)

	rest = s.ordered.SumDiscounts()
	s.cancelled = min(rest, max(cancelled-s.row.Waived, named-s.row.Kept))
	rest -= s.cancelled
	s.failed = min(rest, max(failed, s.sumBooked(countFailed)))
	s.expired = min(rest-s.failed, expired)
	return rest - s.failed - s.expired
}

// spreadRest gives the sold units the discounts that are left. These are their own shares, unless a cancellation
// has taken more or less than those of its goods.
func (s *Spread) spreadRest(rest state.Decimal) {
	s.sold = s.ordered
	if own, _ := s.ordered.SumShares(); own == rest {
		return
	}
	remaining := slices.Clone(s.ordered)
	for i := range remaining {
		remaining[i].Quantity = remaining[i].Sold
	}
	remaining.SpreadDiscounts()
	standing, _ := remaining.SumShares()
	weights := make([]state.Decimal, len(remaining))
	for i, l := range remaining {
		weights[i] = l.PriceOf(0, l.Sold)
		if standing > 0 { // the discount lines that still stand say which goods they are for
			weights[i] = l.DiscountOf(0, l.Sold)
		}
	}
	for i, share := range trade.DivideInUnits(rest, weights, s.unit) {
		remaining[i].Paid = remaining[i].PriceOf(0, remaining[i].Sold) - share
	}
	s.sold = remaining
}

func countCancelled(l *orderrow.Line) int64 { return l.Cancelled }
func countFailed(l *orderrow.Line) int64    { return l.Failed }
func countShipped(l *orderrow.Line) int64   { return l.Shipped }
func countReturned(l *orderrow.Line) int64  { return l.Returned }

// sumBooked returns what some units of the discount lines themselves are booked with, as a positive amount.
func (s *Spread) sumBooked(count func(*orderrow.Line) int64) (sum state.Decimal) {
	for i := range s.lines {
		if l := &s.lines[i]; isDiscount(l) {
			sum -= event.Amount(l.UnitPrice, count(l), l.Decimals)
		}
	}
	return sum
}

// storeRow writes the working copy into the head, unless there has never been anything to remember.
func (s *Spread) storeRow() {
	if s.head.ReadExtras().Discounts != nil || s.row != (orderrow.Discounts{}) {
		s.head.EditExtras().Discounts = new(s.row)
	}
}

// editShares changes the stored line at a position. The spread's own copy stays as it was loaded.
func (s *Spread) editShares(at int, edit func(*orderrow.Shares)) {
	l, _ := s.rows.ReadLine(s.lines[at].Line)
	shares := l.ReadShares()
	edit(&shares)
	l.SetShares(shares)
	s.rows.SetLine(&l)
}

// DiscountOf returns the share of a line's first sold units in the discounts.
func (s *Spread) DiscountOf(line, units int64) state.Decimal {
	return s.sold[s.positions[line]].DiscountOf(0, units)
}

// ListKept yields the SKU of each line of goods, and what was paid for its sold units that have not come back. s may be nil.
func ListKept(s *Spread, lines []*orderrow.Line, countSold func(*orderrow.Line) int64) iter.Seq2[string, state.Decimal] {
	sumPaid := func(l *orderrow.Line, units int64) state.Decimal {
		paid := event.Amount(l.UnitPrice, units, l.Decimals)
		if s != nil {
			paid -= s.DiscountOf(l.Line, units)
		}
		return paid
	}
	return func(yield func(string, state.Decimal) bool) {
		for _, l := range lines {
			if !isDiscount(l) && !yield(l.SKU, sumPaid(l, countSold(l))-sumPaid(l, l.Returned)) {
				return
			}
		}
	}
}
