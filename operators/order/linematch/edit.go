package linematch

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// Edit is a line as it is, and what the new version wants of it.
type Edit struct {
	Line orderrow.Line      // without a number if it is new
	Want event.ResolvedLine // zero if the line is removed
}

// PairLines pairs lines by number and SKU, then by SKU alone: many shops renumber the lines after
// a removed one.
func PairLines(lines []orderrow.Line, wanted []event.ResolvedLine) []Edit {
	unpaired := make(map[int64]event.ResolvedLine, len(wanted))
	for _, w := range wanted {
		unpaired[w.Line.Line] = w
	}
	edits, bySKU := make([]Edit, len(lines)), map[string][]int{}
	for i, l := range lines {
		edits[i].Line = l
		switch w := unpaired[l.Line]; {
		case l.Quantity == 0: // last choice: it holds nothing
		case w.SKU == l.SKU:
			edits[i].Want = w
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
			edits[free[0]].Want, bySKU[w.SKU] = w, free[1:]
			continue
		}
		edits = append(edits, Edit{Line: orderrow.Line{SKU: w.SKU, Decimals: w.Decimals}, Want: w})
	}
	return edits
}

// KeepShipped raises wanted quantities to what has shipped. The excess counts towards other lines
// of the SKU, so that merging or splitting lines sends nothing twice. With notesExcess, the lines note what is left of it.
func KeepShipped(edits []Edit, notesExcess bool) {
	excess, raised := map[string]int64{}, make([]int64, len(edits))
	for i := range edits {
		e := &edits[i]
		raised[i] = max(0, e.Line.Shipped-e.Want.Quantity)
		excess[e.Line.SKU] += raised[i]
		e.Want.Quantity = max(e.Want.Quantity, e.Line.Shipped)
	}
	for i := range edits {
		e := &edits[i]
		excess[e.Line.SKU] -= orderrow.TakeUnits(&e.Want.Quantity, min(excess[e.Line.SKU], e.Want.Quantity-e.Line.Shipped))
	}
	for i := 0; notesExcess && i < len(edits); i++ {
		l := &edits[i].Line
		l.Excess = min(raised[i], excess[l.SKU])
		excess[l.SKU] -= l.Excess
	}
}

// NumberLines gives each new line the sender's number, displacing a removed line, or else the
// lowest free one. Other lines keep theirs: holds and published decisions name them.
func NumberLines(edits []Edit) {
	owners := map[int64]*orderrow.Line{}
	for i := range edits { // new lines come last
		l := &edits[i].Line
		number := cmp.Or(l.Line, edits[i].Want.Line.Line)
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
		for l := &edits[i].Line; l.Line == 0; free++ {
			if owners[free] == nil {
				l.Line = free
			}
		}
	}
}

// KeepRecipes replaces the parts of a new version's bundles by those that the order has for them: a change of the
// product is no change of the order.
func (m *Matcher) KeepRecipes(level uint8, wanted []event.ResolvedLine, sent []event.Line) []event.ResolvedLine {
	var last int64
	for _, w := range wanted {
		last = max(last, w.Line.Line)
	}
	parts := orderrow.ListParts(m.Rows)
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
			whole = orderrow.PriceRecipe(level, recipe)
		}
		for i, l := range recipe {
			part := event.Line{Line: g.Line, SKU: l.SKU, Quantity: g.Quantity * l.Bundle.Each, UnitPrice: l.ShareOf(level, whole, g.UnitPrice)}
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
