package order

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// Removal is the uncancelled units of an SKU that one edit took off the order.
type Removal struct {
	Time  state.Time `v:"time"` // of the edit
	Units int64      `v:"units"`
}

// lineEdit is a line as it is, and what the new version wants of it.
type lineEdit struct {
	line Line               // without a number if it is new
	want event.ResolvedLine // zero if the line is removed
}

// applyEdit brings an order to a new version. Units that stay keep their reservations; added and
// failed ones get another attempt. A removed line stays with quantity 0, for a late shipment.
func (o *Order) applyEdit(p *Parked) error {
	v, _ := o.versions.Get(o.c, rowVersion)
	if p.Edit.Number < v.Applied { // overtaken while it was parked
		return nil
	}
	v.Applied = p.Edit.Number
	o.versions.Set(o.c, rowVersion, v)
	edits, err := o.listEdits(p)
	if err != nil {
		return err
	}
	var t terms.Terms
	o.head.readTerms(&t)
	p.Edit.readTerms(&t)
	moves, err := o.checkMove(&t)
	if err != nil {
		return err
	}
	keepShipped(edits, o.level >= feature.ShipmentsAsSent)
	b := editBatch{releaseBatch: o.newReleaseBatch(), edit: p, released: o.newTotal(trade.OutcomeReleased)}
	for i := range edits {
		if err := b.editLine(&edits[i]); err != nil {
			return err
		}
	}
	numberLines(edits)
	waits := false
	for i := range edits {
		l := &edits[i].line
		o.setLine(l)
		o.addDemand(l, l.Quantity-l.Accounted(), false)
		waits = waits || l.Backordered > 0
	}
	if waits && t.PromisedBy != o.head.PromisedBy {
		o.promiseTimer.Set(o.c, timerPromise, cmp.Or(t.PromisedBy, o.c.LogTime()+WaitLifetime))
	}
	o.head.Lines = int64(len(edits))
	o.head.storeTerms(&t)
	b.releaseParts(reasonCancelled)
	b.released.emit()
	o.correctTotal(trade.OutcomeOrdered, b.ordered)
	o.correctTotal(trade.OutcomeFailed, b.failed)
	if o.head.isReservation() {
		o.setExpiry(o.head.PromisedBy)
	}
	if moves {
		o.reconsiderParts(p)
	}
	switch takes := t.Reservation; {
	case takes != "" && (takes != o.head.extras().Reservation || p.Edit.Reopen) && o.countDemands() > 0:
		err = o.requestHandover(takes)
	case o.hasDemand():
		o.scheduleAttempt()
	}
	// Added units count on the day of the order, where refunds are booked too.
	return cmp.Or(err,
		o.notifyCustomer(&Parked{Time: p.Time, Document: p.Document}, "order.cancelled", b.removed),
		o.notifyCustomer(&Parked{Time: o.head.Placed, Document: p.Document + " adds"}, factPlaced, b.added),
	)
}

// listEdits pairs the order's lines with those of a new version. Goods and lines without stock are never a pair.
func (o *Order) listEdits(p *Parked) ([]lineEdit, error) {
	lines := o.copyLines()
	switch cancelled := isCancelled(o.listLines(nil)); {
	case o.head.isReservation():
		renewLines(lines)
	case cancelled && p.Edit.Reopen:
		o.reopenLines(lines, p)
	case cancelled:
		return nil, operators.Rejectf(CodeOrderCancelled, "nothing is left to edit")
	}
	wanted := keepLines(p.Lines)
	if o.level >= feature.Bundles {
		resolved, err := event.ResolveLines(o.c, o.Products, p.Lines)
		if err != nil {
			return nil, err
		}
		if resolved != nil {
			wanted = resolved
		}
		if o.head.extras().Bundles {
			wanted = o.keepRecipes(wanted, p.Lines)
		}
	}
	var edits []lineEdit
	for _, withoutStock := range []bool{false, true} {
		edits = append(edits, pairLines(
			slices.DeleteFunc(slices.Clone(lines), func(l Line) bool { return l.WithoutStock != withoutStock }),
			slices.DeleteFunc(slices.Clone(wanted), func(w event.ResolvedLine) bool { return w.WithoutStock != withoutStock }))...)
	}
	slices.SortStableFunc(edits, func(a, b lineEdit) int { return cmp.Compare(uint64(a.line.Line-1), uint64(b.line.Line-1)) }) // new ones last
	for i := range edits {
		e := &edits[i]
		if e.want.SKU != "" {
			o.markLine(&e.line, &e.want)
		}
	}
	return edits, nil
}

// keepLines returns lines as they are, unresolved.
func keepLines(lines []event.Line) []event.ResolvedLine {
	kept := make([]event.ResolvedLine, len(lines))
	for i, l := range lines {
		kept[i].Line = l
	}
	return kept
}

// checkMove reports whether new terms have what is reserved decided again. That is so if the store or
// service changes, or if the destination does and the policy says so.
func (o *Order) checkMove(t *terms.Terms) (moves bool, err error) {
	x := o.head.extras()
	if !t.HasDelivery(x.Pickup, x.Service) {
		if o.hasPicked() {
			return false, operators.Rejectf(CodeOrderPicked, "its pickup or delivery service can't be changed while goods are picked")
		}
		return true, nil
	}
	isNamedStore := x.Pickup != nil && x.Pickup.Location != ""
	return !t.HasDestination(o.head.Destination) && !isNamedStore && o.loadShared().policy.Allocation.Readdress, nil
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
		excess[e.line.SKU] -= takeUnits(&e.want.Quantity, min(excess[e.line.SKU], e.want.Quantity-e.line.Shipped))
	}
	for i := 0; notesExcess && i < len(edits); i++ {
		l := &edits[i].line
		l.Excess = min(raised[i], excess[l.SKU])
		excess[l.SKU] -= l.Excess
	}
}

