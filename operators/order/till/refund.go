package till

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// storedSale is a sale while a return is held against it. It finds the lines that come back, and what was paid for them.
type storedSale struct {
	time     state.Time
	currency string
	rows     []string // of the chunks; "" is the receipt's own
	chunks   []ReceiptContent

	lines []event.Line
	notes []LineNote // one for each line

	level     uint8
	basket    trade.Basket     // of those lines
	bySKU     map[string][]int // see [trade.Basket.IndexGoods]
	reclaimed *trade.Reclaimed // to be stored; nil if there is nothing to remember
}

func (s *storedSale) addChunk(row string, chunk *ReceiptContent) {
	s.currency, s.rows, s.chunks = chunk.Currency, append(s.rows, row), append(s.chunks, *chunk)
	s.lines, s.notes = append(s.lines, chunk.Lines...), append(s.notes, chunk.Notes...)
	s.notes = append(s.notes, make([]LineNote, len(s.lines)-len(s.notes))...)
}

// listSold returns all that a return can name: the lines of the sale, and their bundles.
func (s *storedSale) listSold() []event.Line {
	sold := slices.Clone(s.lines)
	for _, note := range s.notes {
		if note.Bundle != "" {
			sold = append(sold, event.Line{Line: note.BundleLine, SKU: note.Bundle})
		}
	}
	return sold
}

// checkEarlyReturn rejects a return that only its receipt can explain, while that receipt may still be on its way.
// Later the return counts as a credit note.
func (o *Sales) checkEarlyReturn(c operators.Context, answer *ReturnMatched) error {
	e := &answer.Return
	if operators.IsImport(c) || c.LogTime() >= answer.FindDayEnd() || !trade.MayBeDiscounts(c, o.Products, e.Lines) {
		return nil
	}
	return operators.Rejectf(CodeReceiptUnknown,
		"receipt %q has not arrived, so the negative prices may be goods or discounts; "+
			"send the receipt and redrive, or resend the goods with positive prices", e.Receipt)
}

// findUnit returns the [trade.Item.Unit] with which the sale was booked.
func (s *storedSale) findUnit() state.Decimal {
	if !s.chunks[0].HasMinorUnits {
		return 0
	}
	return event.MinorUnit(s.currency)
}

// newBasket spreads the discounts of a receipt. It has no notes, or one for each line.
func newBasket(lines []event.Line, notes []LineNote, unit state.Decimal) trade.Basket {
	basket := make(trade.Basket, len(lines))
	for i, l := range lines {
		basket[i] = trade.Item{Line: l, Sold: l.Quantity, Unit: unit}
	}
	for i, note := range notes {
		basket[i].Bundle, basket[i].BundleLine, basket[i].Returned = note.Bundle, note.BundleLine, note.Returned
		basket[i].Reversed = note.Reversed
	}
	basket.SpreadDiscounts()
	return basket
}

// takeLines returns the goods of a return, numbered anew, and the credit that they take back. It notes them as returned.
func (s *storedSale) takeLines(level uint8, e *event.ReturnReceived) (_ []trade.RefundLine, credit state.Decimal, err error) {
	s.level, s.basket = level, newBasket(s.lines, s.notes, s.findUnit())
	s.bySKU = s.basket.IndexGoods()
	isPriced := e.Currency == "" || e.Currency == s.currency // prices in another currency are not used
	take := s.takeRefund
	if level < feature.SpreadDiscounts {
		take = s.takeLegacyRefund
	}
	lines, credit, err := take(e.Lines, isPriced)
	for i := range lines {
		lines[i].Line = int64(i + 1)
	}
	lines = s.basket.AssignReversed(lines)
	for i := range s.notes {
		s.notes[i].Reversed = s.basket[i].Reversed
	}
	return lines, credit, err
}

func (s *storedSale) takeRefund(sent []event.Line, isPriced bool) (lines []trade.RefundLine, credit state.Decimal, err error) {
	sent = s.priceDiscounts(sent)
	if isPriced && s.level >= feature.LineIdentity {
		sent, _ = s.listChoices().SelectByPrice(sent)
	}
	isComponent := make([]bool, len(sent))
	if s.level >= feature.MinorUnits {
		isComponent = s.basket.FindComponents(sent)
	}
	for i, l := range sent {
		first := len(lines)
		lines, err = s.takeLine(lines, &l, s.listCandidates(&l, isComponent[i]))
		switch {
		case err != nil:
			return nil, 0, err
		case isPriced && l.UnitPrice > 0 && s.level >= feature.MinorUnits:
			s.setPrice(lines[first:], l.UnitPrice)
		case isPriced && l.UnitPrice > 0:
			setAmount(lines[first:], event.LineAmount(&l))
		case !isPriced && l.UnitPrice < 0:
			lines[first].Amount = 0
		}
	}
	var reclaimed trade.Reclaimed
	if stored := s.chunks[0].Reclaimed; stored != nil {
		reclaimed = *stored
	} else { // what came back at an earlier level is taken to have had its share
		_, reclaimed.Taken = s.basket.SumShares()
	}
	credit = s.basket.PayBack(&reclaimed, lines)
	if slices.ContainsFunc(s.lines, trade.IsDiscount) {
		s.reclaimed = &reclaimed
	}
	return lines, credit, nil
}

