package order_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/outline"
)

func TestDelayedOrderWaitsForStock(t *testing.T) {
	const start = 1_795_158_000 * state.Second
	plan, err := outline.BuildPart(&ordering.Feature{})
	if err != nil {
		t.Fatal(err)
	}
	for _, groups := range []int{1, 3} {
		rig, err := operatortest.NewRigOf(groups, plan, start)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		rig.Emitted = func(r *operators.Record) {
			if e, ok := r.Payload.Value.(*event.AllocationDecided); ok {
				got = append(got, fmt.Sprintf("%s: attempt %d %s after %d s", e.Order, e.Attempt, e.Outcome(), (r.Time-start)/state.Second))
			}
		}
		must := func(_ *operatortest.Effects, err error) {
			if err != nil {
				t.Fatal(err)
			}
		}
		receive := func(sku string) {
			must(rig.Tell("stock.received", &event.StockReceived{SKU: sku, Location: "dc", Quantity: 1}, operatortest.Envelope{}))
		}
		place := func(sku string, isDelayed bool) {
			must(rig.Tell("order.placed", &event.OrderPlaced{Order: sku, Channel: "own_online", Currency: "EUR",
				Lines: []event.Line{{Line: 1, SKU: sku, Quantity: 1, UnitPrice: state.One}}}, operatortest.Envelope{IsDelayed: isDelayed}))
		}
		receive("stocked")
		place("stocked", true)
		place("fresh", false)
		place("late", true)
		must(rig.Step(state.Second))
		place("never", true)
		receive("late")
		must(rig.Step(state.Minute))
		want := []string{"stocked: attempt 1 allocated after 0 s", "fresh: attempt 1 failed after 0 s", "late: attempt 1 allocated after 5 s", "never: attempt 1 failed after 6 s"}
		if !slices.Equal(got, want) {
			t.Errorf("decisions in %d groups = %q; want %q", groups, got, want)
		}
	}
}
