package main

import (
	"encoding/json"
	"fmt"
	"testing"
)

func newPairedResults(before, after []float64) resultSet {
	r := &result{Runs: map[string][]json.RawMessage{}}
	for side, figures := range map[string][]float64{baseline: before, current: after} {
		for _, figure := range figures {
			r.Runs[side] = append(r.Runs[side], fmt.Appendf(nil, `{"latency_us":{"p50":%g}}`, figure))
		}
	}
	return resultSet{"pairs": r}
}

var p50Comparison = comparison{title: "p50", name: "pairs", side: current, path: "latency_us.p50", format: formatTime}

// The ratio of the medians would be 0.75.
func TestRatioIsTheMedianOfThePairs(t *testing.T) {
	p, err := newPairedResults([]float64{1000, 2000, 4000}, []float64{1500, 1000, 3600}).readPairs(p50Comparison)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := p.formatRow(), "| p50 | 3 | 2.0 ms | 1.5 ms | 0.90 (0.50–1.50) |"; got != want {
		t.Errorf("formatRow() = %q; want %q", got, want)
	}
}

func TestUnpairedRunsAreRejected(t *testing.T) {
	if _, err := newPairedResults([]float64{1}, []float64{1, 2}).readPairs(p50Comparison); err == nil {
		t.Error("readPairs() of one run and two runs = nil; want an error")
	}
}

func TestAcceptedRatioHasATolerance(t *testing.T) {
	for _, c := range []struct {
		ratio                float64
		isHigherBetter, want bool
	}{
		{1.0, false, true}, {2.09, false, true}, {2.11, false, false},
		{3.0, true, true}, {1.91, true, true}, {1.89, true, false},
	} {
		p := pairs{comparison: comparison{accepted: 2, isHigherBetter: c.isHigherBetter}, ratios: series{c.ratio}}
		if got := p.keepsAcceptedRatio(); got != c.want {
			t.Errorf("keepsAcceptedRatio(%+v) with 2 accepted = %t", c, got)
		}
	}
}
