package deadline

import (
	"math"
	"slices"
	"testing"
)

func TestEveryRiskHasAnUrgency(t *testing.T) {
	got, want := slices.Sorted(slices.Values(risksByUrgency)), slices.Sorted(slices.Values(Risks))
	if !slices.Equal(got, want) {
		t.Errorf("risksByUrgency has %v; want %v", got, want)
	}
}

func TestRiskOutranksAnyDeadline(t *testing.T) {
	var last uint64
	for i := range risksByUrgency {
		risks := slices.Sorted(slices.Values(risksByUrgency[i:]))
		for _, next := range []*Next{{Due: math.MinInt64}, {Due: 1}, {Due: 2}, {Due: math.MaxInt64}, nil} {
			rank := RankUrgency(risks, next)
			if rank <= last {
				t.Errorf("RankUrgency(%v, %v) = %#x; want more than %#x", risks, next, rank, last)
			}
			last = rank
		}
	}
}
