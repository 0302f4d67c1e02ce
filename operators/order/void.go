package order

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
)

// Codes of a void that can't be applied.
const (
	// Dead letter: The order has had no shipment with this `document` in the 31 days before the void.
	// Remedy: Redrive once the shipment is applied.
	CodeShipmentUnknown = "shipment_unknown"
	// Dead letter: A `shipment.voided` would reverse more units than were shipped and not returned. Or a shipment to a
	// pickup store has already arrived there.
	// Remedy: Check the event's `document` and `lines`. A shipment can only be voided as a whole.
	CodeVoidExceeds = "void_exceeds"
)

// voidShipment leads to [voider.applyVoid], once the order is decided. A number may be shipped and voided
// several times, so a void is a repeat unless a shipment has come since the last.
func (o *Allocation) voidShipment(c operators.Context, e *event.ShipmentVoided) error {
	p := &intake.Parked{Kind: intake.KindVoided, Time: c.EventTime(), Document: e.Document, Location: e.Location, Lines: e.Lines}
	shipped, voided := o.documentLog.LatestDocument(c, intake.KindShipped, e.Document), o.documentLog.LatestDocument(c, intake.KindVoided, e.Document)
	switch {
	case shipped == 0 || voided == 0 && p.Time < shipped:
		return operators.Rejectf(CodeShipmentUnknown, "order %s has had no shipment %q by %s", c.Key(), e.Document, p.Time)
	case voided >= shipped || p.Time < shipped:
		corrects := o.parking.DropCorrected(c, p)
		if !corrects {
			return operators.ErrDuplicate
		}
	}
	o.documents.Set(c, intake.DocumentRow(intake.KindVoided, e.Document), intake.Document{Time: p.Time})
	return o.applyOrPark(c, p)
}

// voider takes a shipment back.
type voider struct {
	*call
	totals      *totalSender
	changes     *changeLog
	notifier    *notifier
	reporter    *reporter
	releaser    *releaser
	saga        *saga
	matcher     *matcher
	documentLog *intake.DocumentLog
	decisionLog *decisionLog
	shipmentLog *shipmentLog

	consignments *consignmentBook
	MoveGoods    operators.Out[event.GoodsMoved]
	documents    operators.Table[intake.Document]
}

// applyVoid puts a shipment's goods back on their shelves, and allocates the ordered ones again.
func (vd *voider) applyVoid(p *intake.Parked) (err error) {
	if err := vd.checkVoid(p); err != nil {
		return err
	}
	vd.shipmentLog.storeImplied(p)
	if vd.head.ReadExtras().Consigned > 0 && vd.isConsignment(p.Document) {
		vd.shipmentLog.voidParcelsToStore(p)
		return vd.voidConsignment(p)
	}
	shipped, substituted := vd.findShipment(p.Document)
	if shipped == nil {
		shipped, err = vd.inferShipment(p)
		if err != nil {
			return err
		}
	}
	var unshipped, ordered, uncancelled event.TotalsAdded // signed
	var added, removed, fees []event.Line
	var locations []string
	released := vd.totals.newTotal(trade.OutcomeReleased)
	for _, c := range shipped {
		l, _ := vd.rows.ReadLine(c.Line)
		if out := l.Shipped - l.Returned; c.Quantity > out {
			return operators.Rejectf(CodeVoidExceeds,
				"line %d: void quantity %d exceeds the voidable quantity %d (shipped minus returned)",
				c.Line, c.Quantity, out)
		}
		before, excess := l, min(c.Quantity-c.Cancelled, l.Excess)
		l.Shipped, l.Quantity, l.Excess, l.Cancelled = l.Shipped-c.Quantity, l.Quantity-excess, l.Excess-excess, l.Cancelled+c.Cancelled
		addDifference(&unshipped, &orderrow.Line{Quantity: c.Quantity, UnitPrice: l.UnitPrice}, &orderrow.Line{Decimals: l.Decimals})
		addDifference(&ordered, &orderrow.Line{Quantity: before.Quantity, UnitPrice: l.UnitPrice}, &orderrow.Line{Quantity: l.Quantity, UnitPrice: l.UnitPrice, Decimals: l.Decimals})
		removed = l.AppendNotice(removed, excess+c.Cancelled, l.UnitPrice)
		for _, part := range c.Parts {
			vd.MoveGoods.Emit(vd.c, l.SKU, &event.GoodsMoved{SKU: l.SKU, Kind: "void", Document: intake.NameVoid(vd.c, p.Document), Location: part.Location, Pool: part.Pool, Quantity: part.Quantity, Time: p.Time})
			locations = append(locations, part.Location)
		}
		vd.rows.SetLine(&l)
		vd.rows.AddDemand(&l, c.Quantity-excess-c.Cancelled, false)
		released.addLine(c.Quantity-excess-c.Cancelled, l.UnitPrice, l.Decimals)
	}
	for _, c := range substituted {
		l, _ := vd.rows.ReadLine(c.Line)
		units := orderrow.TakeUnits(&l.Substituted, c.Quantity)
		l.Cancelled -= units
		addDifference(&uncancelled, &orderrow.Line{Quantity: units, UnitPrice: l.UnitPrice}, &orderrow.Line{Decimals: l.Decimals})
		added = l.AppendNotice(added, units, l.UnitPrice)
		vd.rows.AddDemand(&l, units, false)
	}
	feesReturn := vd.head.ReadExtras().WithoutStock && !vd.rows.HasShipped() // they have gone with the first goods
	for _, l := range vd.rows.CopyLines() {
		if units := l.Shipped - l.Returned; l.WithoutStock && units > 0 && feesReturn {
			addDifference(&unshipped, &orderrow.Line{Quantity: units, UnitPrice: l.UnitPrice}, &orderrow.Line{UnitPrice: l.UnitPrice, Decimals: l.Decimals})
			l.Shipped, l.Unshipped = l.Returned, l.Unshipped+units
			removed = vd.dropRemovedFee(&l, &ordered, removed)
			fees = l.AppendNotice(fees, units, l.UnitPrice)
			vd.rows.SetLine(&l)
		}
	}
	vd.shipmentLog.voidShipments(p, shipped)
	vd.reporter.noteShippers(shipped, -1)
	if shared := vd.shared.load(); shared.countsSales {
		vd.reporter.counter.CountShipment(vd.c, p.Time, shipped, fees, -1)
		booked := vd.documentLog.LatestDocumentExcept(vd.c, intake.KindShipped, p.Document, vd.listUnbookedShipments())
		left := cmp.Or(booked, p.Time)
		vd.reporter.counter.VoidPromise(vd.c, shared.policy.Allocation, p.Document, left, shipped)
	}
	unshipped.Documents = -1
	vd.totals.correctTotal(trade.OutcomeShipped, unshipped)
	vd.totals.correctTotal(trade.OutcomeOrdered, ordered)
	vd.totals.correctTotal(trade.OutcomeCancelled, uncancelled)
	released.emit()
	vd.changes.publishChange(event.OrderChanged{Change: event.ChangeVoided, At: p.Time, Document: p.Document, Lines: shipped})
	if vd.rows.CountDemands() > 0 {
		if len(slices.Compact(locations)) == 1 {
			vd.head.SetAttempt(orderrow.Attempt{Preferred: locations[0]})
		}
		vd.saga.scheduleAttempt()
	}
	document := p.Document + " voided " + p.Time.String()
	return cmp.Or(
		vd.notifier.notifyCustomer(&intake.Parked{Time: p.Time, Document: document}, "order.cancelled", removed),
		vd.notifier.notifyCustomer(&intake.Parked{Time: vd.head.Placed, Document: document + " adds"}, factPlaced, added),
	)
}

