package till

import (
	"slices"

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
	notes []LineNote       // one for each line
	paid  []state.Decimal  // for each line of sold goods
	bySKU map[string][]int // those lines; see [storedSale.indexGoods]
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

// indexGoods lists the lines of sold goods under their SKU, and parts also under their bundle's. What was
// sold by itself comes first, so that a bundle is broken up last.
func (s *storedSale) indexGoods() {
	s.paid, s.bySKU = make([]state.Decimal, len(s.lines)), map[string][]int{}
	for _, parts := range []bool{false, true} {
		for i := range s.lines {
			if l, bundle := &s.lines[i], s.notes[i].Bundle; l.IsSold() && parts == (bundle != "") {
				s.paid[i], s.bySKU[l.SKU] = event.LineAmount(l), append(s.bySKU[l.SKU], i)
				if parts {
					s.bySKU[bundle] = append(s.bySKU[bundle], i)
				}
			}
		}
	}
}

// deductDiscounts takes a discount off the goods of its SKU, and what is left of all discounts off all goods.
func (s *storedSale) deductDiscounts() {
	var skus []string
	discounts, all := map[string]state.Decimal{}, make([]int, len(s.lines))
	for i := range s.lines {
		if l := &s.lines[i]; l.Quantity > 0 && l.UnitPrice < 0 {
			skus = append(skus, l.SKU)
			discounts[l.SKU] -= event.LineAmount(l)
		}
		all[i] = i
	}
	var general state.Decimal
	for _, sku := range slices.Compact(slices.Sorted(slices.Values(skus))) {
		general += s.deductFrom(s.bySKU[sku], discounts[sku])
	}
	s.deductFrom(all, general)
}

// deductFrom lowers what was paid for some lines in proportion, and returns what is beyond their worth.
func (s *storedSale) deductFrom(lines []int, discount state.Decimal) (left state.Decimal) {
	var worth, before state.Decimal
	for _, i := range lines {
		worth += s.paid[i]
	}
	deducted := min(discount, worth)
	for _, i := range lines {
		share := event.ShareOf(deducted, before, s.paid[i], worth)
		before += s.paid[i]
		s.paid[i] -= share
	}
	return discount - deducted
}

// takeLines returns the goods of a return, numbered anew, and notes them as returned. Prices in another
// currency than the receipt's are not used.
func (s *storedSale) takeLines(e *event.ReturnReceived) (goods []trade.GoodsLine, err error) {
	isPriced := e.Currency == "" || e.Currency == s.currency
	s.indexGoods()
	if !isPriced || !slices.ContainsFunc(e.Lines, func(l event.Line) bool { return l.UnitPrice < 0 }) {
		s.deductDiscounts()
	}
	for _, l := range e.Lines {
		first := len(goods)
		if l.UnitPrice < 0 {
			if isPriced {
				goods = append(goods, trade.NewGoodsLine(event.ResolvedLine{Line: l}))
			}
		} else if goods, err = s.takeLine(goods, &l); err != nil {
			return nil, err
		} else if isPriced && l.UnitPrice > 0 {
			setAmount(goods[first:], event.LineAmount(&l))
		}
	}
	for i := range goods {
		goods[i].Line = int64(i + 1)
	}
	return goods, nil
}

// takeLine appends the goods of a return's line, from the first lines of the receipt that have any left.
func (s *storedSale) takeLine(goods []trade.GoodsLine, l *event.Line) ([]trade.GoodsLine, error) {
	sold, wanted := s.bySKU[l.SKU], l.Quantity
	if sold == nil {
		return nil, operators.Rejectf(trade.CodeLineUnknown, "line %d: the receipt has not sold SKU %q", l.Line, l.SKU)
	}
	for len(sold) > 0 && wanted > 0 {
		first, n, bundle := &s.notes[sold[0]], 1, ""
		if decimals := s.lines[sold[0]].Decimals; decimals != l.Decimals {
			return nil, operators.Rejectf(event.CodeDecimals, "line %d: %d decimals, sold with %d", l.Line, l.Decimals, decimals)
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
				goods = append(goods, trade.GoodsLine{SKU: part.SKU, Quantity: back, Decimals: part.Decimals, Bundle: bundle,
					Amount: event.ShareOf(s.paid[i], s.notes[i].Returned, back, part.Quantity)})
				s.notes[i].Returned += back
			}
		}
		sold, wanted = sold[n:], wanted-units
	}
	if wanted > 0 {
		return nil, operators.Rejectf(trade.CodeReturnExceeds, "line %d: %d returned, %d are out", l.Line, l.Quantity, l.Quantity-wanted)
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

// setAmount shares the amount that a return states among its goods, in proportion to what was paid.
func setAmount(goods []trade.GoodsLine, amount state.Decimal) {
	var paid, before state.Decimal
	for i := range goods {
		paid += goods[i].Amount
	}
	if paid == 0 {
		goods[0].Amount = amount
		return
	}
	for i := range goods {
		goods[i].Amount, before = event.ShareOf(amount, before, goods[i].Amount, paid), before+goods[i].Amount
	}
}
