package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// BidPricePolicy says how the opportunity cost of a unit is estimated; see docs/reference/features/bid-prices.md.
type BidPricePolicy struct {
	Enabled bool `v:"enabled" rules:"required"` // true solves bid prices and adds them to the costs; required
	// How long today's stock has to last, such as the time between deliveries or the rest of a season. From 1 to 365
	// days; 0 means 28 days.
	Horizon state.Time `v:"horizon_us"`
	// The least share of an SKU's stock that you expect to sell within the horizon, whatever it has sold so far, from
	// 0 to 1. The forecast is never lower than that.
	SellThrough state.Decimal `v:"sell_through"`
	// The share of a product's `price` that is lost if a store's visitor finds it sold out, from 0 to 1. With 0,
	// nothing is kept back for visitors.
	Margin state.Decimal `v:"margin"`
}

// Limits of an SKU's bid prices.
const (
	MaxBidPrice = maxBidPriceUnits * state.One
	// Limit (stock): A solved bid price, and each cost or lost margin that it is solved from, in the policy's currency.
	// Beyond (forgets bid_price_ceiling): It counts as this much, so higher ones steer no order. Give the policy a currency of larger units.
	maxBidPriceUnits = 1_000_000
	// Limit (stock): Bid prices in one `stock.valued`. Fewer fit if the locations have long names.
	// Beyond (refusal): The event is refused with `bid_prices_invalid`.
	MaxBidPrices = 512
	// Limit (stock): How far ahead the `until` of a `stock.valued` may be.
	// Beyond (refusal): The event is refused with `bid_prices_invalid`.
	MaxBidPricesAhead = 365 * state.Day
)

// StockValued ("stock.valued") gives an SKU bid prices from a solver of your own. The event with the latest time holds.
type StockValued struct {
	_ operators.Input `type:"stock.valued"`

	SKU    string     `v:"sku" privacy:"shown" rules:"required,key"` // the product
	Prices []BidPrice `v:"prices"`                                   // at most 512, no location twice; a location that is left out has the price 0
	Until  state.Time `v:"until" rules:"required"`                   // when the built-in solver takes over again, at most 365 days ahead; a past time withdraws earlier prices
}

// BidPrice is the opportunity cost of a unit at one location.
type BidPrice struct {
	Location string        `v:"location" privacy:"kept" rules:"required,key"` // the location that has this bid price
	Price    state.Decimal `v:"price" rules:"required"`                       // per whole unit, at most 1,000,000, in the currency of the allocation policy's costs
}

// DestinationsKey is the only key of the stage that learns where orders go, and the row that it publishes.
const DestinationsKey = "destinations"

// OrderSampled ("order.sampled", order → destinations) describes one of a sample of orders. It names no person.
type OrderSampled struct {
	Lat  state.Decimal `v:"lat"`
	Lon  state.Decimal `v:"lon"`
	SKUs int64         `v:"skus"`
}
