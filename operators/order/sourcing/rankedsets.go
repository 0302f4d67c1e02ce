package sourcing

import (
	"anabranch.dev/operators/placeset"
	"anabranch.dev/state"
)

// rankedSets are the numbered places by the ranks that [assessor.vetPlace] would give them, for a search. Making them
// takes a look at every place, so they are kept while nothing changes that they depend on.
type rankedSets struct {
	of    rankedSetsKey
	after [rankWorst + 1]placeset.Set // by rank: the places that have a worse one
}

type rankedSetsKey struct {
	generation uint64     // of the network
	minute     state.Time // 0 unless closed days matter. Places open only at whole minutes
}

// findRankedSets returns the sets for an order. They must not be changed.
func (c *chain) findRankedSets(a *assessor) *rankedSets {
	minded, key, slot := a.minded&(hasLowScore|lacksPosition), rankedSetsKey{generation: a.network.generation}, 0
	if minded&lacksPosition != 0 {
		slot |= 1
	}
	if c.anyClosedDays && !a.hasPromiseAhead() {
		minded, key.minute = minded|hasClosedDays, a.Now/state.Minute
		slot |= 2
	}
	sets := &c.ranked[slot]
	if sets.of == key {
		return sets
	}
	*sets = rankedSets{of: key}
	vetter, site := *a, Site{}
	vetter.minded = minded
	for place := range a.network.Atlas.Places {
		a.network.describeNumbered(&site, place)
		p := Place{Site: &site}
		vetter.vetPlace(&p, &c.hours[c.calendarOf[place]], a.Now)
		for better := range p.rank {
			sets.after[better] = sets.after[better].With(place)
		}
	}
	return sets
}

// keepUpTo keeps of a set the places whose rank is no worse than one. The order's own store is never among them.
func (s *rankedSets) keepUpTo(set placeset.Set, worst rank) placeset.Set {
	if worst == rankOwnStore {
		return set[:0]
	}
	return set.Without(s.after[worst])
}

// findNext returns the best rank after one that any place has.
func (s *rankedSets) findNext(r rank) rank {
	next := r + 1
	for next < rankWorst && s.after[next].Count() == s.after[r].Count() {
		next++
	}
	return next
}
