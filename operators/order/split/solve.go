package split

import (
	"math"
	"slices"
)

// widths are how many children of each node the successive passes try. The first pass is the greedy algorithm.
var widths = [...]int{1, 2, 8, 32, math.MaxInt}

// Result is the best plan that a search has found.
type Result struct {
	Locations []int // in order; valid until the next search
	Cost      int64
	IsOptimal bool // no plan is cheaper
}

// Improve searches for a cheaper plan than that of some known locations, which must have all items together. The
// budget is about how many offers it may examine. It uses up the problem.
//
// If the costs are so high that their sums could overflow, it returns the known locations without a cost.
func (s *Solver) Improve(known []int, budget int64) Result {
	if !s.prepare() {
		return Result{Locations: known}
	}
	s.work = budget - int64(len(s.offers))
	s.adoptPlan(known)
	s.isCut = true
	for i := 0; i < len(widths) && s.isCut && s.work > 0; i++ {
		s.width, s.isCut = widths[i], false
		s.explore(0)
	}
	s.result = s.result[:0]
	for _, location := range s.best {
		s.result = append(s.result, int(location))
	}
	slices.Sort(s.result)
	return Result{Locations: s.result, Cost: s.floor + s.bestCost, IsOptimal: !s.isCut}
}

// adoptPlan makes some locations the best plan so far.
func (s *Solver) adoptPlan(locations []int) {
	var n node
	for _, location := range locations {
		s.openLocation(int32(location))
		n.parcels += s.locations[location].parcel
	}
	s.serveItems(&n)
	s.best, s.bestCost = append(s.best[:0], s.opened...), n.cost
	for _, location := range slices.Backward(locations) {
		s.closeLast()
		s.locations[location].isFree = true
	}
}
