package sourcing

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Market is what one order could have from where, and at what cost, under one policy. Fill its [Request], call
// [Market.Reset], fill its SKUs, and call [Market.Load].
type Market struct {
	Request
	SKUs []SKU // in order of name

	// Set by Load.
	Places      []Place // in order of location
	Decimals    int64   // the highest of any SKU. Sums over SKUs use it, so that a piece counts as much as a kilogram, not a gram
	Wanted      int64   // units of all SKUs
	AnyLimited  bool    // some place has a capacity
	AnyExcluded bool    // some offer has a reason why nothing is taken from it
	Priced      bool    // some SKU has bid prices that count
	IsTrimmed   bool    // the SKUs have listed more than [MaxPlaces]

	// NeedsLastRanked says that the last choice can't do without a place that ranks last.
	NeedsLastRanked bool

	sites    siteList
	assessor assessor
	problem  problem
	search   search
	widener  widener
	chosen   bool // Choose has run since Load

	hasPreferred bool // the preferred place has everything, and all others are out
	recent       int  // see [Market.FindPlace]

	// Buffers.
	hasAll   []bool
	numbers  []int64
	byMetres []Offer
}

// Reset empties the market, and gives it a number of empty SKUs.
func (m *Market) Reset(skus int) {
	m.SKUs = resizeBuffer(m.SKUs, skus)
	for i := range m.SKUs {
		s := &m.SKUs[i]
		*s = SKU{Offers: s.Offers[:0], Claimed: s.Claimed[:0]}
	}
	m.AnyLimited, m.AnyExcluded, m.Priced, m.chosen, m.hasPreferred = false, false, false, false, false
	m.IsTrimmed = false
}

// Load prices or excludes every place and pool that an SKU names.
func (m *Market) Load(r operators.Reader, n *Network) {
	m.Decimals, m.Wanted = 0, 0
	for i := range m.SKUs {
		m.Decimals = max(m.Decimals, m.SKUs[i].Decimals)
	}
	for i := range m.SKUs {
		m.Wanted += m.SKUs[i].Quantity * m.ScaleOf(&m.SKUs[i])
	}
	a := &m.assessor
	a.Request, a.r, a.network = &m.Request, r, n
	a.prepare(m.Wanted)

	sites := m.sites.findOffers(r, n, m)
	if m.Level >= feature.WideSums {
		m.capHandling(r)
		a.capPricePerKM(min(m.Wanted, int64(len(sites))))
	}
	places := resizeBuffer(m.Places, len(sites))
	clear(places)
	m.Places = places
	anyOut := false
	for k, s := range sites {
		p := &places[k]
		p.Site = s
		a.assessPlace(p, 0)
		m.AnyLimited, anyOut = m.AnyLimited || p.Capacity != "", anyOut || p.Why != ""
	}
	if m.Earlier != nil {
		m.applyEarlier()
	}
	m.excludeOffers(anyOut)
	if m.Policy.BidPrices != nil {
		m.admitBidPrices(r)
	}
}

// AssessAlone prices or excludes one location for the market's request, whatever it has. It takes the place of a load.
func (m *Market) AssessAlone(r operators.Reader, n *Network, location string) *Place {
	m.Reset(0)
	m.Load(r, n)
	p := &Place{Site: n.findSite(r, location, nil)}
	m.assessor.assessPlace(p, 0)
	p.Split = m.priceLaterSplit()
	return p
}

// excludeOffers notes which offers may not be taken, and leaves each SKU's in order of place.
func (m *Market) excludeOffers(anyPlaceOut bool) {
	pol, places := m.Policy, m.Places
	hasRules := len(pol.Pools) > 0 || m.Rules != nil || m.Earlier != nil && m.Earlier.HasMissingSKUs
	for i := range m.SKUs {
		s := &m.SKUs[i]
		offers, inOrder := s.Offers, true
		if !hasRules && !m.AnyLimited && !anyPlaceOut && isPlain(offers, pol.ConfidenceFloor) {
			continue
		}
		for j := range offers {
			f := &offers[j]
			p := &places[f.Place]
			if hasRules || p.Why != "" || f.At.Confidence < pol.ConfidenceFloor {
				f.Why = m.assessor.exclusionReason(p, f.At, s)
			}
			if f.Why != "" {
				m.AnyExcluded = true
			} else if p.Capacity != "" {
				p.offered += potentialATP(f.At)
			}
			inOrder = inOrder && (j == 0 || offers[j-1].Place <= f.Place)
		}
		if !inOrder {
			slices.SortStableFunc(offers, func(x, y Offer) int { return x.Place - y.Place })
		}
	}
}

