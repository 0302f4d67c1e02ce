package order

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// matcher finds the lines of an order that an event or a new version means, however their sender numbers and
// bundles them.
type matcher struct {
	*call
	documentLog *intake.DocumentLog
	removals    operators.Table[Removal]

	pieces []event.Line // of the return that was matched last; see [money.TakeBack]

	// Memory that calls reuse.
	orderLines operators.Slab[orderrow.Line]
	givenLines operators.Slab[event.Line]
}

// matchLines returns the order lines that an event names, or all, in row order, with the event's
// version of each. There, quantity 0 means all that is left, and the price defaults to the
// order's, except in a return.
func (m *matcher) matchLines(p *intake.Parked) (lines []orderrow.Line, given []event.Line, err error) {
	if len(p.Lines) == 0 {
		n := m.rows.CountLines()
		lines, given = m.orderLines.Make(n)[:0], m.givenLines.Make(n)[:0]
		for _, l := range m.rows.ListLines(nil) {
			lines = append(lines, *l)
			given = append(given, event.Line{Line: l.Line, SKU: l.SKU, UnitPrice: l.UnitPrice})
		}
		return lines, given, nil
	}
	if err := event.CheckLines(p.Lines, event.MinNamedPrice(m.level)); err != nil {
		return nil, nil, err
	}
	lines = make([]orderrow.Line, 0, len(p.Lines))
	given, bySKU := m.readSigns(p)
	bySKU = bySKU || m.rows.Head.ReadExtras().Bundles
	isEdited := m.rows.IsEdited()
	if m.level >= feature.LineIdentity && (isEdited || m.needsPrices(p)) {
		given = m.identifyLines(given, p)
		if m.repeatsFullLines(given, p) {
			return nil, nil, operators.ErrDuplicate
		}
		bySKU = bySKU || !isEdited // which recognises a second report with other line numbers
	}
	if m.statesRefundPrices(p) {
		if m.repeatsReturn(given, p) {
			return nil, nil, operators.ErrDuplicate
		}
		var hasChanged bool
		given, hasChanged = m.listChoices(p.Kind).SelectByPrice(given)
		bySKU = bySKU || hasChanged
	}
	if p.Kind == intake.KindReturned {
		var hasDropped bool
		given, hasDropped = m.checkReturnedNumbers(given)
		bySKU = bySKU || hasDropped
	}
	if bySKU {
		given, err = m.spreadDocument(orderrow.ExpandBundles(m.level, &m.rows, given, p.Kind), p)
	} else if isEdited && m.level < feature.LineIdentity {
		m.resolveLines(given)
	} else if isEdited && (p.Kind == intake.KindShipped || p.Kind == intake.KindReturned) && !m.hasRepeatedSKU() {
		given, err = m.spreadDocument(given, p) // which recognises a second report with other line numbers
		bySKU = true
	}
	if err != nil {
		return nil, nil, err
	}
	// An import numbers lines by their rows, and may split one. So the sender's numbers need not fit.
	needsNumbers := (p.Kind == intake.KindCancelled || p.Kind == intake.KindRejected) && (!m.rows.Head.IsImported() || m.rows.IsEdited())
	if m.level < feature.ImportDetails {
		needsNumbers = needsLegacyNumbers(m.level, p.Kind)
	}
	spread := bySKU || needsNumbers
	slices.SortFunc(given, func(a, b event.Line) int { return cmp.Compare(a.Line, b.Line) })
	for i := 0; i < len(given); i++ {
		l, known := m.rows.ReadLine(given[i].Line)
		known = known && l.SKU == given[i].SKU
		if !spread && (!known || given[i].Quantity > l.RoomFor(p.Kind)) {
			given, err = m.spreadDocument(given, p)
			if err != nil {
				return nil, nil, err
			}
			spread, lines, i = true, lines[:0], -1
			continue
		}
		if !known {
			return nil, nil, operators.Rejectf(trade.CodeLineUnknown,
				"the order has no line %d with SKU %q; use the order's line numbers and SKUs",
				given[i].Line, given[i].SKU)
		}
		if given[i].Decimals != l.Decimals {
			return nil, nil, operators.Rejectf(event.CodeDecimals,
				"line %d: the quantity has decimals set to %d, but the order's line has %d; use the order's value",
				l.Line, given[i].Decimals, l.Decimals)
		}
		if given[i].UnitPrice == 0 && p.Kind != intake.KindReturned {
			given[i].UnitPrice = l.UnitPrice
		}
		lines = append(lines, l)
	}
	return lines, given, nil
}

// needsPrices reports whether the prices of a shipment or its void must tell lines of one SKU apart.
func (m *matcher) needsPrices(p *intake.Parked) bool {
	hasOtherPrice := func(g event.Line) bool {
		if g.UnitPrice <= 0 {
			return false
		}
		l, _ := m.rows.ReadLine(g.Line)
		return l.SKU != g.SKU || l.UnitPrice != g.UnitPrice
	}
	return m.selectsByPrice(p.Kind) && !p.Cumulative && m.rows.CountLines() > 1 &&
		slices.ContainsFunc(p.Lines, hasOtherPrice) && m.hasRepeatedSKU()
}

