package sourcing

import (
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file answers what a loaded market has: which units may be taken, where, and what is yet to come.

// UsableUnits returns what may be taken from an offer.
func (m *Market) UsableUnits(f *Offer) int64 {
	switch {
	case f.Why != "":
		return 0
	case m.Undecided.Units:
		return potentialATP(f.At)
	}
	return f.At.ATP
}

// UsableTotal returns what may be taken from all offers of an SKU.
func (m *Market) UsableTotal(s *SKU) (units int64) {
	for i := range s.Offers {
		units += m.UsableUnits(&s.Offers[i])
	}
	return units
}

// UsableInbound returns how many units of dated supply an SKU's open units may wait for: none unless the order allows it.
func (m *Market) UsableInbound(s *SKU) (units int64) {
	if m.Backorder {
		m.VisitInbound(s, func(_ Place, coming int64) { units += coming })
	}
	return units
}

// VisitInbound visits an SKU's dated supply, except what comes too late for the promise, or to a place that is out for this order.
func (m *Market) VisitInbound(s *SKU, fn func(p Place, units int64)) {
	if m.SeeksStore() {
		return
	}
	a := &m.assessor
	for i := range s.Inbound {
		in := &s.Inbound[i]
		if in.Arrives == 0 || m.PromisedBy != 0 && in.Arrives > m.PromisedBy {
			continue
		}
		p := Place{Site: a.network.findSite(a.r, in.Location, nil)}
		a.assessPlace(&p, in.Arrives)
		if p.Why == WhyCapacity { // of today
			p.Why = ""
		}
		at := event.Available{Location: in.Location, Pool: in.Pool, Confidence: state.One}
		if a.exclusionReason(&p, &at, s) == "" {
			fn(p, in.Quantity)
		}
	}
}

// HasStock reports whether a place has anything that is wanted, even if it is out or others have undecided holds on it.
func (m *Market) HasStock(place int) bool {
	for i := range m.SKUs {
		for j := range m.SKUs[i].Offers {
			if f := &m.SKUs[i].Offers[j]; f.Place == place && potentialATP(f.At) > 0 {
				return true
			}
		}
	}
	return false
}

// ListCapacities returns the keys of the capacities that matter: those of limited places that could serve the order.
func (m *Market) ListCapacities() (keys []string) {
	for i := 0; m.AnyLimited && i < len(m.Places); i++ {
		if p := &m.Places[i]; p.Capacity != "" && p.Why == "" && p.offered > 0 {
			keys = append(keys, p.Capacity)
		}
	}
	return keys
}

// ListOpenCapacities is ListCapacities for a search, in which places come into the market at any time. It returns the keys of the
// stocked places that are not known to have a parcel left, on the days that the order settles for.
func (m *Market) ListOpenCapacities() (keys []string) {
	for k := 0; m.AnyLimited && k < len(m.Places); k++ {
		p := &m.Places[k]
		if p.Why == WhyCapacity && int64(p.triedDays) <= 1+m.Frontier.LaterDays && m.HasStock(k) {
			keys = append(keys, p.Capacity)
		}
	}
	return keys
}

// findPlacesWithAll says of each place whether it could fill everything alone. The result is valid until the next.
func (m *Market) findPlacesWithAll() []bool {
	m.numbers, m.hasAll = resizeBuffer(m.numbers, len(m.Places)), resizeBuffer(m.hasAll, len(m.Places))
	filled := m.numbers // SKUs, by place
	clear(filled)
	for i := range m.SKUs {
		s := &m.SKUs[i]
		var units int64
		for j := range s.Offers { // those of a place are adjacent
			f := &s.Offers[j]
			if j > 0 && s.Offers[j-1].Place != f.Place {
				units = 0
			}
			before := units
			units += m.UsableUnits(f)
			if before < s.Quantity && units >= s.Quantity {
				filled[f.Place]++
			}
		}
	}
	for k, n := range filled {
		m.hasAll[k] = n == int64(len(m.SKUs))
	}
	return m.hasAll
}

// NearestWithAll returns the nearest place that could fill everything alone, or -1.
func (m *Market) NearestWithAll() int { return m.findNearest(m.findPlacesWithAll()) }

func (m *Market) findNearest(among []bool) int {
	best := -1
	for k, counts := range among {
		if counts && (best < 0 || m.Places[k].isNearerThan(&m.Places[best])) {
			best = k
		}
	}
	return best
}

// KeepOnePlace excludes all places but the nearest store that has everything, if the order seeks one, or
// else the place that it prefers, if that has everything.
func (m *Market) KeepOnePlace() {
	if !m.SeeksStore() {
		if k, known := m.FindPlace(m.Preferred); known && m.findPlacesWithAll()[k] {
			m.excludeOthers(k, func(int) string { return whyPackedElsewhere })
			m.hasPreferred = true
		}
		return
	}
	if m.HasRanks() {
		m.passOverOutrankedStores()
	}
	hasAll := m.findPlacesWithAll()
	m.excludeOthers(m.findNearest(hasAll), func(k int) string {
		if hasAll[k] {
			return WhyOtherStore
		}
		return WhyIncomplete
	})
}

// excludeOthers excludes every place but one, with its offers. One that is out already keeps its reason.
func (m *Market) excludeOthers(only int, why func(place int) string) {
	for k := range m.Places {
		if p := &m.Places[k]; k != only && p.Why == "" {
			p.Why = why(k)
		}
	}
	for i := range m.SKUs {
		for j := range m.SKUs[i].Offers {
			if f := &m.SKUs[i].Offers[j]; f.Why == "" && f.Place != only {
				f.Why, m.AnyExcluded = m.Places[f.Place].Why, true
			}
		}
	}
}

// ListExcludingRules lists the rules that excluded available stock, each once and with [RulePrefix].
func (m *Market) ListExcludingRules() []string {
	var rules []string
	for i := 0; m.AnyExcluded && i < len(m.SKUs); i++ {
		for j := range m.SKUs[i].Offers {
			f := &m.SKUs[i].Offers[j]
			if f.At.ATP > 0 && strings.HasPrefix(f.Why, RulePrefix) && !slices.Contains(rules, f.Why) {
				rules = append(rules, f.Why)
			}
		}
	}
	return rules
}

// SortOffersByDistance orders an SKU's offers for the explanation; equally far ones stay in order.
func (m *Market) SortOffersByDistance(s *SKU) {
	if s.byDistance || len(s.Offers) == 0 {
		return
	}
	s.byDistance = true
	// Numbers sort much faster than offers, so each key holds the distance above the offer's position.
	const indexBits = 20
	keys := resizeBuffer(m.numbers, len(s.Offers))
	places, offers := m.Places, s.Offers
	for i := range offers {
		keys[i] = places[offers[i].Place].Metres<<indexBits | int64(i)
	}
	slices.Sort(keys)
	sorted := resizeBuffer(m.byMetres, len(keys))
	for i, key := range keys {
		sorted[i] = offers[key&(1<<indexBits-1)]
	}
	m.numbers, m.byMetres, s.Offers = keys, offers, sorted
}
