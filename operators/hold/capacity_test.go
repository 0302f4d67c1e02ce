package hold_test

import (
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

const key = "sanlitun/2026-06-01"

// plan is capacity with reference data. The story takes the part of the orders.
func plan(t testing.TB) *topology.Plan {
	return storytest.CutPlan(t, &ordering.Feature{}, []string{"capacity", "reference"}, func(b *topology.Builder) {
		topology.FeedPort(b, "orders", "capacity<availability.asked", func(e *event.AvailabilityRequested) string { return e.Resource })
		topology.FeedPort(b, "orders", "capacity<hold.asked", func(e *event.HoldRequested) string { return e.Resource })
		topology.FeedPort(b, "orders", "capacity<hold.decided", func(e *event.HoldDecided) string { return e.Resource })
		topology.FeedPort(b, "orders", "capacity<hold.released", func(e *event.HoldReleased) string { return e.Resource })
		topology.FeedPort(b, "orders", "capacity<hold.settled", func(e *event.HoldSettled) string { return e.Resource })
		topology.ShowPorts(b, "answers", "capacity>availability.answered", "capacity>hold.answered")
	})
}

func TestStories(t *testing.T) {
	day := map[string]string{"resource": key, "attempt": "1", "round": "1"}
	parcel := map[string]string{"resource": key, "attempt": "1", "round": "1", "location": "sanlitun", "quantity": "1"}
	verbs := map[string]operatortest.Verb{
		"location": {Type: "location", Defaults: map[string]string{"channel": "own_store", "kind": "store"}},
		"ask":      {Type: "availability.asked", Defaults: day},
		"hold":     {Type: "hold.asked", Defaults: parcel},
		"decide":   {Type: "hold.decided", Defaults: day},
		"release":  {Type: "hold.released", Defaults: day},
		"settle": {Type: "hold.settled", Defaults: map[string]string{"resource": key, "attempt": "1",
			"location": "sanlitun", "quantity": "1"}},
	}
	datadriven.Walk(t, "testdata/capacity", func(t *testing.T, path string) {
		operatortest.Run(t, path, &operatortest.Suite{Plan: plan(t), Verbs: verbs, Print: map[string][]string{
			"hold.answered":         {"order", "attempt", "round", "granted", "reason", "places.atp="},
			"availability.answered": {"order", "fault", "places"},
		}})
	})
}

func TestKey(t *testing.T) {
	if got := hold.CapacityKey("sanlitun", state.Time(1_780_308_000_000_000)); got != key {
		t.Errorf("Key = %q; want %q", got, key)
	}
}
