package core_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
)

// All timers are due at one instant. A replica that restarts after every entry must take the same steps.
func TestOverdueTimersFireInSteps(t *testing.T) {
	const keys = 5000
	fireAll := func(level uint64, restarts bool) (steps [][]string) {
		r := newRig(t, 1)
		r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: level}})
		var events []told
		for i := range keys {
			key := fmt.Sprintf("a-key-of-some-length-%d", i)
			events = append(events, told{Key: key, Do: "wake", Deep: int64(state.Hour)}, told{Key: key, Do: "settle", Deep: int64(state.Hour)})
		}
		r.tell(events...)
		r.index[0]++
		r.cores[0].GoLive(r.index[0])
		if c, _ := r.restart(); !c.IsGoingLive() || len(c.Partitions()) > 0 {
			t.Fatalf("IsGoingLive = %t, open partitions %v", c.IsGoingLive(), c.Partitions())
		}
		r.now += 400 * state.Day
		tick := core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: core.Level}} // a pass precedes each message
		for more := true; more; {
			r.apply(0, tick, tick, tick)
			next := r.cores[0].NextTimer()
			steps, r.tally.observed, more = append(steps, r.tally.observed), nil, next != 0 && next <= r.now
			if restarts {
				r.restart()
			} else if faults := listFaults(t, r.stores[0], 0, 1); len(faults) > 0 {
				t.Fatalf("level %d, after step %d: %s", level, len(steps), faults[0])
			}
		}
		if r.cores[0].IsGoingLive() {
			t.Error("the clock is still trusted after the leap")
		}
		return steps
	}
	for _, level := range []uint64{core.FirstLevel, core.Level} {
		steps := fireAll(level, false)
		for i, step := range steps {
			if len(step) > 2500 {
				t.Errorf("level %d: entry %d fired %d timers", level, i, len(step))
			}
		}
		all := slices.Concat(steps...)
		if distinct := slices.Compact(slices.Sorted(slices.Values(all))); len(all) != 2*keys || len(distinct) != 2*keys {
			t.Errorf("level %d: %d timers fired %d times; want %d once each", level, len(distinct), len(all), 2*keys)
		}
		if strings.Join(all, " ") != strings.Join(slices.Concat(fireAll(level, true)...), " ") {
			t.Errorf("level %d: restarts change the order", level)
		}
	}
}

func TestReopenedPartitionNeverGoesBack(t *testing.T) {
	r := newRig(t, 1)
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: core.Level}})
	r.tell(told{Key: "a", N: 1}, told{Key: "a", N: 1})
	for _, tt := range []struct{ from, want int64 }{{0, 2}, {9, 9}} {
		r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlClose, Partition: &part}})
		r.restart()
		if r.tell(told{Key: "a", N: 1}); r.total("a").N != 2 {
			t.Error("a range of a closed partition was applied")
		}
		r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlOpen, Partition: &part, From: tt.from}})
		if next, open := r.cores[0].NextOffset(part); !open || next != tt.want {
			t.Errorf("reopened at %d: NextOffset = %d, %t; want %d", tt.from, next, open, tt.want)
		}
	}
}

// orderedAlarms sets N timers for a key, a second apart.
type orderedAlarms struct {
	Told  operators.In[told]
	fired []state.Time
}

func (o *orderedAlarms) Declare(d *operators.Declaration) {
	operators.OrdersTimers(d, 0)
	alarm := operators.OnTimer(d, "alarm", operators.EventClock, func(c operators.Context, _ string) error {
		o.fired = append(o.fired, c.EventTime())
		return nil
	})
	o.Told = operators.On(d, "told", func(c operators.Context, e *told) error {
		for i := range state.Time(e.N) {
			alarm.Set(c, fmt.Sprint(int(i)), c.EventTime()+state.Hour+i*state.Second+state.Time(e.Deep))
		}
		return nil
	})
}

func TestOrderedStageGoesLiveInOrder(t *testing.T) {
	b := topology.New("test")
	o := topology.Add(b, "alarms", &orderedAlarms{})
	topology.Source(b, "in", o.Told, func(e *told) string { return e.Key })
	p, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	r, store := newRig(t, 1), memstate.New(core.Tables(p), codec.New())
	r.cores[0] = newCore(t, p, 0, 1, store)
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlOpen, Partition: &part}})
	r.tell(told{Key: "a", N: 200}, told{Key: "b", N: 1, Deep: int64(state.Hour)})
	r.index[0]++
	r.cores[0].GoLive(r.index[0])
	r.cores[0] = newCore(t, p, 0, 1, store)
	r.now += state.Day
	if r.apply(0, core.Item{Inputs: &core.Inputs{}}); len(o.fired) != 201 || !slices.IsSorted(o.fired) {
		t.Errorf("%d of 201 timers fired; in order: %t", len(o.fired), slices.IsSorted(o.fired))
	}
}
