package order

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// sendToStore books a shipment to the store of a pickup; see consignment.go. If p is Collected, a collection implies it.
func (sh *shipping) sendToStore(p *intake.Parked) error {
	if len(p.Substitutes) > 0 {
		return operators.Rejectf(CodeSubstituteInvalid, "send substitutes to the store with stock.transferred, and name them in order.collected")
	}
	lines, given, err := sh.matcher.matchLines(p)
	if err != nil {
		return err
	}
	if handedOver := sh.findReportedGoods(p, lines, given); handedOver != nil {
		sh.shipmentLog.addLateReport(p, handedOver)
		return nil
	}
	store := sh.head.ReadExtras().Store
	kept := max(sh.shared.load().policy.Allocation.ReservationTTL, 7*state.Day) // a short reservation must not end on the road
	expires := max(operators.Present(sh.c)+kept, sh.head.PromisedBy+kept, sh.head.Expiry)
	k := sh.newPacker(p, sh.Locations.Get(sh.c, store), expires)
	k.isImplied = p.Collected && sh.level >= feature.Parcels
	exceeded := k.packLines(lines, given)
	switch {
	case exceeded != 0:
		return operators.Rejectf(CodeShipExceeds,
			"line %d: the shipment exceeds the quantity due at pickup store %s; "+
				"record the excess with stock.transferred", exceeded, store)
	case len(k.lines) == 0 && p.Cumulative:
		return nil
	case len(k.lines) == 0:
		return operators.Rejectf(CodeShipExceeds, "nothing is left to be sent to %s; report the handover as order.collected", store)
	}
	sh.consignments.sendGoods(sh.c, k, intake.TrimDocument(p.Document), p.Time)
	k.sent.sendParcels(p.Document)
	k.sent.creditPlaces()
	sh.reporter.noteConsignment(k.sent, p.Time)
	sh.watcher.noteShipment(k.sent)
	k.replaced.releaseParts(reasonElsewhere)
	if len(k.sent.attempts) > 0 && p.Location != "" {
		sh.reporter.observeDeadline(p.Location, k.sent.attempts[0].attempt, 0, p.Time)
	}
	if k.isAwaited { // what the store holds waits for them
		sh.releaser.setExpiry(expires)
	}
	revived := sh.totals.newTotal(trade.OutcomeAllocated)
	for _, l := range k.revived {
		revived.addLine(l.Quantity, l.UnitPrice, l.Decimals)
	}
	revived.emit()
	if k.isImplied {
		sh.shipmentLog.addUnreported(p, store, k.lines)
	} else {
		sh.shipmentLog.addParcelToStore(p, store, k.lines)
	}
	sh.changes.publishChange(event.OrderChanged{Change: event.ChangeSentToStore, At: p.Time, Document: p.Document, Location: store,
		Lines: k.lines, Transfer: event.NameConsignment(sh.c.Key(), k.atStore.Attempt)})
	return sh.notifier.notifyCustomer(&intake.Parked{Time: sh.head.Placed, Document: p.Document + " adds"}, factPlaced, k.unlost)
}

// isConsignment reports whether the last shipment with a document went to the store.
func (vd *voider) isConsignment(document string) (is bool) {
	is = vd.shipmentLog.hasParcelToStore(document) // the history lacks a parcel that was reported after its collection
	for _, e := range vd.changes.listEntries(document) {
		is = e.Change == event.ChangeSentToStore || is && e.Change != event.ChangeShipped
	}
	return is
}

// voidConsignment puts goods that were on their way back on their shelves, and allocates them again.
func (vd *voider) voidConsignment(p *intake.Parked) error {
	claims, source := vd.consignments.voidGoods(vd.c, p.Document, p.Time)
	if len(claims) == 0 {
		return operators.Rejectf(CodeVoidExceeds,
			"shipment %q can't be voided, because it has already arrived at the pickup store", p.Document)
	}
	u, released := vd.releaser.newReleaseBatch(), vd.totals.newTotal(trade.OutcomeReleased)
	for _, l := range vd.rows.CopyLines() {
		units := u.takeParts(&l, l.Reserved(), true, func(r *orderrow.ReservedPart) bool { return claims[r.Attempt] })
		released.addLine(units, l.UnitPrice, l.Decimals)
		vd.rows.AddDemand(&l, units, false)
	}
	u.releaseClaims(reasonCancelled)
	u.shrinkParcels(reasonCancelled)
	released.emit()
	vd.changes.publishChange(event.OrderChanged{Change: event.ChangeVoided, At: p.Time, Document: p.Document, Lines: u.listChanged()})
	if vd.rows.CountDemands() > 0 {
		vd.head.SetAttempt(orderrow.Attempt{Preferred: source})
		vd.saga.scheduleAttempt()
	}
	return nil
}
