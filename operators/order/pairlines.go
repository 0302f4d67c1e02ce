package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// lineEdit is a line as it is, and what the new version wants of it.
type lineEdit struct {
	line orderrow.Line      // without a number if it is new
	want event.ResolvedLine // zero if the line is removed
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

// keepShipped raises wanted quantities to what has shipped. The excess counts towards other lines
// of the SKU, so that merging or splitting lines sends nothing twice. The lines note what is left of it.
func keepShipped(edits []lineEdit) {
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

// numberLines gives each new line the sender's number, displacing a removed line, or else the
// lowest free one. Other lines keep theirs: holds and published decisions name them.
func numberLines(edits []lineEdit) {
	owners := map[int64]*orderrow.Line{}
	for i := range edits { // new lines come last
		l := &edits[i].line
		number := cmp.Or(l.Line, edits[i].want.Line.Line)
		if owner := owners[number]; owner != nil {
			if owner.Quantity > 0 {
				continue
			}
			owner.Line = 0
		}
		l.Line, owners[number] = number, l
	}
	free := int64(1)
	for i := range edits {
		for l := &edits[i].line; l.Line == 0; free++ {
			if owners[free] == nil {
				l.Line = free
			}
		}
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
		hasShipped := slices.ContainsFunc(recipe, func(l *orderrow.Line) bool { return l.Shipped > 0 })
		recipe = orderrow.RepriceRecipe(&m.rows, recipe, g.UnitPrice, !hasShipped)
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
