package order_test

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Whatever happens to pickups that are shipped to their store, and in whatever interleaving, orders and SKUs agree on every unit.
func TestShipToStoreKeepsEveryUnit(t *testing.T) {
	plan := retailPlan(t)
	var largest []*event.OrderPlaced
	for _, number := range []string{"O1", "O2", "O3"} { // orders are edited and reopened, so only their releases are bounded
		largest = append(largest, newOrder(number, event.Line{SKU: "A", Quantity: 99}, event.Line{SKU: "B", Quantity: 99}))
	}
	for seed := range uint64(tier.Pick(t, 300, 3_000, 10_000)) {
		n := newNetwork(plan, seed)
		for i, name := range []string{"shop", "dc", "far"} {
			n.Tell("location", &event.Location{Location: name, DailyCapacity: n.Rand.Int64N(4)})
			for _, sku := range []string{"A", "B"} {
				n.Tell("stock.counted", &event.StockCounted{SKU: sku, Location: name, Quantity: n.Rand.Int64N(int64(2 + 4*i))})
			}
		}
		n.Settle()
		for i := range 60 {
			n.tellOfPickup(fmt.Sprint("D", i))
			for range n.Rand.IntN(40) {
				n.Step()
			}
		}
		n.Settle()
		n.verify(t, seed, largest...)
	}
}

func (n *network) tellOfPickup(document string) {
	r := n.Rand
	number, place, sku := pickOne(r, "O1", "O2", "O3"), pickOne(r, "shop", "dc", "far"), pickOne(r, "A", "B")
	lines, parcel := pickOne(r, nil, []event.Line{{Line: 1, SKU: "A", Quantity: 1}}), pickOne(r, "S1", "S2", "S3")
	n.Now += state.Millisecond
	switch r.IntN(15) {
	case 0, 1, 2:
		o := newOrder(number, event.Line{SKU: "A", Quantity: 1 + r.Int64N(3)}, event.Line{SKU: sku, Quantity: 2})
		o.Pickup, o.Reopen = &event.Pickup{Location: pickOne(r, "shop", "shop", "shop", "dc"), ShipToStore: true}, true
		n.Tell("order.placed", o)
	case 3, 4, 5:
		n.Tell("order.shipped", &event.OrderShipped{Order: number, Document: parcel, Location: pickOne(r, "", place), Lines: lines})
	case 6:
		n.Tell("order.ready", &event.OrderProgress{Order: number, Location: pickOne(r, "", place)})
	case 7:
		n.Tell("order.collected", &event.OrderCollected{Order: number, Document: document, Lines: lines})
	case 8:
		n.Tell("order.cancelled", &event.OrderCancelled{Order: number, Document: document, Lines: lines})
	case 9:
		n.Tell("order.rejected", &event.OrderRejected{Order: number, Document: document, Location: place, Lines: lines, Reason: pickOne(r, "", "not_found")})
	case 10:
		n.Tell("shipment.voided", &event.ShipmentVoided{Order: number, Document: parcel})
	case 11, 12:
		n.Tell("stock.received", &event.StockReceived{SKU: sku, Location: pickOne(r, "shop", place), Quantity: 1, Document: pickOne(r, "", parcel, number),
			Transfer: pickOne(r, "", "", parcel, "pickup-"+number+"-1")})
	default:
		n.Tell("stock.counted", &event.StockCounted{SKU: sku, Location: place, Quantity: r.Int64N(5)})
	}
}
