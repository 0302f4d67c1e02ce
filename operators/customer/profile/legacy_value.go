package profile

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// Below feature.EarnedValue, every engagement adds its full worth. A refund that names no purchase lowers spending,
// but leaves the purchase day in place.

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
