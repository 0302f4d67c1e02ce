package order

import (
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// An open order asks each SKU to hold what the other system has reserved, and parks live events until all have
// answered. Units that hold nothing count as expired: they were promised, so they can still be shipped or cancelled.

func findLocation(l *event.OpenLine) string {
	if parts := slices.Concat(l.Reserved, l.Shipped); len(parts) > 0 {
		return parts[0].Location
	}
	return ""
}

// importedHoldTime is how long imported reservations last at least. The policy's time would end all of them
// together, and perhaps before the cluster is live. They end over the following weeks, within the order's [Lifetime].
const importedHoldTime = 365 * state.Day

// indexOpenLines returns the position in Open of each line's number.
func indexOpenLines(e *event.OrderImported) map[int64]int {
	positions := map[int64]int{}
	for i := range e.Open {
		positions[e.Placed.Lines[i].Line] = i
	}
	return positions
}

func hashOpenLines(e *event.OrderImported) (sum uint64) {
	for i, l := range e.Open {
		sku := e.Placed.Lines[i].SKU
		sum += event.HashContent([]int64{l.Cancelled, partsSum(l.Shipped)}, sku)
		for _, p := range l.Reserved {
			sum += event.HashContent([]int64{p.Quantity}, sku, p.Location, p.Pool)
		}
	}
	return sum
}

// describeSent returns the line as its sender knows it, as if every line were part of a bundle.
func (l *Line) describeSent() event.Bundle {
	if l.Bundle != nil {
		return *l.Bundle
	}
	return event.Bundle{Line: l.Line, SKU: l.SKU, Each: 1}
}

// importOpenLines turns a past order into an open one.
func (o *Order) importOpenLines(e *event.OrderImported) error {
	if err := o.markImported(ImportedOpen, hashOpenLines(e)); err != nil {
		return err
	}
	if o.head.extras().Imported != ImportedPast || o.isEdited(o.c) || o.head.extras().Changes > 0 {
		return operators.Rejectf(CodeImportConflict, "order %s has come or changed by live events, so it stays as it is", o.c.Key())
	}
	o.head.editExtras().Imported = ImportedOpen
	positions, wanted, sum := indexOpenLines(e), map[string][]event.HoldPart{}, o.newTotal(trade.OutcomeCancelled)
	var shipped []event.ChangedLine
	var cancelled []event.Line
	for _, l := range o.copyLines() {
		sent := l.describeSent()
		at, named := positions[sent.Line]
		open := &e.Open[at]
		more := max(0, open.Cancelled*sent.Each-l.Cancelled)
		l.Shipped, l.Cancelled = partsSum(open.Shipped)*sent.Each, l.Cancelled+more
		l.Expired = l.Quantity - l.Shipped - l.Cancelled
		if !named || e.Placed.Lines[at].SKU != sent.SKU || l.Shipped < l.Returned || l.Expired < partsSum(open.Reserved)*sent.Each {
			return operators.Rejectf(CodeImportConflict, "line %d does not agree with the history of order %s", sent.Line, o.c.Key())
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
			shipped = append(shipped, event.ChangedLine{Line: l.Line, SKU: l.SKU, Quantity: partsSum(parts), Parts: parts})
		}
		sum.addLine(more, l.UnitPrice, l.Decimals)
		cancelled = l.appendNotice(cancelled, more, l.UnitPrice)
		o.setLine(&l)
	}
	sum.emit()
	if len(shipped) > 0 {
		o.noteShippers(shipped, 1)
		o.recordChange(event.OrderChanged{Change: event.ChangeShipped, At: o.head.Placed, Because: "imported", Lines: shipped})
	}
	for _, sku := range slices.Sorted(maps.Keys(wanted)) {
		o.head.State, o.head.Pending = Importing, o.head.Pending+1
		o.ImportHold.Emit(o.c, sku, &event.HoldImported{Order: o.c.Key(), Wanted: wanted[sku]})
	}
	return o.notifyCustomer(&Parked{Time: o.head.Placed, Document: "imported"}, "order.cancelled", cancelled)
}

// scaleParts returns the parts that name a location, one for each place, in units of a bundle's part.
func scaleParts(parts []event.Part, each int64) (scaled []event.Part) {
	for _, p := range parts {
		if p.Quantity *= each; p.Location != "" && p.Quantity > 0 {
			scaled = addPart(scaled, p)
		}
	}
	return scaled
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
	h := &order.head
	if h.State != Importing {
		return operators.ErrDuplicate
	}
	if h.Expiry == 0 {
		h.Expiry = (c.LogTime()/state.Day+1)*state.Day + importedHoldTime + state.Time(trade.HashID(c.Key()))*state.Second%(28*state.Day)
	}
	for i, p := range e.Wanted {
		l, _ := order.readLine(p.Line)
		var held event.HoldPart
		if i < len(e.Held) {
			held = e.Held[i]
		}
		if held.Quantity < p.Quantity {
			o.shortages.Set(c, lineRow(l.Line)+lineRow(int64(i)), Shortage{l.Line, l.SKU, p.Location, held.Pool, p.Quantity, held.Quantity})
		}
		if held.Quantity > 0 {
			l.Parts = append(slices.Clip(l.Parts), ReservedPart{Attempt: 1, Round: 1, Location: held.Location, Pool: held.Pool, Quantity: held.Quantity, Expires: h.Expiry})
			l.Expired, h.Reserved = l.Expired-held.Quantity, h.Reserved+held.Quantity
			order.setLine(&l)
		}
	}
	if h.Pending--; h.Pending == 0 {
		order.finishImport()
	}
	order.save()
	return nil
}

func (o *Order) finishImport() {
	sum := o.newTotal(trade.OutcomeAllocated)
	for _, l := range o.listLines(nil) {
		sum.addLine(l.Reserved(), l.UnitPrice, l.Decimals)
	}
	sum.emit()
	if o.head.State = Decided; o.head.Reserved == 0 {
		o.head.Expiry = 0
	} else {
		o.expiryTimer.Set(o.c, timerExpiry, o.head.Expiry)
	}
	o.resumeParked(o.c)
}

// ImportState says what an open order lacked when it was imported.
type ImportState struct {
	Waiting   bool       `v:"waiting"` // for some SKU's answer
	Shortages []Shortage `v:"shortages"`
}

func (o *Allocation) answerImport(r operators.Reader, _ *operators.NoQuestion) (*ImportState, error) {
	head := o.heads.Stored(r, rowHead)
	a := &ImportState{Waiting: head != nil && head.State == Importing}
	o.shortages.Each(r, "", func(_ string, s *Shortage) { a.Shortages = append(a.Shortages, *s) })
	return a, nil
}
