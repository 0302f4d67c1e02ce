package order

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// choosePlan solves the attempt's problem. The result is valid until the next one.
func (a *attempt) choosePlan() *choice {
	if a.seeksStore() || a.extras.Preferred != "" {
		a.keepOnePlace()
	}
	if a.extras.Bundles {
		a.capBundles(false)
	}
	a.needsLast = a.o.scratch.shared.anyLowScore && a.passOverLowScores()
	a.buildProblem()
	return a.search.run(&a.solve)
}

func (a *attempt) buildProblem() {
	p := &a.solve
	p.split, p.decimals = a.policy.Allocation.SplitPerParcel, a.decimals
	places, candidates := a.places, resizeBuffer(p.places, len(a.places))
	p.places, p.wants = candidates, resizeBuffer(p.wants, len(a.skus))
	for i := range places {
		q := &places[i]
		candidates[i] = candidate{parcel: q.parcelCost(), unit: q.handling}
	}
	for i := range a.skus {
		s := &a.skus[i]
		w, scale := &p.wants[i], a.scaleOf(s)
		w.quantity, w.supply = s.quantity*scale, a.sumSupply(resizeBuffer(w.supply, len(s.offers)), s.offers, scale, s.maxPrice)
		for j := 0; a.extras.Bundles && j < len(s.lines); j++ {
			w.quantity -= s.lines[j].Forgone * scale
		}
	}
	p.priced = a.priced
}

// sumSupply sums the usable units of offers by place, into a buffer that has room for them.
func (a *attempt) sumSupply(sums []supply, offers []offer, scale int64, maxPrice state.Decimal) []supply {
	n := 0
	for j := range offers {
		f := &offers[j]
		switch units := a.usableUnits(f) * scale; {
		case units <= 0:
		case n > 0 && sums[n-1].place == f.place:
			sums[n-1].quantity += units
		default:
			sums[n] = supply{place: f.place, quantity: units, price: min(f.at.BidPrice, maxPrice)}
			n++
		}
	}
	return sums[:n]
}

// search finds the best plan for a [problem], as a pure computation. Its matrix holds
// supply[want][candidate] of the ranked candidates.
type search struct {
	choice
	p      *problem
	matrix []int64
	prices []state.Decimal // laid out as the matrix
	column []int           // by place: its column in the matrix, or -1
	width  int
	ranked [maxCandidates + 1]int // the memory of candidates
	single [1]int                 // the places of the best plan, if it has one
	left   []int64                // wants still open
	taken  []int                  // places of the plans
}

// Bounds of the choice.
const (
	maxCandidates = 16            // places whose sets are compared exhaustively
	maxKeptPlans  = maxCandidates // compared plans that are kept for the explanation
	maxPlaces     = 512           // places that are looked at for one order: as many as an SKU names
)

// problem is the input of a search: demand, supply and costs. It knows no rows.
type problem struct {
	wants    []want
	places   []candidate // in order of their location
	split    state.Decimal
	decimals int64 // of all quantities
	priced   bool  // some supply has a bid price
}

// want is the demand for one SKU and its supply by place.
type want struct {
	quantity int64
	supply   []supply // in order of place, quantities above 0
}

type supply struct {
	place    int
	quantity int64
	price    state.Decimal // the bid price of a whole unit
}

// candidate is a place with its costs.
type candidate struct {
	parcel state.Decimal // of the one parcel it would send: shipping, distance, capacity
	unit   state.Decimal // of handling one unit
	fills  int64         // units it could fill alone
	alone  state.Decimal // what that would cost
}

// plan is a set of places and what they can fill together.
type plan struct {
	places []int // in order of their location
	filled int64
	cost   state.Decimal

	opportunity state.Decimal // of its cost; known only if it has several places
}

