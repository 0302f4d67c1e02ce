package order

import (
	"cmp"
	"errors"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/importmark"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/statistics/journal"
)

// This file takes in orders that another system has served. Nothing is decided or published for them, and no stock
// moves. Such an order counts as shipped when it was placed, unless it is imported as open (imported_open.go).

func (o *Allocation) importEvent(c operators.Context, e *event.OrderImported) error {
	order, known := o.openOrder(c)
	if !order.head.IsImported() || c.Level() < feature.HistoryCounts {
		return order.importRow(e, known)
	}
	sales := &order.pastSales
	sales.adoptOrder()
	if e.Shipped != nil {
		sales.recountShipment(newPastShipment(c, e.Shipped))
	}
	err := order.importRow(e, known)
	if errors.Is(err, operators.ErrDuplicate) {
		return operators.ErrDuplicateNoted // what was just counted stays
	}
	return err
}

func newPastShipment(c operators.Context, s *event.OrderShipped) *intake.Parked {
	return &intake.Parked{Kind: intake.KindShipped, Time: c.EventTime(), Document: s.Document, Location: s.Location, Pool: s.Pool, Lines: s.Lines, Substitutes: s.Substitutes,
		Carrier: s.Carrier, TrackingNumber: s.TrackingNumber}
}

func (o *Order) importRow(e *event.OrderImported, known bool) error {
	switch {
	case e.Cancelled != nil:
		return o.importDocument(&intake.Parked{Kind: intake.KindCancelled, Document: e.Cancelled.Document, Lines: e.Cancelled.Lines}, known)
	case e.Shipped != nil:
		return o.importDocument(newPastShipment(o.c, e.Shipped), known)
	case e.Returned != nil:
		return o.importDocument(newReturn(o.c, e.Returned), known)
	}
	err := o.importer.importPlacement(e, known)
	if len(e.Open) > 0 && (err == nil || errors.Is(err, operators.ErrDuplicate)) {
		err = o.importer.importOpenLines(e)
	}
	if err != nil {
		return err
	}
	if o.head.IsDecided() {
		o.importer.parking.ResumeParked(o.c)
	}
	o.save()
	return nil
}

// importer takes in an order that another system has placed, and what became of it there.
type importer struct {
	*call
	ranker *ranker

	totals       *totalSender
	changes      *changeLog
	notifier     *notifier
	reporter     *reporter
	matcher      *matcher
	sales        *pastSales
	placer       *placer
	returns      *orderReturns
	parking      *intake.Parking
	documentLog  *intake.DocumentLog
	returnBooker *returnBooker
	shipmentLog  *shipmentLog

	TotalsAdded operators.Out[event.TotalsAdded]
	Counted     operators.Out[event.OrdersCounted]
	ImportHold  operators.Out[event.HoldImported]
	PastDemand  operators.Out[event.DemandImported]
	marks       *importmark.Book
	shortages   operators.Table[Shortage]
	expiryTimer operators.Timer
}

func (im *importer) importPlacement(imported *event.OrderImported, known bool) error {
	c, t := im.c, terms.Of(imported.Placed)
	if err := im.marks.MarkPlacement(c, imported); err != nil {
		return err
	}
	if known { // it has come as a live event
		live := importmark.Summary{Time: im.head.Placed, Currency: im.head.Currency, Lines: ListOrdered(im.rows.CopyLines())}
		if im.rows.IsEdited() { // the export may be of any version
			live.Lines = t.Lines
		}
		return importmark.CompareLive(c, "order", c.Key(), live, t.Currency, t.Lines)
	}
	resolved, err := im.placer.checkOrder(&t)
	if err != nil {
		return err
	}
	resolved = trade.ListResolved(resolved, t.Lines)
	// Without a source, a producer's order.placed is a duplicate unless it says edit or reopen.
	im.head.Attempt, im.head.Extras = 1, &orderrow.Extras{Imported: orderrow.ImportedPast}
	im.head.BeginOrder(&t, c.EventTime(), len(resolved))
	money.ChooseProration(im.level, &im.rows, resolved)
	sum, open := im.totals.newTotal(trade.OutcomeOrdered), importmark.IndexOpenLines(imported)
	for i := range resolved {
		r := &resolved[i]
		l := new(orderrow.NewLine(&r.Line))
		l.Shipped, l.ShippedAt = l.Quantity, im.head.Placed
		im.head.MarkLine(l, r)
		im.rows.SetLine(l)
		sum.addLine(l.Quantity, l.UnitPrice, l.Decimals)
		location := t.Location
		if at, isOpen := open[l.DescribeSent().Line]; isOpen {
			location = cmp.Or(findOpenLocation(&imported.Open[at]), location)
		}
		im.reportPastDemand(l, location, l.Quantity, 1)
	}
	sum.emit()
	im.sales.countChange(nil)
	if t.Location != "" {
		im.Counted.Emit(c, t.Location, event.CountOrder(t.Location, t.Channel, im.head.Placed, t.Customer))
	}
	im.notifier.storeBuyer(Buyer{Customer: t.Customer, PaymentToken: t.PaymentToken, Source: c.Cause().Source, ID: c.Cause().ID})
	im.notifier.notifyBuyer(nil)
	return nil
}

