package profile

import (
	"math"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// Engagement without a purchase costs a person nothing, so it must not add up without bound. Two ceilings apply: one
// to each week, against bursts, and one to the decayed sum of all weeks, against persistence. Both ceilings follow from
// the policy, so they hold for any currency and any tiers.

// engagementCeilings are the amounts that the worth of engagement approaches.
type engagementCeilings struct{ week, total state.Decimal }

// weeklyCeilingFactor is the weekly ceiling, as a multiple of the worth of the policy's most valuable engagement.
const weeklyCeilingFactor = 4

func computeCeilings(p *event.ValuePolicy) engagementCeilings {
	w := &p.Worth
	ceilings := engagementCeilings{
		week:  weeklyCeilingFactor * max(w.Seen, w.Looked, w.Wanted, w.Visited, w.Tried, w.Recommended),
		total: math.MaxInt64,
	}
	if len(p.Tiers) < 2 { // everybody has the only tier
		return ceilings
	}
	// Half of the top threshold leaves the other half to purchases. The ceiling is also below the index at which a tier
	// with entitlements is lost, because engagement could otherwise keep a tier whose purchases were refunded.
	protected := &p.Tiers[len(p.Tiers)-1]
	highestIndex := protected.From / 2
	if i := slices.IndexFunc(p.Tiers[1:], func(t event.ValueTier) bool { return len(t.Entitlements) > 0 }); i >= 0 {
		protected = &p.Tiers[1+i]
	}
	highestIndex = min(highestIndex, protected.From-mulDecimal(protected.From, p.TierSlack)-1)
	highestFactor := state.Decimal(1)
	for _, f := range p.ChannelFactors {
		highestFactor = max(highestFactor, f.Factor)
	}
	ceilings.total = fixed.MulDiv(highestIndex, state.One, highestFactor)
	return ceilings
}

// diminishWorth returns worth unchanged up to half of the ceiling. From there it follows the hyperbola that continues
// with the same slope and approaches the ceiling: ceiling − (ceiling/2)² / worth.
func diminishWorth(worth, ceiling state.Decimal) state.Decimal {
	half := ceiling / 2
	if worth <= half {
		return worth
	}
	return 2*half - fixed.MulDiv(half, half, worth)
}

// computeBehaviour returns the decayed worth of a reconciled fold's engagement and spending.
func (r *ValueRules) computeBehaviour(p *PartialProfile, today int64) state.Decimal {
	var engaged, spent, both state.Decimal
	for i := range p.Weeks {
		w := &p.Weeks[i]
		age := today - (w.Week+1)*daysPerWeek + 1
		engagement := diminishWorth(r.sumEngagement(w), r.ceilings.week)
		spending, factor := state.Decimal(0), r.findDecayFactor(age)
		if w.Spent > w.Refunded {
			spending = mulDecimal(r.Worth.Spent, w.Spent-w.Refunded)
		}
		engaged = saturatingAdd(engaged, scaleWorth(engagement, factor))
		spent = saturatingAdd(spent, scaleWorth(spending, factor))
		both = saturatingAdd(both, scaleWorth(saturatingAdd(engagement, spending), factor))
	}
	// both rounds each week once, as the legacy formula does. So the upgrade keeps values that no ceiling affects.
	if limited := diminishWorth(engaged, r.ceilings.total); limited < engaged {
		both = saturatingAdd(limited, spent)
	}
	return both
}