// repeatsFullLines reports whether the identified lines of a shipment have been reported under its number, and have no
// room for it. Its units would otherwise go to other lines of their SKUs.
func (m *matcher) repeatsFullLines(given []event.Line, p *intake.Parked) bool {
	lacksRoom := func(g event.Line) bool {
		l, _ := m.rows.ReadLine(g.Line)
		return l.SKU == g.SKU && g.Quantity > l.RoomFor(p.Kind)
	}
	if p.Kind != intake.KindShipped || p.IsFurtherRow || p.Cumulative || !slices.ContainsFunc(given, lacksRoom) {
		return false
	}
	meant := *p
	meant.Lines = given
	content := intake.HashDocument(&meant)
	return content != intake.HashDocument(p) && m.documentLog.HasReport(m.c, p.Kind, p.Document, content)
}

// selectsByPrice reports whether a stated price has no other meaning in a kind of event. The price of a return or
// cancellation may also be a partial refund, so it follows the stricter rule of [trade.Choices].
func (m *matcher) selectsByPrice(kind string) bool {
	return m.level >= feature.LineIdentity && (kind == intake.KindShipped || kind == intake.KindVoided)
}

// statesRefundPrices reports whether the prices of a return or cancellation may tell lines of one SKU apart.
func (m *matcher) statesRefundPrices(p *intake.Parked) bool {
	inCurrency := p.Currency == "" || p.Currency == m.rows.Head.Currency
	isRefund := p.Kind == intake.KindCancelled || p.Kind == intake.KindReturned && inCurrency
	return isRefund && m.level >= feature.LineIdentity && m.rows.CountLines() > 1 &&
		slices.ContainsFunc(p.Lines, func(g event.Line) bool { return g.UnitPrice != 0 }) && m.hasRepeatedSKU()
}

// listChoices returns the order's goods, with their room for a kind of event.
func (m *matcher) listChoices(kind string) *trade.Choices {
	return m.listChoicesWith(func(l *orderrow.Line) int64 { return l.RoomFor(kind) })
}

func (m *matcher) listChoicesWith(room func(*orderrow.Line) int64) *trade.Choices {
	choices, spread := trade.NewChoices(m.rows.Head.Currency), money.Load(m.level, &m.rows)
	for _, l := range m.rows.ListLines(nil) {
		if l.UnitPrice < 0 || l.Quantity == 0 && l.Shipped == 0 { // a discount, or removed
			continue
		}
		sold := event.Line{Line: l.Line, SKU: l.SKU, Quantity: l.CountSold(), UnitPrice: l.UnitPrice, Decimals: l.Decimals}
		var discount state.Decimal
		if spread != nil {
			discount = spread.DiscountOf(l.Line, sold.Quantity)
		}
		choices.Add(sold, l.Bundle, discount, room(l))
	}
	return choices
}

// repeatsReturn reports whether the lines that a return's prices select have been reported under its number. If that
// report has used up their room, the units would otherwise go to other lines of their SKUs.
func (m *matcher) repeatsReturn(given []event.Line, p *intake.Parked) bool {
	if p.Kind != intake.KindReturned || p.IsFurtherRow {
		return false
	}
	meant := *p
	meant.Lines, _ = m.listChoicesWith(func(l *orderrow.Line) int64 { return l.Shipped }).SelectByPrice(given)
	content := intake.HashDocument(&meant)
	return !slices.Equal(meant.Lines, given) && content != intake.HashDocument(p) &&
		m.documentLog.HasReport(m.c, p.Kind, p.Document, content)
}

// hasRepeatedSKU reports whether two lines have one SKU. After an edit, the sender's number for one of those lines may
// be the stored number of the other, so the numbers cannot show that a report is a repeat.
func (m *matcher) hasRepeatedSKU() bool {
	seen := map[string]bool{}
	for _, l := range m.rows.ListLines(nil) {
		if seen[l.SKU] {
			return true
		}
		seen[l.SKU] = true
	}
	return false
}

// readSigns returns a copy of an event's lines in which only discounts are negative, and whether they must be found by SKU.
func (m *matcher) readSigns(p *intake.Parked) (given []event.Line, bySKU bool) {
	given, m.pieces = slices.Clone(p.Lines), nil
	if p.Kind == intake.KindCancelled && trade.HasMinusSign(m.level, p.Lines) {
		given, bySKU = trade.ReadRefund(p.Lines, orderrow.ListSold(&m.rows), false), true
	}
	if p.Kind == intake.KindReturned && trade.HasMinusSign(m.level, p.Lines) {
		given, _ = trade.SplitDeductions(p.Lines, orderrow.ListSold(&m.rows))
		bySKU = true
	}
	return given, bySKU
}

// checkReturnedNumbers corrects the numbers that a return may have by chance, and reports whether it has cleared any.
// The lines must have the numbers under which the order stores them.
func (m *matcher) checkReturnedNumbers(given []event.Line) (_ []event.Line, hasDropped bool) {
	if m.level < feature.SpreadDiscounts {
		return given, false
	}
	hasDropped = money.DropChanceNumbers(m.level, &m.rows, given)
	return money.NumberBundles(&m.rows, given), hasDropped
}

