package order

import (
	"cmp"
	"errors"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// This file takes in orders that another system has served. Nothing is decided or published for them, and no stock
// moves. Such an order counts as shipped when it was placed, unless it is imported as open (imported_open.go).

// How an order was imported.
const (
	ImportedPast = "history"
	ImportedOpen = "open"
)

func (o *Allocation) importEvent(c operators.Context, e *event.OrderImported) error {
	order, known := o.openOrder(c)
	switch {
	case e.Cancelled != nil:
		return order.importDocument(&Parked{Kind: kindCancelled, Document: e.Cancelled.Document, Lines: e.Cancelled.Lines}, known)
	case e.Shipped != nil:
		s := e.Shipped
		return order.importDocument(&Parked{Kind: kindShipped, Document: s.Document, Location: s.Location, Pool: s.Pool, Lines: s.Lines, Substitutes: s.Substitutes}, known)
	case e.Returned != nil:
		return order.importDocument(newReturn(c, e.Returned), known)
	}
	err := order.importPlacement(e, known)
	if len(e.Open) > 0 && (err == nil || errors.Is(err, operators.ErrDuplicate)) {
		err = order.importOpenLines(e)
	}
	if err != nil {
		return err
	}
	if order.head.State == Decided {
		o.resumeParked(c)
	}
	order.save()
	return nil
}

// markImported stores the mark of a row, unless that is a repeat or contradicts the earlier one.
func (o *Order) markImported(row string, content uint64) error {
	switch mark := o.imported.Stored(o.c, row); {
	case mark == nil:
		o.imported.Set(o.c, row, Document{Time: o.c.EventTime(), Content: content})
		return nil
	case mark.Content == content:
		return operators.ErrDuplicate
	}
	return operators.Rejectf(CodeImportConflict, "order %s was imported with other lines; change it by live events", o.c.Key())
}

func (o *Order) importPlacement(imported *event.OrderImported, known bool) error {
	c, t := o.c, terms.Of(imported.Placed)
	if mark := o.imported.Stored(c, ImportedPast); mark != nil && imported.Placed.Reopen && mark.Time != c.EventTime() {
		return operators.Rejectf(CodeImportConflict, "order %s can't be reopened by an import; import only its last version", c.Key())
	}
	if err := o.markImported(ImportedPast, terms.HashLines(t.Lines)); err != nil {
		return err
	}
	if known { // it has come as a live event
		return operators.ErrDuplicateNoted
	}
	resolved, err := o.checkOrder(&t)
	if err != nil {
		return err
	}
	resolved = trade.ListResolved(resolved, t.Lines)
	// Without a source, a producer's order.placed is a duplicate unless it says that it edits.
	o.head.Attempt, o.head.Extras = 1, &Extras{Imported: ImportedPast}
	o.head.beginOrder(&t, c.EventTime(), len(resolved))
	sum, open := o.newTotal(trade.OutcomeOrdered), indexOpenLines(imported)
	for i := range resolved {
		r := &resolved[i]
		l := new(newLine(&r.Line))
		l.Shipped, l.ShippedAt = l.Quantity, o.head.Placed
		o.markLine(l, r)
		o.setLine(l)
		sum.addLine(l.Quantity, l.UnitPrice, l.Decimals)
		location := t.Location
		if at, isOpen := open[l.describeSent().Line]; isOpen {
			location = cmp.Or(findLocation(&imported.Open[at]), location)
		}
		o.reportPastDemand(l, location, l.Quantity, 1)
	}
	sum.emit()
	if t.Location != "" {
		o.Counted.Emit(c, t.Location, event.CountOrder(t.Location, t.Channel, o.head.Placed, t.Customer))
	}
	o.storeBuyer(Buyer{Customer: t.Customer, PaymentToken: t.PaymentToken, Source: c.Cause().Source, ID: c.Cause().ID})
	(&decision{attempt: &attempt{o: o, c: c, head: &o.head}}).notifyBuyer()
	return nil
}

// importDocument applies a past cancellation, shipment or return.
func (o *Order) importDocument(p *Parked, known bool) error {
	c := o.c
	p.Time = c.EventTime()
	if err := o.markImported(trade.NameImportMark(p.Kind, p.Document, p.Location, p.Time, p.Lines), 0); err != nil {
		return err
	}
	row, used := o.findDocument(c, documentRow(p.Kind, p.Document), p)
	if p.withoutOrder {
		row, used = o.findReturn(c, p)
	}
	if used || known && !p.withoutOrder && o.head.extras().Imported == "" { // live events have told it, or will
		return operators.ErrDuplicateNoted
	}
	if p.Time > c.LogTime()-DocumentLifetime { // a topic may still bring it
		o.recordDocument(c, row, p)
	}
	switch {
	case p.withoutOrder:
		goods := trade.ListPositiveGoods(p.Lines)
		trade.EmitGoodsTotal(c, o.TotalsAdded, p.Currency, trade.OutcomeReturned, goods)
		o.countReturn(c, p, p.Currency, goods)
		return nil
	case !known:
		return operators.Rejectf(CodeOrderUnknown, "order %s has not been imported", c.Key())
	case o.head.State != Decided:
		return operators.Rejectf(CodeImportConflict, "order %s is being decided; import the row again", c.Key())
	}
	if err := o.applyPastDocument(p); err != nil {
		return err
	}
	o.save()
	return nil
}

func (o *Order) applyPastDocument(p *Parked) error {
	given, err := o.matchPastLines(p)
	if err != nil {
		return err
	}
	fact, outcome, apply := "return.received", trade.OutcomeReturned, o.returnPastUnits
	switch p.Kind {
	case kindCancelled:
		fact, outcome, apply = "order.cancelled", trade.OutcomeCancelled, o.cancelPastUnits
	case kindShipped:
		fact, outcome, apply = event.FactShipped, trade.OutcomeShipped, o.shipPastUnits
	}
	sum := o.newTotal(outcome)
	var changed []event.Line
	var sent []event.ChangedLine
	for _, g := range given {
		l, _ := o.readLine(g.Line)
		units, err := apply(&l, g.Quantity, p)
		if err != nil {
			return err
		}
		o.setLine(&l)
		price := cmp.Or(g.UnitPrice, l.UnitPrice)
		sum.addLine(units, price, l.Decimals)
		if changed = l.appendNotice(changed, units, price); p.Kind == kindShipped && units > 0 && !l.WithoutStock {
			sent = append(sent, event.ChangedLine{Line: l.Line, Parts: []event.Part{{Location: p.Location, Quantity: units}}})
		}
	}
	sum.emit()
	if p.Kind == kindReturned {
		o.countReturn(o.c, p, o.head.Currency, trade.ListPositiveGoods(changed))
	} else if p.Kind == kindShipped && o.loadShared().countsSales {
		o.countShipment(p.Time, sent, changed, 1)
	}
	return o.notifyCustomer(p, fact, changed)
}

// matchPastLines finds a document's lines by their SKUs. Without any it returns all, with 0 for "whatever is left".
func (o *Order) matchPastLines(p *Parked) ([]event.Line, error) {
	if len(p.Lines) == 0 {
		_, given, err := o.matchLines(p)
		return given, err
	}
	room := kindReturned // the units count as shipped already
	if p.Kind == kindCancelled && o.head.extras().Imported == ImportedOpen {
		room = kindCancelled
	}
	return o.spreadLines(o.expandBundles(slices.Clone(p.Lines)), room)
}

// cancelPastUnits leaves what an open order holds or has shipped as it is.
func (o *Order) cancelPastUnits(l *Line, units int64, _ *Parked) (int64, error) {
	from, left := &l.Shipped, l.Shipped-l.Returned
	switch {
	case o.head.extras().Imported == ImportedOpen:
		if from, left = &l.Expired, l.Expired; units > left && units <= l.Cancelled { // its row has said so too
			return 0, nil
		}
		if units == 0 { // all that is not shipped, so a reservation contradicts it
			units = left + l.Reserved()
		}
	case units == 0:
		left = max(0, l.Shipped-max(l.Returned, o.readPastShipped(l)))
		units = left
	}
	if units > left {
		return 0, operators.Rejectf(CodeCancelExceeds, "line %d: %d to cancel, %d left", l.Line, units, left)
	}
	*from, l.Cancelled = *from-units, l.Cancelled+units
	o.reportPastDemand(l, o.head.Location, -units, -units/max(1, l.Quantity))
	return units, nil
}

// readPastShipped returns how many units of a line imported shipments have named.
func (o *Order) readPastShipped(l *Line) int64 {
	if partly := o.imported.Stored(o.c, lineRow(l.Line)); partly != nil {
		return int64(partly.Content)
	}
	if l.ShippedAt > o.head.Placed {
		return l.Shipped
	}
	return 0
}

// shipPastUnits dates units that count as shipped already, and moves their demand to where they left.
func (o *Order) shipPastUnits(l *Line, units int64, p *Parked) (int64, error) {
	before := o.readPastShipped(l)
	if o.head.extras().Imported == ImportedOpen && (units > l.Shipped || !o.hasShipped()) {
		return 0, operators.Rejectf(CodeShipExceeds, "line %d is open here; send its shipment as a live event", l.Line)
	}
	if units > l.Shipped {
		return 0, operators.Rejectf(CodeShipExceeds, "line %d: %d shipped, but only %d ordered and not cancelled", l.Line, units, l.Shipped)
	}
	if units = min(cmp.Or(units, l.Shipped), l.Shipped-before); units <= 0 {
		return 0, nil
	}
	if l.ShippedAt = max(l.ShippedAt, p.Time); units < l.Shipped || l.ShippedAt == o.head.Placed {
		o.imported.Set(o.c, lineRow(l.Line), Document{Content: uint64(before + units)})
	}
	if p.Location != "" && p.Location != o.head.Location && o.head.extras().Imported == ImportedPast {
		o.reportPastDemand(l, o.head.Location, -units, -1)
		o.reportPastDemand(l, p.Location, units, 1)
	}
	return units, nil
}

func (o *Order) returnPastUnits(l *Line, units int64, p *Parked) (int64, error) {
	if err := o.checkReturn(l, units, p.Time); err != nil {
		return 0, err
	}
	l.Returned += units
	o.reportPastDemand(l, p.Location, -units, 0)
	return units, nil
}

// hasOutlivedBuyer reports whether a past order would have forgotten its buyer by a time, had it come as a live event.
func (o *Order) hasOutlivedBuyer(at state.Time) bool {
	const grain = event.BuyerRetention / 32 // by which the core rounds a row's expiry up
	return o.head.extras().Imported == ImportedPast && at/grain > (o.head.Placed+event.BuyerRetention)/grain
}

func (o *Order) reportPastDemand(l *Line, location string, units, demands int64) {
	if !l.WithoutStock && units != 0 && trade.IsRecentDemand(o.c, o.Policies, o.head.Placed) {
		o.PastDemand.Emit(o.c, l.SKU, &event.DemandImported{Location: location, Time: o.head.Placed, Units: units, Demands: demands})
	}
}
