package order

import (
	"strconv"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// cancelOrder leads to [Order.applyCancel], once the order is decided.
func (o *Allocation) cancelOrder(c operators.Context, e *event.OrderCancelled) error {
	return o.applyOrPark(c, &Parked{Kind: kindCancelled, Document: e.Document, Lines: e.Lines})
}

// shipOrder leads to [Order.applyShipment], once the order is decided.
func (o *Allocation) shipOrder(c operators.Context, e *event.OrderShipped) error {
	return o.applyOrPark(c, &Parked{Kind: kindShipped, Document: e.Document, Location: e.Location, Pool: e.Pool, Lines: e.Lines, Substitutes: e.Substitutes})
}

func (o *Allocation) rejectAllocation(c operators.Context, e *event.OrderRejected) error {
	if err := event.CheckName("location", e.Location); err != nil {
		return err
	}
	return o.applyOrPark(c, &Parked{Kind: kindRejected, Document: e.Document, Location: e.Location, Reason: e.Reason, Lines: e.Lines})
}

func (o *Allocation) handleShortfall(c operators.Context, e *event.ShortfallFound) error {
	row := documentRow(kindShortfall, operators.RowKey(strconv.FormatInt(e.Attempt, 10), e.SKU, strconv.FormatInt(e.Left, 10)))
	if _, known := o.documents.Get(c, row); known {
		return operators.ErrDuplicate
	}
	o.documents.Set(c, row, Document{Time: c.EventTime()})
	return o.applyOrPark(c, &Parked{Kind: kindShortfall, Attempt: e.Attempt, SKU: e.SKU, Parts: e.Parts})
}

func (o *Allocation) handleSupply(c operators.Context, e *event.BackorderReady) error {
	return o.applyOrPark(c, &Parked{Kind: kindReady, SKU: e.SKU, Lines: []event.Line{{Line: e.Line, SKU: e.SKU}}})
}

// applyOrPark drops an event that repeats an earlier one, parks it if the order has not come or is
// being decided, and otherwise applies it. An error at any later point undoes the whole call.
func (o *Allocation) applyOrPark(c operators.Context, p *Parked) error {
	p.Time = c.EventTime()
	if hasDocument(p.Kind) {
		if err := o.admitDocument(c, p); err != nil {
			return err
		}
	}
	order, known := o.openOrder(c)
	if !known || order.head.State != Decided {
		return o.parkEvent(c, p, known)
	}
	// A timer has just decided the order, and its parked events follow in the next entry. What undoes or repeats one must not pass it.
	if (p.renewed || p.Kind == kindVoided || p.Kind == kindReturned) && order.level >= feature.ShipmentsAsSent && order.countParked() > 0 {
		o.resumeParked(c)
		return o.parkEvent(c, p, true)
	}
	return order.applyEvent(p)
}

// admitDocument records an event's document, unless it is a repeat.
func (o *Allocation) admitDocument(c operators.Context, p *Parked) error {
	if len(p.Document) > event.MaxText {
		return operators.Rejectf(event.CodeName, "document of %d bytes", len(p.Document))
	}
	if len(p.Substitutes) > maxSubstitutes {
		return operators.Rejectf(CodeSubstituteInvalid, "%d substitutes, at most %d in one event", len(p.Substitutes), maxSubstitutes)
	}
	row, used := o.findDocument(c, documentRow(p.Kind, p.Document), p)
	if used && !o.dropCorrected(c, p) {
		if c.Level() < feature.ShipmentsAsSent || !o.isRenewed(c, row, p) {
			return operators.ErrDuplicate
		}
		p.Document += "#" + operators.RowNumber(uint64(p.Time))
		p.renewed = true
	}
	o.recordDocument(c, row, p)
	return nil
}

// Codes of events about an order that can't be applied.
const (
	CodeCancelExceeds = "cancel_exceeds"      // more than is left unshipped
	CodeShipExceeds   = "ship_exceeds"        // goods that are not reserved, from no known location
	CodeRejectExceeds = "reject_exceeds"      // more than is reserved there
	CodeLineUnknown   = trade.CodeLineUnknown // the order has no such line, or another SKU on it
	CodeOrderUnknown  = "order_unknown"       // the order has not come in [OrphanTimeout]
)

// Kinds of documents and parked events.
const (
	kindCancelled = "cancelled"
	kindShipped   = "shipped"
	kindRejected  = "rejected"
	kindReturned  = trade.KindReturned
	kindVoided    = "voided"
	kindEdited    = "edited"
	kindShortfall = "shortfall"
	kindReady     = "ready" // supply
	kindPicking   = "picking"
	kindPicked    = "picked"
)

// hasDocument reports whether repeats of a kind of event are recognised by number and content.
func hasDocument(kind string) bool {
	return kind == kindShipped || kind == kindCancelled || kind == kindReturned || kind == kindRejected
}

// findDocument returns the row that records an event, and whether the event is a repeat. row is the
// key of its document number. From feature.DocumentContent on, an event with a known number and other
// content is new. Its number then gets a suffix, because SKUs and customers count each number once.
func (o *Allocation) findDocument(c operators.Context, row string, p *Parked) (string, bool) {
	first, used := o.documents.Get(c, row)
	if c.Level() < feature.DocumentContent {
		return row, used
	}
	content := hashDocument(p)
	suffix := "#" + operators.RowNumber(content)
	repeated := o.documents.Stored(c, row+suffix) != nil || used && o.isSameParcel(c, row, p, content)
	if !repeated && (first.Content == 0 || first.Content == content || o.isCorrection(c, p)) {
		return row, used
	}
	p.Document += suffix
	return row + suffix, repeated
}

func (o *Allocation) recordDocument(c operators.Context, row string, p *Parked) {
	d := Document{Time: c.EventTime()}
	if c.Level() >= feature.DocumentContent {
		d.Content = hashDocument(p)
	}
	o.documents.Set(c, row, d)
}

// hashDocument hashes which goods an event moves and where.
func hashDocument(p *Parked) uint64 {
	lines := p.Lines
	if p.withoutOrder {
		lines = trade.DropLineNumbers(lines)
	}
	return trade.HashDocument(lines, p.Substitutes, p.Location, p.Pool)
}

// isSameParcel reports whether a shipment has the number and lines of an earlier one, and only one
// of the two names a location, as when both the shop and the warehouse report it.
func (o *Allocation) isSameParcel(c operators.Context, row string, p *Parked, content uint64) bool {
	if p.Kind != kindShipped || len(p.Lines) == 0 || o.isCorrection(c, p) {
		return false
	}
	matches := func(d *Document) bool { return d.Content != content && trade.IsSameContent(d.Content, content) }
	found := matches(o.documents.Stored(c, row))
	o.documents.Scan(c, row+"#", func(key string, d *Document) bool {
		found = found || matches(d) && key == row+"#"+operators.RowNumber(d.Content)
		return !found
	})
	return found
}

// isCorrection reports whether p has the number of a parked event that was tried and failed.
func (o *Allocation) isCorrection(c operators.Context, p *Parked) (found bool) {
	if head := o.heads.Stored(c, rowHead); head == nil || head.Expand().State != Decided || p.Document == "" {
		return false
	}
	o.parked.Scan(c, "", func(_ string, x *Parked) bool {
		found = x.Told && x.Kind == p.Kind && x.Document == p.Document
		return !found
	})
	return found
}

// applyEvent applies an event to a decided order.
func (o *Order) applyEvent(p *Parked) error {
	if o.head.isReservation() && (hasDocument(p.Kind) || p.Kind == kindVoided || p.Kind == kindPicking || p.Kind == kindPicked) {
		return operators.Rejectf(CodeOrderUnknown, "%s is a reservation: place an order that takes it over", o.c.Key())
	}
	var err error
	switch p.Kind {
	case kindCancelled:
		err = o.applyCancel(p)
	case kindShipped:
		if p.Collected {
			err = o.applyCollection(p)
		} else {
			err = o.applyShipment(p)
		}
	case kindVoided:
		err = o.applyVoid(p)
	case kindPicking, kindPicked:
		err = o.applyProgress(p)
	case kindPlacedAgain:
		err = o.refuseCancelled()
	case kindGivenUp:
		err = o.applyGivingUp(p)
	case kindHandover:
		o.applyHandover(p)
	case kindRejected:
		err = o.applyRejection(p)
	case kindReturned:
		err = o.applyReturn(p)
	case kindEdited:
		err = o.applyEdit(p)
	case kindShortfall:
		o.applyShortfall(p)
	case kindReady:
		o.applySupply(p)
	default: // its kind begins with kindNotice
		o.emitFacts(p)
	}
	if err != nil {
		return err
	}
	if o.head.Reserved == 0 && o.head.Expiry != 0 {
		o.head.Expiry = 0
		o.expiryTimer.Clear(o.c, timerExpiry)
	}
	o.save()
	return nil
}

// applyCancel cancels unshipped units: backordered first, then reserved, newest first, then failed
// and expired.
func (o *Order) applyCancel(p *Parked) error {
	lines, given, err := o.matchLines(p)
	if err != nil {
		return err
	}
	u, sum, released := o.newReleaseBatch(), o.newTotal(trade.OutcomeCancelled), o.newTotal(trade.OutcomeReleased)
	var changed []event.Line
	for i := range lines {
		l := &lines[i]
		left := l.Quantity - l.Shipped - l.Cancelled
		units := given[i].Quantity
		if len(p.Lines) == 0 {
			units = left
		} else if o.isEdited(o.c) {
			units -= o.takeRemoved(o.c, l.SKU, units, p.Time)
		}
		if units > left {
			return operators.Rejectf(CodeCancelExceeds, "line %d: %d to cancel, %d left", l.Line, units, left)
		}
		if units == 0 {
			continue
		}

		l.Cancelled += units
		sum.addLine(units, given[i].UnitPrice, l.Decimals)
		bought := units
		units -= o.cancelBackorder(o.c, l, units) + takeUnits(&l.Unshipped, units)
		got := u.takeParts(l, units, true, anyPart)
		l.addFormer(u.taken, false)
		released.addLine(got, l.UnitPrice, l.Decimals)
		units -= got
		gone := min(units, l.Failed)
		l.Failed -= gone
		l.Expired -= units - gone
		changed = l.appendNotice(changed, bought-gone, given[i].UnitPrice) // failed units never counted as bought
		o.setLine(l)
	}
	if sum.sum.Lines == 0 && len(p.Lines) == 0 {
		return operators.Rejectf(CodeCancelExceeds, "nothing is left to cancel")
	}

	u.releaseParts(reasonCancelled)
	sum.emit()
	released.emit()
	return o.notifyCustomer(p, "order.cancelled", changed)
}

// cancelBackorder takes units out of a line's backorder.
func (o *Allocation) cancelBackorder(c operators.Context, l *Line, units int64) int64 {
	units = min(units, l.Backordered)
	if units == 0 {
		return 0
	}
	l.Backordered -= units
	o.AskBackorder.Emit(c, l.SKU, &event.BackorderRequested{Order: c.Key(), SKU: l.SKU, Line: l.Line, Quantity: l.Backordered})
	return units
}

// applyReturn takes goods of an order back: at most what was shipped and has
// not come back, within the product's return days.
func (o *Order) applyReturn(p *Parked) error {
	lines, given, err := o.matchLines(p)
	if err != nil {
		return err
	}
	sum := o.newTotal(trade.OutcomeReturned)
	epcs := groupEPCs(p.Tags)
	var changed []event.Line
	for i := range lines {
		l := &lines[i]
		if err := o.checkReturn(l, given[i].Quantity, p.Time); err != nil {
			return err
		}
		l.Returned += given[i].Quantity
		o.noteRefund(l, &given[i], p.Currency)
		sum.addLine(given[i].Quantity, given[i].UnitPrice, l.Decimals)
		changed = l.appendNotice(changed, given[i].Quantity, given[i].UnitPrice)
		o.setLine(l)
		if !l.WithoutStock {
			o.moveBack(o.c, p, &event.Line{Line: l.Line, SKU: l.SKU, Quantity: given[i].Quantity}, o.c.Key()+"/"+p.Document, epcs)
		}
	}
	sum.emit()
	o.observeRefund(changed)
	o.countReturn(o.c, p, o.head.Currency, trade.ListPositiveGoods(changed))
	return o.notifyCustomer(p, "return.received", changed)
}

func (o *Order) checkReturn(l *Line, units int64, at state.Time) error {
	if left := l.Shipped - l.Returned; units > left {
		return operators.Rejectf(CodeReturnExceeds, "line %d: %d returned, %d are out", l.Line, units, left)
	}
	if l.ShippedAt == o.head.Placed && o.head.extras().Imported == ImportedOpen { // nobody has said when it left
		return nil
	}
	if days := trade.ReturnDays(o.c, o.Products, o.Policies, l.SKU); at > l.ShippedAt+state.Time(days)*state.Day {
		return operators.Rejectf(CodeReturnLate, "line %d: more than %d days after shipment", l.Line, days)
	}
	return nil
}
