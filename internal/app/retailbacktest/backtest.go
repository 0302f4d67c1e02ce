// Package retailbacktest puts a backtest of the retail topology together: a plan for each run, the tested policies,
// and the rules for what history holds of the old policy's consequences.
//
// It is what the command and the route share. Like package backtest, it has no goroutine and no I/O of its own.
//
// Start at [New]. policy.go puts a policy in force.
package retailbacktest

import (
	"context"
	"fmt"
	"slices"

	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/internal/app/retailbacktest/consequence"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// Question says what to compare with history. The times are as in [backtest.Backtest].
type Question struct {
	From, To, WarmUp state.Time
	Variants         []Variant
}

func (q *Question) comparesActions() bool {
	return slices.ContainsFunc(q.Variants, func(v Variant) bool { return v.Policy != nil && v.Policy.Name == policy.NameActions })
}

// Variant is what one trial changes.
type Variant struct {
	Name   string
	Policy *event.PolicyPublished // for allocation or actions; nil keeps the recorded ones
	Events []operators.Event      // see [backtest.Trial]
	// RunsAllStages is for observers that read more than decisions; see idle.go.
	RunsAllStages bool
}

// Backtest has a trial for each variant, in their order. Observers may be added before it runs.
type Backtest struct {
	backtest.Backtest
	Rules *consequence.Rules // have a report for each trial once it has run

	policies             []*testedPolicy // by trial; nil for one without a policy
	replaysSeveralGroups bool            // known once the archive is open
}

// New checks a question, and prepares its backtest.
func New(q Question) (*Backtest, error) {
	plan, err := retail.Plan()
	if err != nil {
		return nil, err
	}
	b := &Backtest{Backtest: backtest.Backtest{From: q.From, To: q.To, WarmUp: q.WarmUp, Plan: plan}}
	b.NeedsAllGroups = b.needsAllGroups
	for _, v := range q.Variants {
		if err := b.addTrial(v, q.comparesActions()); err != nil {
			return nil, fmt.Errorf("%s: %w", v.Name, err)
		}
	}
	if q.comparesActions() {
		shareRecordedModels(&b.Backtest)
	}
	if err := b.Validate(); err != nil {
		return nil, err
	}
	b.Rules = consequence.Attach(&b.Backtest)
	return b, nil
}

func (b *Backtest) addTrial(v Variant, comparesActions bool) error {
	plan, err := retail.Plan()
	if err != nil {
		return err
	}
	if !v.RunsAllStages {
		idleStockRecords(plan)
		b.Observers = append(b.Observers, backtest.Observer{Fork: func(state.Time) error {
			idleStages(plan, listUnreadStages(comparesActions, b.replaysSeveralGroups))
			return nil
		}})
	}
	trial := &backtest.Trial{Name: v.Name, Plan: plan, Events: v.Events}
	var tested *testedPolicy
	if v.Policy != nil {
		tested, err = attachPolicy(plan, *v.Policy)
		if err != nil {
			return err
		}
		trial.Override = tested
	}
	b.Trials = append(b.Trials, trial)
	b.policies = append(b.policies, tested)
	return nil
}

// Run replays the period, and closes the source.
func (b *Backtest) Run(ctx context.Context, source backtest.Source) (*backtest.Outcome, error) {
	outcome, err := b.Backtest.Run(ctx, source)
	if err != nil {
		return nil, err
	}
	for i, trial := range b.Trials {
		if b.WarmUp > 0 && !b.isTesting(i, policy.NameAllocation) {
			outcome.Warnings = append(outcome.Warnings, trial.Name+": the warm-up changed nothing, "+
				"because only an allocation policy can run in shadow mode.")
		}
	}
	return outcome, nil
}

// IgnoredPublications counts the recorded publications of a trial's policy in the period, with those of shadows.
func (b *Backtest) IgnoredPublications(trial int) int {
	if b.policies[trial] == nil {
		return 0
	}
	return b.policies[trial].ignored
}

func (b *Backtest) isTesting(trial int, name string) bool {
	return b.policies[trial] != nil && b.policies[trial].document.Name == name
}

// needsAllGroups is false if all changes begin in the group of the orders. It refuses to change orders that are spread over
// groups: the rules compare an order and its stock with history's at the same entry, which needs both in one log.
func (b *Backtest) needsAllGroups(sharding state.Sharding) (needsAll bool, err error) {
	for i, trial := range b.Trials {
		mayChangeOrders := b.isTesting(i, policy.NameAllocation) || len(trial.Events) > 0
		if mayChangeOrders && sharding.Reserved == 0 {
			return false, backtest.Refusef("%s: this cluster's orders are spread over groups, "+
				"so allocation policies and additional events "+
				"cannot be backtested; action policies can", trial.Name)
		}
		needsAll = needsAll || b.isTesting(i, policy.NameActions)
		for _, e := range trial.Events {
			needsAll = needsAll || !trial.Plan.Input(e.Type).Together
		}
	}
	b.replaysSeveralGroups = needsAll || sharding.Reserved == 0
	return b.replaysSeveralGroups, nil
}
