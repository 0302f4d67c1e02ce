package activity_test

import (
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
)

// plan is visits with reference data. Evidence comes from a topic and facts go to one.
func plan(t testing.TB) *topology.Plan {
	return storytest.CutPlan(t, &customers.Feature{}, []string{"visit", "reference"}, func(b *topology.Builder) {
		topology.FeedPort(b, "interactions", "visit<visit.evidence", func(e *event.ActivityRecorded) string { return activity.EvidenceKey(e.Identifiers) })
		topology.FeedPort(b, "interactions", "visit<identifier.erased", func(*event.IdentifierErased) string { return "device:d2" })
		topology.ShowPorts(b, "told", "visit>person.told")
		topology.ShowPorts(b, "present", "visit>person.present", "visit>visitor.erased")
		topology.ShowPorts(b, "products", "reference>product.described")
		topology.ShowPorts(b, "counts", "visit>orders.counted")
	})
}

func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata/visits", func(t *testing.T, path string) {
		operatortest.Run(t, path, &operatortest.Suite{Plan: plan(t), Idles: true, Verbs: map[string]operatortest.Verb{
			"ping":     {Type: "beacon.ping", Defaults: map[string]string{"device": "d2", "beacon.uuid": "B1", "rssi_dbm": "-60"}},
			"evidence": {Type: "visit.evidence", Defaults: map[string]string{"fact.location": "S1"}},
		}, Print: map[string][]string{"orders.counted": {"location", "channel", "visits"}, "product.described": {},
			"person.told": {"identifiers", "fact.kind", "fact.time", "fact.until", "fact.channel", "fact.location", "fact.zone",
				"fact.district", "fact.reason"},
			"person.present": {},
		}})
	})
}
