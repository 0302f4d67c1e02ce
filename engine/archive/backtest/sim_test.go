package backtest_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/app/retailbacktest"
	"anabranch.dev/internal/app/retailbacktest/tally"
	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
	"anabranch.dev/internal/testing/simload/badday"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/check"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
)

var (
	first = flag.Uint64("first", 1, "the first seed")
	seeds = flag.Uint64("seeds", 0, "the number of seeds of each load, if not that of the tier")
)

func runShop(cfg sim.Config) (*sim.Report, error) {
	build := simload.New
	if cfg.Clock == core.ClockReplay {
		build = simload.NewReplay
	}
	shop, err := build(simload.DefaultActions)
	if err != nil {
		return nil, err
	}
	return sim.Run(cfg, shop)
}

// TestSimulatedClusters backtests four groups that have lived through crashes, moves and the simulator's other faults.
func TestSimulatedClusters(t *testing.T) {
	tier.Require(t, tier.CI)
	loads := []struct {
		name     string
		ci, full uint64 // seeds
		run      func(sim.Config) (*sim.Report, error)
		wanted   []string
	}{
		{"shop", 5, 40, runShop, []string{"leader crashed", "move done", shownAsSame, "same: allocation.decided", "changed", leanAllocation, leanActions}},
		{"outage", 0, 8, simload.CompareOutage, []string{"cluster down", "same: action.offered", "changed", leanAllocation, leanActions}},
		{"bad day", 0, 6, func(cfg sim.Config) (*sim.Report, error) { return badday.Run(cfg, 0) },
			[]string{"node crashed", "move done", "same: allocation.released", "changed", leanAllocation, leanActions}},
		{"coupons", 0, 8, func(cfg sim.Config) (*sim.Report, error) { return simload.RunCoupons(cfg, 60) }, []string{"move done"}},
		{"replay clock", 1, 8, func(cfg sim.Config) (*sim.Report, error) {
			cfg.Groups, cfg.Clock = 1, core.ClockReplay
			return runShop(cfg)
		}, []string{"same: allocation.decided", "changed", leanAllocation, leanActions}},
	}
	for _, load := range loads {
		count := max(*seeds, tier.Pick(t, 0, load.ci, load.full))
		if count == 0 {
			continue
		}
		t.Run(load.name, func(t *testing.T) {
			total, err := sim.RunSeeds(t.Context(), *first, count, func(seed uint64) (*sim.Report, error) {
				return load.run(sim.Config{Seed: seed, Groups: 4, Replicas: 2, SkipReapplying: true, AlsoCheck: checkBacktests,
					ReplayCommand: fmt.Sprintf("ANABRANCH_TIER=ci go test ./engine/archive/backtest -run %s -first %d -seeds 1", t.Name(), seed)})
			}, nil)
			must(t, err)
			t.Logf("%s: %d", noPeriod, total.Counts[noPeriod])
			for _, path := range append(load.wanted, "same recording", "same allocation", "same actions") {
				t.Logf("%s: %d", path, total.Counts[path])
				if total.Counts[path] == 0 {
					t.Errorf("never happened: %s", path)
				}
			}
		})
	}
}

// In these runs an unchanged policy would decide differently, if stages that send messages were idle while several groups are replayed.
func TestPaceBetweenGroups(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, seed := range []uint64{1004, 1013} {
		_, err := runShop(sim.Config{Seed: seed, Groups: 4, Replicas: 2, SkipReapplying: true, AlsoCheck: checkBacktests})
		must(t, err)
	}
}

// In this run the groups have counted different changes of their reference data, so they can't share what a pricer remembers.
func TestEachGroupPricesItsOwnDecisions(t *testing.T) {
	tier.Require(t, tier.CI)
	_, err := runShop(sim.Config{Seed: 1121, Groups: 4, Replicas: 2, SkipReapplying: true, AlsoCheck: checkBacktests})
	must(t, err)
}

func checkBacktests(f *sim.Final) (errs []error) {
	from, allocation, actions, err := findLastPolicies(f)
	if err != nil {
		return []error{err}
	}
	// A question with an action policy replays all groups, and the others only the first.
	type variants = []retailbacktest.Variant
	whole := variants{{Name: "same actions", Policy: actions}, {Name: leanActions, Policy: actions}, {Name: "changed actions", Policy: newEagerActions()}}
	questions := []retailbacktest.Question{{Variants: variants{{Name: "same recording"}}}}
	if len(f.Groups) == 1 || f.Config.ShardingOf(f.Plan).Reserved > 0 {
		changed := retailbacktest.Variant{Name: "changed allocation", Policy: newChoosyAllocation()}
		whole = append(whole, changed)
		ofOrders := variants{{Name: "same allocation", Policy: allocation}, {Name: leanAllocation, Policy: allocation}, changed}
		questions = append(questions, retailbacktest.Question{From: from[allocation.Name], Variants: ofOrders})
	}
	for _, q := range append(questions, retailbacktest.Question{From: from[actions.Name], Variants: whole}) {
		if err := checkBacktest(f, q); err != nil {
			errs = append(errs, err)
		}
	}
	return errs
}

