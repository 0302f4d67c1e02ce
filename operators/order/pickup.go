package order

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// Codes of pickups, and of news about picking, that can't be applied.
const (
	// Dead letter: The pickup store is missing from master data or is a web shop. Or the pickup order has neither a
	// store nor coordinates. Or the order specifies both a pickup and a delivery `service`. Or it sets `ship_to_store`
	// without a store.
	// Remedy: Send the `location` record and redrive, or correct the order.
	CodePickupInvalid = "pickup_invalid"
	// Dead letter: `order.collected` references an order that is not a pickup. Or neither the order nor the event
	// specifies a store.
	// Remedy: Send `order.shipped`, or specify `location`.
	CodeNotAPickup = "not_a_pickup"
	// Dead letter: A location reports picking an order that has no reservation there.
	// Remedy: Check for a later sourcing decision. If the goods ship anyway, the shipment is recorded.
	CodeNothingReserved = "nothing_reserved"
	// Dead letter: An edit changes an order's pickup details or delivery service while the order has picked goods.
	// Remedy: Have the location reject the order, or cancel it and reopen it.
	CodeOrderPicked = "order_picked"
)

func (o *Allocation) beginPicking(c operators.Context, e *event.OrderProgress) error {
	return o.applyOrPark(c, newProgress(c, intake.KindPicking, e))
}

func (o *Allocation) finishPicking(c operators.Context, e *event.OrderProgress) error {
	return o.applyOrPark(c, newProgress(c, intake.KindPicked, e))
}

func newProgress(c operators.Context, kind string, e *event.OrderProgress) *intake.Parked {
	p := operators.Scratch[Order](c).reports.New()
	p.Kind, p.Location = kind, e.Location
	return p
}

// picking follows how far locations have got with preparing the order.
type picking struct {
	*call
	changes  *changeLog
	reporter *reporter
	releaser *releaser
	watcher  *watcher
	ranker   *ranker

	consignments *consignmentBook
	progress     operators.Table[orderrow.Progress]

	pickers pickerList // of the report that is being applied
}

// applyProgress notes that locations pick their part of the order, or have it ready. News that the
// shipment has overtaken, and news of an earlier step, changes nothing.
func (pk *picking) applyProgress(p *intake.Parked) error {
	ready := p.Kind == intake.KindPicked
	x, hasArrived := pk.head.ReadExtras(), false
	isOvertaken := x.Consigned > 0 && pk.consignments.hasSentAfter(pk.c, p.Time) // so it is no news of that parcel's arrival
	if ready && x.Consigned > 0 && !isOvertaken {
		hasArrived = pk.consignments.receiveGoods(pk.c, cmp.Or(p.Location, x.Store), p.Time)
	}
	awaitsGoods := isOvertaken || pk.rows.AwaitsSource()
	pickers, began := pk.listPickers(p.Location)
	if len(pickers) == 0 && x.Consigned > 0 && (hasArrived || pk.consignments.hasSentFrom(pk.c, p.Location)) {
		return nil
	}
	if len(pickers) == 0 && (pk.head.Reserved > 0 || !pk.rows.HasShipped()) {
		return operators.Rejectf(CodeNothingReserved, "nothing is reserved at %s", cmp.Or(operators.Public(p.Location), "any location"))
	}
	isAccepted := false
	for i := range pickers {
		location, newest := pickers[i].location, pickers[i].newest
		progress := pk.rows.ReadProgress(location)
		rank := pk.findPickedRank(location, ready, awaitsGoods)
		if pk.sendsRanks() && (progress.Attempt < newest || progress.Rank < rank) {
			progress.Rank, pickers[i].raisedRank = rank, rank
		}
		ready := ready && !(awaitsGoods && location == x.Store) // the customer is called once, when all is there
		callsCustomer := ready && x.Pickup != nil && !awaitsGoods
		if progress.Attempt >= newest && (progress.Ready || !ready) {
			if pickers[i].raisedRank != 0 {
				pk.progress.Set(pk.c, location, progress)
			}
			continue
		}
		isAccepted = isAccepted || progress.Attempt < newest
		if callsCustomer && progress.ReadyAt == 0 && pk.shared.load().countsSales { // only the first call is a promise
			pk.reporter.counter.CountReadyPickup(pk.c, pk.shared.load().policy.Allocation, p.Time, location,
				pk.reporter.findReceipt(newest))
		}
		progress.Attempt, progress.Ready = pk.head.Attempt, ready
		if callsCustomer && pk.level >= feature.Deadlines {
			progress.ReadyAt = operators.Present(pk.c)
		}
		pk.progress.Set(pk.c, location, progress)
		change := event.OrderChanged{Change: event.ChangePicking, At: p.Time, Location: location}
		if ready {
			change.Change = event.ChangeReady
		}
		if callsCustomer && x.Consigned == 0 { // a store is not to blame for a late parcel
			pk.reporter.observeDeadline(location, newest, began, p.Time)
		}
		if !callsCustomer || x.Hold != nil { // the end of a hold calls them
			pk.changes.recordChange(change)
			continue
		}
		pk.callCustomer(location, p.Time)
	}
	pk.rankPicked()
	if isAccepted && x.Pickup == nil {
		pk.watcher.noteAcceptance()
	}
	return nil
}

// callCustomer publishes that a pickup is ready, and starts its window.
func (pk *picking) callCustomer(store string, at state.Time) {
	until := operators.Present(pk.c) + deadline.FindPickupWindow(pk.shared.load().policy.Allocation)
	pk.releaser.setExpiry(until)
	pk.changes.publishChange(event.OrderChanged{Change: event.ChangeReady, At: at, Location: store, Until: until})
}

// collectOrder leads to [shipping.applyCollection], once the order is decided.
func (o *Allocation) collectOrder(c operators.Context, e *event.OrderCollected) error {
	return o.applyOrPark(c, &intake.Parked{Kind: intake.KindShipped, Document: e.Document, Location: e.Location, Lines: e.Lines, Substitutes: e.Substitutes, Collected: true})
}

// applyCollection books a pickup as a shipment from its store.
func (sh *shipping) applyCollection(p *intake.Parked) error {
	p.Location = cmp.Or(p.Location, sh.head.ReadExtras().Store)
	if sh.head.ReadExtras().Pickup == nil {
		return operators.Rejectf(CodeNotAPickup, "the order was placed without pickup: report it as order.shipped")
	}
	if p.Location == "" {
		return operators.Rejectf(CodeNotAPickup, "no store was found for the order: name the location at which it was collected")
	}
	if x := sh.head.ReadExtras(); p.Location == x.Store && len(p.Substitutes) == 0 && sh.rows.HasLeg(orderrow.ToBeSent) && !sh.rows.HasLeg(orderrow.OnItsWay, orderrow.AtStore) {
		// The goods must have been sent, although nobody has said so.
		if err := sh.sendToStore(&intake.Parked{Kind: intake.KindShipped, Time: p.Time, Collected: true}); err != nil {
			return err
		}
	}
	if err := sh.applyShipment(p); err != nil {
		return err
	}
	sh.changes.publishChange(event.OrderChanged{Change: event.ChangeCollected, At: p.Time, Document: p.Document, Location: p.Location})
	return nil
}
