package consequence

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/preview"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

// run is what the rules read and wrap of one plan, be it history's or a trial's.
type run struct {
	orders                 *order.Allocation
	stock                  *inventory.Operator
	orderStage, stockStage *operators.Declaration

	heads     operators.Table[orderrow.Head]
	lines     operators.Table[orderrow.Line]
	transfers operators.Table[inventory.Transfer]
	accounts  operators.Table[inventory.Accounts]

	deadLetters map[string]int64 // by code
}

// newRun finds tables by their stored names, which never change.
func newRun(plan *topology.Plan) run {
	orders, stock := plan.Stage(ordering.StageAllocation), plan.Stage(ordering.StageInventory)
	return run{
		orders: orders.Operator.(*preview.Operator).Allocation, orderStage: orders.Decl,
		stock: stock.Operator.(*inventory.Operator), stockStage: stock.Decl,
		heads:       operators.Table[orderrow.Head]{Spec: orders.MustTable("heads")},
		lines:       operators.Table[orderrow.Line]{Spec: orders.MustTable("lines")},
		transfers:   operators.Table[inventory.Transfer]{Spec: stock.MustTable("transfers")},
		accounts:    operators.Table[inventory.Accounts]{Spec: stock.MustTable("accounts")},
		deadLetters: map[string]int64{},
	}
}

func (r *run) countDeadLetters(records []*operators.Record) {
	for _, record := range records {
		if letter, isDead := record.Payload.Value.(*operators.DeadLetter); isDead {
			r.deadLetters[letter.Code]++
		}
	}
}

type (
	handler      = func(operators.Context, state.Visitable) error
	timerHandler = func(c operators.Context, id string) error
)

// wrapPort puts a wrapper in the place of a port's handler. The runs share their events, so it must change only copies.
func wrapPort(in *operators.InPort, wrapper func(c operators.Context, e state.Visitable, next handler) error) {
	next := in.Handle
	in.Handle = func(c operators.Context, e state.Visitable) error { return wrapper(c, e, next) }
}

// wrapInput is wrapPort with the type of the event.
func wrapInput[E any](in operators.In[E], wrapper func(c operators.Context, e *E, next handler) error) {
	next := in.Handle
	in.Handle = func(c operators.Context, e state.Visitable) error { return wrapper(c, any(e).(*E), next) }
}

func wrapTimer(t *operators.TimerPort, wrapper func(c operators.Context, id string, next timerHandler) error) {
	next := t.Fire
	t.Fire = func(c operators.Context, id string) error { return wrapper(c, id, next) }
}

// findExpiryTimer returns the timer of an order's deadlines and of its expiry.
func (r *run) findExpiryTimer() *operators.TimerPort {
	i := slices.IndexFunc(r.orderStage.Timers, func(t *operators.TimerPort) bool { return t.Name == "expiry" })
	return r.orderStage.Timers[i]
}