// checkVoid refuses a void whose lines or location are not those of a shipment with its number. A shipment that
// has left them out is matched by any.
func (vd *voider) checkVoid(p *intake.Parked) error {
	meant := *p
	if len(p.Lines) > 0 {
		_, given, err := vd.matcher.matchLines(p)
		if err != nil {
			return err
		}
		meant.Lines = given
	}
	sent, found, unlisted := intake.HashDocument(p), intake.HashDocument(&meant), intake.HashDocument(&intake.Parked{})
	anyGoods := len(p.Lines) == 0 || vd.listsSubstitutedParcel(&meant)
	for _, d := range vd.documentLog.ListDocuments(vd.c, intake.KindShipped, p.Document) {
		goods, place := d.Content|intake.PlaceBits, d.Content&intake.PlaceBits
		if d.Content == 0 || (anyGoods || goods == unlisted || goods == sent|intake.PlaceBits || goods == found|intake.PlaceBits) &&
			(p.Location == "" || place == intake.PlaceBits || place == sent&intake.PlaceBits) {
			return nil
		}
	}
	return operators.Rejectf(CodeShipmentUnknown, "shipment %q had other lines or another location; a void takes back a whole shipment", p.Document)
}

// listsSubstitutedParcel reports whether a void lists the goods of a shipment that had substitutes, with or without
// these. The shipment's hash can't tell, since a void does not say what they replaced.
func (vd *voider) listsSubstitutedParcel(p *intake.Parked) bool {
	shipped, substituted := vd.findShipment(p.Document)
	listed, all, ordered := map[string]int64{}, map[string]int64{}, map[string]int64{}
	for _, g := range p.Lines {
		if l, _ := vd.rows.ReadLine(g.Line); !l.WithoutStock {
			listed[g.SKU] += g.Quantity
		}
	}
	for _, c := range shipped {
		all[c.SKU] += c.Quantity
		if l, _ := vd.rows.ReadLine(c.Line); l.Replaces == "" {
			ordered[c.SKU] += c.Quantity
		}
	}
	return len(substituted) > 0 && (maps.Equal(listed, all) || maps.Equal(listed, ordered))
}

