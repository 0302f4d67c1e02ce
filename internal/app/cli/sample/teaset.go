package sample

import (
	"fmt"

	"anabranch.dev/operators/event"
)

// BusyStore has a worklist within seconds.
const BusyStore = "sanlitun"

// teaSet sells fast at the busy store. The warehouse can send two of its parts, which makes a bundle of transfers.
var teaSet = []struct {
	sku, name    string
	cents, spare int64
}{{"jug-0", "Milk jug", 12900, 500}, {"saucer-0", "Saucer", 2900, 500}, {"caddy-0", "Tea caddy", 8900, 0}}

// teaSetEventsAt returns what happens to the tea set at a tick. It all happens once, in the first seconds.
func teaSetEventsAt(tick int64) (batch []plannedEvent) {
	const buyers = 12
	switch tick {
	case 2:
		for _, part := range teaSet {
			batch = append(batch, describeProduct(&event.Product{SKU: part.sku, Name: part.name, Brand: "Sample", Category: "tea", Price: fromCents(part.cents), Currency: currency}),
				newOpeningCount(part.sku, BusyStore, buyers+3), newOpeningCount(part.sku, "tianjin-dc", part.spare))
		}
	case 8:
		for i := range buyers {
			sale := &event.SaleCompleted{Receipt: fmt.Sprint("R-tea-", i), Channel: "own_store", Location: BusyStore, Currency: currency}
			for j, part := range teaSet {
				sale.Lines = append(sale.Lines, event.Line{Line: int64(j + 1), SKU: part.sku, Quantity: 1, UnitPrice: fromCents(part.cents)})
			}
			batch = append(batch, plannedEvent{topic: "sales", key: sale.Receipt, id: sale.Receipt, typ: "sale.completed", payload: sale})
		}
	}
	return batch
}
