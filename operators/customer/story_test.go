package customer_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/topology"
)

// actions stands for what is keyed by customer id, and repeats what it hears.
type actions struct {
	Asked     operators.In[event.ActionTriggered]
	Succeeded operators.In[event.CustomerSucceeded]
	Warned    operators.In[event.IdentityAlert]
	asked     operators.Out[event.ActionTriggered]
	succeeded operators.Out[event.CustomerSucceeded]
	warned    operators.Out[event.IdentityAlert]
}

// Declare implements operators.Operator.
func (a *actions) Declare(d *operators.Declaration) {
	a.asked = operators.Emits[event.ActionTriggered](d, "action.asked")
	a.succeeded = operators.Emits[event.CustomerSucceeded](d, "customer.succeeded")
	a.warned = operators.Emits[event.IdentityAlert](d, "identity.alert")
	a.Warned = operators.On(d, "identity.alert", func(c operators.Context, e *event.IdentityAlert) error {
		a.warned.Emit(c, c.Key(), e)
		return nil
	})
	a.Asked = operators.On(d, "action.asked", func(c operators.Context, e *event.ActionTriggered) error {
		a.asked.Emit(c, c.Key(), e)
		return nil
	})
	a.Succeeded = operators.On(d, "customer.succeeded", func(c operators.Context, e *event.CustomerSucceeded) error {
		a.succeeded.Emit(c, c.Key(), e)
		return nil
	})
}

// planOf wires identifiers, homes and the directory with topics of their own.
func planOf(t testing.TB) *topology.Plan { return planWith(t, &customer.Operator{}) }

// bothKinds runs a test with homes as they are, and with homes that are large from three
// identifiers on and pause after every few tasks. The test takes one in so many of its seeds.
func bothKinds(t *testing.T, test func(t *testing.T, plan *topology.Plan, stride int)) {
	stride := 5
	if os.Getenv("ANABRANCH_FULL") == "1" {
		stride = 1
	}
	t.Run("small homes", func(t *testing.T) { test(t, planOf(t), 1) })
	t.Run("large homes", func(t *testing.T) { test(t, planWith(t, customer.WithLimits(2, 60)), stride) })
}

func planWith(t testing.TB, homes *customer.Operator) *topology.Plan {
	t.Helper()
	b := topology.New("customers")
	r := topology.Add(b, "reference", &reference.Operator{})
	p := topology.Add(b, "policy", &policy.Operator{})
	i := topology.Add(b, "identifier", &identity.Operator{})
	k := topology.Add(b, "block", &identity.MatchBlock{})
	c := topology.Add(b, "customer", homes)
	d := topology.Add(b, "directory", &customer.Directory{})
	a := topology.Add(b, "actions", &actions{})

	topology.InputTopic(b, "reference", true)
	topology.Source(b, "reference", r.Location, reference.LocationKey)
	topology.Source(b, "reference", r.Product, reference.ProductKey)
	topology.Source(b, "reference", r.Price, reference.PriceKey)
	topology.Source(b, "reference", r.Staff, reference.StaffKey)
	topology.Source(b, "reference", r.Reader, reference.ReaderKey)
	topology.Source(b, "reference", r.Beacon, reference.BeaconKey)
	topology.Source(b, "reference", r.District, reference.DistrictKey)
	topology.Source(b, "reference", r.Survey, reference.SurveyKey)
	topology.Command(b, p.Published, func(e *event.PolicyPublished) string { return e.Name })
	topology.Command(b, p.Compared, func(e *event.ShadowCompared) string { return e.Name })
	topology.Broadcast(b, p.Policies, i.Policies)
	topology.Broadcast(b, p.Policies, k.Policies)
	topology.Broadcast(b, p.Policies, c.Policies)
	topology.Broadcast(b, r.Locations, c.Locations)
	topology.Broadcast(b, r.Products, c.Products)
	topology.Broadcast(b, r.StaffIndex, i.StaffIndex)

	topology.Source(b, "facts", i.Activity, func(e *event.ActivityRecorded) string { return event.IdentifierKey(e.Identifiers[0]) })
	topology.Source(b, "identities", i.Linked, func(e *event.IdentityLinked) string { return identity.AnchorKey(e.Identifiers) })
	topology.Source(b, "identities", i.Split, func(e *event.IdentitySplit) string { return identity.AnchorKey(e.Identifiers) })
	topology.Source(b, "identities", i.Described, func(e *event.IdentityDescribed) string { return identity.AnchorKey(e.Identifiers) })
	topology.Source(b, "identities", i.Consent, func(e *event.ConsentChanged) string { return identity.AnchorKey(e.Identifiers) })
	topology.Source(b, "identities", i.Erased, func(e *event.SubjectErased) string { return identity.AnchorKey(e.Identifiers) })

	topology.Connect(b, i.Candidate, k.Candidate)
	topology.Connect(b, k.Matched, i.Matched)
	topology.Connect(b, i.Member, c.Message)
	topology.Connect(b, i.Seek, i.Routed)
	topology.Connect(b, i.Pair, i.PairMessage)
	topology.Connect(b, i.Erase, i.EraseRequested)
	topology.Connect(b, c.Forward, c.Message)
	topology.Connect(b, c.HandOver, c.Handover)
	topology.Connect(b, c.Seek, i.Routed)
	topology.Connect(b, c.Placed, i.Placed)
	topology.Connect(b, i.Decline, i.Placed)
	topology.Sink(b, i.ForgetBuyer, "buyers")
	topology.Connect(b, c.Erase, i.EraseRequested)
	topology.Connect(b, c.Merged, d.Merged)
	topology.Connect(b, c.Split, d.Split)
	topology.Connect(b, c.Valued, d.Valued)
	topology.Connect(b, c.Erased, d.Erased)
	topology.Connect(b, i.Alert, a.Warned)
	topology.Connect(b, c.Alert, a.Warned)
	topology.Connect(b, c.RequestAction, a.Asked)
	topology.Connect(b, c.Succeeded, a.Succeeded)
	topology.Sink(b, a.asked, "asked")
	topology.Sink(b, a.succeeded, "asked")
	topology.Connect(b, c.StageMoved, topology.Add(b, "stages", &customer.StageCounts{}).Moved)
	topology.Connect(b, c.Counted, topology.Add(b, "orders", &customer.OrderCounts{}).Counted)
	topology.Sink(b, a.warned, "alerts")
	topology.Sink(b, r.Described, "products")
	topology.Sink(b, d.MergedOut, "customers")
	topology.Sink(b, d.SplitOut, "customers")
	topology.Sink(b, d.Value, "customers")
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// Stories come out the same in one group and in more.
func TestStories(t *testing.T) {
	fact := map[string]string{"kind": "fact.kind", "time": "fact.time", "cause": "fact.id", "sku": "fact.sku",
		"location": "fact.location", "staff": "fact.staff", "until": "fact.until"}
	for _, groups := range []int{1, 2, 4} {
		t.Run(fmt.Sprintf("%d groups", groups), func(t *testing.T) {
			datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
				operatortest.Run(t, path, &operatortest.Suite{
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
					}})
			})
		})
	}
}
