package order

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// lineMatcher finds the lines of the order that an event means, however its sender numbers and bundles them.
type lineMatcher struct {
	*call
	rows        *orderrow.Rows
	documentLog *documentLog

	documents operators.Table[Document]
}

// matchLines returns the order lines that an event names, or all, in row order, with the event's
// version of each. There, quantity 0 means all that is left, and the price defaults to the
// order's, except in a return.
func (lm *lineMatcher) matchLines(p *Parked) (lines []Line, given []event.Line, err error) {
	if len(p.Lines) == 0 {
		n := lm.rows.CountLines()
		lines, given = make([]Line, 0, n), make([]event.Line, 0, n)
		for _, l := range lm.rows.ListLines(make([]*Line, 0, n)) {
			lines = append(lines, *l)
			given = append(given, event.Line{Line: l.Line, SKU: l.SKU, UnitPrice: l.UnitPrice})
		}
		return lines, given, nil
	}
	if err := event.CheckLines(p.Lines, event.MinNamedPrice(lm.c.Level())); err != nil {
		return nil, nil, err
	}
	lines = make([]Line, 0, len(p.Lines))
	given, bySKU := lm.readSigns(p)
	bySKU = bySKU || lm.head.ReadExtras().Bundles
	if bySKU {
		given, err = lm.spreadDocument(orderrow.ExpandBundles(lm.level, lm.rows, given, p.Kind), p)
	} else if lm.rows.IsEdited() {
		lm.resolveLines(given)
	}
	if err != nil {
		return nil, nil, err
	}
	// An import numbers lines by their rows, and may split one. So the sender's numbers need not fit.
	needsNumbers := (p.Kind == kindCancelled || p.Kind == kindRejected) && (lm.head.ReadExtras().Imported == "" || lm.level < feature.ImportDetails || lm.rows.IsEdited())
	spread := bySKU || lm.level < feature.ShipmentsAsSent || needsNumbers
	slices.SortFunc(given, func(a, b event.Line) int { return cmp.Compare(a.Line, b.Line) })
	for i := 0; i < len(given); i++ {
		l, known := lm.rows.ReadLine(given[i].Line)
		known = known && l.SKU == given[i].SKU
		if !spread && (!known || given[i].Quantity > l.RoomFor(p.Kind)) {
			given, err = lm.spreadDocument(given, p)
			if err != nil {
				return nil, nil, err
			}
			spread, lines, i = true, lines[:0], -1
			continue
		}
		if !known {
			return nil, nil, operators.Rejectf(CodeLineUnknown, "line %d with SKU %q", given[i].Line, given[i].SKU)
		}
		if given[i].Decimals != l.Decimals {
			return nil, nil, operators.Rejectf(event.CodeDecimals, "line %d: %d decimals, ordered with %d", l.Line, given[i].Decimals, l.Decimals)
		}
		if given[i].UnitPrice == 0 && p.Kind != kindReturned {
			given[i].UnitPrice = l.UnitPrice
		}
		lines = append(lines, l)
	}
	return lines, given, nil
}

// readSigns returns a copy of an event's lines in which only discounts are negative, and whether they must be found by SKU.
func (lm *lineMatcher) readSigns(p *Parked) (given []event.Line, bySKU bool) {
	given = slices.Clone(p.Lines)
	if p.Kind == kindCancelled && trade.HasMinusSign(lm.level, p.Lines) {
		given, bySKU = trade.ReadRefund(p.Lines, orderrow.ListSold(lm.rows), false), true
	}
	if p.Kind == kindReturned && trade.HasMinusSign(lm.level, p.Lines) {
		given, _ = trade.SplitDeductions(p.Lines, orderrow.ListSold(lm.rows))
		bySKU = true
	}
	if p.Kind == kindReturned {
		hasDropped := money.DropChanceNumbers(lm.level, lm.rows, given)
		bySKU = bySKU || hasDropped
		given = money.NumberBundles(lm.level, lm.rows, given)
	}
	return given, bySKU
}

// spreadDocument is [lineMatcher.spreadLines] for an event's own lines. Shop and warehouse may both report one parcel,
// and number its lines differently, so a shipment or return is also remembered by the lines that it was found to mean.
func (lm *lineMatcher) spreadDocument(given []event.Line, p *Parked) ([]event.Line, error) {
	meant, err := *p, error(nil)
	meant.Lines, err = lm.spreadLines(given, p.Kind)
	if err != nil || len(given) == 0 || p.Kind != kindShipped && p.Kind != kindReturned {
		return meant.Lines, err
	}
	content := intake.HashDocument(&meant)
	if content == intake.HashDocument(p) {
		return meant.Lines, nil
	}
	if lm.documentLog.HasReport(lm.c, p.Kind, p.Document, content) {
		return nil, operators.ErrDuplicate
	}
	lm.documents.Set(lm.c, intake.DocumentRow(p.Kind, intake.TrimDocument(p.Document))+"#"+operators.RowNumber(content), Document{Time: p.Time, Content: content})
	return meant.Lines, nil
}

