package sample

import (
	"fmt"
	"strings"

	"anabranch.dev/operators/event"
)

// The shirt is one style in three sizes and two colours. The first store lacks the white one in M, and its guide is asked for it.
const (
	shirtStyle   = "oxford-shirt"
	missingShirt = "shirt-white-m"
)

var shirts = makeShirts()

func makeShirts() (all []event.Product) {
	for _, colour := range []string{"white", "blue"} {
		for _, size := range []string{"S", "M", "L"} {
			all = append(all, event.Product{SKU: "shirt-" + colour + "-" + strings.ToLower(size), Name: "Oxford shirt 牛津衬衫", Style: shirtStyle,
				Variant: []event.Attribute{{Name: "size", Value: size}, {Name: "colour", Value: colour}},
				Brand:   "Sample", Category: "clothing", Price: fromCents(29900), Currency: currency, ReturnDays: 30})
		}
	}
	return all
}

// shirtEventsAt returns what happens to the shirt at a tick. It all happens once, in the first seconds.
func shirtEventsAt(tick int64) (batch []plannedEvent) {
	store := &locations[0]
	switch tick {
	case 3:
		for i := range shirts {
			batch = append(batch, describeProduct(&shirts[i]))
			for _, at := range locations[:stores] {
				if shirts[i].SKU != missingShirt || at.Location != store.Location {
					batch = append(batch, newOpeningCount(shirts[i].SKU, at.Location, 4))
				}
			}
		}
	case 14:
		for i, score := range []int64{5, 4, 5, 3, 5, 2, 4, 5} {
			sku := shirts[i%len(shirts)].SKU
			batch = append(batch, plannedEvent{topic: "clicks", key: sku, id: fmt.Sprint("shirt-review-", i), typ: "product.reviewed",
				payload: &event.Click{Channel: "own_online", Location: "web", SKU: sku, Quantity: 1, Score: score}})
		}
	case 18:
		batch = append(batch, plannedEvent{topic: "interactions", key: missingShirt, id: "shirt-enquiry", typ: "stock.asked",
			payload: &event.StockAsked{SKU: missingShirt, Location: store.Location, Channel: store.Channel, Quantity: 1, Staff: employees[0].Staff}})
	}
	return batch
}
