package customer

import "anabranch.dev/operators/event"

// rewindTier precedes an imported fact. A customer is valued as of today after each, but their tier depends on the one
// before. So the next valuation is made to start from the tier that they had at the time of the fact.
func (tx *txn) rewindTier(label string, f *event.Fact) {
	id := tx.customerID(label)
	check, _ := tx.o.inactivityChecks.Get(tx.c, id)
	if check.Since <= f.Time {
		return
	}
	s := &tx.valuation
	s.startAtNewestFact(id, tx.foldCustomer(id, tx.relevantMembers(id)), check.Tier, tx.rules)
	s.AdvanceTo(f.Time - checkDelay)
	check.Tier = s.Value.Tier
	tx.storeCheck(id, &check)
}