// findLastPolicies returns the policies that the cluster has ended with, and by name a time from which all groups had them.
func findLastPolicies(f *sim.Final) (from map[string]state.Time, allocation, actions *event.PolicyPublished, err error) {
	stage := f.Plan.Stage(masterdata.StagePolicy)
	inForce := stage.Operator.(*policy.Operator).InForce
	from = map[string]state.Time{}
	seen := map[string]bool{}
	var latest state.Time
	note := func(s *backtest.Step, p, shadow *event.Policy) {
		if key := fmt.Sprintf("%d %d %p %p", s.Group, s.History.Cores[s.Group].Level(), p, shadow); !seen[key] {
			seen[key], from[p.Name] = true, latest+1
		}
	}
	readPolicies := func(s *backtest.Step) error {
		latest = max(latest, s.Time)
		s.History.Cores[s.Group].ReadKey(stage, policy.NameActions, func(r operators.Reader) {
			allocation = &event.PolicyPublished{Name: policy.NameAllocation, Allocation: policy.Allocation(r, inForce).Allocation}
			actions = &event.PolicyPublished{Name: policy.NameActions, Actions: policy.Actions(r, inForce).Actions}
			note(s, policy.Allocation(r, inForce), policy.AllocationShadow(r, inForce))
			note(s, policy.Actions(r, inForce), nil)
		})
		return nil
	}
	b := backtest.Backtest{Plan: f.Plan, Observers: []backtest.Observer{{Step: readPolicies}}}
	_, err = b.Run(context.Background(), f.Logs)
	for name := range from {
		if from[name] > latest {
			from[name] = -1
		}
	}
	return from, allocation, actions, err
}

// These trials run as the command's do, with idle stages. The others run all stages, so that every record can be compared.
const (
	leanAllocation = "same allocation with idle stages"
	leanActions    = "same actions with idle stages"
)

func isLean(v retailbacktest.Variant) bool { return v.Name == leanAllocation || v.Name == leanActions }

func selectDecisions(records []*operators.Record, v retailbacktest.Variant) (decisions []*operators.Record) {
	for _, r := range records {
		if r.Topic == retail.TopicAllocations || v.Name == leanActions && strings.HasPrefix(r.Type, "action.") {
			decisions = append(decisions, r)
		}
	}
	return decisions
}

const (
	noPeriod    = "questions without a period"
	shownAsSame = "decisions that the result shows as the same"
)

func checkBacktest(f *sim.Final, q retailbacktest.Question) (err error) {
	if q.From < 0 { // the policy changed to the very end
		f.Counts[noPeriod]++
		return nil
	}
	var sums *tally.Tally
	got, err := runBacktest(context.Background(), q, f.Logs, func(b *retailbacktest.Backtest) {
		hasActions := slices.ContainsFunc(q.Variants, func(v retailbacktest.Variant) bool { return v.Name == leanActions })
		sums = tally.Attach(&b.Backtest, tally.Config{Differences: 1, Actions: hasActions})
	})
	if sums != nil {
		defer func() { err = errors.Join(err, sums.Close()) }()
	}
	if err != nil && err.Error() == "the archive has no events in the period" { // only in groups that are not replayed
		f.Counts[noPeriod]++
		return nil
	}
	if err != nil {
		return err
	}
	delivered := map[string]*operators.Record{}
	for _, r := range f.Records {
		delivered[r.ID] = r
	}
	var want []string
	for _, r := range got.history {
		if delivered[r.ID] == nil {
			return fmt.Errorf("history has %s, which the cluster did not deliver", describeRecord(r))
		}
		want = append(want, describeRecord(delivered[r.ID]))
		delete(delivered, r.ID)
	}
	for _, r := range delivered {
		// Without a start, the period begins at an event. A group whose clock is ahead may have decided something before that.
		isInPeriod := q.From != 0 && r.Time >= q.From
		isReplayed := len(got.Replayed) == got.Groups || f.Config.ShardingOf(f.Plan).IsReserved(state.Shard(r.Shard))
		if isInPeriod && isReplayed {
			return fmt.Errorf("the cluster delivered %s, which the backtest from %s lacks", describeRecord(r), got.From)
		}
	}
	errs := []error{compareLines(describeRecords(got.history), want), checkUnchangedRuns(f, got, sums)}
	for i, v := range q.Variants {
		difference := compareLines(describeRecords(got.trials[i]), want)
		if isLean(v) {
			decisions := selectDecisions(got.trials[i], v)
			f.Counts[v.Name] += int64(len(decisions))
			err = compareLines(describeRecords(decisions), describeRecords(selectDecisions(got.history, v)))
		} else if v.Name[:4] == "same" {
			err = difference
			for _, r := range got.trials[i] {
				f.Counts[v.Name]++
				f.Counts["same: "+r.Type]++
			}
		} else {
			err = checkInvariants(f, got, i)
			if difference != nil {
				f.Counts["changed"]++
			}
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s, in groups %v from %s: %w", v.Name, got.Replayed, got.From, err))
		}
	}
	return errors.Join(errs...)
}

