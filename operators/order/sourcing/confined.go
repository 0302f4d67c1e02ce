package sourcing

import "strings"

// IsConfined reports whether other locations have an SKU, but the order may use only one location for it. Exclusions
// by rules count only if the policy can forbid different locations for different orders. Otherwise the rules confine
// all orders at the location alike, so no order there could move instead.
func (m *Market) IsConfined(s *SKU) bool {
	usable, isAnyBarred := -1, false
	rulesDiffer := len(m.Policy.Pools) > 0 || len(m.Policy.Franchises) > 0 || m.Rules != nil && m.Rules.ForbidsByOrder
	isPlain := !m.MayBeRejected && m.Earlier == nil && m.LocationGroup == "" && m.PromisedBy == 0 && !m.assessor.dated
	if isPlain && !rulesDiffer { // no exclusion can be lasting
		return false
	}
	for i := range s.Offers {
		f := &s.Offers[i]
		switch {
		case potentialATP(f.At) <= 0:
		case strings.HasPrefix(f.Why, RulePrefix):
			isAnyBarred = isAnyBarred || rulesDiffer
		case isLastingExclusion(f.Why):
			isAnyBarred = true
		case usable >= 0 && usable != f.Place:
			return false
		default:
			usable = f.Place
		}
	}
	return isAnyBarred
}

// isLastingExclusion reports whether a reason excludes a location for this order in particular, and will probably do so
// in a later attempt too.
func isLastingExclusion(why string) bool {
	switch why {
	case whyRejected, whyOtherGroup, WhyLate, whyNoService:
		return true
	}
	return false
}
