package identity

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An order keeps its buyer's strongest identifier, to report what becomes of it. That identifier
// lists the order, so that an erasure reaches it.

// OrderRef is the row of an order that keeps the identifier.
type OrderRef struct{}

// Visit lists no fields.
func (*OrderRef) Visit(state.Visitor) {}

const (
	// Limit (customers): Orders linked to one customer identifier within 62 days.
	// Beyond (forgets buyer_orders): An earlier order is unlinked (the oldest, if order numbers are sequential). Its
	// shipments and returns no longer update the customer profile.
	maxOrders = 2_000
	// Limit (customers): Orders processed per step when erasing or excluding an identifier.
	// Beyond (steps): The rest follow in later steps.
	ordersPerStep = 100
)

// listOrder lists an order, or makes it forget its buyer.
func (tx *txn) listOrder(order string, admitted bool) {
	if admitted && tx.makeRoomForOrder(order) {
		tx.o.orders.Put(tx.c, order, &OrderRef{})
	} else {
		tx.o.ForgetBuyer.Emit(tx.c, order, &event.BuyerForgotten{Erased: !admitted && tx.status.Erased != 0})
	}
}

// makeRoomForOrder reports whether the list can take an order. A full one gives up the number that follows the new
// one, or else the first, because it is the newest orders that are shipped and come back.
func (tx *txn) makeRoomForOrder(order string) bool {
	o, c := tx.o, tx.c
	if o.orders.Count(c) < maxOrders || o.orders.Stored(c, order) != nil {
		return true
	}
	operators.CountForgotten(c, "buyer_orders", 1)
	if c.Level() < feature.KeptInterests {
		return false
	}
	spare := o.orders.FirstKeys(c, "", 1)[0]
	if row, following := operators.Seek(c, o.orders, "", order); following != nil {
		spare = row
	}
	o.orders.Delete(c, spare)
	o.ForgetBuyer.Emit(c, spare, &event.BuyerForgotten{})
	return true
}

// leaveOrders makes one step of the listed orders forget their buyer.
func (tx *txn) leaveOrders(reason string) (hasMore bool) {
	return tx.o.leaveSteps.Drain(tx.c, operators.Drained{Table: tx.o.orders.Spec, Visit: func(order string) {
		if reason == Shared && tx.findDocument(event.OrderSale(order)) != nil { // the next candidate takes it over
			return
		}
		tx.o.ForgetBuyer.Emit(tx.c, order, &event.BuyerForgotten{Erased: reason == Erased})
	}})
}

// leaveOrdersAndPartners takes a step of an exclusion.
func (tx *txn) leaveOrdersAndPartners(reason string) operators.Progress {
	hasOrders := tx.leaveOrders(reason)
	if tx.status.Excluded == "" { // it may have new links by now
		return operators.MoreIf(hasOrders, reason)
	}
	hasPartners := tx.leavePartners(reason)
	return operators.MoreIf(hasOrders || hasPartners, reason)
}

func (o *Operator) continueLeaving(c operators.Context, reason string) (operators.Progress, error) {
	tx := o.beginTxn(c)
	progress := tx.leaveOrdersAndPartners(reason)
	return progress, tx.finishCall()
}
