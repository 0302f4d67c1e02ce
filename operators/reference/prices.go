package reference

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// PricesQuestion asks what some SKUs cost in a store. Any key answers it, from feature.StoreQueries on.
type PricesQuestion struct {
	SKUs     []string   `v:"skus"`
	Location string     `v:"location"`
	Now      state.Time `v:"now"` // see [operators.NewDryRun]
}

// PricesAnswer has those of the SKUs that have a price.
type PricesAnswer struct {
	Prices []StorePrice `v:"prices"`
}

// StorePrice is an SKU's price in the channel of a store, or else its price for all channels, or else its product's.
type StorePrice struct {
	SKU      string        `v:"sku"`
	Price    state.Decimal `v:"price"`
	Currency string        `v:"currency"`
}

func (o *Operator) answerPrices(r operators.Reader, q *PricesQuestion) (*PricesAnswer, error) {
	channel := "own_store"
	if l := o.Locations.Get(r, q.Location); l != nil {
		channel = cmp.Or(l.Channel, channel)
	}
	now := operators.NewDryRun(r, q.Now).Now
	answer := new(PricesAnswer)
	for _, sku := range q.SKUs {
		if price, isPriced := o.findPrice(r, sku, channel, now); isPriced {
			answer.Prices = append(answer.Prices, price)
		}
	}
	return answer, nil
}

func (o *Operator) findPrice(r operators.Reader, sku, channel string, now state.Time) (StorePrice, bool) {
	for _, row := range []string{PriceRow(sku, channel), PriceRow(sku, "")} {
		if p := o.Prices.Get(r, row); p != nil && p.From <= now && (p.Until == 0 || now < p.Until) {
			return StorePrice{SKU: sku, Price: p.Price, Currency: p.Currency}, true
		}
	}
	if p := o.Products.Get(r, sku); p != nil && p.Price > 0 && p.Currency != "" {
		return StorePrice{SKU: sku, Price: p.Price, Currency: p.Currency}, true
	}
	return StorePrice{}, false
}