// findShipment returns what the history says of the parcels with a number, since its last void.
func (vd *voider) findShipment(document string) (shipped, substituted []event.ChangedLine) {
	for _, e := range vd.changes.listEntries(document) {
		switch e.Change {
		case event.ChangeShipped:
			shipped = append(shipped, e.Lines...)
		case event.ChangeSubstituted:
			substituted = append(substituted, e.Lines...)
		case event.ChangeVoided:
			shipped, substituted = nil, nil
		}
	}
	return shipped, substituted
}

// meansGoods reports whether a void is about all the goods of a shipment. It compares SKUs, because an edit may have
// changed the line numbers that the void repeats.
func meansGoods(p *intake.Parked, lines []orderrow.Line, given []event.Line, goods []event.ChangedLine) bool {
	listed := map[string]int64{}
	for i, l := range lines {
		if !l.WithoutStock {
			listed[l.SKU] += given[i].Quantity
		}
	}
	return maps.Equal(listed, sumShipped(convertLines(goods))) && meansPlace(p, goods)
}

// meansPlace reports whether all of some goods have left the location that a void names, if it names one.
func meansPlace(p *intake.Parked, goods []event.ChangedLine) bool {
	return p.Location == "" || p.Location == orderrow.FindLocation(convertLines(goods))
}

// maxInferredAttempts bounds the decisions that a void reads.
// No limit: the shipments of an order with more attempts enter its history, where a void finds them.
const maxInferredAttempts = 64

// listUnbookedShipments returns the document rows of the shipments that wait behind the void, which must ignore them.
func (vd *voider) listUnbookedShipments() []string {
	if vd.level < feature.Parcels {
		return nil
	}
	return vd.documentLog.Parking.ListParkedShipments(vd.c)
}

// mayHaveOtherShipments reports whether the order's shipped units may include those of another shipment.
func (vd *voider) mayHaveOtherShipments(document string) bool {
	unbooked := vd.listUnbookedShipments()
	at := vd.documentLog.LatestDocumentExcept(vd.c, intake.KindShipped, document, unbooked)
	own := intake.DocumentRow(intake.KindShipped, document)
	others := vd.c.LogTime() > vd.head.Placed+intake.DocumentLifetime
	vd.documents.Scan(vd.c, intake.DocumentRow(intake.KindShipped, ""), func(row string, d *intake.Document) bool {
		isOther := d.Time != at || intake.TrimDocument(row) != own
		others = others || isOther && !slices.Contains(unbooked, row)
		return !others
	})
	return others
}

// inferShipment works out a shipment that followed the decisions. Unless the order's list of shipments has its goods,
// they are the void's lines, or all that has shipped, at the places that the decisions name.
func (vd *voider) inferShipment(p *intake.Parked) (shipped []event.ChangedLine, err error) {
	listed := vd.shipmentLog.findGoods(p)
	if len(p.Lines) == 0 && listed != nil && meansPlace(p, listed) {
		return listed, nil
	}
	if len(p.Lines) == 0 && vd.mayHaveOtherShipments(p.Document) {
		return nil, operators.Rejectf(event.CodeMissing, "lines: the order may have had other shipments, so list what was in this one")
	}
	lines, given, err := vd.matcher.matchLines(p)
	if err != nil {
		return nil, err
	}
	if listed != nil && meansGoods(p, lines, given, listed) {
		return listed, nil
	}
	last := vd.head.Attempt
	if vd.head.ReadExtras().ListsShipments { // this one has left before it did
		last = maxInferredAttempts
	}
	allocated, decisions := map[int64][]event.Part{}, vd.decisionLog.listDecisionsUpTo(vd.c, &vd.head, last)
	for _, d := range slices.Backward(decisions) {
		for _, l := range vd.decisionLog.explainDecision(vd.c, d, &vd.head).Lines {
			for _, part := range l.Parts {
				if p.Location == "" || p.Location == part.Location {
					allocated[l.Line] = orderrow.AddPart(allocated[l.Line], part)
				}
			}
		}
	}
	for i, l := range lines {
		c := event.ChangedLine{Line: l.Line, SKU: l.SKU, Quantity: cmp.Or(given[i].Quantity, l.Shipped), Parts: allocated[l.Line]}
		switch {
		case c.Quantity == 0 || l.WithoutStock:
			continue
		case orderrow.SumParts(c.Parts) == c.Quantity:
		case len(c.Parts) == 1 || len(c.Parts) > 1 && p.Location != "":
			c.Parts = []event.Part{{Location: c.Parts[0].Location, Pool: c.Parts[0].Pool, Quantity: c.Quantity}}
		case p.Location != "" && int64(len(decisions)) == last:
			return nil, operators.Rejectf(CodeShipmentUnknown, "line %d was not shipped from %s", l.Line, p.Location)
		case p.Location != "": // its decision is no longer kept
			c.Parts = []event.Part{{Location: p.Location, Quantity: c.Quantity}}
		default:
			return nil, operators.Rejectf(event.CodeMissing, "location: it is not known where line %d was shipped from", l.Line)
		}
		shipped = append(shipped, c)
	}
	if shipped == nil {
		return nil, operators.Rejectf(CodeVoidExceeds, "the order has no shipped goods to void")
	}
	return shipped, nil
}
