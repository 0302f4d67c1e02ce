package inventory_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
)

func TestBusySKUDoesNotPostponeTheRetry(t *testing.T) {
	c := newCrowd(t, 1)
	replan := func(order string) {
		c.tell("hold.released", &event.HoldReleased{Order: order, Attempt: 1, Round: 1, Resource: sku, Reason: inventory.ReasonReplan})
	}
	c.tell("location", &event.Location{Location: "a", Kind: "store"})
	c.hold("first", 1)
	c.tell("backorder.asked", &event.BackorderRequested{Order: "waits", SKU: sku, Line: 1, Quantity: 1,
		Terms: &event.BackorderTerms{Pickup: &event.Pickup{Location: "a"}}})
	c.tell("stock.received", &event.StockReceived{SKU: sku, Location: "b", Quantity: 1})
	c.step(2 * state.Minute) // the review of that supply is over, and the next is far

	replan("first")
	woken := 0
	for i := range 3 {
		order := fmt.Sprint("other", i)
		c.tell("stock.received", &event.StockReceived{SKU: sku, Location: "b", Quantity: 1})
		c.tell("hold.asked", &event.HoldRequested{Order: order, Attempt: 1, Round: 1, Resource: sku,
			Parts: []event.HoldPart{{Line: 1, Location: "b", Pool: "store", Quantity: 1}}})
		replan(order)
		woken += c.step(30 * state.Second)["backorder.ready"]
	}
	if woken != 1 {
		t.Errorf("%d lines are woken 90 s after their unit was released; want 1", woken)
	}
}
