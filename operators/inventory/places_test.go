package inventory_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
)

func TestLookupSaysThatUnmetDemandIsCut(t *testing.T) {
	for _, places := range []int{inventory.MaxUnmet, inventory.MaxUnmet + 1} {
		c := newCrowd(t, 1)
		for i := range places {
			c.tell("stock.asked", &event.StockAsked{SKU: sku, Location: fmt.Sprint("empty", i)})
		}
		answer, err := c.rig.Query("inventory", "stock", sku, &inventory.StockQuestion{})
		if err != nil {
			t.Fatal(err)
		}
		if a := answer.(*inventory.StockAnswer); len(a.Unmet) != inventory.MaxUnmet || a.HasMoreUnmet != (places > inventory.MaxUnmet) {
			t.Errorf("%d places: %d are listed, more: %t; want %d, and to be told of the rest", places, len(a.Unmet), a.HasMoreUnmet, inventory.MaxUnmet)
		}
	}
}
