package order

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// applyOrPark applies an event about an order, or parks it while the order has not
// come or is being decided.
func (o *Allocation) applyOrPark(c operators.Context, p *Parked) error {
	p.Time = c.EventTime()
	if hasDocument(p.Kind) {
		if len(p.Document) > event.MaxText {
			return operators.Rejectf(event.CodeName, "document of %d bytes", len(p.Document))
		}
		row, used := o.findDocument(c, documentRow(p.Kind, p.Document), p)
		if used && !o.dropCorrected(c, p) {
			return operators.ErrDuplicate
		}
		o.recordDocument(c, row, p)
	}
	order, known := o.openOrder(c)
	if !known || order.head.State != Decided {
		return o.parkEvent(c, p, known)
	}
	return order.applyEvent(p)
}

// Codes of events about an order that can't be applied.
const (
	CodeCancelExceeds = "cancel_exceeds" // more than is left unshipped
	CodeShipExceeds   = "ship_exceeds"   // more than is reserved there
	CodeRejectExceeds = "reject_exceeds" // more than is reserved there
	CodeLineUnknown   = "line_unknown"   // the order has no such line, or another SKU on it
	CodeOrderUnknown  = "order_unknown"  // the order has not come in [OrphanTimeout]
)

// Kinds of documents and parked events.
const (
	kindCancelled = "cancelled"
	kindShipped   = "shipped"
	kindRejected  = "rejected"
	kindReturned  = "returned"
	kindEdited    = "edited"
	kindShortfall = "shortfall"
	kindReady     = "ready"
)

func (o *Allocation) cancelOrder(c operators.Context, e *event.OrderCancelled) error {
	return o.applyOrPark(c, &Parked{Kind: kindCancelled, Document: e.Document, Lines: e.Lines})
}

func (o *Allocation) shipOrder(c operators.Context, e *event.OrderShipped) error {
	return o.applyOrPark(c, &Parked{Kind: kindShipped, Document: e.Document, Location: e.Location, Lines: e.Lines})
}

func (o *Allocation) rejectAllocation(c operators.Context, e *event.OrderRejected) error {
	if err := event.CheckName("location", e.Location); err != nil {
		return err
	}
	return o.applyOrPark(c, &Parked{Kind: kindRejected, Document: e.Document, Location: e.Location, Reason: e.Reason, Lines: e.Lines})
}

func (o *Allocation) handleShortfall(c operators.Context, e *event.ShortfallFound) error {
	row := documentRow(kindShortfall, hold.Key(strconv.FormatInt(e.Attempt, 10), e.SKU, strconv.FormatInt(e.Left, 10)))
	if _, known := o.documents.Get(c, row); known {
		return operators.ErrDuplicate
	}
	o.documents.Set(c, row, Document{Time: c.EventTime()})
	return o.applyOrPark(c, &Parked{Kind: kindShortfall, Attempt: e.Attempt, SKU: e.SKU, Parts: e.Parts})
}

func (o *Allocation) handleSupply(c operators.Context, e *event.BackorderReady) error {
	return o.applyOrPark(c, &Parked{Kind: kindReady, SKU: e.SKU, Lines: []event.Line{{Line: e.Line, SKU: e.SKU}}})
}

func hasDocument(kind string) bool { return kind != kindShortfall && kind != kindReady }

