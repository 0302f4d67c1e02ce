package sourcing

import (
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// Confinement finds out whether other locations have an SKU, but an order may use only one location for it.
// Exclusions by rules count only if the policy can forbid different locations for different orders. Otherwise the
// rules confine all orders at the location alike, so no order there could move instead.
type Confinement struct {
	rulesDiffer bool
	usable      string // the first usable location
	hasChoice   bool   // another location is usable too
	isAnyBarred bool
}

// NewConfinement returns a confinement without locations. rules may be nil.
func NewConfinement(p *event.AllocationPolicy, rules *policy.Rules) Confinement {
	return Confinement{rulesDiffer: len(p.Pools) > 0 || len(p.Franchises) > 0 || rules != nil && rules.ForbidsByOrder}
}

// AddStock notes a location that has units of the SKU. why is the reason why the order takes none of them, if any.
func (c *Confinement) AddStock(location, why string) {
	switch {
	case strings.HasPrefix(why, RulePrefix):
		c.isAnyBarred = c.isAnyBarred || c.rulesDiffer
	case isLastingExclusion(why):
		c.isAnyBarred = true
	case c.usable != "" && c.usable != location:
		c.hasChoice = true
	default:
		c.usable = location
	}
}

// IsConfined reports the result for the locations that were added.
func (c *Confinement) IsConfined() bool { return c.isAnyBarred && !c.hasChoice }

// IsConfined reports the [Confinement] of an SKU in the market.
func (m *Market) IsConfined(s *SKU) bool {
	c := NewConfinement(m.Policy, m.Rules)
	isPlain := !m.MayBeRejected && m.Earlier == nil && m.LocationGroup == "" && m.PromisedBy == 0 && !m.assessor.dated
	if isPlain && !c.rulesDiffer { // no exclusion can be lasting
		return false
	}
	for i := 0; i < len(s.Offers) && !c.hasChoice; i++ {
		if f := &s.Offers[i]; potentialATP(f.At) > 0 {
			c.AddStock(f.At.Location, f.Why)
		}
	}
	return c.IsConfined()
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
