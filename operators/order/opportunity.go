package order

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// If the policy uses bid prices, a unit also costs its SKU's price at its place. Unlike handling, that
// differs by SKU, so each SKU has its own order in which the places of a plan supply it.

// sampleOrder tells package bidprice where orders go.
func (d *decision) sampleOrder() {
	if to := d.head.Destination; d.measures && d.head.Attempt == 1 && d.extras.Pickup == nil && len(d.skus) > 0 &&
		d.o.scratch.shared.demandMap.Wants(d.c.Key()) && !d.o.head.isReservation() {
		d.o.Sampled.Emit(d.c, event.DestinationsKey, &event.OrderSampled{Lat: blurDegrees(to.Lat), Lon: blurDegrees(to.Lon), SKUs: int64(len(d.skus))})
	}
}

// maxOpportunity bounds the opportunity cost of one SKU, so that the sum of an order's can't overflow.
const maxOpportunity = 10 * event.MaxBidPrice

// admitBidPrices notes which SKUs have bid prices that the attempt's policy uses.
func (a *attempt) admitBidPrices() {
	for i := 0; i < len(a.skus) && policy.UsesBidPrices(a.policy.Allocation); i++ {
		if s := &a.skus[i]; slices.ContainsFunc(s.offers, func(f offer) bool { return f.at.BidPrice > 0 }) {
			s.maxPrice, a.priced = maxOpportunity/state.Decimal(max(1, event.WholeUnits(s.quantity, s.decimals))), true
		}
	}
}

// bidPriceOf returns the opportunity cost of one whole unit of an offer.
func (s *skuDemand) bidPriceOf(f *offer) state.Decimal { return min(f.at.BidPrice, s.maxPrice) }

func (s *skuDemand) bidPriceAt(place int) state.Decimal {
	for j := range s.offers {
		if f := &s.offers[j]; f.place == place {
			return s.bidPriceOf(f)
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
			places[a.place].alone += event.Amount(a.price, min(a.quantity, w.quantity), decimals)
			all, least = all+a.quantity, min(least, a.price)
		}
		s.leastOpportunity += event.Amount(least, min(all, w.quantity), decimals)
	}
}

// sortByPrice orders the supply of one want by handling and bid price, then location.
func (p *problem) sortByPrice(supplies []supply) {
	slices.SortFunc(supplies, func(a, b supply) int {
		return cmp.Or(cmp.Compare(p.places[a.place].unit+a.price, p.places[b.place].unit+b.price), a.place-b.place)
	})
}

// takeByPrice adds to units what each of up to three columns gives, and returns the opportunity cost of that.
func (s *search) takeByPrice(cols []int, units *[3]int64) (cost state.Decimal) {
	for i := range s.p.wants {
		var room [3]supply
		supplies, left := room[:len(cols)], s.p.wants[i].quantity
		for k, col := range cols {
			supplies[k] = supply{s.candidates[col], s.matrix[i*s.width+col], s.prices[i*s.width+col]}
		}
		for left > 0 {
			best, least := -1, state.Decimal(math.MaxInt64)
			for k, a := range supplies {
				if unit := s.p.places[a.place].unit + a.price; a.quantity > 0 && (unit < least || unit == least && a.place < supplies[best].place) {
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

// assignedOpportunity is the opportunity cost of the lines' parts.
func (a *attempt) assignedOpportunity() (cost state.Decimal) {
	for i := range a.skus {
		s := &a.skus[i]
		for _, place := range a.usedPlaces() {
			if quantity := s.quantityAt(a.places[place].location); quantity > 0 {
				cost += event.Amount(s.bidPriceAt(place), quantity, s.decimals)
			}
		}
	}
	return cost
}

const becauseScarce = "spares scarce stock at a cheaper place"

// sparesStock reports whether a place that has everything would cost less than the assigned parts, but for its bid prices.
func (d *decision) sparesStock() bool {
	if d.timedOut || d.backordered > 0 || d.open > 0 || d.extras.Pickup != nil || d.extras.Preferred != "" {
		return false
	}
	a, cost := d.attempt, &d.row.Cost
	paid, units, counted := cost.Total-cost.Terms.Opportunity, a.wantedUnits(), false
	if a.explained && !a.optimistic { // this call's search knows what each place fills
		return a.solve.canFillForLess(units, paid)
	}
	for k := range a.places {
		if p := &a.places[k]; p.parcelCost()+event.Amount(p.handling, units, a.decimals) < paid {
			if !counted {
				a.nearestWithAll()
			}
			if counted = true; a.numbers[k] == int64(len(a.skus)) {
				return true
			}
		}
	}
	return false
}

func (p *problem) canFillForLess(units int64, cost state.Decimal) bool {
	for k := range p.places {
		if c := &p.places[k]; c.parcel < cost && c.fills == units && c.parcel+event.Amount(c.unit, units, p.decimals) < cost {
			return true
		}
	}
	return false
}

// explainOpportunity ends a plan's facts with the opportunity cost of each listed place alone, and of each plan of several places.
func (a *attempt) explainOpportunity(f *factWriter, listed []int, plans []plan) {
	if a.rules == nil {
		f.writeInts(0, 0) // no rules have added anything
	}
	b, places, decimals := f.b, a.solve.places, a.decimals
	for _, k := range listed {
		if c := &places[k]; c.fills > 0 {
			b = binary.AppendUvarint(b, uint64(c.alone-c.parcel-event.Amount(c.unit, c.fills, decimals)))
		}
	}
	f.b = b
	for i := range plans {
		if len(plans[i].places) > 1 {
			f.writeUint(uint64(plans[i].opportunity))
		}
	}
}

func (s *skuDemand) appendBidPrices(b []byte, offers []offer) []byte {
	for i := range offers {
		b = binary.AppendUvarint(b, uint64(s.bidPriceOf(&offers[i])))
	}
	return b
}

// readOpportunity reads what explainOpportunity wrote, if anything.
func (k *factReader) readOpportunity(places []PlaceTerms, plans []PlanCost) {
	for i := 0; len(k.b) > 0 && i < len(places); i++ {
		if places[i].Fills > 0 {
			places[i].Opportunity = state.Decimal(k.readUint())
		}
	}
	for i := 0; len(k.b) > 0 && i < len(plans); i++ {
		if len(plans[i].Locations) > 1 {
			plans[i].Terms = &event.CostTerms{Opportunity: state.Decimal(k.readUint())}
		}
	}
}
