package sourcing

import (
	"slices"
	"strings"
)

// A place with a drawback ranks after those without: it serves an SKU only if all places of better ranks together
// have too little of it. So a rank outweighs any cost, and never leaves a unit unfilled. It takes away no
// units that the order already has.

// rank is the sum of a place's drawbacks. The lowest is best.
type rank int8

const (
	rankOwnStore   rank = -1 // the store of a pickup that may be shipped there
	rankUsual      rank = 0
	rankLowScore   rank = 1
	rankNoDistance rank = 2
	rankClosed     rank = 4
	rankWorst           = rankLowScore | rankNoDistance | rankClosed
)

// drawbacks have the words for each, the worst first. They are stored and published.
var drawbacks = [...]struct {
	rank         rank
	why, text    string
	passed, used string // come before the names of places in a decision's reason
}{
	{rankClosed, whyClosedForDays, "being closed for days", "; ranked last for being closed for days: ", "; chosen despite being closed for days: "},
	{rankNoDistance, whyNoDistance, "an unknown distance", "; ranked last for an unknown distance: ", "; chosen despite an unknown distance: "},
	{rankLowScore, whyLowScore, "a low service score", "; ranked last for a low service score: ", "; chosen despite a low service score: "},
}

// explainAgainst returns why a place of this rank is passed over for those of a better one.
func (r rank) explainAgainst(better rank) (why string) {
	for _, d := range drawbacks {
		if better != rankOwnStore && r&^better&d.rank != 0 {
			return d.why
		}
	}
	return WhyOtherStore
}

func isOutranked(why string) bool {
	return why == whyLowScore || why == whyNoDistance || why == whyClosedForDays
}

// HasRanks reports whether any place of the market has another rank than the usual.
func (m *Market) HasRanks() bool { return m.assessor.anyRanked }

// findNeededRank returns the worst rank that an SKU must take from to get some units, or as many as there are.
func (m *Market) findNeededRank(s *SKU, units int64) (needed rank, isFilled bool) {
	var byRank [rankWorst - rankOwnStore + 1]int64
	for j := range s.Offers {
		f := &s.Offers[j]
		byRank[m.Places[f.Place].rank-rankOwnStore] += max(0, m.UsableUnits(f))
	}
	for i := 0; i < len(byRank) && units > 0; i++ {
		if byRank[i] > 0 {
			needed, units = rank(i)+rankOwnStore, units-byRank[i]
		}
	}
	return needed, units <= 0
}

// PassOverOutranked excludes the offers of the ranks that the order can do without. It reports whether it needs a place with a drawback.
func (m *Market) PassOverOutranked() (needsDrawback bool) {
	stays, passed := make([]bool, len(m.Places)), make([]string, len(m.Places))
	for i := range m.SKUs {
		s := &m.SKUs[i]
		needed, _ := m.findNeededRank(s, s.Quantity-s.Forgone)
		needsDrawback = needsDrawback || needed > rankUsual
		for j := range s.Offers {
			switch f := &s.Offers[j]; {
			case m.UsableUnits(f) <= 0:
			case m.Places[f.Place].rank <= needed || m.Order.HasUnitsAt(i, f.At):
				stays[f.Place] = true
			default:
				f.Why = m.Places[f.Place].rank.explainAgainst(needed)
				passed[f.Place], m.AnyExcluded = f.Why, true
			}
		}
	}
	for k, why := range passed {
		if why != "" && !stays[k] {
			m.Places[k].Why = why
		}
	}
	return needsDrawback
}

// passOverOutrankedStores excludes a store from the search for a pickup's store, if one of a better rank has everything.
func (m *Market) passOverOutrankedStores() {
	hasAll, best := m.findPlacesWithAll(), rankWorst
	for k := range m.Places {
		if hasAll[k] {
			best = min(best, m.Places[k].rank)
		}
	}
	for i := range m.SKUs {
		for j := range m.SKUs[i].Offers {
			f := &m.SKUs[i].Offers[j]
			if p := &m.Places[f.Place]; p.rank > best && hasAll[f.Place] && !m.Order.HasUnitsAt(i, f.At) {
				f.Why = p.rank.explainAgainst(best)
				p.Why, m.AnyExcluded = f.Why, true
			}
		}
	}
}

// DescribeRanks returns what a decision's reason says about the places with drawbacks, if they had any of its goods.
// [Place.Units] must be set.
func (m *Market) DescribeRanks() (text string) {
	if m.isCollectedAtSource() && m.Pickup.Location != "" { // the customer has chosen
		return ""
	}
	for _, d := range slices.Backward(drawbacks[:]) {
		var used, passed []string
		for k := range m.Places {
			switch p := &m.Places[k]; {
			case p.rank == rankOwnStore || p.rank&d.rank == 0:
			case p.Units > 0:
				used = append(used, p.Location)
			case (p.Why == "" || p.Why == d.why) && m.HasStock(k):
				passed = append(passed, p.Location)
			}
		}
		if len(passed) > 0 {
			text += d.passed + nameFew(passed)
		}
		if len(used) > 0 {
			text += d.used + nameFew(used)
		}
	}
	return text
}

// DescribeDrawback returns the worst reason for which the place ranks last, or "".
func (p *Place) DescribeDrawback() string {
	for _, d := range drawbacks {
		if p.rank > rankUsual && p.rank&d.rank != 0 {
			return d.text
		}
	}
	return ""
}

// LacksDistance reports whether the place ranks last because it has no coordinates.
func (p *Place) LacksDistance() bool { return p.rank > rankUsual && p.rank&rankNoDistance != 0 }

func nameFew(locations []string) string {
	const most = 3
	if len(locations) > most {
		return strings.Join(locations[:most], ", ") + " and others"
	}
	return strings.Join(locations, ", ")
}
