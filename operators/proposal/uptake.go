package proposal

import "anabranch.dev/state"

// Refilling slow places on less evidence pays, but it doubles the proposals. They would only bury the surer ones in a shop
// that does not get round to those. So each SKU tells the [Shop] what has become of its refills, along with its demands.

// hasOwnEvidence reports whether enough of the evidence is recent and the place's own. That is three quarters. Half will do for a
// place that has had stock for a whole window, and its demands count with the trend, so that it is refilled when its season begins.
func (tx *txn) hasOwnEvidence(f *forecast) bool {
	if 4*f.countDemands() >= 3*tx.minEvidence {
		return true
	}
	if !tx.isEstablished(f) || f.pace.Span < tx.policy.PaceWindow || tx.head.Trend == nil || tx.head.Trend.Shop.IgnoresRefills {
		return false
	}
	demands := roundUnits(multiply(f.pace.Demands, tx.readTrend()))
	if f.free == 0 {
		demands += tx.method.missedDemands
	}
	return 2*demands >= tx.minEvidence
}

// findOverdue returns by when the goods for a shortage should have come.
func (tx *txn) findOverdue(s *Shortage) state.Time {
	return s.Since + tx.policy.LeadTime + tx.policy.LeadTime/4
}

// isNewlyIgnored reports whether a place's refill has become overdue since the last review, without any supply.
func (tx *txn) isNewlyIgnored(p *place) bool {
	s := p.row.Shortage
	if s == nil || tx.head.Trend == nil || s.Arrived > 0 || p.arrived > 0 {
		return false
	}
	overdue := tx.findOverdue(s)
	return tx.head.Trend.At < overdue && overdue <= tx.now
}

// noteFollowed counts a shortage that supply or an order has ended.
func (tx *txn) noteFollowed() {
	if tx.head.Trend != nil {
		t := *tx.head.Trend
		t.Unreported.Followed++
		tx.head.Trend = &t
	}
}

// ignoresRefills reports whether more refills were ignored than followed in the last weeks. A tie, as
// in weeks without refills, keeps the last verdict, which may be nil.
func (d DailyOutcomes) ignoresRefills(last *ShopTrend) bool {
	var sum Outcome
	for _, day := range d.Earlier {
		sum = sum.addOutcome(day)
	}
	if sum.Ignored == sum.Followed {
		return last != nil && last.IgnoresRefills
	}
	return sum.Ignored > sum.Followed
}
