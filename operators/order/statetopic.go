package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/fulfilmentorder"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// This file connects package fulfilmentorder to the order's stage.

func (o *Allocation) bindFulfilmentOrders() {
	o.FulfilmentOrders.ScheduleReview = func(c operators.Context, due state.Time) { o.fulfilmentTimer.Set(c, "", due) }
	o.FulfilmentOrders.Source = fulfilmentorder.Source{ListShipments: o.shipmentList.listShipments,
		ListDeadlines: o.listOrderDeadlines, FindDelivery: o.findDelivery}
}

// DescribeStateTopic implements [operators.StatePublisher].
func (o *Allocation) DescribeStateTopic() operators.StateTopic {
	return operators.StateTopic{
		Deleted:   o.FulfilmentOrders.Deleted.OutPort,
		Edition:   o.findFulfilmentEdition,
		FindOwner: func(recordKey string) string { return event.SplitRecordKey(recordKey)[0] },
		HasRecord: o.FulfilmentOrders.HasRecord,
		Republish: o.republishFulfilmentOrders,
	}
}

// republishFulfilmentOrders does all its work in the first call. For a large order it returns a cursor nevertheless,
// because that ends the engine's step.
func (o *Allocation) republishFulfilmentOrders(c operators.Context, from string, _ int) (next string) {
	if from != "" {
		return ""
	}
	order, _ := o.openOrder(c)
	o.FulfilmentOrders.Republish(c, &order.rows, order.shared.load().fulfilmentOrders)
	if order.rows.IsLarge && order.head.Reserved > 0 {
		return "published"
	}
	return ""
}

// findFulfilmentEdition also follows the deadlines policy, because a new version changes the deadlines of open orders.
// Versions only grow, and so does their sum.
func (o *Allocation) findFulfilmentEdition(r operators.Reader) int64 {
	outputs := policy.Outputs(r, o.Policies)
	if !outputs.Outputs.FulfilmentOrders {
		return 0
	}
	if deadlines := o.Policies.Get(r, policy.NameDeadlines); deadlines != nil {
		return outputs.Version + deadlines.Version
	}
	return outputs.Version
}

func (o *Allocation) reviewFulfilmentOrders(c operators.Context, _ string) error {
	order, _ := o.openOrder(c)
	o.FulfilmentOrders.Review(c, &order.rows, order.shared.load().fulfilmentOrders)
	return nil
}

// listOrderDeadlines uses the planner of the call's open order, which remembers the locations' calendars.
func (o *Allocation) listOrderDeadlines(c operators.Context, rows *orderrow.Rows) []orderrow.Deadline {
	return operators.Scratch[Order](c).shared.load().deadlines.ListDeadlines(c, rows)
}

func (o *Allocation) findDelivery(r operators.Reader, attempt int64, location string) (found *event.Delivery) {
	o.deliveries.Each(r, orderrow.AttemptRow(attempt), func(_ string, row *orderrow.Deliveries) {
		for i := range row.List {
			if d := &row.List[i]; d.Location == location && !d.Backordered {
				found = d
			}
		}
	})
	return found
}
