package order_test

import (
	"fmt"
	"math/rand/v2"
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

// One unit is left when the orders come, and the delivery follows a second later.
func TestDelayedOrdersOfEveryKindWaitForStock(t *testing.T) {
	placed := func(number string, units int64, reservation string) *event.OrderPlaced {
		e := orderOf("A", units, state.One)
		e.Order, e.Reservation = number, reservation
		return e
	}
	plan := suite(t).Plan
	for name, orders := range map[string][]*event.OrderPlaced{
		"race for the last unit": {placed("O1", 1, ""), placed("O2", 1, ""), placed("O3", 1, ""), placed("O4", 1, "")},
		"edit":                   {placed("O1", 1, ""), placed("O1", 4, "")},
		"edit during the wait":   {placed("O1", 2, ""), placed("O1", 4, "")},
		"lost reservation":       {placed("O1", 4, "unknown")},
		"small reservation":      {placed("O1", 4, "basket")},
		"bundle":                 {orderOf("set", 1, state.One)},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(12) {
				rig, err := operatortest.NewRigOf(1+int(seed%4), plan, start)
				if err != nil {
					t.Fatal(err)
				}
				must := func(_ *operatortest.Effects, err error) {
					if err != nil {
						t.Fatal(err)
					}
				}
				tell(t, rig, "stock.received", &event.StockReceived{SKU: "A", Location: "dc", Quantity: 1})
				tell(t, rig, "product", &event.Product{SKU: "set", Parts: []event.BundlePart{{SKU: "A", Quantity: 4}}})
				if orders[0].Reservation == "basket" {
					tell(t, rig, "reservation.placed", &event.ReservationPlaced{Reservation: "basket", Owner: "shop", Channel: "own_online", Expires: start + state.Hour, Lines: orderOf("A", 1, 0).Lines})
				}
				rig.Slow(true)
				for _, e := range orders {
					must(rig.Tell("order.placed", e, operatortest.Envelope{IsDelayed: true}))
				}
				r := rand.New(rand.NewPCG(seed, 0))
				for delivered := true; delivered; {
					_, delivered, err = rig.Deliver(r.IntN)
					must(nil, err)
				}
				rig.Slow(false)
				must(rig.Step(state.Second))
				tell(t, rig, "stock.received", &event.StockReceived{SKU: "A", Location: "dc", Quantity: 9})
				must(rig.Step(6 * state.Second))
				if got, want := describeStock(t, rig, "A"), "places=(on_hand=10 reserved=4)"; got != want {
					t.Errorf("seed %d: stock = %s; want %s", seed, got, want)
				}
			}
		})
	}
}
