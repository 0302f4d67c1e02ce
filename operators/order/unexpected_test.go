package order_test

import (
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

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
		if n.decided("second") != nil {
			t.Fatal("the second order did not wait for what the first was granted")
		}
		n.Now += state.Minute
		n.Settle()
		n.place("third", "scarce")
		if third := n.decided("third"); n.decided("second") == nil || third == nil {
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

// decided is the first decision about an order, or nil.
func (n *network) decided(order string) *event.AllocationDecided {
	for _, r := range n.Records {
		if e, ok := r.Payload.Value.(*event.AllocationDecided); ok && e.Order == order {
			return e
		}
	}
	return nil
}
