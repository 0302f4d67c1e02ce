package bidprice

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// Curve gives the bid price at one location for any stock that is left, so that it stays
// nearly right between two runs of the solver.
type Curve struct {
	Location string        `v:"location"`
	Stock    int64         `v:"stock"`   // when it was solved
	Price    state.Decimal `v:"price"`   // what later orders lose with a unit, at that stock
	Slope    state.Decimal `v:"slope"`   // how much that rises with each unit that goes
	Ceiling  state.Decimal `v:"ceiling"` // keeps the place the best choice of some area, or its stock would never ship

	// The till loses LostSale with each of the last Needed units, nothing with those from Ample on, and in proportion between.
	LostSale state.Decimal `v:"lost_sale" rare:"true"`
	Needed   int64         `v:"needed" rare:"true"`
	Ample    int64         `v:"ample" rare:"true"`
}

// protectTill approximates by a ramp the chance that visitors want a unit. Their demand is
// taken to have twice the variance of a Poisson count, because its rate is uncertain too.
func (c *Curve) protectTill(demand, coming int64, lostSale state.Decimal) {
	if demand = min(demand, event.MaxQuantity*Unit); demand == 0 || lostSale == 0 {
		return
	}
	reach := fixed.Sqrt(6 * demand * Unit) // half the width of a uniform distribution with that variance
	c.Needed = max(1, (demand-reach)/Unit) - coming
	if c.Ample = (demand+reach)/Unit + 2 - coming; c.Ample > 1 {
		c.LostSale = lostSale - fixed.Halve(lostSale, demand, Unit) // with a chance of 2^−demand nobody comes
	}
}

// PriceUnits returns the mean bid price of the units that an order takes from those that are left.
func (c *Curve) PriceUnits(left, taken int64) state.Decimal {
	price := c.priceDetours(left, taken)
	if c.LostSale > 0 {
		price += fixed.MulDiv(c.LostSale, c.sumRamp(left)-c.sumRamp(left-taken), taken*(c.Ample-c.Needed))
	}
	return min(price, event.MaxBidPrice)
}

// priceDetours is the part of a price that stands for later orders.
func (c *Curve) priceDetours(left, taken int64) state.Decimal {
	const mostGrowth = 16 // of stock that still lowers the price; without a bound it could overflow
	gone := max(c.Stock-left+(taken-1)>>1, -mostGrowth*(c.Stock+1))
	return min(max(0, c.Price+c.Slope*state.Decimal(gone)), c.Ceiling)
}

// sumRamp returns how many of a stock's units visitors are expected to buy, times the width of the ramp.
func (c *Curve) sumRamp(stock int64) int64 {
	width := c.Ample - c.Needed
	onRamp := min(max(0, stock-c.Needed), width)
	return (min(stock, c.Needed)+onRamp)*width - onRamp*(onRamp+1)/2
}