// bookDocument applies a past cancellation, shipment or return.
func (im *importer) bookDocument(p *intake.Parked, known bool) error {
	c := im.c
	p.Time = c.EventTime()
	listSold := func() []event.Line { return orderrow.ListSold(&im.rows) }
	if err := im.marks.MarkDocument(c, p, listSold); err != nil {
		return err
	}
	isUnnumbered := p.Document == ""
	row, used := im.documentLog.FindDocument(c, intake.DocumentRow(p.Kind, p.Document), p)
	if p.WithoutOrder {
		row, used = im.documentLog.FindReturn(c, p)
	}
	if used && isUnnumbered { // a live event may have any time, but an import with another time is another document
		recorded, _ := im.documentLog.Rows.Get(c, row)
		used = recorded.Time == p.Time || !im.marks.HasDocument(c, p, recorded.Time)
	}
	if used || known && !p.WithoutOrder && !im.head.IsImported() { // live events have told it, or will
		return operators.ErrDuplicateNoted
	}
	if p.Time > c.LogTime()-intake.DocumentLifetime { // a topic may still bring it
		im.documentLog.RecordDocument(c, row, p)
	}
	switch {
	case p.WithoutOrder:
		goods, err := im.listLoneGoods(p)
		if err != nil {
			return err
		}
		trade.EmitGoodsTotal(c, im.TotalsAdded, p.Currency, trade.OutcomeReturned, goods)
		im.returnBooker.countReturn(c, p, journal.Sale{Origin: p.Location, Channel: p.Channel}, p.Currency, goods)
		return nil
	case !known:
		return operators.Rejectf(CodeOrderUnknown, "order %s has not been imported", c.Key())
	case !im.head.IsDecided():
		return operators.Rejectf(importmark.CodeImportConflict, "order %s is being decided; import the row again", c.Key())
	}
	return im.applyPastDocument(p)
}

// listLoneGoods returns the lines of a past return without a known sale.
func (im *importer) listLoneGoods(p *intake.Parked) ([]trade.GoodsLine, error) {
	lines := trade.ReadLoneRefund(im.level, p.Lines)
	if im.level < feature.MinorUnits { // bundles were not taken apart
		return trade.ListPositiveGoods(lines), nil
	}
	goods, err := trade.ListLoneGoods(im.c, im.Products, lines, p.Currency)
	trade.DropAmountUnits(im.c, im.Products, goods)
	return goods, err
}

func (im *importer) applyPastDocument(p *intake.Parked) error {
	given, err := im.matchPastLines(p)
	if err != nil {
		return err
	}
	fact, outcome, apply := "order.cancelled", trade.OutcomeCancelled, im.cancelPastUnits
	switch p.Kind {
	case intake.KindReturned:
		return im.returnPastLines(p, given)
	case intake.KindShipped:
		fact, outcome, apply = event.FactShipped, trade.OutcomeShipped, im.shipPastUnits
	}
	sum := im.totals.newTotal(outcome)
	var changed []event.Line
	var sent []event.ChangedLine
	var moved []unitRange
	var worth shippedWorth
	if p.Kind == intake.KindCancelled {
		worth = im.sales.readWorth()
	}
	for _, g := range given {
		l, _ := im.rows.ReadLine(g.Line)
		units, err := apply(&l, g.Quantity, p)
		if err != nil {
			return err
		}
		im.rows.SetLine(&l)
		price := cmp.Or(g.UnitPrice, l.UnitPrice)
		sum.addLine(units, price, l.Decimals)
		changed = l.AppendNotice(changed, units, price)
		if p.Kind == intake.KindShipped && units > 0 {
			named := im.sales.readPastShipped(&l)
			moved = append(moved, unitRange{line: l.Line, from: named - units, until: named})
		}
		if p.Kind == intake.KindShipped && units > 0 && !l.WithoutStock {
			sent = append(sent, event.ChangedLine{Line: l.Line, Parts: []event.Part{{Location: p.Location, Quantity: units}}})
		}
	}
	if err := checkMatchedWorth(im.limits(), given); err != nil {
		return err
	}
	sum.emit()
	if p.Kind == intake.KindShipped {
		im.shipmentLog.addPastShipment(p, changed)
	}
	switch {
	case p.Kind == intake.KindCancelled:
		money.NoteCancellation(im.c, im.Products, &im.rows, changed, changed)
		im.sales.countChange(worth)
	case im.level >= feature.HistoryCounts:
		im.sales.moveShipped(p, moved)
	case policy.CountsSales(im.c, im.Policies):
		im.reporter.counter.CountShipment(im.c, p.Time, sent, changed, 1)
	}
	return im.notifier.notifyCustomer(p, fact, changed)
}

