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

// Each woken order may report the full days of all stores within the same message, whichever place has offered the units.
func TestFullStoresShortenTheStepOfOtherPlaces(t *testing.T) {
	const lines = 20
	for want, fullDays := range map[int][]string{12: nil, 1: {"full/2026-06-01"}} {
		c := newCrowd(t, 1)
		c.hold("first", 1)
		for i := range lines {
			c.tell("backorder.asked", &event.BackorderRequested{Order: fmt.Sprint("o", i), SKU: sku, Line: 1, Quantity: 1, FullDays: fullDays})
		}
		atOnce := c.tell("stock.received", &event.StockReceived{SKU: sku, Location: "warehouse", Quantity: lines})["backorder.ready"]
		if later := c.step(state.Second)["backorder.ready"]; atOnce != want || atOnce+later != lines {
			t.Errorf("full days %v: %d lines are woken at once and %d later; want %d, and then the others", fullDays, atOnce, later, want)
		}
	}
}

func TestLateReportCausesReview(t *testing.T) {
	c := newCrowd(t, 1)
	line := event.BackorderRequested{Order: "slow", SKU: sku, Line: 1, Quantity: 1}
	if woken := c.tell("backorder.asked", new(line))["backorder.ready"]; woken != 1 {
		t.Fatalf("%d lines are woken for a free unit; want 1", woken)
	}
	c.step(2 * state.Minute) // the offer gives up
	atOnce := c.tell("backorder.asked", new(line))["backorder.ready"]
	if later := c.step(15 * state.Minute)["backorder.ready"]; atOnce != 0 || later != 1 {
		t.Errorf("the line is woken %d times as it returns, and %d times within 15 minutes; want 0 and 1", atOnce, later)
	}
}

func TestLineThatLostARaceIsWokenAgain(t *testing.T) {
	c := newCrowd(t, 2)
	report := func(order string, quantity int64) {
		c.tell("backorder.asked", &event.BackorderRequested{Order: order, SKU: sku, Line: 1, Quantity: quantity})
	}
	report("winner", 1)
	report("loser", 1) // both are woken at once
	c.hold("winner", 1)
	c.decide("winner", 1)
	report("winner", 0)
	report("loser", 1)
	if woken := c.step(15 * state.Minute)["backorder.ready"]; woken != 1 {
		t.Errorf("%d lines are woken within 15 minutes for the unit that is left; want 1", woken)
	}
}
