package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

// Interceptor gets each event about a decided order when it has its turn: it is no repeat, and waits no longer.
// It calls [Order.Apply] for whatever is to happen instead. Only the plans of a backtest have one.
type Interceptor func(c operators.Context, o *Order, p *intake.Parked) error

// Open returns the order of a call of this stage, for a backtest's own events.
func (o *Allocation) Open(c operators.Context) (_ *Order, known bool) { return o.openOrder(c) }

// Parking returns where events wait for their turn.
func (o *Allocation) Parking() *intake.Parking { return &o.parking }

// Head returns the working copy of the order's head, which the next event stores.
func (o *Order) Head() *orderrow.Head { return &o.head }

// ListDeadlines returns the open deadlines of a decided order.
func (o *Order) ListDeadlines() []orderrow.Deadline {
	return o.shared.load().deadlines.ListDeadlines(o.c, &o.rows)
}

func (o *Order) applyEvent(p *intake.Parked) error {
	if p.Kind == intake.KindShipped && p.HasTracking() {
		o.shipmentLog.recogniseParcel(p)
	}
	if o.interceptor != nil {
		return o.interceptor(o.c, o, p)
	}
	return o.Apply(p)
}
