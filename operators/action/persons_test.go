package action_test

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators/action"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/topology"
)

// persons keeps them as a retailer does: identifiers, homes and the directory.
func persons(b *topology.Builder, act *action.Operator, ref *reference.Operator, pol *policy.Operator) {
	i := topology.Add(b, "identifier", &identity.Operator{})
	k := topology.Add(b, "block", &identity.MatchBlock{})
	c := topology.Add(b, "customer", &customer.Operator{})
	d := topology.Add(b, "directory", &customer.Directory{})
	topology.Broadcast(b, pol.Policies, i.Policies)
	topology.Broadcast(b, pol.Policies, k.Policies)
	topology.Broadcast(b, pol.Policies, c.Policies)
	topology.Broadcast(b, ref.Locations, c.Locations)
	topology.Broadcast(b, ref.Products, c.Products)
	topology.Broadcast(b, ref.StaffIndex, i.StaffIndex)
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
	topology.Connect(b, i.Alert, act.Warned)
	topology.Connect(b, c.Alert, act.Warned)
	topology.Sink(b, c.StageMoved, "counts")
	topology.Sink(b, c.Counted, "counts")
	topology.Sink(b, d.MergedOut, "customers")
	topology.Sink(b, d.SplitOut, "customers")
	topology.Sink(b, d.Value, "customers")

	topology.Connect(b, c.RequestAction, act.Triggered)
	topology.Connect(b, c.Succeeded, act.Succeeded)
	topology.Connect(b, c.Erased, act.Erased)
}

// The customer and action stages work together.
func TestStoriesOfPersons(t *testing.T) {
	fact := map[string]string{"kind": "fact.kind", "time": "fact.time", "cause": "fact.id", "sku": "fact.sku", "case": "fact.case",
		"location": "fact.location", "staff": "fact.staff", "until": "fact.until"}
	for _, groups := range []int{1, 2} {
		t.Run(fmt.Sprintf("%d groups", groups), func(t *testing.T) {
			datadriven.Walk(t, "testdata/persons", func(t *testing.T, path string) {
				operatortest.Run(t, path, &operatortest.Suite{
					Plan: planOf(t, persons), Groups: groups, Sorted: true,
					Verbs: map[string]operatortest.Verb{
						"did":      {Type: "person.told", Rename: fact, Defaults: map[string]string{"fact.time": "now"}},
						"link":     {Type: "identity.linked"},
						"consent":  {Type: "consent.changed", Defaults: map[string]string{"purpose": "marketing", "granted": "true"}},
						"store":    {Type: "location", Defaults: map[string]string{"kind": "store", "channel": "own_store", "timezone": "Asia/Shanghai"}},
						"employee": {Type: "staff"},
						"count":    {Type: "stock.counted", Defaults: map[string]string{"pool": "store"}},
					},
					Print: map[string][]string{
						"customer.value": {}, "stock.level": {}, "item.listed": {}, "stock.alert": {}, "stage.moved": {}, "orders.counted": {},
						"review.requested": {}, "demand.unmet": {},
						"customer.merged":   {"link.rule"},
						"action.offered":    {"action", "to", "message", "causes"},
						"action.suppressed": {"action", "reason", "cap"},
						"action.withdrawn":  {"action", "reason"},
					}})
			})
		})
	}
}
