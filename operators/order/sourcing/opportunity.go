package sourcing

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// If the policy uses bid prices, a unit also costs its SKU's price at its place. Unlike handling, that
// differs by SKU, so each SKU has its own order in which the places of a plan supply it.

// maxOpportunity bounds the opportunity cost of one SKU, so that the sum of an order's can't overflow.
//
// Limit (orders): Amount that one SKU's bid prices (opportunity costs) add to an order's sourcing cost, in the policy's
// currency. The limit per unit is 1,000,000.
// Beyond (forgets high_bid_prices): Higher bid prices are treated as equal when choosing locations. To avoid this,
// state the policy's costs in a currency whose unit is worth more.
const maxOpportunity = 10_000_000

// admitBidPrices notes which SKUs have bid prices that the policy uses.
func (m *Market) admitBidPrices(r operators.Reader) {
	for i := 0; i < len(m.SKUs) && policy.UsesBidPrices(m.Policy); i++ {
		s, highest := &m.SKUs[i], state.Decimal(0)
		for j := range s.Offers {
			highest = max(highest, s.Offers[j].At.BidPrice)
		}
		if highest == 0 {
			continue
		}
		s.maxPrice, m.Priced = maxOpportunity*state.One/state.Decimal(max(1, event.WholeUnits(s.Quantity, s.Decimals))), true
		if highest > s.maxPrice || highest >= event.MaxBidPrice { // the solver stops there
			operators.CountForgotten(r, "high_bid_prices", 1)
		}
	}
}

// IsPriced reports whether the SKU has bid prices that count.
func (s *SKU) IsPriced() bool { return s.maxPrice > 0 }

// BidPriceOf returns the opportunity cost of one whole unit of an offer.
func (s *SKU) BidPriceOf(f *Offer) state.Decimal { return min(f.At.BidPrice, s.maxPrice) }

// BidPriceAt returns the opportunity cost of one whole unit from a place.
func (s *SKU) BidPriceAt(place int) state.Decimal {
	for j := range s.Offers {
		if f := &s.Offers[j]; f.Place == place {
			return s.BidPriceOf(f)
		}
	}
	return 0
}

// scoreOpportunity begins each place's cost alone with its opportunity cost, and finds a lower bound of that of any full plan.
func (s *search) scoreOpportunity() {
	places, decimals := s.p.places, s.p.decimals
	for _, w := range s.p.wants {
		all, least := int64(0), state.Decimal(math.MaxInt64)
		for _, a := range w.supply {
			places[a.place].Alone += event.Amount(a.price, min(a.quantity, w.quantity), decimals)
			all, least = all+a.quantity, min(least, a.price)
		}
		s.leastOpportunity += event.Amount(least, min(all, w.quantity), decimals)
	}
}

// sortByPrice orders the supply of one want by handling and bid price, then location.
func (p *problem) sortByPrice(supplies []supply) {
	slices.SortFunc(supplies, func(a, b supply) int {
		return cmp.Or(cmp.Compare(p.places[a.place].Unit+a.price, p.places[b.place].Unit+b.price), a.place-b.place)
	})
}

// takeByPrice adds to units what each of up to three columns gives, and returns the opportunity cost of that.
func (s *search) takeByPrice(cols []int, units *[3]int64) (cost state.Decimal) {
	for i := range s.p.wants {
		var room [3]supply
		supplies, left := room[:len(cols)], s.p.wants[i].quantity
		for k, col := range cols {
			supplies[k] = supply{s.Candidates[col], s.matrix[i*s.width+col], s.prices[i*s.width+col]}
		}
		for left > 0 {
			best, least := -1, state.Decimal(math.MaxInt64)
			for k, a := range supplies {
				if unit := s.p.places[a.place].Unit + a.price; a.quantity > 0 && (unit < least || unit == least && a.place < supplies[best].place) {
					best, least = k, unit
				}
			}
			if best < 0 {
				break
			}
			take := min(left, supplies[best].quantity)
			left, units[best], supplies[best].quantity = left-take, units[best]+take, 0
			cost += event.Amount(supplies[best].price, take, s.p.decimals)
		}
	}
	return cost
}

// distributeByPrice is [problem.distributeDemand] with bid prices. It returns the opportunity cost.
func (p *problem) distributeByPrice(places []int, fn func(want, place int, quantity int64)) (cost state.Decimal) {
	var supplies []supply
	for i, w := range p.wants {
		supplies = slices.DeleteFunc(append(supplies[:0], w.supply...), func(a supply) bool {
			_, chosen := slices.BinarySearch(places, a.place)
			return !chosen
		})
		p.sortByPrice(supplies)
		for _, a := range supplies {
			if take := min(w.quantity, a.quantity); take > 0 {
				fn(i, a.place, take)
				w.quantity, cost = w.quantity-take, cost+event.Amount(a.price, take, p.decimals)
			}
		}
	}
	return cost
}

// CanFillForLess reports whether some place that has everything costs less than an amount, but for its bid prices.
func (m *Market) CanFillForLess(cost state.Decimal) bool {
	if m.HasExactChoice() { // the search knows what each place fills
		return m.problem.canFillForLess(m.Wanted, cost)
	}
	var hasAll []bool
	for k := range m.Places {
		if p := &m.Places[k]; p.parcelCost()+event.Amount(p.Handling, m.Wanted, m.Decimals) >= cost {
			continue
		}
		if hasAll == nil {
			hasAll = m.findPlacesWithAll()
		}
		if hasAll[k] {
			return true
		}
	}
	return false
}

func (p *problem) canFillForLess(units int64, cost state.Decimal) bool {
	for k := range p.places {
		if c := &p.places[k]; c.Parcel < cost && c.Fills == units && c.Parcel+event.Amount(c.Unit, units, p.decimals) < cost {
			return true
		}
	}
	return false
}
