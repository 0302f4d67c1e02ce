package order

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// Below feature.LineIdentity, the lines of an edited order are identified only by number and SKU.

// listLegacyEdits is the predecessor of [editor.pairVersion]. Goods and lines without stock are never a pair.
func (ed *editor) listLegacyEdits(lines []orderrow.Line, sent []event.Line) ([]lineEdit, error) {
	wanted := trade.ListResolved(nil, sent)
	if ed.level >= feature.Bundles {
		resolved, err := event.ResolveLines(ed.c, ed.Products, sent, ed.head.Currency)
		if err != nil {
			return nil, err
		}
		if resolved != nil {
			wanted = resolved
		}
		if ed.head.ReadExtras().Bundles {
			wanted = ed.matcher.keepRecipes(wanted, sent)
		}
	}
	for _, w := range wanted { // the order's own recipes may have more of a part than the product's
		if err := checkMatchedUnits(ed.limits(), []event.Line{w.Line}); err != nil {
			return nil, err
		}
	}
	var edits []lineEdit
	for _, withoutStock := range []bool{false, true} {
		edits = append(edits, pairLines(
			slices.DeleteFunc(slices.Clone(lines), func(l orderrow.Line) bool { return l.WithoutStock != withoutStock }),
			slices.DeleteFunc(slices.Clone(wanted), func(w event.ResolvedLine) bool { return w.WithoutStock != withoutStock }))...)
	}
	slices.SortStableFunc(edits, func(a, b lineEdit) int { return cmp.Compare(uint64(a.line.Line-1), uint64(b.line.Line-1)) }) // new ones last
	for i := range edits {
		e := &edits[i]
		if was := e.line.Bundle; was != nil && e.want.Bundle != nil && e.line.Shipped > 0 && ed.level >= feature.WideSums {
			e.want.Bundle = new(*e.want.Bundle)
			e.want.Bundle.UnitPrice = was.UnitPrice // the part keeps its own price, and with that its share
		}
		if e.want.SKU != "" {
			ed.head.MarkLine(&e.line, &e.want)
		}
	}
	keepLegacyShipped(edits)
	return edits, nil
}

// pairLines pairs lines by number and SKU, then by SKU alone: many shops renumber the lines after
// a removed one.
func pairLines(lines []orderrow.Line, wanted []event.ResolvedLine) []lineEdit {
	unpaired := make(map[int64]event.ResolvedLine, len(wanted))
	for _, w := range wanted {
		unpaired[w.Line.Line] = w
	}
	edits, bySKU := make([]lineEdit, len(lines)), map[string][]int{}
	for i, l := range lines {
		edits[i].line = l
		switch w := unpaired[l.Line]; {
		case l.Quantity == 0: // last choice: it holds nothing
		case w.SKU == l.SKU:
			edits[i].want = w
			delete(unpaired, l.Line)
		default:
			bySKU[l.SKU] = append(bySKU[l.SKU], i)
		}
	}
	for i, l := range lines {
		if l.Quantity == 0 {
			bySKU[l.SKU] = append(bySKU[l.SKU], i)
		}
	}
	for _, w := range wanted {
		if _, open := unpaired[w.Line.Line]; !open {
			continue
		}
		if free := bySKU[w.SKU]; len(free) > 0 {
			edits[free[0]].want, bySKU[w.SKU] = w, free[1:]
			continue
		}
		edits = append(edits, lineEdit{line: orderrow.Line{SKU: w.SKU, Decimals: w.Decimals}, want: w})
	}
	return edits
}

// keepLegacyShipped raises wanted quantities to what has shipped. The excess counts towards other lines
// of the SKU, so that merging or splitting lines sends nothing twice. The lines note what is left of it.
func keepLegacyShipped(edits []lineEdit) {
	excess, raised := map[string]int64{}, make([]int64, len(edits))
	for i := range edits {
		e := &edits[i]
		raised[i] = max(0, e.line.Shipped-e.want.Quantity)
		excess[e.line.SKU] += raised[i]
		e.want.Quantity = max(e.want.Quantity, e.line.Shipped)
	}
	for i := range edits {
		e := &edits[i]
		excess[e.line.SKU] -= orderrow.TakeUnits(&e.want.Quantity, min(excess[e.line.SKU], e.want.Quantity-e.line.Shipped))
	}
	for i := range edits {
		l := &edits[i].line
		l.Excess = min(raised[i], excess[l.SKU])
		excess[l.SKU] -= l.Excess
	}
}

// keepRecipes replaces the parts of a new version's bundles by those that the order has for them: a change of the
// product is no change of the order.
func (m *matcher) keepRecipes(wanted []event.ResolvedLine, sent []event.Line) []event.ResolvedLine {
	var last int64
	for _, w := range wanted {
		last = max(last, w.Line.Line)
	}
	parts := orderrow.ListParts(&m.rows)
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
			whole = orderrow.PriceRecipe(m.level, recipe)
		}
		for i, l := range recipe {
			part := event.Line{Line: g.Line, SKU: l.SKU, Quantity: g.Quantity * l.Bundle.Each, UnitPrice: l.ShareOf(m.level, whole, g.UnitPrice)}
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

// resolveLines corrects the line numbers of an event about an edited order, whose sender may
// count differently by now. A number with another SKU, or of a removed line, means the SKU's
// first line that the event does not name.
func (m *matcher) resolveLines(given []event.Line) {
	for _, e := range pairLines(m.rows.CopyLines(), trade.ListResolved(nil, given)) {
		if e.want.SKU != "" {
			given[0] = e.want.Line
			given[0].Line = e.line.Line // 0, which no line has, if there is none
			given = given[1:]
		}
	}
}
