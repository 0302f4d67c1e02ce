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

// Feature level 1 asks by messages and stores explanations in full. Direct calls and shorter
// explanations must not show, while stock and capacity run out.
func TestDirectCallsDecideAsMessagesDo(t *testing.T) {
	for seed := range uint64(30) {
		want := explainRandomOrders(t, 1, seed)
		for _, level := range []uint64{5, 6} {
			for i, got := range explainRandomOrders(t, level, seed) {
				if got != want[i] {
					t.Fatalf("seed %d, order %d at level %d =\n%s\nwant as at level 1\n%s", seed, i, level, got, want[i])
				}
			}
		}
	}
}

// explainRandomOrders returns the decision of each order, with its explanation.
func explainRandomOrders(t *testing.T, level, seed uint64) (decisions []string) {
	places, skus, maxLines := 5, 6, 4
	if seed%5 == 0 { // more than an explanation lists, and than a small order has
		places, skus, maxLines = 40, 12, 24
	}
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
			tell(t, rig, "stock.counted", &event.StockCounted{SKU: fmt.Sprint("S", s), Location: place.Location,
				Pool: []string{"store", "online"}[random.IntN(2)], Quantity: random.Int64N(9)})
		}
	}
	for n := range 30 {
		lines := make([]event.Line, 1+random.IntN(maxLines))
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

// In a recovered cluster an SKU may have lost what an order made of its grant. The
// first order that waits for those units in vain finds out: the next does not wait,
// and gets what the first has given back.
func TestForgottenGrantHoldsUpOneOrder(t *testing.T) {
	for _, cancelled := range []bool{false, true} {
		n := newNetwork(retailPlan(t), 1)
		n.Tell("location", &event.Location{Location: "a", Kind: "store", Channel: "own_store", Pools: []string{"store"}})
		for _, sku := range []string{"ample", "scarce"} {
			n.Tell("stock.counted", &event.StockCounted{SKU: sku, Location: "a", Pool: "store", Quantity: 1, Document: sku})
		}
		n.Settle()

		n.Lost = []string{"hold.decided", "hold.released"}
		n.place("first", "ample", "scarce")
		if cancelled {
			n.Tell("order.cancelled", &event.OrderCancelled{Order: "first"})
			n.Settle()
		}
		n.Lost = nil
		n.place("second", "scarce")
		if n.findDecision("second") != nil {
			t.Fatal("the second order did not wait for what the first was granted")
		}
		n.Now += state.Minute
		n.Settle()
		n.place("third", "scarce")
		if third := n.findDecision("third"); n.findDecision("second") == nil || third == nil {
			t.Errorf("first cancelled: %t: orders wait for what it forgot", cancelled)
		} else if got := third.Lines[0].Outcome; (got == event.Allocated) != cancelled {
			t.Errorf("first cancelled: %t: the third order is %s", cancelled, got)
		}
	}
}

// place places an order for one unit of each SKU.
func (n *network) place(order string, skus ...string) {
	e := &event.OrderPlaced{Order: order, Channel: "own_online", Location: "web", Currency: "EUR"}
	for i, sku := range skus {
		e.Lines = append(e.Lines, event.Line{Line: int64(i + 1), SKU: sku, Quantity: 1, UnitPrice: state.One})
	}
	n.Tell("order.placed", e)
	n.Settle()
}

// findDecision is the first decision about an order, or nil.
func (n *network) findDecision(order string) *event.AllocationDecided {
	for _, r := range n.Records {
		if e, ok := r.Payload.Value.(*event.AllocationDecided); ok && e.Order == order {
			return e
		}
	}
	return nil
}
