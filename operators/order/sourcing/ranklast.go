package sourcing

import "strings"

// A place whose service score is below the bar ranks last: it serves an SKU only if all other places together
// have too little of it. So the score outranks any cost, and never leaves a unit unfilled. It takes away no
// units that the order already has.

// PassOverLowScores excludes the offers of such places that the order can do without. It reports whether any is needed.
func (m *Market) PassOverLowScores() (needed bool) {
	stays, passed := make([]bool, len(m.Places)), make([]bool, len(m.Places))
	for i := range m.SKUs {
		s := &m.SKUs[i]
		open := s.Quantity - s.Forgone
		for j := range s.Offers {
			if f := &s.Offers[j]; !m.Places[f.Place].ranksLast {
				open -= m.UsableUnits(f)
			}
		}
		for j := range s.Offers {
			switch f := &s.Offers[j]; {
			case !m.Places[f.Place].ranksLast || m.UsableUnits(f) <= 0:
			case open > 0 || m.Order.HasUnitsAt(i, f.At):
				stays[f.Place], needed = true, needed || open > 0
			default:
				f.Why, passed[f.Place], m.AnyExcluded = whyLowScore, true, true
			}
		}
	}
	for k := range m.Places {
		if passed[k] && !stays[k] {
			m.Places[k].Why = whyLowScore
		}
	}
	return needed
}

// passOverLowStores excludes such stores from the search for a pickup's store, if another has everything.
func (m *Market) passOverLowStores() {
	hasAll := m.findPlacesWithAll()
	another := false
	for k := range m.Places {
		another = another || hasAll[k] && !m.Places[k].ranksLast
	}
	for i := 0; another && i < len(m.SKUs); i++ {
		s := &m.SKUs[i]
		for j := range s.Offers {
			if f := &s.Offers[j]; m.Places[f.Place].ranksLast && hasAll[f.Place] && !m.Order.HasUnitsAt(i, f.At) {
				f.Why, m.Places[f.Place].Why, m.AnyExcluded = whyLowScore, whyLowScore, true
			}
		}
	}
}

// DescribeLowScores returns what a decision's reason says about such places, if they had any of its goods.
// [Place.Units] must be set.
func (m *Market) DescribeLowScores() (text string) {
	if p := m.Pickup; p != nil && p.Location != "" { // the customer has chosen
		return ""
	}
	var used, passed []string
	for k := range m.Places {
		switch p := &m.Places[k]; {
		case !p.ranksLast:
		case p.Units > 0:
			used = append(used, p.Location)
		case (p.Why == "" || p.Why == whyLowScore) && m.HasStock(k):
			passed = append(passed, p.Location)
		}
	}
	if len(passed) > 0 {
		text += "; ranked last for a low service score: " + nameFew(passed)
	}
	if len(used) > 0 {
		text += "; chosen despite a low service score: " + nameFew(used)
	}
	return text
}

func nameFew(locations []string) string {
	const most = 3
	if len(locations) > most {
		return strings.Join(locations[:most], ", ") + " and others"
	}
	return strings.Join(locations, ", ")
}