// matchPastLines finds a document's lines by their SKUs. Without any it returns all, with 0 for "whatever is left".
func (im *importer) matchPastLines(p *intake.Parked) ([]event.Line, error) {
	if len(p.Lines) == 0 {
		lines, given, err := im.matcher.matchLines(p)
		hasShipped := func(l orderrow.Line) bool { return im.sales.readPastShipped(&l) > 0 }
		if p.Kind == intake.KindCancelled && im.level >= feature.SpreadDiscounts && slices.ContainsFunc(lines, hasShipped) {
			// What has shipped keeps its share of the discounts.
			given = slices.DeleteFunc(given, func(g event.Line) bool { return g.UnitPrice < 0 })
		}
		return given, err
	}
	room := intake.KindReturned // the units count as shipped already
	if p.Kind == intake.KindCancelled && im.head.Kind() == orderrow.OpenOrder {
		room = intake.KindCancelled
	}
	given, _ := im.matcher.readSigns(p)
	if im.matcher.statesRefundPrices(p) {
		given, _ = im.matcher.listChoices(room).SelectByPrice(given)
	}
	if p.Kind == intake.KindReturned {
		given, _ = im.matcher.checkReturnedNumbers(given)
	}
	return im.matcher.spreadLines(orderrow.ExpandBundles(im.level, &im.rows, given, room), room)
}

// cancelPastUnits leaves what an open order holds or has shipped as it is.
func (im *importer) cancelPastUnits(l *orderrow.Line, units int64, _ *intake.Parked) (int64, error) {
	from, left := &l.Shipped, l.Shipped-l.Returned
	switch {
	case im.head.Kind() == orderrow.OpenOrder:
		from, left = &l.Expired, l.Expired
		if units > left && units <= l.Cancelled { // its row has said so too
			return 0, nil
		}
		if units == 0 { // all that is not shipped, so a reservation contradicts it
			units = left + l.Reserved()
		}
	case units == 0:
		left = max(0, l.Shipped-max(l.Returned, im.sales.readPastShipped(l)))
		units = left
	}
	if units > left {
		return 0, operators.Rejectf(CodeCancelExceeds,
			"line %d: cancellation quantity %d exceeds the remaining quantity %d", l.Line, units, left)
	}
	*from, l.Cancelled = *from-units, l.Cancelled+units
	im.reportPastDemand(l, im.head.Location, -units, -units/max(1, l.Quantity))
	return units, nil
}

// shipPastUnits dates units that count as shipped already, and moves their demand to where they left.
func (im *importer) shipPastUnits(l *orderrow.Line, units int64, p *intake.Parked) (int64, error) {
	before := im.sales.readPastShipped(l)
	if im.head.Kind() == orderrow.OpenOrder && (units > l.Shipped || !im.rows.HasShipped()) {
		return 0, operators.Rejectf(CodeShipExceeds,
			"line %d was imported as still open; send its shipment as a live event, not as an import", l.Line)
	}
	if units > l.Shipped {
		return 0, operators.Rejectf(CodeShipExceeds, "line %d: %d shipped, but only %d ordered and not cancelled", l.Line, units, l.Shipped)
	}
	units = min(cmp.Or(units, l.Shipped), l.Shipped-before)
	if units <= 0 {
		return 0, nil
	}
	l.ShippedAt = max(l.ShippedAt, p.Time)
	if units < l.Shipped || l.ShippedAt == im.head.Placed {
		im.marks.Rows.Set(im.c, orderrow.LineRow(l.Line), importmark.Mark{Content: uint64(before + units)})
	}
	if p.Location != "" && p.Location != im.head.Location && im.head.Kind() == orderrow.PastOrder {
		im.reportPastDemand(l, im.head.Location, -units, -1)
		im.reportPastDemand(l, p.Location, units, 1)
	}
	return units, nil
}

func (im *importer) returnPastLines(p *intake.Parked, given []event.Line) error {
	lines := make([]orderrow.Line, len(given))
	for i, g := range given {
		lines[i], _ = im.rows.ReadLine(g.Line)
		if err := im.returns.checkReturn(&lines[i], g.Quantity, p.Time); err != nil {
			return err
		}
		im.reportPastDemand(&lines[i], p.Location, -g.Quantity, 0)
	}
	im.returns.returnList.addReturn(im.c, p, lines, given)
	return im.returns.bookRefund(p, lines, given, false)
}

func (im *importer) reportPastDemand(l *orderrow.Line, location string, units, demands int64) {
	if !l.WithoutStock && units != 0 && trade.IsRecentDemand(im.c, im.Policies, im.head.Placed) {
		im.PastDemand.Emit(im.c, l.SKU, &event.DemandImported{Location: location, Time: im.head.Placed, Units: units, Demands: demands})
	}
}
