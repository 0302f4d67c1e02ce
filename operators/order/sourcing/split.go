package sourcing

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// rankPlans lists the plans of one place, unless there are plans already.
func (s *search) rankPlans() {
	if len(s.Plans) > 0 {
		return
	}
	if s.Suppliers <= MaxCandidates {
		s.rankCandidates()
	}
	for i, place := range s.Candidates {
		s.Plans = append(s.Plans, Plan{Places: s.Candidates[i : i+1 : i+1], Filled: s.p.places[place].Fills, Cost: s.p.places[place].Alone})
	}
}

// rankCandidates makes candidates of the places that fill most alone, then the cheapest.
func (s *search) rankCandidates() {
	places, ranked, n := s.p.places, &s.ranked, 0
	for i := range places {
		fills, cost, at := places[i].Fills, places[i].Alone, n
		if fills == 0 {
			continue
		}
		for ; at > 0; at-- {
			before := ranked[at-1]
			if c := &places[before]; c.Fills > fills || c.Fills == fills && c.Alone <= cost {
				break
			}
			ranked[at] = before
		}
		ranked[at], n = i, min(n+1, MaxCandidates)
	}
}

func (s *search) buildMatrix() {
	column := resizeBuffer(s.column, len(s.p.places))
	s.column = column
	for i := range column {
		column[i] = -1
	}
	for col, place := range s.Candidates {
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
		s.Pruned++
		return
	}
	s.Compared++
	var order [3]int
	byUnit := append(order[:0], cols...)
	s.sortByUnit(byUnit)
	pl := Plan{Cost: s.p.split * state.Decimal(len(cols)-1)}
	var units [3]int64
	if s.p.priced {
		pl.Opportunity = s.takeByPrice(byUnit, &units)
		pl.Cost += pl.Opportunity
	} else {
		s.takeInOrder(byUnit, &units)
	}
	for k, col := range byUnit {
		if units[k] == 0 {
			return // the set without this place is the same plan
		}
		c := &s.p.places[s.Candidates[col]]
		pl.Filled += units[k]
		pl.Cost += c.Parcel + event.Amount(c.Unit, units[k], s.p.decimals)
	}
	n := len(s.taken)
	for _, col := range cols {
		s.taken = append(s.taken, s.Candidates[col])
	}
	pl.Places = s.taken[n:len(s.taken):len(s.taken)]
	slices.Sort(pl.Places)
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
	slices.SortFunc(cols, func(a, b int) int { return s.p.unitOrder(s.Candidates[a], s.Candidates[b]) })
}

// canPruneSet reports whether a set of two or three can't be better than the best
// plan so far, which has no more places than it.
func (s *search) canPruneSet(cols []int) bool {
	if s.Compared == 0 || s.Best.Filled == 0 {
		return false
	}
	var most int64
	cheapest := s.p.places[s.Candidates[cols[0]]].Unit
	bound := s.p.split * state.Decimal(len(cols)-1)
	for _, col := range cols {
		c := &s.p.places[s.Candidates[col]]
		most += c.Fills
		bound += c.Parcel
		cheapest = min(cheapest, c.Unit)
	}
	most = min(most, s.possible)
	if most != s.Best.Filled {
		return most < s.Best.Filled
	}
	if most == s.possible {
		bound += s.leastOpportunity
	}
	return bound+event.Amount(cheapest, most, s.p.decimals) > s.Best.Cost
}

// keepPlan inserts a plan among the best.
func (s *search) keepPlan(pl Plan) {
	if len(s.Best.Places) == 0 || pl.isBetter(&s.Best) {
		s.Best = pl
	}
	at, _ := slices.BinarySearchFunc(s.Plans, pl, func(a, b Plan) int {
		if a.isBetter(&b) {
			return -1
		}
		return 1
	})
	if at >= maxKeptPlans {
		return
	}
	if len(s.Plans) == maxKeptPlans {
		s.Plans = s.Plans[:maxKeptPlans-1]
	}
	s.Plans = slices.Insert(s.Plans, at, pl)
}

// extendGreedily adds the place that fills most to the best plan until no more can be filled. Ties go to
// the cheaper parcel, then the name. Redundant places are then dropped.
func (s *search) extendGreedily() {
	set := slices.Clone(s.Best.Places)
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
	s.Compared++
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
		if g > 0 && (best < 0 || g > gain[best] || g == gain[best] && s.p.places[i].Parcel < s.p.places[best].Parcel) {
			best = i
		}
	}
	return best
}

// dropRedundant removes places that add nothing, most expensive first.
func (s *search) dropRedundant(set []int) []int {
	dearest := slices.Clone(set)
	slices.SortFunc(dearest, func(a, b int) int {
		return cmp.Or(cmp.Compare(s.p.places[b].Parcel, s.p.places[a].Parcel), b-a)
	})
	const enough = 32 // each try walks all wants
	for _, place := range dearest[:min(enough, len(dearest))] {
		without := slices.DeleteFunc(slices.Clone(set), func(p int) bool { return p == place })
		if s.p.evaluatePlaces(without).Filled == s.possible {
			set = without
		}
	}
	return set
}
