package order

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

// editBatch collects what an edit changes for SKUs, totals and the customer.
type editBatch struct {
	*releaseBatch
	removals        operators.Table[Removal]
	edit            *intake.Parked
	released        total
	ordered, failed event.TotalsAdded // signed
	added, removed  []event.Line
	unqueued        []int64 // the lines that have lost backordered units
}

// editLine sets a line's quantity and price. Units that need an attempt are left unaccounted.
func (b *editBatch) editLine(e *lineEdit) error {
	l, before := &e.line, e.line
	l.NoteFailed()
	if e.want.SKU != "" && e.want.Decimals != l.Decimals {
		return operators.Rejectf(event.CodeDecimals,
			"line %d: the quantity has decimals set to %d, but the order's line has %d; use the order's value",
			e.want.Line.Line, e.want.Decimals, l.Decimals)
	}
	// Cancelled units go first: a shop may report one removal both ways.
	fewer := max(0, l.Quantity-e.want.Quantity)
	if e.isRegrouped {
		fewer = max(0, l.Quantity-l.Cancelled-(e.want.Quantity-e.regrouped))
		l.Cancelled = e.regrouped
	} else {
		fewer -= orderrow.TakeUnits(&l.Cancelled, fewer)
	}
	l.Substituted = min(l.Substituted, l.Cancelled)
	l.Cancelled += e.inherited
	e.removed = fewer
	if b.level < feature.LineIdentity {
		b.recordRemoval(l.SKU, fewer)
	}
	for _, bucket := range []*int64{&l.Failed, &l.Expired, &l.Unshipped} {
		fewer -= orderrow.TakeUnits(bucket, fewer)
	}
	fewer -= b.cancelBackorder(l, fewer)
	if l.Backordered < before.Backordered {
		b.unqueued = append(b.unqueued, l.Line)
	}
	b.released.addLine(b.takeParts(l, fewer, true, anyPart), l.UnitPrice, l.Decimals)
	l.AddFormer(b.c, b.taken, false)
	// The next attempt counts the failed units anew.
	addDifference(&b.failed, &orderrow.Line{Quantity: l.Failed, UnitPrice: l.UnitPrice}, &orderrow.Line{Decimals: l.Decimals})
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

func (b *editBatch) recordRemoval(name string, units int64) {
	if units > 0 {
		row := orderrow.DemandRow(name, b.edit.Edit.Number)
		r, _ := b.removals.Get(b.c, row)
		b.removals.Set(b.c, row, Removal{Time: b.edit.Time, Units: r.Units + units})
	}
}
