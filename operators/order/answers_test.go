package order_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// Feature level 1 asks by messages and stores explanations in full. Direct calls and sparse
// explanations must not show, while stock and capacity run out.
func TestDirectCallsDecideAsMessagesDo(t *testing.T) {
	for seed := range uint64(30) {
		want, got := explainRandomOrders(t, 1, seed), explainRandomOrders(t, 3, seed)
		for i := range want {
			if got[i] != want[i] {
				t.Fatalf("seed %d, order %d at level 3 =\n%s\nwant as at level 1\n%s", seed, i, got[i], want[i])
			}
		}
	}
}

// explainRandomOrders returns the decision of each order, with its explanation.
func explainRandomOrders(t *testing.T, level, seed uint64) (decisions []string) {
	const places, skus = 5, 6
	random := rand.New(rand.NewPCG(seed, 0))
	rig, err := operatortest.NewRigAt(level, 1+int(seed%3/2), retailPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	for p := range places {
		place := &event.Location{Location: fmt.Sprint("p", p), Lat: state.Decimal(random.IntN(50e6)), Lon: state.One,
			HandlingCost: state.Decimal(random.IntN(2)) * state.One, DailyCapacity: int64(seed%2) * random.Int64N(4)}
		tell(t, rig, "location", place)
		for s := range skus {
			tell(t, rig, "stock.counted", &event.StockCounted{SKU: fmt.Sprint("S", s), Location: place.Location, Quantity: random.Int64N(9)})
		}
	}
	for n := range 30 {
		lines := make([]event.Line, 1+random.IntN(4))
		for i := range lines {
			lines[i] = event.Line{SKU: fmt.Sprint("S", random.IntN(skus+1)), Quantity: 1 + random.Int64N(4)}
		}
		o := newOrder(fmt.Sprint("O", n), lines...)
		o.Destination = &event.Destination{Lat: state.Decimal(random.IntN(50e6))}
		tell(t, rig, "order.placed", o)
		answer, err := rig.Query(retail.StageAllocation, "decision", o.Order, &order.DecisionQuestion{})
		if err != nil || answer == nil {
			t.Fatalf("decision of %s = %v, %v; want one", o.Order, answer, err)
		}
		text, err := json.Marshal(answer)
		if err != nil {
			t.Fatal(err)
		}
		decisions = append(decisions, string(text))
	}
	return decisions
}
