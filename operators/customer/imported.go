package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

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

// noteImport precedes the setting of the timer by an import.
func (check *InactivityCheck) noteImport(now state.Time) {
	switch {
	case check.Imported != 0:
	case check.Due != 0: // live events have set it before
		check.Imported = 1
	default:
		check.Imported = now
	}
}

// endImportedCause lets a check lead to actions again, once the customer has been active after the import that set its timer.
func (tx *txn) endImportedCause(id string, newest state.Time) {
	engine, ok := tx.c.(operators.Deferring)
	if tx.meter != nil {
		engine, ok = tx.meter.Context.(operators.Deferring)
	}
	if check, _ := tx.o.inactivityChecks.Get(tx.c, id); ok && check.Imported != 0 && newest >= check.Imported {
		engine.RestoreCause(operators.Cause{})
	}
}
