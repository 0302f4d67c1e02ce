package order_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An SKU is at more places than an answer names, and the one that has most comes last by
// name: an order that only it can fill is served from there.
func TestMostOfManyPlaces(t *testing.T) {
	n := newNetwork(retailPlan(t), 1)
	for i := range 600 {
		n.Tell("stock.counted", &event.StockCounted{SKU: "A", Location: fmt.Sprintf("shop-%03d", i), Pool: "store", Quantity: 1})
	}
	n.Tell("stock.counted", &event.StockCounted{SKU: "A", Location: "warehouse", Pool: "store", Quantity: 10_000})
	n.Settle()
	n.Tell("order.placed", newOrder("O1", event.Line{SKU: "A", Quantity: 1_000}))
	n.settleSteps()
	n.verify(t, 1)
	parts := n.decision(t, "O1", 1).Lines[0].Parts
	if len(parts) != 1 || parts[0].Location != "warehouse" || parts[0].Quantity != 1_000 {
		t.Errorf("served from %d places; want all 1000 from the warehouse", len(parts))
	}
}

// Of some hundred places, with names of any length, the two nearest serve two orders that
// race for the first of them, though all others have more.
func TestNearestOfManyPlaces(t *testing.T) {
	for _, test := range []struct {
		places int
		name   string
	}{{500, "shop"}, {500, "a shop in a shopping centre"}, {1_000, "shop"}} {
		n := newNetwork(retailPlan(t), 1)
		name := func(i int) string { return fmt.Sprintf("%s-%03d", test.name, i) }
		for i := range test.places {
			l := &event.Location{Location: name(i), Pools: []string{"store"}, Lat: 10 * state.One, Lon: 100 * state.One}
			quantity := int64(2)
			if i >= test.places-2 {
				l.Lat, quantity = 40*state.One+state.Decimal(test.places-i)*state.One/10, 1
			}
			n.Tell("location", l)
			n.Tell("stock.counted", &event.StockCounted{SKU: "A", Location: l.Location, Pool: "store", Quantity: quantity})
		}
		n.Settle()
		for _, number := range []string{"O1", "O2"} {
			o := newOrder(number, event.Line{SKU: "A", Quantity: 1})
			o.Destination = &event.Destination{Lat: 40 * state.One, Lon: 100 * state.One}
			n.Tell("order.placed", o)
		}
		n.settleSteps()
		n.verify(t, 1)
		for _, number := range []string{"O1", "O2"} {
			if parts := n.decision(t, number, 1).Lines[0].Parts; len(parts) != 1 || parts[0].Location < name(test.places-2) {
				t.Errorf("of %d places %s is served from %+v; want one of the last two", test.places, number, parts)
			}
		}
	}
}

// An item that is sold out everywhere is known, at however many places it was.
func TestSoldOutAtManyPlaces(t *testing.T) {
	n := newNetwork(retailPlan(t), 1)
	for i := range 600 {
		n.Tell("stock.counted", &event.StockCounted{SKU: "A", Location: fmt.Sprintf("shop-%03d", i), Pool: "store"})
	}
	n.Settle()
	n.Tell("order.placed", newOrder("O1", event.Line{SKU: "A", Quantity: 1}))
	n.Settle()
	if got, want := n.decision(t, "O1", 1).Lines[0].Reason, "nothing to promise"; got != want {
		t.Errorf("reason %q; want %q", got, want)
	}
}

// A place is described as limited while an order holds goods there: the order has them.
func TestPlaceIsLimitedMeanwhile(t *testing.T) {
	n := newNetwork(retailPlan(t), 1)
	shop := event.Location{Location: "shop", Pools: []string{"store"}}
	n.Tell("location", &shop)
	for _, sku := range []string{"A", "B"} {
		n.Tell("stock.counted", &event.StockCounted{SKU: sku, Location: "shop", Pool: "store", Quantity: 1})
	}
	n.Settle()
	n.Tell("order.placed", newOrder("O1", event.Line{SKU: "A", Quantity: 1}, event.Line{SKU: "B", Quantity: 1}))
	for !n.Waits("hold.answered") {
		n.Step()
	}
	limited := shop
	limited.DailyCapacity = 100
	n.Deliver("location", &limited)
	n.Settle()
	n.verify(t, 1)
	if l := n.line(t, "O1", 1); l.Reserved() != 1 {
		t.Errorf("line %+v; want it reserved", l)
	}
}
