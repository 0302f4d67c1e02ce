package inventory_test

import (
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

func TestSessionSkipsSKUThatHasMovedTooOften(t *testing.T) {
	plan := storytest.CutPlan(t, &ordering.Feature{}, []string{"inventory", "reference", "policy", "acceptance"}, func(b *topology.Builder) {
		topology.FeedPort(b, "stock", "inventory<item.counted", func(e *event.ItemCounted) string { return e.SKU })
		topology.ShowPorts(b, "shelves", "inventory>item.compared")
	})
	for movements, want := range map[state.Time]string{2_000: "", 10_000: operators.CodeLate} {
		rig, err := operatortest.NewRig(plan, start)
		if err != nil {
			t.Fatal(err)
		}
		c := &crowd{t: t, rig: rig}
		c.step(state.Hour)
		for i := range movements {
			c.tellAt(start+state.Minute+i*state.Millisecond, "stock.received", &event.StockReceived{SKU: sku, Location: "a", Quantity: 1})
		}
		var faults []string
		rig.Emitted = func(r *operators.Record) {
			if e, isAnswer := r.Payload.Value.(*event.ItemCompared); isAnswer {
				faults = append(faults, e.Fault)
			}
		}
		c.tell("item.counted", &event.ItemCounted{SKU: sku, Zones: []event.ZoneTags{{Zone: "floor", Tags: 5}},
			Scope: event.CountScope{Session: "s", Location: "a", Started: start + 1, Ended: start + state.Second}})
		if err := rig.Peak.CheckBudget(); err != nil || len(faults) != 1 || faults[0] != want {
			t.Errorf("%d movements: faults = %q, %v; want %q within the budget", int64(movements), faults, err, want)
		}
	}
}