// isBetter orders plans: more filled, then cheaper, then fewer places, then by
// location. It is a total order over different sets.
func (p *plan) isBetter(q *plan) bool {
	if p.filled != q.filled {
		return p.filled > q.filled
	}
	if p.cost != q.cost {
		return p.cost < q.cost
	}
	if len(p.places) != len(q.places) {
		return len(p.places) < len(q.places)
	}
	return slices.Compare(p.places, q.places) < 0
}

// choice is the result of [search.run].
type choice struct {
	best       plan
	plans      []plan // the best of those compared, best first, at most [maxKeptPlans]; see [search.rankPlans]
	compared   int64
	pruned     int64
	candidates []int // the places whose sets were compared; best alone first, once there are plans
	suppliers  int   // places that could fill anything
	possible   int64 // units that all places together could fill

	leastOpportunity state.Decimal // that filling those must cost
}

// run minimises (units unfilled, cost), in this order. Among sets of up to
// three of the best [maxCandidates] places the result is exact: a set is passed
// over only if its lower bound is not better than a plan already found. If
// three places can't fill what all together could, the best set is extended by
// the place that fills most, until nothing more can be filled.
//
// Ties fall to fewer places and then to the first location by name, so that the
// result does not depend on the order of the input. It is valid until the next run.
func (s *search) run(p *problem) *choice {
	s.p = p
	s.choice = choice{plans: s.plans[:0]}
	s.taken = s.taken[:0]
	s.scorePlaces()
	if p.priced {
		s.scoreOpportunity()
	}
	s.findCandidates()
	if n := int64(s.width); s.canPruneSize(2) { // most orders need no ranking
		s.pruned = n*(n-1)/2 + n*(n-1)*(n-2)/6
		return &s.choice
	}
	s.rankPlans()
	s.compareSets()
	if s.best.filled < s.possible {
		s.extendGreedily()
	}
	return &s.choice
}

// scorePlaces computes what each place could fill alone.
func (s *search) scorePlaces() {
	places := s.p.places
	for _, w := range s.p.wants {
		var all int64
		for _, a := range w.supply {
			take := min(a.quantity, w.quantity)
			all += take
			places[a.place].fills += take
		}
		s.possible += min(all, w.quantity)
	}
}

// findCandidates prices the places that could fill anything, and picks the candidates and the best plan of one place.
func (s *search) findCandidates() {
	places, decimals, n, best := s.p.places, s.p.decimals, 0, &candidate{}
	for i := range places {
		c := &places[i]
		if c.fills == 0 {
			continue
		}
		if c.alone += c.parcel + event.Amount(c.unit, c.fills, decimals); c.fills > best.fills || c.fills == best.fills && c.alone < best.alone {
			best, s.single[0] = c, i
		}
		s.ranked[min(n, maxCandidates)] = i
		n++
	}
	s.suppliers, s.width = n, min(n, maxCandidates)
	if s.candidates, s.compared = s.ranked[:s.width], int64(s.width); n > maxCandidates {
		s.rankCandidates()
	}
	if n > 0 {
		s.best = plan{places: s.single[:], filled: best.fills, cost: best.alone}
	}
}

// canPruneSize reports whether the best plan fills all that is possible and is cheaper than any set of
// at least this size.
func (s *search) canPruneSize(places int) bool {
	if s.width < places || s.best.filled < s.possible {
		return s.width < places
	}
	first, second, unit := state.Decimal(1<<62), state.Decimal(1<<62), state.Decimal(1<<62)
	all := s.p.places
	for _, place := range s.candidates {
		c := &all[place]
		if c.parcel < first {
			first, second = c.parcel, first
		} else {
			second = min(second, c.parcel)
		}
		unit = min(unit, c.unit)
	}
	return first >= 0 && s.p.split >= 0 && first+second+s.p.split*state.Decimal(places-1)+event.Amount(unit, s.possible, s.p.decimals)+s.leastOpportunity > s.best.cost ||
		s.p.priced && s.possible < int64(places)
}
