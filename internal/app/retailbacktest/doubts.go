package retailbacktest

import (
	"fmt"
	"slices"

	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

// doubts finds the signs that a valid question is not the one that was meant.
type doubts struct {
	*Backtest
	from         state.Time // 0 until the period begins
	hadBidPrices bool       // some decision of history has

	versions    int // of the allocation policy that history has decided by
	newest      int64
	newestSince state.Time
}

func attachDoubts(b *Backtest) *doubts {
	d := &doubts{Backtest: b}
	b.Observers = append(b.Observers, backtest.Observer{Begin: d.beginPeriod, Step: d.noteDecisions})
	return d
}

func (d *doubts) beginPeriod(from state.Time, _ backtest.Cores) error {
	d.from = from
	return nil
}

func (d *doubts) noteDecisions(s *backtest.Step) error {
	for _, r := range s.History.Records {
		e, isDecision := r.Payload.Value.(*event.AllocationDecided)
		if !isDecision || d.from == 0 || r.Time < d.from {
			continue
		}
		d.hadBidPrices = d.hadBidPrices || e.Cost.Terms.Opportunity != 0
		if d.versions == 0 || e.Policy.Version > d.newest {
			d.versions++
			d.newest, d.newestSince = e.Policy.Version, r.Time
		}
	}
	return nil
}

func (d *doubts) listWarnings() (warnings []string) {
	isAllocation := func(p *testedPolicy) bool { return p != nil && p.document.Name == policy.NameAllocation }
	if d.versions > 1 && slices.ContainsFunc(d.policies, isAllocation) {
		warnings = append(warnings, fmt.Sprintf("History used %d versions of the allocation policy. "+
			"To compare with version %d alone, begin the period at %s.",
			d.versions, d.newest, d.newestSince))
	}
	beginsWithArchive := d.WarmUp == 0 && d.from > d.From
	isUntimedStock := func(e operators.Event) bool {
		return e.Time == 0 && d.Plan.Input(e.Type).Port.Stage == ordering.StageInventory
	}
	isEarly := func(e operators.Event) bool { return e.Time != 0 && e.Time < d.from }
	for i, trial := range d.Trials {
		usesBidPrices := d.isTesting(i, policy.NameAllocation) && policy.UsesBidPrices(d.policies[i].document.Allocation)
		if usesBidPrices && d.WarmUp == 0 && !d.hadBidPrices {
			warnings = append(warnings, trial.Name+": without a warm-up, bid prices may spend much of the period learning demand.")
		}
		if beginsWithArchive && slices.ContainsFunc(trial.Events, isUntimedStock) {
			warnings = append(warnings, trial.Name+": additional events without a time were applied first, "+
				"possibly before the opening stock. Give the events a time, or set the start of the period.")
		}
		if slices.ContainsFunc(trial.Events, isEarly) {
			warnings = append(warnings, fmt.Sprintf("%s: additional events dated before the period were moved to "+
				"its start, %s.", trial.Name, d.from))
		}
	}
	return warnings
}
