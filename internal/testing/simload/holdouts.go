package simload

import (
	"fmt"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/holdout"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/customers"
)

// renewHoldOut ends the running hold-out, if any, and begins another.
func (c *crowd) renewHoldOut(now state.Time, emit func(sim.Input)) {
	c.n++
	actions := policy.Default(policy.NameActions).Actions
	actions.HoldOuts = []event.HoldOut{{HoldOut: fmt.Sprint("half-", c.n), Share: state.One / 2}}
	p := &event.PolicyPublished{Name: policy.NameActions, Actions: actions}
	emit(sim.Input{Key: p.Name, Command: new(c.newEvent("policy.published", now, p))})
}

// checkHoldOutLedgers wants each ledger to be in the home of its identifier.
func checkHoldOutLedgers(f *sim.Final) []error {
	var ledgers [][2]string
	isMember := map[[2]string]bool{}
	errs := checkStageRows(f, []string{customers.StageCustomer}, func(home string, _ *state.Table, row string, v state.Visitable) error {
		switch v := v.(type) {
		case *customer.Member:
			isMember[[2]string{home, row}] = true
		case *holdout.Ledger:
			ledgers = append(ledgers, [2]string{home, row})
			f.Counts["hold-out total"] += int64(len(v.Totals))
			f.Counts["hold-out standing"] += int64(len(v.Standings))
		}
		return nil
	})
	for _, at := range ledgers {
		if !isMember[at] {
			errs = append(errs, fmt.Errorf("the home %s has a ledger of %s, who is no member", at[0], at[1]))
		}
	}
	return errs
}
