package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// rankPlans lists the plans of one place, unless there are plans already.
func (s *search) rankPlans() {
	if len(s.plans) > 0 {
		return
	}
	if s.suppliers <= maxCandidates {
		s.rankCandidates()
	}
	for i, place := range s.candidates {
		s.plans = append(s.plans, plan{places: s.candidates[i : i+1 : i+1], filled: s.p.places[place].fills, cost: s.p.places[place].alone})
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
	s.prices = resizeBuffer(s.prices, len(s.matrix))
	clear(s.matrix)
	for i := range s.p.wants {
		for _, a := range s.p.wants[i].supply {
			if col := column[a.place]; col >= 0 {
				s.matrix[i*s.width+col], s.prices[i*s.width+col] = a.quantity, a.price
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
	if s.p.priced {
		pl.opportunity = s.takeByPrice(byUnit, &units)
		pl.cost += pl.opportunity
	} else {
		s.takeInOrder(byUnit, &units)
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

// takeInOrder adds to units what each column gives, if each want takes from the first that has any.
func (s *search) takeInOrder(cols []int, units *[3]int64) {
	for i := range s.p.wants {
		left := s.p.wants[i].quantity
		row := s.matrix[i*s.width : (i+1)*s.width]
		for k, col := range cols {
			take := min(left, row[col])
			left -= take
			units[k] += take
		}
	}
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
	if most == s.possible {
		bound += s.leastOpportunity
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

// extendGreedily adds the place that fills most to the best plan until no more can be filled. Ties go to
// the cheaper parcel, then the name. Redundant places are then dropped.
func (s *search) extendGreedily() {
	set := slices.Clone(s.best.places)
	used := make([]bool, len(s.p.places))
	for _, place := range set {
		used[place] = true
	}
	s.left = resizeBuffer(s.left, len(s.p.wants))
	for i := range s.p.wants {
		s.left[i] = s.p.wants[i].quantity
		for _, a := range s.p.wants[i].supply {
			if used[a.place] {
				s.left[i] -= min(s.left[i], a.quantity)
			}
		}
	}
	for {
		next := s.mostGain(used)
		if next < 0 {
			break
		}
		used[next] = true
		set = append(set, next)
		for i := range s.p.wants {
			for _, a := range s.p.wants[i].supply {
				if a.place == next {
					s.left[i] -= min(s.left[i], a.quantity)
				}
			}
		}
	}
	slices.Sort(set)
	s.compared++
	s.keepPlan(s.p.evaluatePlaces(s.dropRedundant(set)))
}

// mostGain is the unused place that fills most of what is left, or -1.
func (s *search) mostGain(used []bool) int {
	gain := make([]int64, len(s.p.places))
	for i := range s.p.wants {
		if s.left[i] == 0 {
			continue
		}
		for _, a := range s.p.wants[i].supply {
			if !used[a.place] {
				gain[a.place] += min(s.left[i], a.quantity)
			}
		}
	}
	best := -1
	for i, g := range gain {
		if g > 0 && (best < 0 || g > gain[best] || g == gain[best] && s.p.places[i].parcel < s.p.places[best].parcel) {
			best = i
		}
	}
	return best
}

// dropRedundant removes places that add nothing, most expensive first.
func (s *search) dropRedundant(set []int) []int {
	dearest := slices.Clone(set)
	slices.SortFunc(dearest, func(a, b int) int {
		return cmp.Or(cmp.Compare(s.p.places[b].parcel, s.p.places[a].parcel), b-a)
	})
	const enough = 32 // each try walks all wants
	for _, place := range dearest[:min(enough, len(dearest))] {
		without := slices.DeleteFunc(slices.Clone(set), func(p int) bool { return p == place })
		if s.p.evaluatePlaces(without).filled == s.possible {
			set = without
		}
	}
	return set
}

// evaluatePlaces returns the plan of a set, without the places that contribute nothing.
func (p *problem) evaluatePlaces(set []int) plan {
	units := make([]int64, len(p.places))
	var pl plan
	count := func(_, place int, quantity int64) {
		units[place] += quantity
		pl.filled += quantity
	}
	if p.priced {
		pl.opportunity = p.distributeByPrice(set, count)
		pl.cost = pl.opportunity
	} else {
		p.distributeDemand(set, count)
	}
	for _, place := range set {
		if units[place] == 0 {
			continue
		}
		if len(pl.places) > 0 {
			pl.cost += p.split
		}
		pl.places = append(pl.places, place)
		pl.cost += p.places[place].parcel + event.Amount(p.places[place].unit, units[place], p.decimals)
	}
	return pl
}
