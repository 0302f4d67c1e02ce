package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/operators/order/trade"
)

// placeOrder checks an order, records it and starts its first attempt. If its SKUs are in the same
// group, the order is usually decided before this call returns.
func (o *Allocation) placeOrder(c operators.Context, e *event.OrderPlaced) error {
	switch order, known := o.openOrder(c); {
	case !known && e.Edit:
		return order.Apply(&intake.Parked{Kind: intake.KindEdited}) // which refuses it
	case !known:
		o.documentLog.NotePlacement(c, e.Reopen)
		return order.placeFirst(e)
	case order.head.IsReservation():
		return operators.Rejectf(CodeOrderReused,
			"order number %s already identifies a reservation; use a different number", c.Key())
	default:
		return order.placeAgain(e) // a retry, an edit, or another order that reuses the number
	}
}

// placer checks a new order, records it and starts its first attempt.
type placer struct {
	*call
	totals   *totalSender
	saga     *saga
	handover *handover

	Counted  operators.Out[event.OrdersCounted]
	Services operators.Broadcast[event.DeliveryService]

	// Memory that calls reuse.
	counts operators.Slab[event.OrdersCounted]
}

// recordOrder checks a new order, records it and takes its first attempt as far as one call can.
func (pc *placer) recordOrder(e *event.OrderPlaced) error {
	c, t := pc.c, terms.Of(e)
	resolved, err := pc.checkOrder(&t)
	if err != nil {
		return err
	}

	// The order is accepted. From here on, too little stock is an outcome and not an error.
	pc.head.BeginOrder(&t, c.EventTime(), max(len(t.Lines), len(resolved)))
	pc.head.Request = c.Request()
	cause := c.Cause()
	pc.head.Source, pc.head.Event = cause.Source, intake.HashID(cause.ID)
	if pc.shared.load().creditOn && !pc.head.IsReservation() {
		pc.head.EditExtras().Credited = true
	}
	pc.saga.beginFirstCall(Buyer{Customer: t.Customer, PaymentToken: t.PaymentToken, Source: cause.Source, ID: cause.ID}, t.Reservation == "")
	pc.addLines(t.Lines, resolved)

	if operators.IsDelayed(c) {
		pc.head.MarkDelayed()
	}
	if t.Reservation == "" {
		pc.saga.beginAttempt()
	} else if err := pc.handover.requestHandover(t.Reservation); err != nil {
		return err
	}
	if t.Location != "" && !pc.head.IsReservation() {
		count := pc.counts.New()
		*count = *event.CountOrder(t.Location, t.Channel, pc.head.Placed, t.Customer)
		pc.Counted.Emit(c, t.Location, count)
	}
	pc.saga.finishFirstCall()
	return nil
}

// checkOrder refuses an invalid order. It returns its lines if they need resolving; see [event.ResolveLines].
func (pc *placer) checkOrder(t *terms.Terms) (resolved []event.ResolvedLine, err error) {
	err = event.CheckChannel(t.Channel)
	if err == nil && !pc.head.IsReservation() {
		err = event.CheckCurrency(t.Currency)
	}
	if err == nil {
		err = event.CheckLines(t.Lines, event.MinPrice(pc.level))
	}
	if err == nil {
		err = pc.checkOptions(t)
	}
	if err != nil {
		return nil, err
	}
	return event.ResolveLines(pc.c, pc.Products, t.Lines, t.Currency)
}

// CodeServiceUnknown refuses an order that names a delivery service which is not described.
//
// Dead letter: The order's delivery service is missing from master data.
// Remedy: Send the `delivery_service` record, then redrive.
const CodeServiceUnknown = "service_unknown"

// checkOptions refuses a pickup or a delivery service that can't be had.
func (pc *placer) checkOptions(t *terms.Terms) error {
	switch {
	case t.Reservation != "" && len(t.Reservation) > maxReservationBytes:
		return event.CheckKey("reservation", t.Reservation, maxReservationBytes)
	case t.Pickup == nil && t.Service != "" && pc.Services.Get(pc.c, t.Service) == nil:
		return operators.Rejectf(CodeServiceUnknown,
			"delivery service %s is missing from master data; correct the name, or add the service", t.Service)
	case t.Pickup == nil:
		return nil
	case t.Service != "":
		return operators.Rejectf(CodePickupInvalid,
			"the order specifies both pickup and delivery service %s; omit one of the two", t.Service)
	case t.Pickup.Location == "" && t.Pickup.ShipToStore:
		return operators.Rejectf(CodePickupInvalid, "ship_to_store needs pickup.location")
	case t.Pickup.Location == "" && (t.Destination == nil || t.Destination.Lat == 0 && t.Destination.Lon == 0):
		return operators.Rejectf(CodePickupInvalid, "name pickup.location, or destination.lat and lon to find the nearest store")
	case t.Pickup.Location == "":
		return nil
	}
	switch l := pc.Locations.Get(pc.c, t.Pickup.Location); {
	case l == nil:
		return operators.Rejectf(CodePickupInvalid,
			"pickup location %s is missing from master data; correct pickup.location, or add the location",
			t.Pickup.Location)
	case l.ReadKind(pc.c) == "web":
		return operators.Rejectf(CodePickupInvalid, "pickup location %s is a web shop; choose a physical location",
			l.Location)
	}
	return nil
}

// addLines records the lines of a new order, all of which wait for its first attempt.
func (pc *placer) addLines(lines []event.Line, resolved []event.ResolvedLine) {
	sum := pc.totals.newTotal(trade.OutcomeOrdered)
	if resolved != nil {
		lines = nil
		pc.addResolved(resolved, &sum)
	}
	for i := range lines {
		l := &lines[i]
		line := orderrow.NewLine(l)
		line.Waiting = l.Quantity
		pc.rows.SetLine(&line)
		pc.rows.SetDemand(&orderrow.Demand{SKU: l.SKU, Line: l.Line, Quantity: l.Quantity, Decimals: l.Decimals})
		sum.addLine(l.Quantity, l.UnitPrice, l.Decimals)
	}
	sum.emit()
}

// addResolved records the lines of a new order that has bundles or lines without stock.
func (pc *placer) addResolved(lines []event.ResolvedLine, sum *total) {
	money.ChooseProration(pc.level, &pc.rows, lines)
	for i := range lines {
		l := new(orderrow.NewLine(&lines[i].Line))
		pc.head.MarkLine(l, &lines[i])
		pc.rows.AddDemand(l, l.Quantity, false)
		sum.addLine(l.Quantity, l.UnitPrice, l.Decimals)
	}
}