// takeLine appends the goods of a return's line at their price before discounts, from the first of the sold lines that have any left.
func (s *storedSale) takeLine(goods []trade.RefundLine, l *event.Line, sold []int) ([]trade.RefundLine, error) {
	if l.UnitPrice < 0 {
		return append(goods, trade.RefundLine{GoodsLine: trade.NewGoodsLine(event.ResolvedLine{Line: *l})}), nil
	}
	wanted := l.Quantity
	if sold == nil {
		return nil, operators.Rejectf(trade.CodeLineUnknown, "line %d: the receipt has not sold SKU %q", l.Line, l.SKU)
	}
	for len(sold) > 0 && wanted > 0 {
		first, n, bundle := &s.notes[sold[0]], 1, ""
		if decimals := s.lines[sold[0]].Decimals; decimals != l.Decimals {
			return nil, operators.Rejectf(event.CodeDecimals,
				"line %d: the quantity has decimals set to %d, but the receipt's line has %d; use the receipt's value",
				l.Line, l.Decimals, decimals)
		}
		if first.Bundle == l.SKU {
			for bundle = l.SKU; n < len(sold) && s.notes[sold[n]].BundleLine == first.BundleLine; {
				n++
			}
		}
		units := wanted
		for _, i := range sold[:n] {
			units = min(units, (s.lines[i].Quantity-s.notes[i].Returned)/s.unitsIn(i, bundle))
		}
		for _, i := range sold[:n] {
			if part, back := &s.lines[i], units*s.unitsIn(i, bundle); back > 0 {
				taken := trade.GoodsLine{SKU: part.SKU, Quantity: back, Decimals: part.Decimals, Bundle: bundle,
					Amount: s.basket[i].PriceOf(s.notes[i].Returned, back)}
				goods = append(goods, trade.RefundLine{GoodsLine: taken, Item: i})
				s.notes[i].Returned += back
			}
		}
		sold, wanted = sold[n:], wanted-units
	}
	if wanted > 0 {
		return nil, operators.Rejectf(trade.CodeReturnExceeds,
			"line %d: return quantity %d exceeds the returnable quantity %d (shipped or sold, minus earlier returns)",
			l.Line, l.Quantity, l.Quantity-wanted)
	}
	return goods, nil
}

// unitsIn returns how many units of a line come back with one unit of a return, which may be of a bundle.
func (s *storedSale) unitsIn(line int, bundle string) int64 {
	if bundle == "" {
		return 1
	}
	return s.notes[line].Each
}

// setPrice prices the goods of one line of a return as an order does.
func (s *storedSale) setPrice(goods []trade.RefundLine, price state.Decimal) {
	for len(goods) > 0 {
		first, n := &goods[0], 1
		if first.Bundle == "" {
			first.Amount, first.IsPriced = event.Amount(price, first.Quantity, first.Decimals), true
		} else {
			for n < len(goods) && s.notes[goods[n].Item].BundleLine == s.notes[first.Item].BundleLine {
				n++
			}
			s.setBundlePrice(goods[:n], price)
		}
		goods = goods[n:]
	}
}

// setBundlePrice prices the components of the returned bundles of one sold line.
func (s *storedSale) setBundlePrice(goods []trade.RefundLine, price state.Decimal) {
	components := make([]event.Line, len(goods))
	for i, g := range goods {
		components[i] = event.Line{Line: int64(i), Quantity: s.notes[g.Item].Each, UnitPrice: s.lines[g.Item].UnitPrice}
	}
	bundles := state.Decimal(goods[0].Quantity / components[0].Quantity)
	components = trade.RepriceBundle(components, price, event.MinorUnit(s.currency))
	if components == nil {
		setAmount(goods, bundles*price)
		return
	}
	for i := range goods {
		goods[i].Amount, goods[i].IsPriced = 0, true
	}
	for _, component := range components {
		goods[component.Line].Amount += bundles * event.LineAmount(&component)
	}
}

// setAmount shares the amount that a return states among its goods, in proportion to their own.
func setAmount(goods []trade.RefundLine, amount state.Decimal) {
	weights := make([]state.Decimal, len(goods))
	for i := range goods {
		weights[i] = goods[i].Amount
	}
	for i, share := range event.DivideAmount(amount, weights) {
		goods[i].Amount, goods[i].IsPriced = share, true
	}
}