// takeUnits takes up to units from a bucket and returns how many.
func takeUnits(bucket *int64, units int64) int64 {
	units = min(units, *bucket)
	*bucket -= units
	return units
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
	edit            *Parked
	released        total
	ordered, failed event.TotalsAdded // signed
	added, removed  []event.Line
}

// editLine sets a line's quantity and price. Units that need an attempt are left unaccounted.
func (b *editBatch) editLine(e *lineEdit) error {
	l, before := &e.line, e.line
	if e.want.SKU != "" && e.want.Decimals != l.Decimals {
		return operators.Rejectf(event.CodeDecimals, "line %d: %d decimals, ordered with %d", e.want.Line.Line, e.want.Decimals, l.Decimals)
	}
	// Cancelled units go first: a shop may report one removal both ways.
	fewer := max(0, l.Quantity-e.want.Quantity)
	fewer -= takeUnits(&l.Cancelled, fewer)
	l.Substituted = min(l.Substituted, l.Cancelled)
	b.recordRemoval(l.SKU, fewer)
	for _, bucket := range []*int64{&l.Failed, &l.Expired, &l.Unshipped} {
		fewer -= takeUnits(bucket, fewer)
	}
	fewer -= b.o.cancelBackorder(b.c, l, fewer)
	b.released.addLine(b.takeParts(l, fewer, true, anyPart), l.UnitPrice, l.Decimals)
	l.addFormer(b.taken, false)
	// The next attempt counts the failed units anew.
	addDifference(&b.failed, &Line{Quantity: l.Failed, UnitPrice: l.UnitPrice}, &Line{Decimals: l.Decimals})
	l.Quantity, l.Failed = e.want.Quantity, 0
	if e.want.SKU != "" && l.Shipped == 0 {
		l.UnitPrice = e.want.UnitPrice
	}
	addDifference(&b.ordered, &before, l)

	bought, buys := before.Quantity-before.Cancelled-before.Failed, l.Quantity-l.Cancelled
	if l.UnitPrice == before.UnitPrice {
		buys -= takeUnits(&bought, buys)
	}
	b.removed = before.appendNotice(b.removed, bought, before.UnitPrice)
	if buys > 0 {
		b.added = append(b.added, event.Line{Line: e.want.Line.Line, SKU: l.SKU, Quantity: buys, UnitPrice: l.UnitPrice, Decimals: l.Decimals})
	}
	return nil
}

func (b *editBatch) recordRemoval(sku string, units int64) {
	if units > 0 {
		row := demandRow(sku, b.edit.Edit.Number)
		r, _ := b.o.removals.Get(b.c, row)
		b.o.removals.Set(b.c, row, Removal{Time: b.edit.Time, Units: r.Units + units})
	}
}

// takeRemoved returns how many units of a cancellation were removed by edits that overtook it.
// Each removed unit counts for one cancellation.
func (o *Allocation) takeRemoved(c operators.Context, sku string, units int64, cancelled state.Time) (got int64) {
	var rows []string
	o.removals.Scan(c, demandPrefix(sku), func(row string, r *Removal) bool {
		if r.Time >= cancelled {
			rows = append(rows, row)
		}
		return true
	})
	for _, row := range rows {
		r, _ := o.removals.Get(c, row)
		got += takeUnits(&r.Units, units-got)
		o.removals.Set(c, row, r)
	}
	return got
}

// addDifference adds the change in a line's uncancelled units to a total.
func addDifference(sum *event.TotalsAdded, before, after *Line) {
	was, is := before.Quantity-before.Cancelled, after.Quantity-after.Cancelled
	sum.Lines += min(1, after.Quantity) - min(1, before.Quantity)
	if min(before.UnitPrice, after.UnitPrice) >= 0 { // a discount is no unit
		sum.Units += event.WholeUnits(is, after.Decimals) - event.WholeUnits(was, after.Decimals)
	}
	sum.Amount += event.Amount(after.UnitPrice, is, after.Decimals) - event.Amount(before.UnitPrice, was, after.Decimals)
}

// correctTotal adds a signed difference to a total.
func (o *Order) correctTotal(outcome string, sum event.TotalsAdded) {
	if sum != (event.TotalsAdded{}) && o.head.Currency != "" {
		sum.Currency, sum.Outcome = o.head.Currency, outcome
		o.TotalsAdded.Emit(o.c, sum.Currency, &sum)
	}
}

// restoreUnits adds units to a line that have left although the order does not ask for them, or no longer.
func (o *Order) restoreUnits(l *Line, units int64) {
	before, sum := *l, event.TotalsAdded{}
	l.Quantity += units
	addDifference(&sum, &before, l)
	o.correctTotal(trade.OutcomeOrdered, sum)
}

// resolveLines corrects the line numbers of an event about an edited order, whose sender may
// count differently by now. A number with another SKU, or of a removed line, means the SKU's
// first line that the event does not name.
func (o *Order) resolveLines(given []event.Line) {
	for _, e := range pairLines(o.copyLines(), keepLines(given)) {
		if e.want.SKU != "" {
			given[0] = e.want.Line
			given[0].Line = e.line.Line // 0, which no line has, if there is none
			given = given[1:]
		}
	}
}
