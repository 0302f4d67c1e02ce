package money

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// TakeBack notes units of an order's lines as returned, and says what is paid back for each. given has the
// return's version of each line, with a price of 0 if it states none. What is kept for its deductions follows those lines.
//
// If the return lists an order line at several prices, given has their average, and pieces has the units at each price.
func TakeBack(
	level uint8, rows *orderrow.Rows, lines []orderrow.Line, given, pieces, deductions []event.Line, currency string,
) []trade.RefundLine {
	byLine := map[int64][]event.Line{}
	for _, piece := range pieces {
		byLine[piece.Line] = append(byLine[piece.Line], piece)
	}
	isPriced := cmp.Or(currency, rows.Head.Currency) == rows.Head.Currency // prices in another currency are not used
	goods, unrefunded := priceRefund(Load(level, rows), rows, lines, given, byLine, deductions, isPriced)
	storeReturned(rows, lines, given, unrefunded)
	return goods
}

func storeReturned(rows *orderrow.Rows, lines []orderrow.Line, given []event.Line, unrefunded state.Decimal) {
	for i, l := range lines {
		l.Returned += countTaken(&l, &given[i])
		rows.SetLine(&l)
	}
	if unrefunded != 0 && rows.Head.ReadExtras().Credited {
		rows.Head.EditExtras().Unrefunded += unrefunded
	}
}

// countTaken allows for a discount line, of which each return may name a part.
func countTaken(l *orderrow.Line, given *event.Line) int64 {
	return min(given.Quantity, l.Shipped-l.Returned)
}

// newGoodsLine returns units of a line at the stated price, or else at the order's.
func newGoodsLine(l *orderrow.Line, given event.Line) trade.GoodsLine {
	given.UnitPrice, given.Decimals = cmp.Or(given.UnitPrice, l.UnitPrice), l.Decimals
	return trade.NewGoodsLine(event.ResolvedLine{Line: given, WithoutStock: l.WithoutStock})
}

// priceRefund also returns by how much less than the ordered prices the credit falls. s is nil without a discount.
func priceRefund(
	s *Spread, rows *orderrow.Rows, lines []orderrow.Line, given []event.Line, pieces map[int64][]event.Line,
	deductions []event.Line, isPriced bool,
) (_ []trade.RefundLine, unrefunded state.Decimal) {
	back := make([]trade.RefundLine, 0, len(lines))
	for i, g := range given {
		l, stated := &lines[i], given[i:i+1]
		if len(pieces[g.Line]) > 1 {
			stated = pieces[g.Line]
		}
		for _, piece := range stated {
			back = append(back, newRefundLine(l, i, piece, isPriced))
		}
		unrefunded += event.Amount(l.UnitPrice, l.Returned+countTaken(l, &g), l.Decimals) - event.Amount(l.UnitPrice, l.Returned, l.Decimals)
	}
	for _, d := range deductions {
		if isPriced {
			// A line's number is in the id of its fact, so it must be none of the order's.
			back = append(back, trade.RefundLine{GoodsLine: trade.GoodsLine{Line: -d.Line, SKU: d.SKU, Amount: event.LineAmount(&d), WithoutStock: true}})
		}
	}
	if s != nil && !planted.Is("money: a refund ignores the discount") {
		unrefunded -= s.payBack(back)
		back = s.sold.AssignReversed(back)
		s.noteReturnedShares(lines)
	} else {
		unrefunded -= payBackPlain(rows, lines, back)
	}
	if len(pieces) > 0 {
		back = trade.MergeLines(back)
	}
	return back, unrefunded
}

// newRefundLine takes the position of the order's line among the returned lines.
func newRefundLine(l *orderrow.Line, position int, g event.Line, isPriced bool) trade.RefundLine {
	if isDiscount(l) { // it is no goods, whatever its sign
		g.UnitPrice = min(g.UnitPrice, -g.UnitPrice)
	}
	back := trade.RefundLine{GoodsLine: newGoodsLine(l, g), Item: position, IsPriced: g.UnitPrice != 0}
	if !isPriced {
		back.Amount, back.IsPriced = 0, false
	}
	return back
}

// payBackPlain needs the order's other lines only to explain a price above that of a line.
func payBackPlain(rows *orderrow.Rows, lines []orderrow.Line, back []trade.RefundLine) (credit state.Decimal) {
	basket := make(trade.Basket, len(lines))
	isOverpaid := false
	for i := range lines {
		basket[i] = newItem(&lines[i])
	}
	for _, g := range back {
		if g.Line > 0 { // it is not a deduction
			l := &lines[g.Item]
			isOverpaid = isOverpaid || g.Amount > event.Amount(l.UnitPrice, g.Quantity, l.Decimals)
		}
	}
	if isOverpaid {
		for _, l := range rows.ListLines(nil) {
			basket = append(basket, newItem(l))
		}
	}
	basket.SpreadDiscounts()
	return basket.PayBack(new(trade.Reclaimed), back)
}

func (s *Spread) payBack(back []trade.RefundLine) (credit state.Decimal) {
	s.acceptLegacySales()
	for i := range back {
		back[i].Item = s.positions[back[i].Line]
	}
	for i := range s.lines {
		if isDiscount(&s.lines[i]) { // one that was cancelled is still the order's, and not the return's own
			s.sold[i] = s.ordered[i]
		}
	}
	reclaimed := s.readReclaimed()
	credit = s.sold.PayBack(&reclaimed, back)
	s.row.Reclaimed = &reclaimed
	s.storeRow()
	return credit
}

// acceptLegacySales keeps a return from correcting the reports for an order that an earlier level has finished.
// They may never have counted it, and a repeated import counts it whole.
func (s *Spread) acceptLegacySales() {
	x := s.head.ReadExtras()
	isOpen := func(l orderrow.Line) bool { return l.Shipped < l.CountSold() }
	if x.Discounts != nil || slices.ContainsFunc(s.lines, isOpen) {
		return
	}
	if !s.head.IsImported() {
		s.row.Counted = s.CorrectWorth(countShipped)
	} else { // nor need its units be in the total of what has shipped
		s.row.Shipped = s.CorrectWorth(countShipped)
	}
}

// readReclaimed allows for the returns of earlier levels, which took back only what they stated.
func (s *Spread) readReclaimed() trade.Reclaimed {
	if s.row.Reclaimed != nil {
		return *s.row.Reclaimed
	}
	_, due := s.sold.SumShares()
	unrefunded := s.head.ReadExtras().Unrefunded
	named := max(0, s.sumBooked(countReturned)+min(0, unrefunded))
	return trade.Reclaimed{Taken: named, Named: named, Priced: min(max(0, unrefunded), due)}
}
