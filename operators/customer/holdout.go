package customer

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/holdout"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// ledgerStore keeps what each member has bought during hold-outs.
type ledgerStore struct {
	*call
	ledgers operators.Table[holdout.Ledger]
}

// recordPurchase counts a fact if it is a purchase during one of the periods, or its refund.
func (ls *ledgerStore) recordPurchase(key string, f *event.Fact, periods []event.HoldOutPeriod) {
	if !holdout.IsCounted(f, periods) {
		return
	}
	ledger, _ := ls.ledgers.Get(ls.c, key)
	ledger.AddFact(ls.c, f, periods)
	ls.ledgers.Put(ls.c, key, &ledger)
}

// recordChange notes in a member's ledger what a regrouping has done to its arms.
func (ls *ledgerStore) recordChange(r *resident, change *holdout.Change, periods []event.HoldOutPeriod) {
	ledger, _ := ls.ledgers.Get(ls.c, r.key)
	standings := holdout.ApplyChange(ledger.Standings, change, r.FirstSeen, periods)
	if !slices.Equal(standings, ledger.Standings) {
		ledger.Standings = standings
		ls.ledgers.Put(ls.c, r.key, &ledger)
	}
}

// findLedger returns nil for an identifier that has none.
func (ls *ledgerStore) findLedger(key string) *holdout.Ledger {
	if ls.ledgers.Count(ls.r) == 0 { // unlike a read, this is not work in a large home
		return nil
	}
	return ls.ledgers.Stored(ls.r, key)
}

// takeLedger deletes and returns an identifier's ledger, or nil.
func (ls *ledgerStore) takeLedger(key string) *holdout.Ledger {
	ledger := ls.findLedger(key)
	if ledger != nil {
		ls.ledgers.Delete(ls.c, key)
	}
	return ledger
}

// storeLedger stores what takeLedger has returned.
func (ls *ledgerStore) storeLedger(key string, ledger *holdout.Ledger) {
	if ledger != nil {
		ls.ledgers.Put(ls.c, key, ledger)
	}
}

// sumTotals adds up the ledgers of some members.
func (ls *ledgerStore) sumTotals(list []resident) (sums []holdout.Total) {
	for i := range list {
		if ledger := ls.findLedger(list[i].key); ledger != nil {
			for _, t := range ledger.Totals {
				sums = holdout.AddTotal(sums, t)
			}
		}
	}
	return sums
}

// listHoldOuts names the running hold-outs that have selected a customer.
func (o *Operator) listHoldOuts(r operators.Reader, id string) (names []string) {
	for _, h := range policy.Actions(r, o.Policies).Actions.HoldOuts {
		if policy.IsHeldOut(h.HoldOut, h.Share, id) {
			names = append(names, h.HoldOut)
		}
	}
	return names
}

// ReadForHoldOuts returns what [holdout.ListSubjects] needs to know of the customer.
func (x *Record) ReadForHoldOuts() *holdout.Customer {
	c := &holdout.Customer{ID: x.founder.OwnID, Members: make([]holdout.Member, len(x.members))}
	for i := range x.members {
		c.Members[i].Active = x.members[i].FirstSeen
		if ledger := x.view.ledgers.findLedger(x.members[i].key); ledger != nil {
			c.Members[i].Ledger = *ledger
		}
	}
	return c
}
