package retailbacktest

import (
	"strings"
	"testing"

	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func TestDoubtsAboutTheQuestion(t *testing.T) {
	bids := *policy.Default(policy.NameAllocation).Allocation
	bids.BidPrices = &event.BidPricePolicy{Enabled: true}
	count := operators.Event{Type: "stock.counted", Payload: state.Nested{Value: &event.StockCounted{SKU: "X", Location: "A"}}}
	variant := Variant{Name: "trial", Policy: &event.PolicyPublished{Name: policy.NameAllocation, Allocation: &bids}, Events: []operators.Event{count}}
	var step backtest.Step
	for version := range int64(2) { // one on each day
		decision := &event.AllocationDecided{Policy: event.PolicyRef{Version: version}}
		step.History.Records = append(step.History.Records, &operators.Record{Time: state.Time(1+version) * state.Day, Payload: state.Nested{Value: decision}})
	}
	for _, warmUp := range []state.Time{0, state.Day} {
		b, err := New(Question{WarmUp: warmUp, Variants: []Variant{variant}})
		if err != nil {
			t.Fatal(err)
		}
		d := &doubts{Backtest: b, from: state.Day + warmUp}
		if err := d.noteDecisions(&step); err != nil {
			t.Fatal(err)
		}
		got := strings.Join(d.listWarnings(), " ")
		for _, text := range []string{"version 1 alone, begin the period at 1970-01-03", "learning demand", "opening stock"} {
			if strings.Contains(got, text) != (warmUp == 0) {
				t.Errorf("warnings with a warm-up of %d days = %q; want %q only without one", warmUp/state.Day, got, text)
			}
		}
	}
}

func TestFurtherEventBeforeThePeriod(t *testing.T) {
	for at, want := range map[state.Time]int{0: 0, state.Day - 1: 1, state.Day: 0} {
		closed := operators.Event{Type: "location", Time: at, Payload: state.Nested{Value: &event.Location{Location: "A", Deleted: true}}}
		b, err := New(Question{From: state.Day, Variants: []Variant{{Name: "trial", Events: []operators.Event{closed}}}})
		if err != nil {
			t.Fatal(err)
		}
		if got := (&doubts{Backtest: b, from: state.Day}).listWarnings(); len(got) != want {
			t.Errorf("warnings about an event at %s = %q; want %d", at, got, want)
		}
	}
}
