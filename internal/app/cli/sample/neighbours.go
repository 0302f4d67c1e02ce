package sample

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// describeNeighbours stands in for 'anabranch fit neighbours': each product goes with the next in the
// catalogue, and with one of another category.
func describeNeighbours() (batch []plannedEvent) {
	for i := range products {
		sku := products[i].SKU
		e := describeFact("neighbours", sku, &event.Neighbours{SKU: sku, Popularity: state.One / state.Decimal(25+i%10), Items: []event.Neighbour{
			{SKU: products[(i+1)%len(products)].SKU, Share: state.One * 3 / 10},
			{SKU: products[(i+10)%len(products)].SKU, Share: state.One * 2 / 10},
		}})
		e.id += "-neighbours" // the product has the same name
		batch = append(batch, e)
	}
	return batch
}
