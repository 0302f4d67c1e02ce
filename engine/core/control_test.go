package core_test

import (
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// After log time is set back, timers by event time neither fire at once nor wait for the
// wrong day, also across a restart.
func TestRewindLowersEventClocks(t *testing.T) {
	for _, groups := range []int{1, 2} {
		r := newRig(t, groups)
		everywhere := func(items ...core.Item) {
			for g := range groups {
				r.settle(g, r.apply(g, items...))
			}
		}
		right := r.now
		rewind := core.Item{Control: &core.Control{Kind: core.ControlRewind, To: int64(right)}}
		r.now += 40 * state.Day
		r.tell(told{Key: "b", N: 1})
		everywhere()
		r.now = right
		if everywhere(rewind); r.cores[0].LogTime() == right {
			t.Fatal("log time is set back at level 1, where released replicas would not")
		}
		everywhere(core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: feature.ClockRewind}})
		everywhere(rewind)
		if groups == 1 {
			r.restart()
		}
		r.tell(told{Key: "a", Do: "settle", Deep: int64(5 * state.Second)})
		for want, pause := range []state.Time{14 * state.Second, 2 * state.Second} {
			r.now += pause
			r.tell(told{Key: "b", N: 1})
			everywhere()
			if everywhere(); len(r.tally.observed) != want {
				t.Errorf("%d groups: fired %v; want %d timers", groups, r.tally.observed, want)
			}
		}
	}
}
