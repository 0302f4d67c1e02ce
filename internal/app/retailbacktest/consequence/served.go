package consequence

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// An order's surplus is what the trial has reserved and history will not ship: it has failed there, still waits for
// supply, or has left already. Whatever may have caused one sets a timer for the usual delay. That timer looks
// again, so it does no harm to set it in vain.

// timerReview is the id of that timer. A built plan takes no further kind of timer, so it is of the kind of the expiry.
const timerReview = "backtest"

func countSurplus(own, past *orderrow.Line) int64 {
	neverShipped := max(0, past.Expired-own.Expired)
	return own.Reserved() - past.Reserved() - past.Waiting - neverShipped
}

func hasSurplus(own, past view) bool {
	return slices.ContainsFunc(own.lines, func(l *orderrow.Line) bool { return len(l.Parts) > 0 && countSurplus(l, past.findLine(l)) > 0 })
}

// compareDecision follows a decision of the trial.
func (t *trial) compareDecision(c operators.Context, head *orderrow.Head) {
	past := t.shortages.takeNote(c.Key(), func(s *step) bool { return s.after.head.Attempt == head.Attempt })
	if head.Reserved == 0 || past == nil && head.Attempt <= 1 && !t.IsFurther(c.Cause()) {
		return
	}
	if own := t.readOrder(c); past == nil || hasSurplus(own, past.after) {
		t.planReview(c, own, c.LogTime(), c.LogTime())
	}
}

// wakeOrders has the orders reviewed about which history alone has decided in this entry.
func (t *trial) wakeOrders() {
	t.shortages.drainNotes(func(key string, newest *step) { t.wakeOrder(key, newest.at) })
}

// wakeOrder leads to a call of an order. Only an input can do that, so it sends a shipment that is never booked.
func (t *trial) wakeOrder(key string, at state.Time) {
	t.scheduleEvent(t.orders.Shipped.InPort, at, &event.OrderShipped{Order: key})
}

// takeWake takes the events of wakeOrder.
func (t *trial) takeWake(c operators.Context, e *event.OrderShipped, next handler) error {
	if c.Cause().Source != ownSource {
		return next(c, e)
	}
	if own := t.readOrder(c); own.head != nil {
		if t.hasRetriedReturn(c.Key()) {
			t.orders.Parking().ResumeReturns(c)
		}
		t.orders.Parking().ResumeParked(c)
		t.planReview(c, own, own.findStart(""), c.EventTime())
	}
	return nil
}

// planReview sets the timer for the usual delay after a decision, but not before the surplus has come about.
func (t *trial) planReview(c operators.Context, own view, decided, since state.Time) {
	delays := t.rules.findDelays(own)
	t.hasAssumedDelay = t.hasAssumedDelay || delays.count == 0
	t.reviewTimer.Set(c, timerReview, max(decided+delays.findUsual(), since))
}

// isBusy reports whether an attempt runs, or events wait that the rules' own must not pass.
func (t *trial) isBusy(c operators.Context, own view) bool {
	return !isDecided(own.head) || t.orders.Parking().CountParked(c) > 0
}

// reviewOrder handles the timer.
func (t *trial) reviewOrder(c operators.Context) error {
	own := t.readOrder(c)
	if own.head == nil || isDecided(own.head) && own.head.Reserved == 0 {
		return nil
	}
	past, err := t.readHistory(c)
	if isMoving := err != nil; isMoving || t.isBusy(c, own) {
		t.reviewTimer.Set(c, timerReview, c.LogTime()+state.Minute)
		return nil
	}
	return t.openTxn(c, own).shipSurplus(past, c.EventTime())
}

func (t *trial) openTxn(c operators.Context, own view) *txn {
	o, _ := t.orders.Open(c)
	return &txn{trial: t, c: c, order: o, own: own}
}

// shipSurplus leaves an order on hold alone, since its release plans another review.
func (tx *txn) shipSurplus(past view, at state.Time) error {
	x := tx.own.head.ReadExtras()
	if x.Hold != nil || tx.own.head.IsReservation() || !hasSurplus(tx.own, past) {
		return nil
	}
	if err := tx.sendToStore(at); err != nil {
		return err
	}
	var k packing
	for _, own := range tx.own.lines {
		l := past.findLine(own)
		k.packReserved(lineChange{before: l, after: l, own: own}, countSurplus(own, l), anyPart)
	}
	tx.uses[shipmentAdded]++
	return tx.sendParcels(&k, &intake.Parked{Time: at, Document: tx.nameOwnEvent(), Collected: x.Pickup != nil})
}
