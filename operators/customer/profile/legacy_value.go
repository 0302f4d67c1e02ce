package profile

import (
	"math/bits"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// Below feature.EarnedValue, every engagement and every purchase day adds its full worth. A refund that names no
// purchase lowers spending, but leaves the purchase day in place.

// LegacyRules returns the rules of the same policy below feature.EarnedValue. They share r's buffers.
func (r *ValueRules) LegacyRules() *ValueRules {
	legacy := *r
	legacy.level = feature.EarnedValue - 1
	return &legacy
}

// computeLegacyBehaviour takes a refund whose purchase is unknown off the newest spending up to its week.
func (r *ValueRules) computeLegacyBehaviour(p *PartialProfile, today int64) (all state.Decimal) {
	var exchanged state.Decimal
	for i := len(p.Weeks) - 1; i >= 0; i-- {
		w := &p.Weeks[i]
		if exchanged|w.Exchanged != 0 {
			net := *w
			exchanged = saturatingAdd(exchanged, w.Exchanged)
			taken := min(exchanged, max(0, w.Spent-w.Refunded))
			net.Refunded, exchanged, w = w.Refunded+taken, exchanged-taken, &net
		}
		all = saturatingAdd(all, r.applyDecay(r.weekWorth(w), today-(w.Week+1)*daysPerWeek+1))
	}
	return saturatingAdd(all, r.sumPurchaseDays(p, today))
}

// sumPurchaseDays returns the decayed worth of the days with a purchase.
func (r *ValueRules) sumPurchaseDays(p *PartialProfile, today int64) (all state.Decimal) {
	for _, d := range p.Days {
		for set := d.Set; set != 0; set &= set - 1 {
			all = saturatingAdd(all, r.applyDecay(r.Worth.Bought, today-d.From*64-int64(bits.TrailingZeros64(set))))
		}
	}
	return all
}

// HasLegacyTillRefunds reports whether a fold has refunds from below feature.EarnedValue that name no purchase.
func (p *PartialProfile) HasLegacyTillRefunds() bool {
	return slices.ContainsFunc(p.Weeks, func(w Week) bool { return w.hasLegacyRefunds() })
}

// unknownExchangeDay is the bit of [Week.ExchangeDays] for a week that has refunds from before and after the upgrade.
const unknownExchangeDay = 1 << daysPerWeek

// hasLegacyRefunds reports whether [Week.Exchanged] includes refunds whose days and units were not recorded.
func (w *Week) hasLegacyRefunds() bool {
	return w.Exchanged != 0 && w.ExchangeDays == 0 || w.ExchangeDays&unknownExchangeDay != 0
}
