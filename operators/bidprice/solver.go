package bidprice

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// Unit is the demand for one whole unit.
const Unit = 1000

// Problem is one SKU's stock, and its demand within the horizon.
type Problem struct {
	Places      []Place    // in order of location
	Map         *DemandMap // may be nil
	Demand      int64      // of orders and tills together
	OrderSize   int64      // the demand of an average order that has the SKU
	SellThrough state.Decimal
	PerKM       state.Decimal
	LostSale    state.Decimal // what a unit costs that a store's visitor can't buy
}

// ExpectSales returns how much will be sold, and the demand of everybody and of the tills. Orders are served
// as they come, so what is asked for after the last unit has gone does not matter.
func (p *Problem) ExpectSales() (sold, demand, tills int64) {
	var stock int64
	for i := range p.Places {
		stock, tills = stock+(p.Places[i].Free+p.Places[i].Coming)*Unit, tills+p.Places[i].Till
	}
	demand = max(p.Demand, tills, 1)
	return min(stock, max(demand, fixed.MulDiv(stock, p.SellThrough, state.One))), demand, tills
}

// Place is one location of a [Problem].
type Place struct {
	Origin
	Location string
	Handling state.Decimal // per unit
	Free     int64
	Coming   int64
	Closed   int64 // of Free: what rules keep from online orders
	Till     int64 // the demand of its visitors
}

// Solver computes bid prices. The zero value is ready. What it remembers only saves work.
type Solver struct {
	transport transport
	origins   []Origin
	supplies  []int64
	curves    []Curve
	dropped   int // curves of the last solution for which a sheet had no room
}

// These were chosen on May to September 2011; see docs/reference/results.md.
const (
	trustPercent = 85 // of a dual price is charged, since the forecast is uncertain
	slopePercent = 30 // of a detour is added while a place's stock goes, if all stock is expected to sell
)

// Solve returns the curves of an SKU's places, or none if it is nowhere scarce.
func (s *Solver) Solve(p *Problem) []Curve {
	s.solveAll(p)
	priced := slices.DeleteFunc(s.curves, func(c Curve) bool { return c.Ceiling == 0 && c.LostSale == 0 })
	kept := keepDearest(priced)
	s.dropped = len(priced) - len(kept)
	return kept
}

// CountDropped counts the prices that the last [Solver.Solve] has left out.
func (s *Solver) CountDropped(r operators.Reader) {
	operators.CountForgotten(r, "solved_prices", s.dropped)
}

// solveAll leaves a curve for each place in s.curves.
func (s *Solver) solveAll(p *Problem) {
	sold, demand, tills := p.ExpectSales()
	ordered := sold - fixed.MulDiv(tills, min(sold, demand), demand)
	s.curves, s.supplies = s.curves[:0], s.supplies[:0]
	for i := range p.Places {
		at := &p.Places[i]
		curve, till := Curve{Location: at.Location, Stock: at.Free}, fixed.MulDiv(at.Till, min(sold, demand), demand)
		curve.protectTill(till, at.Coming, p.LostSale)
		s.curves, s.supplies = append(s.curves, curve), append(s.supplies, max(0, (at.Free+at.Coming)*Unit-max(till, at.Closed*Unit)))
		if at.Free > at.Closed { // an order may take it all the same
			s.supplies[i] = max(1, s.supplies[i])
		}
	}
	s.priceOrders(p, ordered)
}

// priceOrders adds to the curves what later orders would pay for a longer way.
func (s *Solver) priceOrders(p *Problem, ordered int64) {
	total, least, stocked := int64(0), int64(math.MaxInt64), int64(0)
	for _, supply := range s.supplies {
		if supply > 0 {
			total, least, stocked = total+supply, min(least, supply), stocked+1
		}
	}
	if ordered = min(ordered, total); stocked < 2 || ordered <= least/2 || p.Map == nil || p.Map.Orders < minOrders {
		return
	}
	parcel := fixed.MulDiv(max(Unit, p.OrderSize), max(p.Map.SKUs, p.Map.Orders), p.Map.Orders) // the demand that shares one
	t := &s.transport
	if t.prepare(p.Map.Areas, s.listOrigins(p, parcel), p.PerKM); t.detour == 0 {
		return
	}
	// Demand comes in lumps, so a small stock is worth less than a steady flow would make it. A
	// cushion of two standard deviations of a place's demand allows for that.
	cushion := 2 * fixed.Sqrt(fixed.MulDiv(ordered, max(Unit, p.OrderSize), stocked))
	for j, supply := range s.supplies {
		if supply > 0 {
			s.supplies[j] = max(1, fixed.MulDiv(allStock, supply+cushion, total+stocked*cushion))
		}
	}
	served, demands := fixed.MulDiv(allStock, ordered, total), make([]int64, 0, maxAreas+1)
	for _, a := range p.Map.Areas {
		demands = append(demands, fixed.MulDiv(served, a.Orders, p.Map.Orders))
	}
	if !t.solve(append(demands, allStock-served), s.supplies) {
		return
	}
	rise := min(event.MaxBidPrice, fixed.MulDiv(fixed.MulDiv(t.detour, ordered, total), slopePercent*Unit/100, parcel))
	perUnit := func(weight int64) state.Decimal {
		return min(event.MaxBidPrice, fixed.MulDiv(t.priceWeight(weight), trustPercent*Unit/100, parcel))
	}
	for j, breakEven := range t.findBreakEvens() {
		if c := &s.curves[j]; s.supplies[j] > 0 {
			c.Price, c.Ceiling = perUnit(t.weights[j]), perUnit(breakEven)
			c.Slope = fixed.MulDiv(rise, Unit, (c.Stock+p.Places[j].Coming)*Unit+cushion)
		}
	}
}

// listOrigins counts only how handling costs differ, so that SKUs mostly have the same origins.
func (s *Solver) listOrigins(p *Problem, parcel int64) []Origin {
	cheapest := slices.MinFunc(p.Places, func(a, b Place) int { return cmp.Compare(a.Handling, b.Handling) }).Handling
	s.origins = s.origins[:0]
	for i := range p.Places {
		origin := p.Places[i].Origin
		origin.Parcel += min(event.MaxBidPrice, fixed.MulDiv(p.Places[i].Handling-cheapest, parcel, Unit))
		s.origins = append(s.origins, origin)
	}
	return s.origins
}

// keepDearest returns a copy of the curves, or of the dearest that fit into a [Sheet].
func keepDearest(curves []Curve) []Curve {
	if CountFitting(curves) < len(curves) {
		slices.SortStableFunc(curves, func(a, b Curve) int { return cmp.Compare(b.PriceUnits(b.Stock, 1), a.PriceUnits(a.Stock, 1)) })
		curves = curves[:CountFitting(curves)]
		SortCurves(curves)
	}
	return append([]Curve(nil), curves...)
}

// SortCurves puts curves in order of location.
func SortCurves(curves []Curve) {
	slices.SortFunc(curves, func(a, b Curve) int { return strings.Compare(a.Location, b.Location) })
}
