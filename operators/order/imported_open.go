package order

import (
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/importmark"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/rehearsal"
	"anabranch.dev/state"
)

// An open order asks each SKU to hold what the other system has reserved, and parks live events until all have
// answered. Units that hold nothing count as expired: they were promised, so they can still be shipped or cancelled.

// importedHoldTime is how long imported reservations last at least. The policy's time would end all of them
// together, and perhaps before the cluster is live. They end over the following weeks, within the order's [Lifetime].
const importedHoldTime = 365 * state.Day

// importOpenLines turns a past order into an open one.
func (im *importer) importOpenLines(e *event.OrderImported) error {
	if err := im.marks.MarkOpenLines(im.c, e); err != nil {
		return err
	}
	if im.head.Kind() != orderrow.PastOrder || im.rows.IsEdited() || im.head.ReadExtras().Changes > 0 {
		return operators.Rejectf(importmark.CodeImportConflict,
			"order %s was placed or changed by live events, so an import can't update the order", im.c.Key())
	}
	im.head.EditExtras().Imported = orderrow.ImportedOpen
	positions := importmark.MatchOpenLines(im.level, e, ListOrdered(im.rows.CopyLines()))
	wanted, sum := map[string][]event.HoldPart{}, im.totals.newTotal(trade.OutcomeCancelled)
	var shipped []event.ChangedLine
	var cancelled []event.Line
	worth := im.sales.readWorth()
	for _, l := range im.rows.CopyLines() {
		sent := l.DescribeSent()
		at, named := positions[sent.Line]
		open := &e.Open[at]
		more := max(0, open.Cancelled*sent.Each-l.Cancelled)
		l.Shipped, l.Cancelled = orderrow.SumParts(open.Shipped)*sent.Each, l.Cancelled+more
		l.Expired = l.Quantity - l.Shipped - l.Cancelled
		if !named || e.Placed.Lines[at].SKU != sent.SKU || l.Shipped < l.Returned || l.Expired < orderrow.SumParts(open.Reserved)*sent.Each {
			return operators.Rejectf(importmark.CodeImportConflict, "line %d does not agree with the history of order %s", sent.Line, im.c.Key())
		}
		if l.Shipped == 0 {
			l.ShippedAt = 0
		}
		if l.WithoutStock {
			l.Unshipped, l.Expired, open = l.Expired, 0, new(event.OpenLine)
		}
		for _, p := range scaleParts(open.Reserved, sent.Each) {
			wanted[l.SKU] = append(wanted[l.SKU], event.HoldPart{Line: l.Line, Location: p.Location, Pool: p.Pool, Quantity: p.Quantity})
		}
		if parts := scaleParts(open.Shipped, sent.Each); len(parts) > 0 {
			shipped = append(shipped, event.ChangedLine{Line: l.Line, SKU: l.SKU, Quantity: orderrow.SumParts(parts), Parts: parts})
		}
		sum.addLine(more, l.UnitPrice, l.Decimals)
		cancelled = l.AppendNotice(cancelled, more, l.UnitPrice)
		im.rows.SetLine(&l)
	}
	sum.emit()
	im.sales.countChange(worth)
	if len(shipped) > 0 {
		im.reporter.noteShippers(shipped, 1)
		im.changes.recordChange(event.OrderChanged{Change: event.ChangeShipped, At: im.head.Placed, Because: "imported", Lines: shipped})
	}
	if len(wanted) > 0 {
		im.head.BecomeImporting(len(wanted))
	}
	for _, sku := range slices.Sorted(maps.Keys(wanted)) {
		im.ImportHold.Emit(im.c, sku, &event.HoldImported{Order: im.c.Key(), Wanted: wanted[sku]})
	}
	return im.notifier.notifyCustomer(&intake.Parked{Time: im.head.Placed, Document: "imported"}, "order.cancelled", cancelled)
}

// Shortage is an imported reservation that the stock did not cover.
type Shortage struct {
	Line     int64  `v:"line"`
	SKU      string `v:"sku"`
	Location string `v:"location"`
	Pool     string `v:"pool"`
	Wanted   int64  `v:"wanted"`
	Held     int64  `v:"held"`
}

