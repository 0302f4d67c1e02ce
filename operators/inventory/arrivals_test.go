package inventory_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

func TestSearchIsToldTheEarliestArrivalsOfItsPlaces(t *testing.T) {
	c := newCrowd(t, 1)
	for i := range 100 {
		c.tell("stock.received", &event.StockReceived{SKU: sku, Location: fmt.Sprint("s", i), Quantity: 1})
	}
	order := func(location string, orders int, arrives state.Time) {
		for i := range orders {
			c.tell("stock.ordered", &event.StockOrdered{SKU: sku, Location: location, SupplierOrder: fmt.Sprint(i), Quantity: 1, Arrives: arrives})
		}
	}
	order("s0", inventory.MaxInbound, start+state.Day)
	order("s1", 150, start+30*state.Day)
	order("s2", 40, start+5*state.Day)
	ask := func(round int64) []event.Inbound {
		effects, err := c.rig.Tell("availability.asked", &event.AvailabilityRequested{Order: "o", Attempt: 1, Round: round, Resource: sku, Quantity: 30,
			Search: &event.PlaceQuestion{Locations: []string{"s1", "s2"}, WithEmpty: true}}, operatortest.Envelope{})
		if err != nil {
			t.Fatal(err)
		}
		return effects.Records[0].Payload.Value.(*event.AvailabilityAnswered).Inbound
	}
	ask(1) // the first search has the index built
	c.step(state.Second)

	units := map[string]int64{}
	for _, in := range ask(2) {
		units[in.Location] += in.Quantity
	}
	if units["s2"] != 40 {
		t.Errorf("the answer has %v units on their way; want all 40 of s2, which come before those of s1", units)
	}
}
