package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// BidPricePolicy says how the opportunity cost of a unit is estimated; see docs/reference/features/bid-prices.md.
type BidPricePolicy struct {
	Enabled bool `v:"enabled" rules:"required"` // whether bid prices are computed and added to sourcing costs; required
	// How long current stock must last, such as the time between deliveries or the rest of a season. From 1 to 365
	// days; 0 means 28 days.
	Horizon state.Time `v:"horizon_us"`
	// The floor of the demand forecast: the share of an SKU's stock that you expect to sell within `horizon_us`,
	// regardless of past sales; 0 to 1.
	SellThrough state.Decimal `v:"sell_through"`
	// The share of a product's `price` that is lost if a walk-in customer finds it sold out; 0 to 1. With 0, no stock
	// is protected for walk-in customers.
	Margin state.Decimal `v:"margin"`
}

// Limits of an SKU's bid prices.
const (
	MaxBidPrice = maxBidPriceUnits * state.One
	// Limit (stock): A computed bid price, and each cost or lost margin that it is based on, in the policy's currency.
	// Beyond (forgets bid_price_ceiling): The amount is capped, so differences above the cap do not affect sourcing.
	// Use a policy currency with larger units.
	maxBidPriceUnits = 1_000_000
	// Limit (stock): Bid prices in one `stock.valued`. Fewer fit if the locations have long names.
	// Beyond (refusal): The event is rejected with `bid_prices_invalid`.
	MaxBidPrices = 512
	// Limit (stock): How far ahead the `until` of a `stock.valued` may be.
	// Beyond (refusal): The event is rejected with `bid_prices_invalid`.
	MaxBidPricesAhead = 365 * state.Day
)

// StockValued ("stock.valued") sets an SKU's bid prices from your own solver. The event with the latest `time` wins.
type StockValued struct {
	_ operators.Input `type:"stock.valued"`

	SKU    string     `v:"sku" privacy:"shown" rules:"required,key"` // the product
	Prices []BidPrice `v:"prices"`                                   // up to 512 bid prices, one per location. An omitted location gets the price 0
	// When the prices expire and the built-in solver resumes, at most 365 days ahead. A past time withdraws earlier
	// prices.
	Until state.Time `v:"until" rules:"required"`
}

// BidPrice is the opportunity cost of a unit at one location.
type BidPrice struct {
	Location string `v:"location" privacy:"kept" rules:"required,key"` // the location
	// The bid price per whole unit, at most 1,000,000, in the `allocation` policy's currency.
	Price state.Decimal `v:"price" rules:"required"`
}

// DestinationsKey is the only key of the stage that learns where orders go, and the row that it publishes.
const DestinationsKey = "destinations"

// OrderSampled ("order.sampled", order → destinations) describes one of a sample of orders. It names no person.
type OrderSampled struct {
	Lat  state.Decimal `v:"lat"`
	Lon  state.Decimal `v:"lon"`
	SKUs int64         `v:"skus"`
}