// checkUnchangedRuns looks at what a user is shown: under the policy in force nothing differs, and no rule adapts an event.
func checkUnchangedRuns(f *sim.Final, got *result, sums *tally.Tally) error {
	shown, err := sums.Finish(context.Background(), got.To)
	if err != nil {
		return err
	}
	history := shown.Runs[0]
	for i, run := range shown.Runs[1:] {
		if !strings.HasPrefix(run.Name, "same") {
			continue
		}
		f.Counts[shownAsSame] += run.Decisions
		if run.Differing > 0 {
			return fmt.Errorf("%s: %d of %d decisions are shown to differ, first %+v", run.Name, run.Differing, run.Decisions, run.Differences)
		}
		if !reflect.DeepEqual([]any{run.Orders, run.Promises, run.Money, run.Places}, []any{history.Orders, history.Promises, history.Money, history.Places}) {
			return fmt.Errorf("%s has the figures %+v; want %+v", run.Name, run, history)
		}
		for _, use := range got.test.Rules.Report(i).Uses {
			if use.Count > 0 {
				return fmt.Errorf("%s: the rule %s was used %d times; want 0", run.Name, use.Name, use.Count)
			}
		}
	}
	return nil
}

// checkInvariants checks a trial's rows, and that its records are numbered without gaps, also across moves.
func checkInvariants(f *sim.Final, got *result, trial int) error {
	plan, count := got.test.Trials[trial].Plan, len(got.Replayed)
	var views []check.View
	for _, g := range f.Logs.Opened[(trial+1)*count:][:count] {
		view, err := g.View()
		if err != nil {
			return err
		}
		views = append(views, check.View{Reader: core.WithInlineRows(view, plan, g.Config.Codec), Shards: f.Groups[g.Config.Group].Core.Shards()})
	}
	violations, err := check.State(plan, views, true)
	// The log ends once history is at rest. An order that lacks units only in the trial may still be waiting its few seconds for them.
	violations = slices.DeleteFunc(violations, func(v check.Violation) bool {
		return v.Code == check.CodeUndecided && isPostponed(views[0].Reader, plan.Stage(ordering.StageAllocation), f.ShardOf(ordering.StageAllocation, v.Key), v.Key)
	})
	if count < got.Groups { // these compare stages of several groups
		violations = slices.DeleteFunc(violations, func(v check.Violation) bool { return v.Code == check.CodeUnmet })
	}
	if err != nil || len(violations) > 0 {
		return errors.Join(err, fmt.Errorf("%v", violations))
	}
	outboxes := map[uint64]uint64{}
	for _, r := range got.trials[trial] {
		if l, ok := r.Payload.Value.(*operators.DeadLetter); ok && (l.Code == operators.CodeOperatorPanic || l.Code == operators.CodeOperatorError) {
			return fmt.Errorf("an assertion failed: %s", describeRecord(r))
		}
		if last := outboxes[r.Shard]; last != 0 && r.Outbox != last+1 && count == got.Groups {
			return fmt.Errorf("shard %d has record %d after %d", r.Shard, r.Outbox, last)
		}
		outboxes[r.Shard] = r.Outbox
	}
	if slices.ContainsFunc(got.Warnings, mentions("halted a group")) {
		return fmt.Errorf("%q", got.Warnings)
	}
	return nil
}

func isPostponed(view state.Reader, orders *topology.Stage, shard state.Shard, number string) bool {
	heads := slices.IndexFunc(orders.Decl.Tables, func(t *state.Table) bool { return t.Name == "heads" })
	head, err := view.Get(state.CellID{Shard: shard, Stage: orders.ID, Key: number}, orders.Decl.Tables[heads], orderrow.HeadKey)
	return err == nil && head != nil && head.(*orderrow.Head).IsPostponed()
}
