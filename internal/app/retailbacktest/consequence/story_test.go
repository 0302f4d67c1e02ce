package consequence

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Each story is a backtest of its own. It must end alike whether each event has an entry, or all share one.
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			s := newScript(t)
			for line := range strings.SplitSeq(d.Input, "\n") {
				s.tellf("%s", line)
			}
			s.tellf("wait 2")
			apart, together := describeBacktest(s.runBacktest(1)), describeBacktest(s.runBacktest(len(s.items)))
			if apart != together {
				return apart + "but in one entry:\n" + together
			}
			return apart
		})
	})
}

func describeBacktest(history, trial *fate, report Report) string {
	text := "history: " + history.describe() + "\ntrial:   " + trial.describe() + "\nrules:  "
	for _, use := range report.Uses {
		if use.Count > 0 {
			text += fmt.Sprintf(" %s=%d", use.Name, use.Count)
		}
	}
	if lost := report.LostSales; lost.Lines > 0 {
		text += fmt.Sprintf("; lost %v units for %s", lost.Units, lost.Value["CNY"])
	}
	return strings.Join(append([]string{strings.TrimSpace(text)}, report.Warnings...), "\n") + "\n"
}

// describe lists shipments, missed deadlines, dead letters, and what is on hand (and reserved) in the end.
func (f *fate) describe() string {
	parts := slices.Clone(f.sent)
	for _, r := range f.records {
		switch e := r.Payload.Value.(type) {
		case *operators.DeadLetter:
			parts = append(parts, "dead letter "+e.Code)
		case *event.StockAlert:
			if event.DescribeOverdue(e.Kind) != "" {
				parts = append(parts, e.Kind+" at "+e.Location)
			}
		}
	}
	var stock []string
	for _, key := range slices.Sorted(maps.Keys(f.shelves)) {
		stock = append(stock, strings.TrimSuffix(fmt.Sprintf("%s=%d(%d)", key, f.shelves[key].OnHand, f.shelves[key].Reserved), "(0)"))
	}
	return strings.Join(append(parts, strings.Join(stock, " ")), "; ")
}

func TestPageStatesEveryRule(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/reference/features/backtest.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, use := range descriptions {
		if !strings.Contains(string(page), "| `"+use.Name+"` |") {
			t.Errorf("the page has no row for the rule %q", use.Name)
		}
	}
}
