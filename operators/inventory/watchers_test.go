package inventory_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
)

func TestOldestWatchersAreFoundInSteps(t *testing.T) {
	checkSteady(t, 250, func(n int) core.Work {
		c := newCrowd(t, 1)
		c.hold("first", 1)
		var customers, notified []string
		for i := range n { // the oldest sort last, and a batch ends among some of one time
			customers = append(customers, fmt.Sprintf("c%04d-%d", n-i/7, i%7))
			c.tell("stock.awaited", &event.StockAwaited{Customer: customers[i]})
			if i%7 == 6 {
				c.step(state.Millisecond)
			}
		}
		c.rig.Peak = core.Peak{}
		c.rig.Emitted = func(r *operators.Record) {
			if r.Type == "stock.returned" {
				notified = append(notified, r.Key)
			}
		}
		c.tell("stock.received", &event.StockReceived{SKU: sku, Location: "a", Quantity: 1})
		c.step(state.Second)
		slices.Sort(notified)
		if want := slices.Sorted(slices.Values(customers[:inventory.NoticeBatch])); !slices.Equal(notified, want) {
			t.Errorf("notified = %v; want %v", notified, want)
		}
		if c.step(state.Hour); len(notified) != n {
			t.Errorf("%d were notified; want %d", len(notified), n)
		}
		return c.rig.Peak.Work
	})
}

func TestStockOfDeletedLocationIsNoRestock(t *testing.T) {
	c := newCrowd(t, 1)
	c.hold("first", 1)
	c.tell("location", &event.Location{Location: "gone", Deleted: true})
	c.tell("stock.awaited", &event.StockAwaited{Customer: "anna"})
	notices := 0
	c.rig.Emitted = func(r *operators.Record) {
		if r.Type == "stock.returned" {
			notices++
		}
	}
	for want, location := range []string{"gone", "a"} {
		c.tell("stock.received", &event.StockReceived{SKU: sku, Location: location, Quantity: 1})
		c.step(state.Second)
		if notices != want {
			t.Errorf("notices after a receipt at %s = %d; want %d", location, notices, want)
		}
	}
}
