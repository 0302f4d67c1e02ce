package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/fulfilmentorder"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// fulfilmentTopic connects package fulfilmentorder to the order's stage, which embeds it.
type fulfilmentTopic struct{ stage *Allocation }

func (t *fulfilmentTopic) bindFulfilmentOrders(o *Allocation) {
	t.stage = o
	o.FulfilmentOrders.ScheduleReview = func(c operators.Context, due state.Time) { o.fulfilmentTimer.Set(c, "", due) }
	o.FulfilmentOrders.Source = fulfilmentorder.Source{ListShipments: o.shipmentList.listShipments,
		ListDeadlines: t.listOrderDeadlines, FindDelivery: t.findDelivery}
}

// DescribeStateTopic implements [operators.StatePublisher].
func (t *fulfilmentTopic) DescribeStateTopic() operators.StateTopic {
	o := t.stage
	return operators.StateTopic{
		Deleted:   o.FulfilmentOrders.Deleted.OutPort,
		Edition:   t.findFulfilmentEdition,
		FindOwner: func(recordKey string) string { return event.SplitRecordKey(recordKey)[0] },
		HasRecord: o.FulfilmentOrders.HasRecord,
		Republish: t.republishFulfilmentOrders,
	}
}

// republishFulfilmentOrders does all its work in the first call. For a large order it returns a cursor nevertheless,
// because that ends the engine's step.
func (t *fulfilmentTopic) republishFulfilmentOrders(c operators.Context, from string, _ int) (next string) {
	if from != "" {
		return ""
	}
	o := t.stage
	order, _ := o.openOrder(c)
	o.FulfilmentOrders.Republish(c, &order.rows, order.shared.load().fulfilmentOrders)
	if order.rows.IsLarge && order.head.Reserved > 0 {
		return "published"
	}
	return ""
}

// findFulfilmentEdition also follows the deadlines policy, because a new version changes the deadlines of open orders.
// Versions only grow, and so does their sum.
func (t *fulfilmentTopic) findFulfilmentEdition(r operators.Reader) int64 {
	o := t.stage
	outputs := policy.Outputs(r, o.Policies)
	if !outputs.Outputs.FulfilmentOrders {
		return 0
	}
	if deadlines := o.Policies.Get(r, policy.NameDeadlines); deadlines != nil {
		return outputs.Version + deadlines.Version
	}
	return outputs.Version
}

func (t *fulfilmentTopic) reviewFulfilmentOrders(c operators.Context, _ string) error {
	o := t.stage
	order, _ := o.openOrder(c)
	o.FulfilmentOrders.Review(c, &order.rows, order.shared.load().fulfilmentOrders)
	return nil
}

// listOrderDeadlines uses the planner of the call's open order, which remembers the locations' calendars.
func (t *fulfilmentTopic) listOrderDeadlines(c operators.Context, rows *orderrow.Rows) []orderrow.Deadline {
	return operators.Scratch[Order](c).shared.load().deadlines.ListDeadlines(c, rows)
}

func (t *fulfilmentTopic) findDelivery(r operators.Reader, attempt int64, location string) (found *event.Delivery) {
	t.stage.deliveries.Each(r, orderrow.AttemptRow(attempt), func(_ string, row *orderrow.Deliveries) {
		for i := range row.List {
			if d := &row.List[i]; d.Location == location && !d.Backordered {
				found = d
			}
		}
	})
	return found
}
