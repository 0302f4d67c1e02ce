package inventory_test

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

// reportOrdered orders goods for one of some places, and returns what the first step of a review is told of them.
func reportOrdered(t *testing.T, places, orders int) ([]event.Inbound, *operatortest.Rig) {
	plan := storytest.CutPlan(t, &ordering.Feature{}, []string{"inventory", "reference", "policy", "acceptance"}, func(b *topology.Builder) {
		topology.FeedPort(b, "stock", "inventory<positions.requested", func(e *event.PositionsRequested) string { return e.SKU })
		topology.ShowPorts(b, "reviews", "inventory>positions.reported")
	})
	rig, err := operatortest.NewRig(plan, start)
	if err != nil {
		t.Fatal(err)
	}
	c := &crowd{t: t, rig: rig}
	for i := range places {
		c.tell("stock.received", &event.StockReceived{SKU: sku, Location: fmt.Sprint("a", i), Quantity: 1})
	}
	for i := range orders {
		c.tell("stock.ordered", &event.StockOrdered{SKU: sku, Location: "a0", SupplierOrder: fmt.Sprint(i), Quantity: 1, Arrives: start + state.Time(i)*state.Minute})
	}
	c.step(state.Second)
	rig.Peak = core.Peak{}
	effects, err := rig.Tell("positions.requested", &event.PositionsRequested{SKU: sku, InSteps: true}, operatortest.Envelope{})
	if err != nil {
		t.Fatal(err)
	}
	return effects.Records[0].Payload.Value.(*event.PositionsReported).Ordered, rig
}

func TestReviewReadsTheEarliestArrivals(t *testing.T) {
	for _, places := range []int{1, 200} {
		checkSteady(t, 2100, func(n int) core.Work {
			ordered, rig := reportOrdered(t, places, n)
			if len(ordered) < 2048 || ordered[0].Arrives != start || rig.Forgotten["reviewed_arrivals"] != 1 {
				t.Errorf("%d arrivals are reported, and %v counted; want the earliest 2048, and one reading", len(ordered), rig.Forgotten)
			}
			return rig.Peak.Work
		})
	}
}

func TestPlacesOfReviewShareItsArrivals(t *testing.T) {
	if ordered, rig := reportOrdered(t, 200, 100); len(ordered) != 100 || rig.Forgotten["reviewed_arrivals"] != 0 {
		t.Errorf("%d arrivals are reported, and %v counted; want all 100 of one place", len(ordered), rig.Forgotten)
	}
}
