package backtest_test

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/internal/app/retailbacktest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func mentions(part string) func(string) bool {
	return func(text string) bool { return strings.Contains(text, part) }
}

// result is a backtest with all of its records.
type result struct {
	*backtest.Outcome
	test    *retailbacktest.Backtest
	history []*operators.Record
	trials  [][]*operators.Record
}

func runBacktest(ctx context.Context, q retailbacktest.Question, source backtest.Source, prepare ...func(*retailbacktest.Backtest)) (*result, error) {
	for i, v := range q.Variants {
		q.Variants[i].RunsAllStages = !isLean(v)
	}
	b, err := retailbacktest.New(q)
	if err != nil {
		return nil, err
	}
	r := &result{test: b, trials: make([][]*operators.Record, len(q.Variants))}
	b.Observers = append(b.Observers, backtest.Observer{Step: func(s *backtest.Step) error {
		r.history = append(r.history, s.History.Records...)
		for i := range s.Trials {
			r.trials[i] = append(r.trials[i], s.Trials[i].Records...)
		}
		return nil
	}})
	for _, change := range prepare {
		change(b)
	}
	r.Outcome, err = b.Run(ctx, source)
	return r, err
}

// A trial's policy has a version of its own, and the encoding keeps no difference between empty and absent.
var unimportant = regexp.MustCompile(`"Policy":(\d+|{[^}]*})|\[\]|null|""`)

func describeRecord(r *operators.Record) string {
	payload, err := json.Marshal(r.Payload.Value)
	if err != nil {
		panic(err)
	}
	return fmt.Sprintf("%s %s %s %s %s", r.Time, r.Type, r.Key, r.ID, unimportant.ReplaceAll(payload, nil))
}

// describeRecords describes those of some types, or all.
func describeRecords(records []*operators.Record, types ...string) (lines []string) {
	for _, r := range records {
		if len(types) == 0 || slices.Contains(types, r.Type) {
			lines = append(lines, describeRecord(r))
		}
	}
	return lines
}

func compareLines(got, want []string) error {
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			return fmt.Errorf("record %d is\n%s\nwant\n%s", i, got[i], want[i])
		}
	}
	if len(got) != len(want) {
		return fmt.Errorf("%d records; want %d", len(got), len(want))
	}
	return nil
}

func newBuiltIn(name string) *event.PolicyPublished {
	p := policy.NewClusterDefault(name)
	return &event.PolicyPublished{Name: name, Allocation: p.Allocation, Actions: p.Actions}
}

// newChoosyAllocation sends most orders elsewhere, and fails some.
func newChoosyAllocation() *event.PolicyPublished {
	p := newBuiltIn(policy.NameAllocation)
	p.Allocation.SafetyStock, p.Allocation.PartialOrders = 2, !p.Allocation.PartialOrders
	p.Allocation.Rules = []event.AllocationRule{{Rule: "not_near", When: "place.metres < 100000", Effect: event.EffectCost, Cost: 50 * state.One}}
	return p
}

// newEagerActions asks for the stock of all that is put in a cart, at once and again by a timer.
func newEagerActions() *event.PolicyPublished {
	p := newBuiltIn(policy.NameActions)
	rule := event.ActionRule{Rule: "in_stock", Action: "service_certainty", Purpose: event.PurposeService, On: []string{"cart.added"},
		About: event.AboutTrigger, Suits: "stock.here + stock.elsewhere > 0", To: event.ToCustomer, Once: event.OncePerTrigger,
		Valid: state.Hour, Propensity: state.One / 2, Context: state.One, Lever: state.One, Say: "it is there"}
	later := rule
	later.Rule, later.After = "still_in_stock", 7*state.Second
	p.Actions.Rules, p.Actions.Caps, p.Actions.Nothing = []event.ActionRule{rule, later}, nil, 0
	return p
}
