package sourcing

import (
	"cmp"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/split"
	"anabranch.dev/state"
)

// defaultSplitBudget takes about 2 ms of CPU time.
//
// Limit (orders): Offers (one SKU at one location) that one search for the cheapest split examines, unless the
// allocation policy sets `split_search_budget`.
// Beyond (forgets uncompared_splits): The order gets the cheapest plan found so far, and the explanation says that the
// plan is not proven optimal. Sourcing still fills as many units as possible.
const defaultSplitBudget = 500_000

func (r *Request) splitBudget() int64 { return cmp.Or(r.Policy.SplitSearchBudget, defaultSplitBudget) }

// optimiseSplit searches all places for a cheaper plan than the best so far, which must fill all that is possible.
func (s *search) optimiseSplit(budget int64) {
	if s.Suppliers < 2 || s.p.decimals == 0 && s.possible <= MaxExactUnits || !s.maySplitWin() {
		s.IsOptimal = true
		return
	}
	s.p.addLocations(&s.solver)
	for i := range s.p.wants {
		s.p.addItem(&s.solver, i)
	}
	result := s.solver.Improve(s.Best.Places, budget)
	s.IsOptimal = result.IsOptimal
	if plan := s.p.evaluatePlaces(result.Locations); plan.isBetter(&s.Best) {
		s.rankPlans()
		s.Compared++
		s.keepPlan(plan)
	}
}

// maySplitWin reports false if any two parcels cost more than the best plan.
func (s *search) maySplitWin() bool {
	parcel, unit := state.Decimal(1<<60), state.Decimal(1<<60)
	for i := range s.p.places {
		if c := &s.p.places[i]; c.Fills > 0 {
			parcel, unit = min(parcel, c.Parcel), min(unit, c.Unit)
		}
	}
	return 2*parcel+s.p.split+event.Amount(unit, s.possible, s.p.decimals) <= s.Best.Cost
}

// addLocations begins the solver's problem with the places, which keep their positions.
func (p *problem) addLocations(to *split.Solver) {
	to.Reset()
	for i := range p.places {
		to.AddLocation(p.scaleParcel(p.places[i].Parcel))
	}
}

// scaleParcel returns what the solver pays for a parcel. It pays the split for the first parcel too, which is the same
// for all plans. It multiplies the cost of a whole unit by a quantity with decimals, so a parcel is scaled likewise.
func (p *problem) scaleParcel(parcel state.Decimal) int64 {
	const tooHigh = 1 << 62 // for the solver, which then does not search
	scale := event.Scale(p.decimals)
	return min(int64(parcel+p.split), tooHigh/scale) * scale
}

// addItem gives the solver as much of a want as the places can fill. It reports false if they have none.
func (p *problem) addItem(to *split.Solver, want int) bool {
	w := &p.wants[want]
	quantity := min(w.quantity, w.sumSupply())
	if quantity == 0 {
		return false
	}
	to.AddItem(quantity)
	for _, a := range w.supply {
		to.AddOffer(a.place, a.quantity, int64(p.places[a.place].Unit+a.price))
	}
	return true
}
