package metrics

import (
	"testing"
	"time"
)

func TestTotalsGiveTheLatencyOfOneStep(t *testing.T) {
	r := New()
	read := func() Totals {
		totals, err := r.ReadTotals(func(int) bool { return true })
		if err != nil {
			t.Fatal(err)
		}
		return totals
	}
	for range 50 {
		r.Group(0).ObserveDecision(time.Minute)
	}
	before := read()
	for i := range 100 {
		r.Group(i % 2).ObserveDecision(time.Duration(i+1) * time.Millisecond)
		r.Group(i%2).CountRecord("a", "")
	}
	r.Group(1).CountDeadLetter("late")
	after := read()
	for quantile, want := range map[float64]time.Duration{0.02: 2 * time.Millisecond, 0.5: 50 * time.Millisecond, 0.99: 99 * time.Millisecond} {
		if got := after.EstimateLatency(before, quantile); got < want || got > want*11/10 {
			t.Errorf("EstimateLatency(%v) = %v; want a little above %v", quantile, got, want)
		}
	}
	if after.Records["a"] != 100 || after.DeadLetters != 1 || after.EstimateLatency(after, 0.5) != 0 || before.EstimateLatency(after, 0.5) != 0 {
		t.Errorf("totals = %v; want 100 records, a dead letter, and no latency while idle or after a reset", after)
	}
}