// spreadLines finds an event's lines by their SKU, since parcels and returns number their own. Units go
// first to the line of the same number, then to the SKU's other lines, as far as these have room. What is
// left stays with the first choice. The result is by number.
func (lm *lineMatcher) spreadLines(given []event.Line, kind string) (spread []event.Line, err error) {
	lines, bySKU := lm.rows.ListLines(nil), map[string][]int{}
	found := make([]event.Line, len(lines))
	for i, l := range lines {
		bySKU[l.SKU] = append(bySKU[l.SKU], i)
	}
	isLikeReceipt := kind == kindReturned && lm.level >= feature.SpreadDiscounts
	if isLikeReceipt {
		bySKU = money.IndexReturnable(lines)
	}
	blender := money.Blender{Level: lm.level, Rows: lm.rows}
	move := func(g *event.Line, to int, units int64) {
		units = orderrow.TakeUnits(&g.Quantity, units)
		if units > 0 {
			price := g.UnitPrice
			if kind == kindReturned {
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
			return nil, operators.Rejectf(CodeLineUnknown, "line %d: the order has no SKU %q", g.Line, g.SKU)
		}
		at, numbered := slices.BinarySearchFunc(lines, g.Line, func(l *Line, number int64) int { return cmp.Compare(l.Line, number) })
		// Where a discount has the SKU of its goods, the sign of a price says more than a number.
		isPriced := g.UnitPrice != 0 && lm.level >= feature.SignedRefunds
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
			// A discount may name the SKU that it is for. Only its sign tells it from a fee.
			hasOtherSign := isLikeReceipt && (lines[to].UnitPrice < 0) != (lines[first[i]].UnitPrice < 0)
			if lines[to].WithoutStock == lines[first[i]].WithoutStock && !hasOtherSign {
				fill(g, to)
			}
		}
		move(g, first[i], g.Quantity)
	}
	spread = slices.DeleteFunc(found, func(l event.Line) bool { return l.Quantity == 0 })
	return spread, trade.CheckMatchedUnits(lm.level, spread)
}

// keepRecipes replaces the parts of a new version's bundles by those that the order has for them: a change of the
// product is no change of the order.
func (lm *lineMatcher) keepRecipes(wanted []event.ResolvedLine, sent []event.Line) []event.ResolvedLine {
	var last int64
	for _, w := range wanted {
		last = max(last, w.Line.Line)
	}
	parts := orderrow.ListParts(lm.rows)
	for _, g := range sent {
		recipe := orderrow.FindRecipe(parts, g)
		if len(recipe) == 0 || recipe[0].Bundle.UnitPrice == 0 && g.UnitPrice != 0 { // free parts say nothing of how to share a price
			continue
		}
		wanted = slices.DeleteFunc(wanted, func(w event.ResolvedLine) bool {
			return w.Line.Line == g.Line || w.Bundle != nil && w.Bundle.Line == g.Line
		})
		var whole state.Decimal
		if g.UnitPrice != recipe[0].Bundle.UnitPrice { // or else rounding could change the prices of its parts
			whole = orderrow.PriceRecipe(lm.level, recipe)
		}
		for i, l := range recipe {
			part := event.Line{Line: g.Line, SKU: l.SKU, Quantity: g.Quantity * l.Bundle.Each, UnitPrice: l.ShareOf(lm.level, whole, g.UnitPrice)}
			if i > 0 {
				last++
				part.Line = last
			}
			wanted = append(wanted, event.ResolvedLine{Line: part, WithoutStock: l.WithoutStock,
				Bundle: &event.Bundle{Line: g.Line, SKU: g.SKU, UnitPrice: g.UnitPrice, Each: l.Bundle.Each}})
		}
	}
	return wanted
}

// ListOrdered returns an order's lines as its sender knows them: with bundles instead of their parts, and
// without what was shipped beyond them.
func ListOrdered(lines []Line) (ordered []event.Line) {
	bundles := map[int64]bool{}
	for i := range lines {
		switch l, b := &lines[i], lines[i].Bundle; {
		case l.Quantity == l.Excess:
		case b == nil:
			ordered = append(ordered, event.Line{Line: l.Line, SKU: l.SKU, Quantity: l.Quantity - l.Excess, UnitPrice: l.UnitPrice, Decimals: l.Decimals})
		case !bundles[b.Line]:
			bundles[b.Line] = true
			ordered = append(ordered, event.Line{Line: b.Line, SKU: b.SKU, Quantity: (l.Quantity - l.Excess) / b.Each, UnitPrice: b.UnitPrice})
		}
	}
	return ordered
}

// resolveLines corrects the line numbers of an event about an edited order, whose sender may
// count differently by now. A number with another SKU, or of a removed line, means the SKU's
// first line that the event does not name.
func (lm *lineMatcher) resolveLines(given []event.Line) {
	for _, e := range pairLines(lm.rows.CopyLines(), trade.ListResolved(nil, given)) {
		if e.want.SKU != "" {
			given[0] = e.want.Line
			given[0].Line = e.line.Line // 0, which no line has, if there is none
			given = given[1:]
		}
	}
}