// isPlain reports whether offers are in order of place, and all confident enough.
func isPlain(offers []Offer, floor state.Decimal) bool {
	last := 0
	for i := range offers {
		if offers[i].At.Confidence < floor || offers[i].Place < last {
			return false
		}
		last = offers[i].Place
	}
	return true
}

// Choose finds the plan that fills most at the lowest cost. The result is valid until the next one.
func (m *Market) Choose() *Choice {
	m.NeedsLastRanked = false
	if m.HasRanks() {
		m.NeedsLastRanked = m.PassOverOutranked()
	}
	m.buildProblem()
	m.chosen = true
	choice := m.search.run(&m.problem)
	if m.Level >= feature.PlaceSearch {
		m.search.comparePartitions()
	}
	if m.Level >= feature.OptimalSplits {
		m.search.optimiseSplit(m.splitBudget())
	}
	return choice
}

// IsProven reports whether no plan is better than a choice, in the market or outside it.
func (m *Market) IsProven(choice *Choice) bool {
	// A search has not looked for the places of a choice that counts undecided holds.
	return choice.IsOptimal && (m.Frontier == nil || !m.Frontier.Rest.IsUnproven && !m.Undecided.Units)
}

// HasExactChoice reports whether [Market.Choose] has run since the load, and has counted only the units that are free.
func (m *Market) HasExactChoice() bool { return m.chosen && !m.Undecided.Units }

// Rest returns what the market's search knows of the places that it has left out.
func (m *Market) Rest() *Rest {
	if m.Frontier == nil {
		return &noRest
	}
	return &m.Frontier.Rest
}

var noRest Rest

// RankPlans makes the last choice list its plans. It leaves them out if no split could win.
func (m *Market) RankPlans() { m.search.rankPlans() }

// Distribute divides the demand among the places of a plan, and calls fn for each piece in order of SKU.
// Quantities are in the market's decimals.
func (m *Market) Distribute(p *Plan, fn func(sku, place int, quantity int64)) {
	if len(p.Places) > 0 {
		m.recent = p.Places[0]
	}
	m.problem.distributeDemand(p.Places, fn)
}

func (m *Market) buildProblem() {
	p := &m.problem
	p.split, p.decimals, p.priced = m.Policy.SplitPerParcel-m.priceLaterSplit(), m.Decimals, m.Priced
	places, candidates := m.Places, resizeBuffer(p.places, len(m.Places))
	p.places, p.wants = candidates, resizeBuffer(p.wants, len(m.SKUs))
	for i := range places {
		q := &places[i]
		candidates[i] = Candidate{Parcel: q.parcelCost(), Unit: q.Handling}
	}
	for i := range m.SKUs {
		s := &m.SKUs[i]
		w, scale := &p.wants[i], m.ScaleOf(s)
		w.quantity = (s.Quantity - s.Forgone) * scale
		w.supply = m.sumSupply(resizeBuffer(w.supply, len(s.Offers)), s.Offers, scale, s.maxPrice)
	}
}

// sumSupply sums the usable units of offers by place, into a buffer that has room for them.
func (m *Market) sumSupply(sums []supply, offers []Offer, scale int64, maxPrice state.Decimal) []supply {
	n := 0
	for j := range offers {
		f := &offers[j]
		switch units := m.UsableUnits(f) * scale; {
		case units <= 0:
		case n > 0 && sums[n-1].place == f.Place:
			sums[n-1].quantity += units
		default:
			sums[n] = supply{place: f.Place, quantity: units, price: min(f.At.BidPrice, maxPrice)}
			n++
		}
	}
	return sums[:n]
}

// FindPlace finds a place by its location. That is mostly the one found or distributed to last.
func (m *Market) FindPlace(location string) (k int, known bool) {
	if m.recent < len(m.Places) && m.Places[m.recent].Location == location {
		return m.recent, true
	}
	m.recent, known = slices.BinarySearchFunc(m.sites.list, location, func(s *Site, name string) int { return strings.Compare(s.Location, name) })
	return m.recent, known
}

// ScaleOf returns the factor that converts an SKU's quantities to the market's decimals.
func (m *Market) ScaleOf(s *SKU) int64 { return event.Scale(m.Decimals - s.Decimals) }

// HasDistances reports whether the destination has coordinates.
func (m *Market) HasDistances() bool { return m.assessor.hasDistances }

// IsDated reports whether every parcel needs a delivery service.
func (m *Market) IsDated() bool { return m.assessor.dated }

// PricePerKM returns what a kilometre costs this order.
func (m *Market) PricePerKM() state.Decimal { return m.assessor.pricePerKM }

// resizeBuffer returns n elements, with whatever an earlier use left in them.
func resizeBuffer[T any](buffer []T, n int) []T { return slices.Grow(buffer[:0], n)[:n] }