// applyEvent applies an event to a decided order.
func (o *Order) applyEvent(p *Parked) error {
	var err error
	switch p.Kind {
	case kindCancelled:
		err = o.applyCancel(p)
	case kindShipped:
		err = o.applyShipment(p)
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
	default: // its kind begins with kindTold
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

// matchLines returns the order lines that an event names, or all, in row order, with the event's
// version of each. There, quantity 0 means all that is left, and the price defaults to the
// order's.
func (o *Order) matchLines(p *Parked) (lines []Line, given []event.Line, err error) {
	if len(p.Lines) == 0 {
		n := o.lines.count()
		lines, given = make([]Line, 0, n), make([]event.Line, 0, n)
		for _, l := range o.listLines(make([]*Line, 0, n)) {
			lines = append(lines, *l)
			given = append(given, event.Line{Line: l.Line, SKU: l.SKU, UnitPrice: l.UnitPrice})
		}
		return lines, given, nil
	}
	if err := event.CheckLines(p.Lines, 0); err != nil {
		return nil, nil, err
	}
	lines, given = make([]Line, 0, len(p.Lines)), slices.Clone(p.Lines)
	if o.isEdited(o.c) {
		o.resolveLines(given)
	}
	slices.SortFunc(given, func(a, b event.Line) int { return cmp.Compare(a.Line, b.Line) })
	for i := range given {
		l, known := o.readLine(given[i].Line)
		if !known || l.SKU != given[i].SKU {
			return nil, nil, operators.Rejectf(CodeLineUnknown, "line %d with SKU %q", given[i].Line, given[i].SKU)
		}
		if given[i].Decimals != l.Decimals {
			return nil, nil, operators.Rejectf(event.CodeDecimals, "line %d: %d decimals, ordered with %d", l.Line, given[i].Decimals, l.Decimals)
		}
		if given[i].UnitPrice == 0 {
			given[i].UnitPrice = l.UnitPrice
		}
		lines = append(lines, l)
	}
	return lines, given, nil
}

// applyCancel cancels unshipped units: backordered first, then reserved, newest first, then failed
// and expired.
func (o *Order) applyCancel(p *Parked) error {
	lines, given, err := o.matchLines(p)
	if err != nil {
		return err
	}
	u, sum, released := o.newReleaseBatch(), o.newTotal(outcomeCancelled), o.newTotal(outcomeReleased)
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
		units -= o.cancelBackorder(o.c, l, units)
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
	if sum.sum.Units == 0 && len(p.Lines) == 0 {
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

// applyShipment settles the reservations of shipped goods. Expired ones ship too if the event
// names their location.
func (o *Order) applyShipment(p *Parked) error {
	lines, given, err := o.matchLines(p)
	if err != nil {
		return err
	}
	at := anyPart
	if p.Location != "" {
		at = func(r *ReservedPart) bool { return r.Location == p.Location }
	}
	there := slices.ContainsFunc(lines, func(l Line) bool {
		return slices.ContainsFunc(l.Parts, func(r ReservedPart) bool { return at(&r) })
	})
	u, elsewhere, sum := o.newReleaseBatch(), o.newReleaseBatch(), o.newTotal(outcomeShipped)
	changed := given[:0] // overwrites only lines that are done
	for i := range lines {
		l := &lines[i]
		units := given[i].Quantity
		if len(p.Lines) == 0 {
			if units = l.Reserved(); !there {
				units = l.formerAt(p.Location)
			}
		}
		got := u.takeParts(l, units, false, at)
		if len(p.Lines) > 0 || !there { // without lines, current reservations take precedence
			got += o.shipFormer(u, elsewhere, l, units-got, p.Location)
		}
		if got < units && len(p.Lines) > 0 {
			return operators.Rejectf(CodeShipExceeds, "line %d: %d shipped, %d reserved there", l.Line, units, got)
		}
		if got == 0 {
			continue
		}
		l.Shipped += got
		l.ShippedAt = max(l.ShippedAt, p.Time)
		sum.addLine(got, l.UnitPrice, l.Decimals)
		changed = l.appendNotice(changed, got, l.UnitPrice)
		o.setLine(l)
	}
	if sum.sum.Units == 0 {
		return operators.Rejectf(CodeShipExceeds, "nothing is reserved there")
	}
	u.settleParts(p)
	u.sendParcels(p.Document)
	elsewhere.releaseParts(reasonElsewhere)
	u.creditPlaces()
	sum.emit()
	return o.notifyCustomer(p, event.FactShipped, changed)
}

// A shipment may arrive after the event that took its reservation away, such as a count of the
// emptied shelf or a late cancellation. It is still valid from any place where the line had units.

// maxFormer is how many former places of a line are kept.
const maxFormer = 8

// addFormer records where reservations ended.
func (l *Line) addFormer(parts []event.HoldPart, expired bool) {
	former := append(make([]FormerPart, 0, len(l.Former)+len(parts)), l.Former...)
next:
	for _, p := range parts {
		for i := range former {
			if f := &former[i]; f.Location == p.Location && f.Pool == p.Pool && f.Expired == expired {
				f.Quantity += p.Quantity
				continue next
			}
		}
		former = append(former, FormerPart{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity, Expired: expired})
	}
	l.Former = former[max(0, len(former)-maxFormer):]
}

// formerAt counts the units formerly reserved at a location.
func (l *Line) formerAt(location string) (units int64) {
	for _, f := range l.Former {
		if f.Location == location {
			units += f.Quantity
		}
	}
	return units
}

// takeFormer removes up to units former units at a location and calls fn for each pool.
func (l *Line) takeFormer(location string, units int64, expired bool, fn func(pool string, units int64)) (got int64) {
	former := l.Former[:0:0]
	for _, f := range l.Former {
		if n := min(units-got, f.Quantity); n > 0 && f.Location == location && f.Expired == expired {
			fn(f.Pool, n)
			f.Quantity -= n
			got += n
		}
		if f.Quantity > 0 {
			former = append(former, f)
		}
	}
	l.Former = former
	return got
}

// shipFormer ships units from a place where they were formerly reserved, and returns how many.
// Their replacement reservations are collected in elsewhere, for release.
func (o *Order) shipFormer(u, elsewhere *releaseBatch, l *Line, units int64, location string) int64 {
	if units == 0 || location == "" {
		return 0
	}
	gone := claimParts{claimKey: claimKey{sku: l.SKU}} // of no attempt
	note := func(pool string, units int64) {
		for i := range gone.parts {
			if p := &gone.parts[i]; p.Pool == pool {
				p.Quantity += units
				return
			}
		}
		gone.parts = append(gone.parts, event.HoldPart{Line: l.Line, Location: location, Pool: pool, Quantity: units})
	}
	expired := min(units, l.Expired)
	if unknown := expired - l.takeFormer(location, expired, true, note); unknown > 0 {
		note("", unknown)
	}
	l.Expired -= expired
	if units -= expired; !o.isEdited(o.c) {
		units = min(units, l.Reserved()+l.Backordered+l.Failed+l.Cancelled)
	}
	late := l.takeFormer(location, units, false, note)
	late += l.takeFormer(location, units-late, true, note)
	rest := late - elsewhere.takeParts(l, late, true, anyPart)
	rest -= o.cancelBackorder(o.c, l, rest)
	for _, bucket := range []*int64{&l.Failed, &l.Cancelled} {
		rest -= takeUnits(bucket, rest)
	}
	if rest > 0 {
		o.restoreUnits(l, rest)
	}
	if len(gone.parts) > 0 {
		u.claims = append(u.claims, gone)
	}
	return expired + late
}
