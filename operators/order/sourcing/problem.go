package sourcing

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// problem is the input of a search: demand, supply and costs. It knows no rows.
type problem struct {
	wants    []want
	places   []Candidate // in order of their location
	split    state.Decimal
	decimals int64 // of all quantities
	priced   bool  // some supply has a bid price
}

// want is the demand for one SKU and its supply by place.
type want struct {
	quantity int64
	supply   []supply // in order of place, quantities above 0
}

func (w *want) sumSupply() (units int64) {
	for _, a := range w.supply {
		units += a.quantity
	}
	return units
}

type supply struct {
	place    int
	quantity int64
	price    state.Decimal // the bid price of a whole unit
}

// Candidate is a place with its costs.
type Candidate struct {
	Parcel state.Decimal // of the one parcel it would send: shipping, distance, capacity, risk and rules
	Unit   state.Decimal // of handling one unit
	Fills  int64         // units it could fill alone
	Alone  state.Decimal // what that would cost
}

// Plan is a set of places and what they can fill together.
type Plan struct {
	Places []int // in order of their location
	Filled int64
	Cost   state.Decimal

	Opportunity state.Decimal // of its cost; known only if it has several places
}

// isBetter orders plans: more filled, then cheaper, then fewer places, then by
// location. It is a total order over different sets.
func (p *Plan) isBetter(q *Plan) bool {
	if p.Filled != q.Filled {
		return p.Filled > q.Filled
	}
	if p.Cost != q.Cost {
		return p.Cost < q.Cost
	}
	if len(p.Places) != len(q.Places) {
		return len(p.Places) < len(q.Places)
	}
	return slices.Compare(p.Places, q.Places) < 0
}

// Choice is the result of a search. It names places by their position in [Market.Places].
type Choice struct {
	Best       Plan
	Plans      []Plan      // the best of those compared, best first, at most [maxKeptPlans]; see [Market.RankPlans]
	Places     []Candidate // what each place could do alone
	Compared   int64       // plans that were evaluated
	Pruned     int64       // plans that could not be better by their lower bound
	Candidates []int       // the places whose sets were compared; best alone first, once there are plans
	Suppliers  int         // places that could fill anything
	IsOptimal  bool        // it is proven that these places allow no better plan

	possible         int64         // units that all places together could fill
	leastOpportunity state.Decimal // that filling those must cost
}

// distributeDemand divides the demand among places, cheapest handling first, and calls fn for each piece in
// order of want.
func (p *problem) distributeDemand(places []int, fn func(want, place int, quantity int64)) {
	if len(places) == 1 {
		p.takeFromPlace(places[0], fn)
		return
	}
	if p.priced {
		p.distributeByPrice(places, fn)
		return
	}
	byUnit := slices.Clone(places)
	slices.SortFunc(byUnit, p.unitOrder)
	has := make([]int64, len(p.places))
	for i := range p.wants {
		w := &p.wants[i]
		for _, a := range w.supply {
			has[a.place] = a.quantity
		}
		left := w.quantity
		for _, place := range byUnit {
			if take := min(left, has[place]); take > 0 {
				fn(i, place, take)
				left -= take
			}
		}
		for _, a := range w.supply {
			has[a.place] = 0
		}
	}
}

// takeFromPlace is distributeDemand for a single place.
func (p *problem) takeFromPlace(place int, fn func(want, place int, quantity int64)) {
	for i := range p.wants {
		w := &p.wants[i]
		for _, a := range w.supply {
			if take := min(w.quantity, a.quantity); a.place == place && take > 0 {
				fn(i, place, take)
			}
		}
	}
}

// evaluatePlaces returns the plan of a set, without the places that contribute nothing.
func (p *problem) evaluatePlaces(set []int) Plan {
	units := make([]int64, len(p.places))
	var pl Plan
	count := func(_, place int, quantity int64) {
		units[place] += quantity
		pl.Filled += quantity
	}
	if p.priced {
		pl.Opportunity = p.distributeByPrice(set, count)
		pl.Cost = pl.Opportunity
	} else {
		p.distributeDemand(set, count)
	}
	for _, place := range set {
		if units[place] == 0 {
			continue
		}
		if len(pl.Places) > 0 {
			pl.Cost += p.split
		}
		pl.Places = append(pl.Places, place)
		pl.Cost += p.places[place].Parcel + event.Amount(p.places[place].Unit, units[place], p.decimals)
	}
	return pl
}

func (p *problem) unitOrder(a, b int) int {
	return cmp.Or(cmp.Compare(p.places[a].Unit, p.places[b].Unit), a-b)
}
