package core_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
)

// drainer stores an event's N rows in two tables, and then deletes them in steps. The event's Do is the job's id.
type drainer struct {
	in     operators.In[told]
	tables [2]operators.Table[told]
	steps  operators.Steps

	deleted []int // by each step
	failure error // of every step but the first
}

func (o *drainer) Declare(d *operators.Declaration) {
	for i := range o.tables {
		o.tables[i] = operators.Keeps[told](d, fmt.Sprint("rows", i), operators.MaxRows(9))
	}
	o.steps = operators.OnSteps(d, "drain", o.steps, func(c operators.Context, id string) (operators.Progress, error) {
		return o.drainRows(c, id), o.failure
	})
	o.in = operators.On(d, "told", func(c operators.Context, e *told) error {
		for i := range e.N {
			o.tables[i%2].Set(c, fmt.Sprint(i), told{})
		}
		o.steps.Continue(c, o.drainRows(c, e.Do))
		return nil
	})
}

func (o *drainer) drainRows(c operators.Context, id string) operators.Progress {
	rows := 0
	count := func(string) { rows++ }
	hasMore := o.steps.Drain(c,
		operators.Drained{Table: o.tables[0].Spec, Visit: count},
		operators.Drained{Table: o.tables[1].Spec, Visit: count})
	o.deleted = append(o.deleted, rows)
	return operators.MoreIf(hasMore, id)
}

// stepsRig runs a drainer with a bound of three rows.
type stepsRig struct {
	*mover
	*drainer
}

func newStepsRig(t *testing.T, groups int, clock core.Clock, steps operators.Steps) stepsRig {
	steps.Bound, steps.IsErasing = 3, func(id string) bool { return id == "erase" }
	b := topology.New("steps")
	r := stepsRig{newMover(t, groups, 1), topology.Add(b, "drainer", &drainer{steps: steps})}
	topology.Source(b, "in", r.in, func(e *told) string { return e.Key })
	p, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	for g := range groups {
		r.stores[g], r.index[g] = memstate.New(core.Tables(p), codec.New()), 0
		r.cores[g], err = core.New(core.Config{Plan: p, Codec: codec.New(), Shards: shards, Group: g, Groups: groups,
			Incarnation: 1, Clock: clock, GroupOf: func(s state.Shard) int { return int(s) % groups }}, r.stores[g])
		if err != nil {
			t.Fatal(err)
		}
	}
	r.raiseTo(feature.SteppedScans)
	r.settle(r.home(), r.apply(r.home(), core.Item{Control: &core.Control{Kind: core.ControlOpen, Partition: &part}}))
	return r
}

// checkAfter lets time pass, and then compares how many rows each step so far has deleted.
func (r stepsRig) checkAfter(wait state.Time, want ...int) {
	r.t.Helper()
	r.now += wait
	r.pump()
	if !slices.Equal(r.deleted, want) {
		r.t.Fatalf("the steps deleted %v rows; want %v", r.deleted, want)
	}
}

func (r stepsRig) checkErasing(group int, want bool) {
	r.t.Helper()
	if got := r.cores[group].HasUnfinishedErasure(); got != want {
		r.t.Errorf("group %d: HasUnfinishedErasure() = %t; want %t", group, got, want)
	}
}

func TestStepsKeepBoundAndPace(t *testing.T) {
	const ms, wall, replay = state.Millisecond, core.ClockWall, core.ClockReplay
	slow := operators.Steps{Pace: func(c operators.Context) state.Time { return operators.NextStepAfter(c, 9*ms) }}
	whole := operators.Steps{WholeInReplay: true}
	for _, tt := range []struct {
		name      string
		clock     core.Clock
		isBacklog bool
		steps     operators.Steps
		rows      int64
		pause     state.Time
		want      []int
	}{
		{name: "live", clock: wall, rows: 7, pause: ms, want: []int{3, 3, 1}},
		{name: "short job", clock: wall, rows: 2, want: []int{2}},
		{name: "exactly the bound", clock: wall, rows: 3, pause: ms, want: []int{3, 0}},
		{name: "backlog", clock: wall, isBacklog: true, rows: 7, want: []int{3, 3, 1}},
		{name: "replay", clock: replay, rows: 7, want: []int{3, 3, 1}},
		{name: "own pace", clock: wall, steps: slow, rows: 7, pause: 9 * ms, want: []int{3, 3, 1}},
		{name: "own pace in a replay", clock: replay, steps: slow, rows: 7, want: []int{3, 3, 1}},
		{name: "whole in a replay", clock: replay, steps: whole, rows: 7, want: []int{7}},
		{name: "not whole in a backlog", clock: wall, isBacklog: true, steps: whole, rows: 7, want: []int{3, 3, 1}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := newStepsRig(t, 1, tt.clock, tt.steps)
			apply := func(items ...core.Item) {
				e := &core.Entry{Level: r.cores[0].Level(), Time: r.now, Items: items}
				if tt.isBacklog {
					e.Present, e.Reached = r.now+state.Hour, r.now
				}
				r.index[0]++
				r.cores[0].Apply(r.index[0], e)
			}
			start := r.now
			apply(core.Item{Range: r.rangeOf(told{Key: "k", N: tt.rows})})
			for entries := 0; entries < 9 && len(r.deleted) < len(tt.want); entries++ {
				r.now = r.cores[0].NextTimer()
				apply()
			}
			if got, want := r.now-start, tt.pause*state.Time(len(tt.want)-1); got != want {
				t.Errorf("the job took %d µs; want %d", got, want)
			}
			r.checkAfter(state.Second, tt.want...)
		})
	}
}

