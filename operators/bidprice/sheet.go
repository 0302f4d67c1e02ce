package bidprice

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// Sheet is the row of an SKU's bid prices, with what the next ones are computed from.
type Sheet struct {
	Curves []Curve    `v:"curves"` // in order of location
	Until  state.Time `v:"until"`  // when they expire
	Given  bool       `v:"given"`  // they come from an [event.StockValued]
	Valued state.Time `v:"valued"` // the event time of the latest such event
	Due    state.Time `v:"due"`    // of the solver's next run, if that is still ahead

	// As of the solver's last run, which was at Sales.At.
	Sales     Pace  `v:"sales"`
	Sold      int64 `v:"sold"` // a meter of what is sold or reserved
	Free      int64 `v:"free"`
	Expected  int64 `v:"expected"` // see [Problem.ExpectSales]
	OrderSize int64 `v:"order_size"`

	Zoning *Zoning `v:"zoning" since:"feature.PlaceSearch" rare:"true"` // instead of the curves, in a large chain
}

// Bounds of a sheet's size.
const (
	curveBytes = 72 // without the name
	// Limit (stock): Size of one SKU's computed bid prices, including location names. Only very long names reach this
	// limit.
	// Beyond (forgets solved_prices): The lowest bid prices become 0.
	sheetBytes = 60 << 10
)

// CountFitting returns how many of the first curves fit into a sheet.
func CountFitting(curves []Curve) int {
	room := sheetBytes
	for i := range curves {
		if room -= curveBytes + len(curves[i].Location); room < 0 || i == event.MaxBidPrices {
			return i
		}
	}
	return len(curves)
}

// PriceOffers sets the bid prices for an order of a quantity. The places must be in order of
// location. The pools of a location share its price.
func (s *Sheet) PriceOffers(places []event.Available, quantity, decimals int64) {
	curves, wanted := s.Curves, max(1, event.WholeUnits(quantity, decimals))
	next := 0 // the first curve after those of earlier places
	for i := 0; i < len(places); i++ {
		switch at := &places[i]; {
		case next < len(curves) && at.Location == curves[next].Location:
			if c := &curves[next]; c.LostSale == 0 && decimals == 0 && at.ATP >= wanted { // the usual case needs no call
				at.BidPrice = c.priceDetours(at.ATP, wanted)
			} else {
				at.BidPrice = c.priceOrder(event.WholeUnits(at.ATP, decimals), wanted)
			}
			next++
		case next > 0 && at.Location == curves[next-1].Location:
			i += curves[next-1].pricePools(places[i-1:], wanted, decimals) - 2
		case next < len(curves) && at.Location > curves[next].Location:
			i, next = i-1, next+1
		}
	}
}

// pricePools prices the first places, which are the pools of the curve's location, and counts them.
func (c *Curve) pricePools(places []event.Available, wanted, decimals int64) (pools int) {
	var free int64
	for ; pools < len(places) && places[pools].Location == c.Location; pools++ {
		free += places[pools].ATP
	}
	price := c.priceOrder(event.WholeUnits(free, decimals), wanted)
	for i := range pools {
		places[i].BidPrice = price
	}
	return pools
}

func (c *Curve) priceOrder(free, wanted int64) state.Decimal {
	free = max(1, free) // the order may get a unit that is held
	return c.PriceUnits(free, min(free, wanted))
}

// IsOld reports whether enough time has passed to solve again. The less history the prices rest on, the sooner that is.
func (s *Sheet) IsOld(now, horizon state.Time) bool {
	return now < s.Sales.At || now-s.Sales.At >= min(max(s.Sales.Span, state.Day), horizon/2)
}

// IsStale reports whether an order should have the SKU solved again. That is so if the prices are old, or if the stock has
// changed by a third of what was expected to sell: curves can't follow it further.
func (s *Sheet) IsStale(now, horizon state.Time, free, decimals int64) bool {
	const leastOrders = 8 // among which the work of solving is shared, unless the prices would expire
	change := event.WholeUnits(max(free-s.Free, s.Free-free), decimals) * Unit
	if change <= leastOrders*max(Unit, s.OrderSize) {
		return now < s.Sales.At || now-s.Sales.At >= horizon/2
	}
	return change > s.Expected/3 || s.IsOld(now, horizon)
}

// OrderSize is a moving average of the demand of sampled orders. It has a row of its own, because a sheet may be large.
type OrderSize struct {
	Mean int64 `v:"mean"`
}

// AddOrder moves the average towards the size of an order.
func (s *OrderSize) AddOrder(units int64) {
	if s.Mean == 0 {
		s.Mean = units * Unit
	}
	s.Mean += (units*Unit - s.Mean) / 4
}

// Pace is the demand of a span of time that ends at At. Beyond [PaceWindow], both shrink in proportion.
type Pace struct {
	Demand int64      `v:"demand"`
	Span   state.Time `v:"span"`
	At     state.Time `v:"at"`
}

const (
	// PaceWindow is about how far back a pace looks.
	PaceWindow = 56 * state.Day
	// minSpan keeps a first busy day from being taken for a usual one.
	minSpan = 7 * state.Day
)

// Add counts the demand since At, which is negative if more was returned. The first call only starts the clock.
func (p *Pace) Add(demand int64, now state.Time) {
	if p.At != 0 {
		p.Demand, p.Span = max(0, p.Demand+demand), p.Span+max(0, now-p.At)
	}
	if p.At = now; p.Span > PaceWindow {
		p.Demand, p.Span = fixed.MulDiv(p.Demand, PaceWindow, p.Span), PaceWindow
	}
}

// Forecast returns the demand of the next horizon.
func (p *Pace) Forecast(now, horizon state.Time) int64 {
	return fixed.MulDiv(p.Demand, horizon, max(minSpan, p.Span+max(0, now-p.At)))
}
