package assembly

import (
	"slices"
	"testing"
	"testing/synctest"
)

func TestOnlyASteadyFlowFaultsTheHeapIn(t *testing.T) {
	const idle, steady, backlog = 10 << 10, 8 << 20, 100 << 20
	periods := []int64{0, idle, idle, idle, steady, steady, backlog, backlog, backlog, steady, steady, steady, idle}
	periods = append(periods, slices.Repeat([]int64{steady}, flowPeriods+1)...)
	synctest.Test(t, func(t *testing.T) {
		var allocated int64
		awaitSteadyFlow(func() int64 {
			allocated, periods = allocated+periods[0], periods[1:]
			return allocated
		})
	})
	if len(periods) != 1 {
		t.Errorf("%d periods were left; want the wait to end after %d steady ones in a row", len(periods), flowPeriods)
	}
}
