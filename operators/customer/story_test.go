package customer_test

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
)

// actions stands for what is keyed by customer id, and repeats what it hears.
type actions struct{}

// Declare implements operators.Operator.
func (actions) Declare(d *operators.Declaration) {
	repeatEvents[event.ActionTriggered](d, "action.asked")
	repeatEvents[event.CustomerSucceeded](d, "customer.succeeded")
	repeatEvents[event.IdentityAlert](d, "identity.alert")
}

func repeatEvents[E any, P interface {
	*E
	state.Visitable
}](d *operators.Declaration, name string) {
	out := operators.Emits[E, P](d, name)
	operators.On[E, P](d, name, func(c operators.Context, e *E) error {
		out.Emit(c, c.Key(), e)
		return nil
	})
}

// homeCurrency publishes the default value policy with a currency, since a story can't spell a whole one.
type homeCurrency struct{}

// Declare implements operators.Operator.
func (homeCurrency) Declare(d *operators.Declaration) {
	out := operators.Emits[event.PolicyPublished](d, "policy.published")
	operators.On(d, "home", func(c operators.Context, e *event.ValuePolicy) error {
		p := policy.Default(policy.NameValue).Value
		p.Currency = e.Currency
		out.Emit(c, policy.NameValue, &event.PolicyPublished{Name: policy.NameValue, Value: p})
		return nil
	})
}

// planOf is identifiers, homes and the directory. Facts come from a topic.
func planOf(t testing.TB) *topology.Plan {
	stages := []string{"reference", "policy", "identifier", "block", "customer", "directory", "membership", "walker", "stages", "orders"}
	return storytest.CutPlan(t, &customers.Feature{}, stages, func(b *topology.Builder) {
		topology.FeedPort(b, "facts", "identifier<person.told", func(e *event.ActivityRecorded) string { return event.IdentifierKey(e.Identifiers[0]) })
		topology.FeedPort(b, "facts", "orders<orders.counted", func(e *event.OrdersCounted) string { return e.Location })
		topology.ShowPorts(b, "buyers", "identifier>buyer.forgotten")
		topology.ShowPorts(b, "products", "reference>product.described")

		topology.Add(b, "home", homeCurrency{})
		topology.FeedPort(b, "facts", "home<home", func(*event.ValuePolicy) string { return policy.NameValue })
		topology.ConnectPorts(b, "home>policy.published", "policy<policy.published")

		topology.Add(b, "actions", actions{})
		topology.ConnectPorts(b, "identifier>identity.alert", "actions<identity.alert")
		topology.ConnectPorts(b, "customer>identity.alert", "actions<identity.alert")
		topology.ConnectPorts(b, "customer>action.asked", "actions<action.asked")
		topology.ConnectPorts(b, "customer>customer.succeeded", "actions<customer.succeeded")
		topology.ShowPorts(b, "asked", "actions>action.asked", "actions>customer.succeeded")
		topology.ShowPorts(b, "alerts", "actions>identity.alert")
	})
}

// planWithLimits is planOf with homes that are large above so many identifiers, and pause after
// so much work.
func planWithLimits(t testing.TB, members, step int) *topology.Plan {
	plan := planOf(t)
	plan.Stage("customer").Operator.(*customer.Operator).SetLimits(members, step)
	return plan
}

// planMaker makes a new plan. Operators keep buffers, so tests that run at the same time can't share one.
type planMaker func(testing.TB) *topology.Plan

// bothKinds runs a test with homes as they are, and with homes that are large from three
// identifiers on and pause after every few tasks. The test takes one in so many of its seeds.
func bothKinds(t *testing.T, test func(t *testing.T, newPlan planMaker, stride int)) {
	stride := 5
	if tier.IsFull() {
		stride = 1
	}
	t.Run("small homes", func(t *testing.T) { test(t, planOf, 1) })
	t.Run("large homes", func(t *testing.T) {
		test(t, func(t testing.TB) *topology.Plan { return planWithLimits(t, 2, 60) }, stride)
	})
}

// Stories come out the same in one group and in more.
func TestStories(t *testing.T) {
	fact := map[string]string{"kind": "fact.kind", "time": "fact.time", "cause": "fact.id", "sku": "fact.sku",
		"location": "fact.location", "staff": "fact.staff", "until": "fact.until"}
	for _, groups := range []int{1, 2, 4} {
		t.Run(fmt.Sprintf("%d groups", groups), func(t *testing.T) {
			datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
				suite := &operatortest.Suite{
					Plan: planOf(t), Groups: groups, Sorted: true, Idles: true,
					Verbs: map[string]operatortest.Verb{
						"did":  {Type: "person.told", Rename: fact, Defaults: map[string]string{"fact.time": "now"}},
						"link": {Type: "identity.linked"}, "split": {Type: "identity.split"},
					},
					Print: map[string][]string{
						"product.described": {},
						"customer.value":    {"customer", "stage"}, "customer.succeeded": {}, "stage.moved": {}, "orders.counted": {},
						"action.asked": {"trigger.kind", "trigger.reason", "causes", "portrait.customer", "portrait.visits", "portrait.purchases",
							"portrait.presence.location"},
					}}
				if path == "testdata/currency" {
					suite.Print["action.asked"], suite.Print["customer.value"] = []string{}, []string{"tier", "currency"}
					suite.Print["query customer"] = []string{"portrait.value.index", "portrait.value.currency", "timeline.amount", "timeline.currency"}
				}
				operatortest.Run(t, path, suite)
			})
		})
	}
}
