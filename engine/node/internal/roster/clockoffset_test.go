package roster

import (
	"slices"
	"testing"
	"time"
)

func TestMedian(t *testing.T) {
	for _, tt := range []struct {
		list []time.Duration
		want time.Duration
	}{
		{[]time.Duration{0, 5, 1}, 1},
		{[]time.Duration{-7, 0, 100}, 0},
		{[]time.Duration{0, 4, 10, 2}, 3},
	} {
		in := slices.Clone(tt.list)
		if got := median(in); got != tt.want {
			t.Errorf("median(%v) = %d; want %d", tt.list, got, tt.want)
		}
	}
}
