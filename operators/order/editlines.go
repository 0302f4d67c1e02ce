package order

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
)

// lineEdit is a line as it is, and what the new version wants of it.
type lineEdit struct {
	line Line               // without a number if it is new
	want event.ResolvedLine // zero if the line is removed
}

// pairLines pairs lines by number and SKU, then by SKU alone: many shops renumber the lines after
// a removed one.
func pairLines(lines []Line, wanted []event.ResolvedLine) []lineEdit {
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
		edits = append(edits, lineEdit{line: Line{SKU: w.SKU, Decimals: w.Decimals}, want: w})
	}
	return edits
}

// keepShipped raises wanted quantities to what has shipped. The excess counts towards other lines
// of the SKU, so that merging or splitting lines sends nothing twice. With notesExcess, the lines note what is left of it.
func keepShipped(edits []lineEdit, notesExcess bool) {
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
	for i := 0; notesExcess && i < len(edits); i++ {
		l := &edits[i].line
		l.Excess = min(raised[i], excess[l.SKU])
		excess[l.SKU] -= l.Excess
	}
}

// numberLines gives each new line the sender's number, displacing a removed line, or else the
// lowest free one. Other lines keep theirs: holds and published decisions name them.
func numberLines(edits []lineEdit) {
	owners := map[int64]*Line{}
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

// editBatch collects what an edit changes for SKUs, totals and the customer.
type editBatch struct {
	*releaseBatch
	removals        operators.Table[Removal]
	edit            *Parked
	released        total
	ordered, failed event.TotalsAdded // signed
	added, removed  []event.Line
}

// editLine sets a line's quantity and price. Units that need an attempt are left unaccounted.
func (b *editBatch) editLine(e *lineEdit) error {
	l, before := &e.line, e.line
	l.NoteFailed(b.level)
	if e.want.SKU != "" && e.want.Decimals != l.Decimals {
		return operators.Rejectf(event.CodeDecimals, "line %d: %d decimals, ordered with %d", e.want.Line.Line, e.want.Decimals, l.Decimals)
	}
	// Cancelled units go first: a shop may report one removal both ways.
	fewer := max(0, l.Quantity-e.want.Quantity)
	fewer -= orderrow.TakeUnits(&l.Cancelled, fewer)
	l.Substituted = min(l.Substituted, l.Cancelled)
	b.recordRemoval(l.SKU, fewer)
	for _, bucket := range []*int64{&l.Failed, &l.Expired, &l.Unshipped} {
		fewer -= orderrow.TakeUnits(bucket, fewer)
	}
	fewer -= b.cancelBackorder(l, fewer)
	b.released.addLine(b.takeParts(l, fewer, true, anyPart), l.UnitPrice, l.Decimals)
	l.AddFormer(b.c, b.taken, false)
	// The next attempt counts the failed units anew.
	addDifference(&b.failed, &Line{Quantity: l.Failed, UnitPrice: l.UnitPrice}, &Line{Decimals: l.Decimals})
	l.Quantity, l.Failed = e.want.Quantity, 0
	if e.want.SKU != "" && l.Shipped == 0 {
		l.UnitPrice = e.want.UnitPrice
	}
	addDifference(&b.ordered, &before, l)

	bought, buys := before.Quantity-before.Cancelled-before.Failed, l.Quantity-l.Cancelled
	if l.UnitPrice == before.UnitPrice {
		buys -= orderrow.TakeUnits(&bought, buys)
	}
	b.removed = before.AppendNotice(b.removed, bought, before.UnitPrice)
	if buys > 0 {
		b.added = append(b.added, event.Line{Line: e.want.Line.Line, SKU: l.SKU, Quantity: buys, UnitPrice: l.UnitPrice, Decimals: l.Decimals})
	}
	return nil
}

func (b *editBatch) recordRemoval(sku string, units int64) {
	if units > 0 {
		row := orderrow.DemandRow(sku, b.edit.Edit.Number)
		r, _ := b.removals.Get(b.c, row)
		b.removals.Set(b.c, row, Removal{Time: b.edit.Time, Units: r.Units + units})
	}
}