// spreadDocument is [matcher.spreadLines] for an event's own lines. Shop and warehouse may both report one parcel,
// and number its lines differently, so a shipment or return is also remembered by the lines that it was found to mean.
func (m *matcher) spreadDocument(given []event.Line, p *intake.Parked) ([]event.Line, error) {
	meant, err := *p, error(nil)
	meant.Lines, err = m.spreadLines(given, p.Kind)
	if err != nil || len(given) == 0 || p.Kind != intake.KindShipped && p.Kind != intake.KindReturned {
		return meant.Lines, err
	}
	content := intake.HashDocument(&meant)
	if content == intake.HashDocument(p) || p.IsFurtherRow {
		return meant.Lines, nil
	}
	if m.documentLog.HasReport(m.c, p.Kind, p.Document, content) {
		return nil, operators.ErrDuplicate
	}
	m.documentLog.Rows.Set(m.c, intake.DocumentRow(p.Kind, intake.TrimDocument(p.Document))+"#"+operators.RowNumber(content), intake.Document{Time: p.Time, Content: content})
	return meant.Lines, nil
}

// spreadLines finds an event's lines by their SKU, since parcels and returns number their own. Units go
// first to the line of the same number, then to the SKU's other lines, as far as these have room. What is
// left stays with the first choice. The result is by number.
func (m *matcher) spreadLines(given []event.Line, kind string) (spread []event.Line, err error) {
	lines, bySKU := m.rows.ListLines(nil), map[string][]int{}
	found := make([]event.Line, len(lines))
	for i, l := range lines {
		bySKU[l.SKU] = append(bySKU[l.SKU], i)
	}
	isLikeReceipt := kind == intake.KindReturned && m.level >= feature.SpreadDiscounts
	keepsBundles := kind == intake.KindCancelled && m.level >= feature.LineIdentity
	if isLikeReceipt || keepsBundles {
		bySKU = money.IndexReturnable(lines)
	}
	blender := money.Blender{Level: m.level, Rows: &m.rows}
	m.pieces = nil
	move := func(g *event.Line, to int, units int64) {
		units = orderrow.TakeUnits(&g.Quantity, units)
		if units > 0 {
			price := g.UnitPrice
			if isLikeReceipt && m.level >= feature.MinorUnits {
				piece := event.Line{Line: lines[to].Line, SKU: g.SKU, Quantity: units, UnitPrice: price}
				m.pieces = append(m.pieces, piece)
			}
			if isLikeReceipt {
				price = blender.BlendPrice(found[to], units, price)
			}
			found[to] = event.Line{Line: lines[to].Line, SKU: g.SKU, Quantity: found[to].Quantity + units, UnitPrice: price, Decimals: g.Decimals}
		}
	}
	fill := func(g *event.Line, to int) { move(g, to, max(0, lines[to].RoomFor(kind)-found[to].Quantity)) }
	first := make([]int, len(given))
	for i := range given {
		g := &given[i]
		if len(bySKU[g.SKU]) == 0 {
			return nil, operators.Rejectf(trade.CodeLineUnknown, "line %d: the order has no SKU %q", g.Line, g.SKU)
		}
		at, numbered := slices.BinarySearchFunc(lines, g.Line, func(l *orderrow.Line, number int64) int { return cmp.Compare(l.Line, number) })
		// Where a discount has the SKU of its goods, the sign of a price says more than a number.
		isPriced := g.UnitPrice != 0 && m.level >= feature.SignedRefunds
		hasSameSign := func(k int) bool { return (lines[k].UnitPrice < 0) == (isPriced && g.UnitPrice < 0) }
		if numbered && lines[at].SKU == g.SKU && (!isPriced || hasSameSign(at)) {
			fill(g, at)
		} else {
			at = bySKU[g.SKU][max(0, slices.IndexFunc(bySKU[g.SKU], hasSameSign))]
		}
		first[i] = at
	}
	for i := range given {
		g := &given[i]
		for _, to := range bySKU[g.SKU] {
			if g.UnitPrice > 0 && lines[to].UnitPrice == g.UnitPrice && m.selectsByPrice(kind) {
				fill(g, to)
			}
		}
		for _, to := range bySKU[g.SKU] {
			// A discount may name the SKU that it is for. Only its sign tells it from a fee.
			hasOtherSign := isLikeReceipt && (lines[to].UnitPrice < 0) != (lines[first[i]].UnitPrice < 0)
			leavesBundle := keepsBundles && lines[first[i]].Bundle != nil && lines[to].Bundle == nil
			if lines[to].WithoutStock == lines[first[i]].WithoutStock && !hasOtherSign && !leavesBundle {
				fill(g, to)
			}
		}
		move(g, first[i], g.Quantity)
	}
	spread = slices.DeleteFunc(found, func(l event.Line) bool { return l.Quantity == 0 })
	return spread, checkMatchedUnits(m.limits(), spread)
}
