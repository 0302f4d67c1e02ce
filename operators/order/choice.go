package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// search finds the best plan for a [problem], as a pure computation. Its matrix holds
// supply[want][candidate] of the ranked candidates.
type search struct {
	choice
	p      *problem
	matrix []int64
	column []int // by place: its column in the matrix, or -1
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
}

// want is the demand for one SKU and its supply by place.
type want struct {
	quantity int64
	supply   []supply // in order of place, quantities above 0
}

type supply struct {
	place    int
	quantity int64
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
		if c.alone = c.parcel + event.Amount(c.unit, c.fills, decimals); c.fills > best.fills || c.fills == best.fills && c.alone < best.alone {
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
		s.best = plan{s.single[:], best.fills, best.alone}
	}
}

// rankPlans lists the plans of one place, unless there are plans already.
func (s *search) rankPlans() {
	if len(s.plans) > 0 {
		return
	}
	if s.suppliers <= maxCandidates {
		s.rankCandidates()
	}
	for i, place := range s.candidates {
		s.plans = append(s.plans, plan{s.candidates[i : i+1 : i+1], s.p.places[place].fills, s.p.places[place].alone})
	}
}

// rankCandidates makes candidates of the places that fill most alone, then the cheapest.
func (s *search) rankCandidates() {
	places, ranked, n := s.p.places, &s.ranked, 0
	for i := range places {
		fills, cost, at := places[i].fills, places[i].alone, n
		if fills == 0 {
			continue
		}
		for ; at > 0; at-- {
			before := ranked[at-1]
			if c := &places[before]; c.fills > fills || c.fills == fills && c.alone <= cost {
				break
			}
			ranked[at] = before
		}
		ranked[at], n = i, min(n+1, maxCandidates)
	}
}

func (s *search) buildMatrix() {
	column := resizeBuffer(s.column, len(s.p.places))
	s.column = column
	for i := range column {
		column[i] = -1
	}
	for col, place := range s.candidates {
		column[place] = col
	}
	s.matrix = resizeBuffer(s.matrix, s.width*len(s.p.wants))
	clear(s.matrix)
	for i := range s.p.wants {
		for _, a := range s.p.wants[i].supply {
			if col := column[a.place]; col >= 0 {
				s.matrix[i*s.width+col] = a.quantity
			}
		}
	}
}

// compareSets compares all sets of two and three candidates.
func (s *search) compareSets() {
	s.buildMatrix()
	var set [3]int
	for a := range s.width {
		for b := a + 1; b < s.width; b++ {
			set[0], set[1] = a, b
			s.evaluateSet(set[:2])
		}
	}
	for a := range s.width {
		for b := a + 1; b < s.width; b++ {
			for c := b + 1; c < s.width; c++ {
				set[0], set[1], set[2] = a, b, c
				s.evaluateSet(set[:3])
			}
		}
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
	return first >= 0 && s.p.split >= 0 && first+second+s.p.split*state.Decimal(places-1)+event.Amount(unit, s.possible, s.p.decimals) > s.best.cost
}

// evaluateSet evaluates a set of two or three candidates unless its bound excludes it.
func (s *search) evaluateSet(cols []int) {
	if s.canPruneSet(cols) {
		s.pruned++
		return
	}
	s.compared++
	var order [3]int
	byUnit := append(order[:0], cols...)
	s.sortByUnit(byUnit)
	pl := plan{cost: s.p.split * state.Decimal(len(cols)-1)}
	var units [3]int64
	for i := range s.p.wants {
		left := s.p.wants[i].quantity
		row := s.matrix[i*s.width : (i+1)*s.width]
		for k, col := range byUnit {
			take := min(left, row[col])
			left -= take
			units[k] += take
		}
	}
	for k, col := range byUnit {
		if units[k] == 0 {
			return // the set without this place is the same plan
		}
		c := &s.p.places[s.candidates[col]]
		pl.filled += units[k]
		pl.cost += c.parcel + event.Amount(c.unit, units[k], s.p.decimals)
	}
	n := len(s.taken)
	for _, col := range cols {
		s.taken = append(s.taken, s.candidates[col])
	}
	pl.places = s.taken[n:len(s.taken):len(s.taken)]
	slices.Sort(pl.places)
	s.keepPlan(pl)
}

// sortByUnit orders columns by handling cost, then location: the cheapest place supplies first.
func (s *search) sortByUnit(cols []int) {
	slices.SortFunc(cols, func(a, b int) int { return s.p.unitOrder(s.candidates[a], s.candidates[b]) })
}

func (p *problem) unitOrder(a, b int) int {
	return cmp.Or(cmp.Compare(p.places[a].unit, p.places[b].unit), a-b)
}

// canPruneSet reports whether a set of two or three can't be better than the best
// plan so far, which has no more places than it.
func (s *search) canPruneSet(cols []int) bool {
	if s.compared == 0 || s.best.filled == 0 {
		return false
	}
	var most int64
	cheapest := s.p.places[s.candidates[cols[0]]].unit
	bound := s.p.split * state.Decimal(len(cols)-1)
	for _, col := range cols {
		c := &s.p.places[s.candidates[col]]
		most += c.fills
		bound += c.parcel
		cheapest = min(cheapest, c.unit)
	}
	most = min(most, s.possible)
	if most != s.best.filled {
		return most < s.best.filled
	}
	return bound+event.Amount(cheapest, most, s.p.decimals) > s.best.cost
}

// keepPlan inserts a plan among the best.
func (s *search) keepPlan(pl plan) {
	if len(s.best.places) == 0 || pl.isBetter(&s.best) {
		s.best = pl
	}
	at, _ := slices.BinarySearchFunc(s.plans, pl, func(a, b plan) int {
		if a.isBetter(&b) {
			return -1
		}
		return 1
	})
	if at >= maxKeptPlans {
		return
	}
	if len(s.plans) == maxKeptPlans {
		s.plans = s.plans[:maxKeptPlans-1]
	}
	s.plans = slices.Insert(s.plans, at, pl)
}
