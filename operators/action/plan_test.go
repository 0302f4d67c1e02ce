package action_test

import (
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
)

// plan is actions with real stock. A test says itself what is known of customers: triggers and
// successions come from a topic instead of a home.
func plan(t testing.TB) *topology.Plan {
	return planOf(t, nil, func(b *topology.Builder) {
		topology.Add(b, "directory", &directory{})
		topology.FeedPort(b, "people", "directory<action.asked", func(*event.ActionTriggered) string { return "home" })
		topology.FeedPort(b, "people", "directory<customer.succeeded", func(*event.CustomerSucceeded) string { return "home" })
		topology.ConnectPorts(b, "directory>action.asked", "action<action.asked")
		topology.ConnectPorts(b, "directory>customer.succeeded", "action<customer.succeeded")
		topology.FeedPort(b, "people", "action<customer.erased", func(e *event.CustomerErased) string { return e.Customer })
		topology.FeedPort(b, "people", "action<identity.alert", func(e *event.IdentityAlert) string { return e.Customer })
	})
}

// planOf is actions and stock, with further stages and the wiring that tell them of customers.
func planOf(t testing.TB, stages []string, wireCustomers func(b *topology.Builder)) *topology.Plan {
	stages = append(stages, "reference", "policy", "inventory", "action", "alert", "propensity", "bestseller", "response")
	return storytest.CutPlan(t, &customers.Feature{}, stages, func(b *topology.Builder) {
		wireCustomers(b)
		topology.FeedPort(b, "stock", "inventory<goods.moved", func(e *event.GoodsMoved) string { return e.SKU })
		topology.FeedPort(b, "interactions", "inventory<stock.asked", func(e *event.StockAsked) string { return e.SKU })

		// The recorded logs have policies on a topic, and these outputs on topics of their own.
		topology.FeedPort(b, "reference", "policy<policy.published", func(e *event.PolicyPublished) string { return e.Name })
		topology.ShowPorts(b, "stock-alerts", "inventory>stock.alert")
		topology.ShowPorts(b, "stock-levels", "inventory>stock.level")
		topology.ShowPorts(b, "shelves", "inventory>item.listed")
		topology.ShowPorts(b, "reviews", "inventory>review.requested", "inventory>demand.unmet")
	})
}

// directory sends triggers and successions from one key, as a home would.
type directory struct {
	ask     operators.Out[event.ActionTriggered]
	succeed operators.Out[event.CustomerSucceeded]
}

// Declare implements [operators.Operator].
func (o *directory) Declare(d *operators.Declaration) {
	o.ask = operators.Emits[event.ActionTriggered](d, "action.asked")
	o.succeed = operators.Emits[event.CustomerSucceeded](d, "customer.succeeded")
	operators.On(d, "action.asked", func(c operators.Context, e *event.ActionTriggered) error {
		o.ask.Emit(c, e.Portrait.Customer, e)
		return nil
	})
	operators.On(d, "customer.succeeded", func(c operators.Context, e *event.CustomerSucceeded) error {
		o.succeed.Emit(c, e.Customer, e)
		o.succeed.Emit(c, e.Former, e)
		return nil
	})
}
