package sourcing

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/split"
	"anabranch.dev/state"
)

// search finds the best plan for a [problem], as a pure computation. Its matrix holds
// supply[want][candidate] of the ranked candidates.
type search struct {
	Choice
	p      *problem
	matrix []int64
	prices []state.Decimal // laid out as the matrix
	column []int           // by place: its column in the matrix, or -1
	width  int
	ranked [MaxCandidates + 1]int // the memory of candidates
	single [1]int                 // the places of the best plan, if it has one
	left   []int64                // wants still open
	taken  []int                  // places of the plans

	partition partition
	solver    split.Solver
}

// Bounds of the choice.
const (
	// No limit: [search.optimiseSplit] considers the other places, and larger sets.
	MaxCandidates = 16 // places whose sets are compared exhaustively
	// No limit: the explanation says how many plans were compared.
	maxKeptPlans = MaxCandidates // compared plans that are kept for the explanation
	// MaxPlaces are kept of a market without a search: those that cover most of the order, and among equals the nearest.
	// From feature.PlaceSearch on, an order with more begins a search instead.
	// No limit: the search considers the others.
	MaxPlaces = 512
)

// run minimises (units unfilled, cost), in this order. Among sets of up to
// three of the best [MaxCandidates] places the result is exact: a set is passed
// over only if its lower bound is not better than a plan already found. If
// three places can't fill what all together could, the best set is extended by
// the place that fills most, until nothing more can be filled.
//
// Ties fall to fewer places and then to the first location by name, so that the
// result does not depend on the order of the input. It is valid until the next run.
func (s *search) run(p *problem) *Choice {
	s.p = p
	s.Choice = Choice{Plans: s.Plans[:0], Places: p.places}
	s.taken = s.taken[:0]
	s.scorePlaces()
	if p.priced {
		s.scoreOpportunity()
	}
	s.findCandidates()
	if n := int64(s.width); s.canPruneSize(2) { // most orders need no ranking
		s.Pruned = n*(n-1)/2 + n*(n-1)*(n-2)/6
		return &s.Choice
	}
	s.rankPlans()
	s.compareSets()
	if s.Best.Filled < s.possible {
		s.extendGreedily()
	}
	return &s.Choice
}

// scorePlaces computes what each place could fill alone.
func (s *search) scorePlaces() {
	places := s.p.places
	for _, w := range s.p.wants {
		var all int64
		for _, a := range w.supply {
			take := min(a.quantity, w.quantity)
			all += take
			places[a.place].Fills += take
		}
		s.possible += min(all, w.quantity)
	}
}

// findCandidates prices the places that could fill anything, and picks the candidates and the best plan of one place.
func (s *search) findCandidates() {
	places, decimals, n, best := s.p.places, s.p.decimals, 0, &Candidate{}
	for i := range places {
		c := &places[i]
		if c.Fills == 0 {
			continue
		}
		c.Alone += c.Parcel + event.Amount(c.Unit, c.Fills, decimals)
		if c.Fills > best.Fills || c.Fills == best.Fills && c.Alone < best.Alone {
			best, s.single[0] = c, i
		}
		s.ranked[min(n, MaxCandidates)] = i
		n++
	}
	s.Suppliers, s.width = n, min(n, MaxCandidates)
	s.Candidates, s.Compared = s.ranked[:s.width], int64(s.width)
	if n > MaxCandidates {
		s.rankCandidates()
	}
	if n > 0 {
		s.Best = Plan{Places: s.single[:], Filled: best.Fills, Cost: best.Alone}
	}
}

// canPruneSize reports whether the best plan fills all that is possible and is cheaper than any set of
// at least this size.
func (s *search) canPruneSize(places int) bool {
	if s.width < places || s.Best.Filled < s.possible {
		return s.width < places
	}
	first, second, unit := state.Decimal(1<<62), state.Decimal(1<<62), state.Decimal(1<<62)
	all := s.p.places
	for _, place := range s.Candidates {
		c := &all[place]
		if c.Parcel < first {
			first, second = c.Parcel, first
		} else {
			second = min(second, c.Parcel)
		}
		unit = min(unit, c.Unit)
	}
	return first >= 0 && s.p.split >= 0 && first+second+s.p.split*state.Decimal(places-1)+event.Amount(unit, s.possible, s.p.decimals)+s.leastOpportunity > s.Best.Cost ||
		s.p.priced && s.possible < int64(places)
}