func TestStepsAreUnboundedBelowTheirLevel(t *testing.T) {
	r := newStepsRig(t, 1, core.ClockWall, operators.Steps{Since: feature.SteppedScans + 1})
	r.tell(told{Key: "k", N: 4})
	r.checkAfter(state.Millisecond, 4)
	r.raiseTo(feature.SteppedScans + 1)
	r.tell(told{Key: "k", N: 4})
	r.checkAfter(state.Millisecond, 4, 3, 1)
}

func TestStepsSkipTheirPauseInAReplay(t *testing.T) {
	r := newStepsRig(t, 1, core.ClockReplay, operators.Steps{Pause: state.Second})
	r.tell(told{Key: "k", N: 4})
	r.checkAfter(state.Millisecond, 3)
	r.checkAfter(state.Second, 3, 1)
	r.raiseTo(feature.UnpausedWalks)
	r.tell(told{Key: "k", N: 4})
	r.checkAfter(0, 3, 1, 3, 1)
}

func TestStepsMarkErasureUntilLastStep(t *testing.T) {
	for _, id := range []string{"erase", "tidy"} {
		r := newStepsRig(t, 1, core.ClockWall, operators.Steps{})
		r.tell(told{Key: "k", N: 7, Do: id})
		r.checkErasing(0, id == "erase")
		r.checkAfter(state.Millisecond, 3, 3)
		r.checkErasing(0, id == "erase")
		r.checkAfter(state.Millisecond, 3, 3, 1)
		r.checkErasing(0, false)
	}
}

func TestStepsStopAtFailureAndKeepMark(t *testing.T) {
	r := newStepsRig(t, 1, core.ClockWall, operators.Steps{})
	r.failure = operators.Rejectf("no_good", "the test fails this step")
	r.tell(told{Key: "k", N: 7, Do: "erase"})
	r.checkAfter(state.Millisecond, 3, 3)
	r.checkAfter(state.Second, 3, 3)
	r.checkErasing(0, true)
}

func TestStepsKeepDueTimeAfterRewind(t *testing.T) {
	r := newStepsRig(t, 1, core.ClockWall, operators.Steps{})
	r.tell(told{Key: "before", N: 4, Do: "erase"})
	r.now -= state.Minute
	r.run(0, core.Item{Control: &core.Control{Kind: core.ControlRewind, To: int64(r.now)}})
	r.tell(told{Key: "after", N: 5})
	r.checkAfter(state.Millisecond, 3, 3, 2) // the new job follows the rewound clock
	r.checkErasing(0, true)
	r.checkAfter(state.Minute, 3, 3, 2, 1)
	r.checkErasing(0, false)
}

func TestStepsMoveWithTheirShard(t *testing.T) {
	r := newStepsRig(t, 2, core.ClockWall, operators.Steps{})
	r.tell(told{Key: "k", N: 7, Do: "erase"})
	shard, from := state.ShardOf("k", shards), r.groupOf("k")
	to := 1 - from
	r.run(from, core.Item{Control: &core.Control{Kind: core.ControlMove, Shard: uint64(shard), Group: uint64(to)}})
	r.checkAfter(0, 3)
	r.checkErasing(from, false)
	r.checkErasing(to, true)
	r.checkAfter(state.Millisecond, 3, 3)
	r.checkAfter(state.Millisecond, 3, 3, 1)
	r.checkErasing(to, false)
}