func (o *Allocation) takeImportedHold(c operators.Context, e *event.HoldImported) error {
	order, _ := o.openOrder(c)
	if order.head.Phase != orderrow.Importing {
		return operators.ErrDuplicate
	}
	order.importer.applyImportedHold(e)
	order.save()
	return nil
}

// applyImportedHold reserves what an SKU has held. The last answer ends the import.
func (im *importer) applyImportedHold(e *event.HoldImported) {
	h := &im.head
	if h.Expiry == 0 {
		h.Expiry = (im.c.LogTime()/state.Day+1)*state.Day + importedHoldTime + state.Time(intake.HashID(im.c.Key()))*state.Second%(28*state.Day)
	}
	if x := h.ReadExtras(); x.Proration != nil && x.Discounts != nil && x.Discounts.Reclaimed != nil {
		defer im.sales.countChange(im.sales.readWorth()) // the reserved units take back a discount that was reversed
	}
	for i, p := range e.Wanted {
		l, _ := im.rows.ReadLine(p.Line)
		var held event.HoldPart
		if i < len(e.Held) {
			held = e.Held[i]
		}
		if held.Quantity < p.Quantity {
			im.shortages.Set(im.c, orderrow.LineRow(l.Line)+orderrow.LineRow(int64(i)), Shortage{l.Line, l.SKU, p.Location, held.Pool, p.Quantity, held.Quantity})
		}
		if held.Quantity > 0 {
			l.Parts = append(slices.Clip(l.Parts), orderrow.ReservedPart{Attempt: 1, Round: 1, Location: held.Location, Pool: held.Pool, Quantity: held.Quantity, Expires: h.Expiry})
			l.Expired, h.Reserved = l.Expired-held.Quantity, h.Reserved+held.Quantity
			im.rows.SetLine(&l)
		}
	}
	h.Pending--
	if h.Pending == 0 {
		im.finishImport()
	}
}

func (im *importer) finishImport() {
	sum := im.totals.newTotal(trade.OutcomeAllocated)
	for _, l := range im.rows.ListLines(nil) {
		sum.addLine(l.Reserved(), l.UnitPrice, l.Decimals)
	}
	sum.emit()
	im.head.BecomeDecided(im.level)
	im.ranker.rankImported()
	if im.head.Reserved == 0 {
		im.head.Expiry = 0
	} else {
		im.expiryTimer.Set(im.c, timerExpiry, im.head.Expiry)
	}
	im.parking.ResumeParked(im.c)
}

// ImportState says what an open order lacked when it was imported.
type ImportState struct {
	Waiting   bool       `v:"waiting"` // for some SKU's answer
	Shortages []Shortage `v:"shortages"`
}

func (o *Allocation) answerImport(r operators.Reader, _ *operators.NoQuestion) (*ImportState, error) {
	head := o.heads.Stored(r, orderrow.HeadKey)
	a := &ImportState{Waiting: head != nil && head.Phase == orderrow.Importing}
	o.shortages.Each(r, "", func(_ string, s *Shortage) { a.Shortages = append(a.Shortages, *s) })
	return a, nil
}

// rehearseImport says what an import would do. It answers for the SKUs of an open order, as if they had enough.
func (o *Allocation) rehearseImport(r operators.Reader, q *rehearsal.Question) (*rehearsal.Answer, error) {
	grantHold := func(c operators.Context, sent operators.Emitted) error {
		if e, ok := sent.Event.(*event.HoldImported); ok {
			return o.ImportHeld.Handle(c, &event.HoldImported{Order: e.Order, Wanted: e.Wanted, Held: e.Wanted})
		}
		return nil
	}
	return rehearsal.Run(r, q, rehearsal.Stage{Inputs: []*operators.InPort{o.Imported.InPort}, Reply: grantHold}), nil
}

// findOpenLocation returns the first location that a line of an imported open order names, or "".
func findOpenLocation(l *event.OpenLine) string {
	if parts := slices.Concat(l.Reserved, l.Shipped); len(parts) > 0 {
		return parts[0].Location
	}
	return ""
}

// scaleParts returns the parts that name a location, one for each place, in units of a bundle's part.
func scaleParts(parts []event.Part, each int64) (scaled []event.Part) {
	for _, p := range parts {
		p.Quantity *= each
		if p.Location != "" && p.Quantity > 0 {
			scaled = orderrow.AddPart(scaled, p)
		}
	}
	return scaled
}
