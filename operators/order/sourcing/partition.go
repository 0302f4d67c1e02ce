package sourcing

import (
	"math/bits"
	"slices"

	"anabranch.dev/state"
)

// MaxExactUnits is how many units an order may have for its best split to be found among any number of places.
// No limit: [search.optimiseSplit] splits larger orders.
const MaxExactUnits = 4

// partition finds the best plan for a few whole units.
//
// Any plan divides the units into parts, each from another place. What a part costs at a place does not depend on the other
// parts. So it is enough to know the best places for each part that there can be, and to try all ways of dividing.
// Other parts may take a part's best places, one each, which is why a few are kept.
//
// A part is a set of bits, one for each unit.
type partition struct {
	p     *problem
	wants []int                          // by unit
	best  [1 << MaxExactUnits][]partCost // by part: the cheapest first, of equals the first by location
	room  [1 << MaxExactUnits][MaxExactUnits + 1]partCost

	has    [][MaxExactUnits]supply // by place and unit: the supply of the unit's want
	chosen []int                   // places of the parts so far
	plan   Plan
}

// partCost is what a part costs at a place.
type partCost struct {
	place int
	cost  state.Decimal
}

// isExact reports whether a partition can plan the units that the places can fill, and there is more than one.
func (s *search) isExact() bool {
	return s.p.decimals == 0 && s.possible > 1 && s.possible <= MaxExactUnits
}

// comparePartitions makes the best plan exact where comparing the sets of up to three candidates may have missed it.
func (s *search) comparePartitions() {
	if !s.isExact() || s.Suppliers <= MaxCandidates && s.possible < MaxExactUnits || !s.maySplitWin() {
		return
	}
	s.partition.rankParts(s.p)
	if plan := s.p.evaluatePlaces(s.partition.findBestPlaces()); plan.isBetter(&s.Best) {
		s.rankPlans()
		s.Compared++
		s.keepPlan(plan)
	}
}

// rankParts lists the units that can be filled, and finds the best places for each part.
func (t *partition) rankParts(p *problem) {
	t.p, t.wants, t.has = p, t.wants[:0], resizeBuffer(t.has, len(p.places))
	clear(t.has)
	for i := range p.wants {
		w := &p.wants[i]
		for range min(w.quantity, w.sumSupply()) {
			for _, a := range w.supply {
				t.has[a.place][len(t.wants)] = a
			}
			t.wants = append(t.wants, i)
		}
	}
	for part := 1; part <= t.whole(); part++ {
		t.best[part] = t.room[part][:0]
		for place := range p.places {
			if cost, canSend := t.pricePart(part, place); canSend {
				t.keepPlace(part, partCost{place, cost})
			}
		}
	}
}

// whole returns the part that has all units.
func (t *partition) whole() int { return 1<<len(t.wants) - 1 }

// countUnits returns how many units of a want a part has.
func (t *partition) countUnits(part, want int) (units int64) {
	for unit, of := range t.wants {
		if of == want && part>>unit&1 != 0 {
			units++
		}
	}
	return units
}

// countRivals returns how many other parts a plan with some part may have.
func (t *partition) countRivals(part int) int { return len(t.wants) - bits.OnesCount(uint(part)) }

func (t *partition) pricePart(part, place int) (cost state.Decimal, canSend bool) {
	c := &t.p.places[place]
	cost = c.Parcel
	for rest := uint(part); rest != 0; rest &= rest - 1 {
		unit := bits.TrailingZeros(rest)
		a := &t.has[place][unit]
		if a.quantity == 0 || a.quantity < MaxExactUnits && a.quantity < t.countUnits(part, t.wants[unit]) {
			return 0, false
		}
		cost += c.Unit + a.price
	}
	return cost, true
}

// keepPlace inserts a place among the best of a part. Places must come in order.
func (t *partition) keepPlace(part int, found partCost) {
	best := t.best[part]
	at := len(best)
	for at > 0 && found.cost < best[at-1].cost {
		at--
	}
	best = slices.Insert(best, at, found)
	t.best[part] = best[:min(len(best), t.countRivals(part)+1)]
}

// findBestPlaces returns the places of the best plan, in order.
func (t *partition) findBestPlaces() []int {
	t.plan, t.chosen = Plan{Places: t.plan.Places[:0], Cost: 1 << 62}, t.chosen[:0]
	t.placeUnits(t.whole(), -t.p.split)
	return t.plan.Places
}

// placeUnits tries all ways to send the units that are left, after parts that have a cost so far.
func (t *partition) placeUnits(left int, cost state.Decimal) {
	if cost > t.plan.Cost {
		return
	}
	if left == 0 {
		var room [MaxExactUnits]int
		plan := Plan{Places: append(room[:0], t.chosen...), Cost: cost}
		slices.Sort(plan.Places)
		if plan.isBetter(&t.plan) {
			t.plan.Places, t.plan.Cost = append(t.plan.Places[:0], plan.Places...), cost
		}
		return
	}
	first := left & -left // it is in the next part, so that each division is tried once
	for part := left; part > 0; part = (part - 1) & left {
		for i := 0; part&first != 0 && i < len(t.best[part]); i++ {
			if at := t.best[part][i]; !slices.Contains(t.chosen, at.place) {
				t.chosen = append(t.chosen, at.place)
				t.placeUnits(left&^part, cost+t.p.split+at.cost)
				t.chosen = t.chosen[:len(t.chosen)-1]
			}
		}
	}
}
