package profile

import "anabranch.dev/state"

// An SKU is a regular purchase if the last two are this far apart. Closer ones are one errand around midnight.
const (
	minRegularGap = 6 * state.Hour
	maxRegularGap = 90 * state.Day
)

// notePurchase keeps the last purchase of each of the two newest days, in whichever order they come.
func (s *SKU) notePurchase(at state.Time) {
	if dayOf(at) != dayOf(s.LastBought) {
		s.BoughtBefore = max(s.BoughtBefore, min(at, s.LastBought))
	}
	s.LastBought = max(s.LastBought, at)
}

// isRegular reports whether the person buys the SKU again and again. Replacing a returned unit is not that.
func (s *SKU) isRegular() bool {
	gap := s.LastBought - s.BoughtBefore
	return s.BoughtBefore != 0 && s.Bought > 1 && minRegularGap <= gap && gap <= maxRegularGap
}

// forgetRepeats must follow every merge below feature.RepeatGoods, where rows have no place for them.
func forgetRepeats(list []SKU) {
	for i := range list {
		if list[i].BoughtBefore != 0 { // a list that no merge has changed may be shared
			list[i].BoughtBefore = 0
		}
	}
}
