package identity

import (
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

// maxOrders is as many as one call can reach, besides the partners.
const maxOrders = 2_000

// listOrder lists an order, or makes it forget its buyer.
func (tx *txn) listOrder(order string, admitted bool) {
	if admitted && (tx.o.orders.Count(tx.c) < maxOrders || tx.o.orders.Stored(tx.c, order) != nil) {
		tx.o.orders.Put(tx.c, order, &OrderRef{})
	} else {
		tx.o.ForgetBuyer.Emit(tx.c, order, &event.BuyerForgotten{Erased: !admitted && tx.status.Erased != 0})
	}
}

func (tx *txn) leaveOrders(erased bool) {
	for _, order := range tx.o.orders.Keys(tx.c, "") {
		tx.o.orders.Delete(tx.c, order)
		tx.o.ForgetBuyer.Emit(tx.c, order, &event.BuyerForgotten{Erased: erased})
	}
}

func (o *Operator) declareOrders(d *operators.Declaration) {
	o.orders = operators.Keeps[OrderRef](d, "orders", operators.MaxRows(maxOrders), operators.Lifetime(event.BuyerRetention), operators.Inline())
	o.ForgetBuyer = operators.Emits[event.BuyerForgotten](d, "buyer.forgotten")
}
