package sample

import (
	"fmt"

	"anabranch.dev/operators/event"
)

// The vase has all the bad luck. Its units are withheld, kept as safety stock or in transit, so its order fails.
// Its prices diverge, and a second order names an unknown channel.
var vase = event.Product{SKU: "vase-0", Name: "Blue and white vase 青花瓷花瓶", Brand: "Sample", Category: "decoration", Price: fromCents(39900), Currency: currency, ReturnDays: 30, SafetyStock: 1}

// vaseEventsAt returns what happens to the vase at a tick. It all happens once, in the first seconds.
func vaseEventsAt(tick int64) []plannedEvent {
	const warehouse = "tianjin-dc"
	switch tick {
	case 1:
		return []plannedEvent{describeProduct(&vase), newOpeningCount(vase.SKU, warehouse, 10), newOpeningCount(vase.SKU, "sanlitun", vasesSold+vase.SafetyStock),
			describeFact("price", vase.SKU+"/own_store", &event.Price{SKU: vase.SKU, Channel: "own_store", Price: vase.Price, Currency: currency}),
			describeFact("price", vase.SKU+"/marketplace", &event.Price{SKU: vase.SKU, Channel: "marketplace", Price: fromCents(32900), Currency: currency})}
	case 4:
		return []plannedEvent{
			{topic: "stock", key: vase.SKU, id: "TR-0000", typ: "stock.transferred",
				payload: &event.StockTransferred{SKU: vase.SKU, Location: warehouse, To: "jingan", Quantity: 4, Document: "TR-0000"}},
			{topic: "stock", key: vase.SKU, id: "H-0000", typ: "stock.withheld",
				payload: &event.StockWithheld{SKU: vase.SKU, Location: warehouse, Quantity: 6, Document: "H-0000"}}}
	case 10: // the store sells all that it may, so a refill is proposed
		return sellVases()
	case 20:
		return []plannedEvent{newVaseOrder("F-0000", "own_online"), newVaseOrder("F-0001", "webshop")}
	}
	return nil
}

// vasesSold, each to another customer, are evidence enough for a proposal.
const vasesSold = 8

func sellVases() (sales []plannedEvent) {
	for i := range vasesSold {
		receipt := fmt.Sprint("R-vase-", i)
		sales = append(sales, plannedEvent{topic: "sales", key: receipt, id: receipt, typ: "sale.completed", payload: &event.SaleCompleted{Receipt: receipt, Channel: "own_store",
			Location: "sanlitun", Currency: currency, Lines: []event.Line{{Line: 1, SKU: vase.SKU, Quantity: 1, UnitPrice: vase.Price}}}})
	}
	return sales
}

func newVaseOrder(number, channel string) plannedEvent {
	return plannedEvent{topic: "sales", key: number, id: number, typ: "order.placed", payload: &event.OrderPlaced{Order: number, Channel: channel,
		Location: "web", Currency: currency, Destination: &towns[0], Lines: []event.Line{{Line: 1, SKU: vase.SKU, Quantity: 1, UnitPrice: vase.Price}}}}
}
