package livesegment_test

import (
	"slices"
	"strconv"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/livesegment"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// homes is a stage whose keys note when a walk reaches them.
type homes struct {
	founded operators.In[operators.Field]
	walked  operators.In[event.SegmentWalk]

	reviewed   []string
	lastReview state.Time
}

func (o *homes) Declare(d *operators.Declaration) {
	operators.Publishes[event.Policy](d, "policies")
	rows := operators.Keeps[operators.Field](d, "rows", operators.MaxRows(1))
	o.founded = operators.On(d, "founded", func(c operators.Context, e *operators.Field) error {
		rows.Set(c, "", *e)
		return nil
	})
	o.walked = operators.On(d, "segments.due", func(c operators.Context, _ *event.SegmentWalk) error {
		o.reviewed, o.lastReview = append(o.reviewed, c.Key()), c.LogTime()
		return nil
	})
}

// timeWalk checks that a walk reaches every home once, and returns how much log time that takes.
func timeWalk(t *testing.T, level uint64, backlog state.Time) state.Time {
	const start = 20_000 * state.Day
	check := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	b := topology.New("walk")
	home := topology.Attach(b, "home", &homes{})
	walker := topology.Attach(b, "walker", &livesegment.Walker{HomeStage: "home"})
	topology.Source(b, "in", home.founded, func(e *operators.Field) string { return e.Value })
	topology.Source(b, "in", walker.Begun, func(*event.SegmentWalk) string { return "segments" })
	topology.Connect(b, walker.PassOn, walker.Begun)
	topology.Connect(b, walker.Review, home.walked)
	plan, err := b.Build()
	check(plan, err)
	rig, err := operatortest.NewRigAt(level, 2, plan, start)
	check(rig, err)

	// The rig has 16 shards. Half of them get exactly one step of homes, and the others one home more.
	var keys []string
	var sizes [16]int
	for n := 0; len(keys) < 16*32+8; n++ {
		key := strconv.Itoa(n)
		if shard := int(state.ShardOf(key, len(sizes))); sizes[shard] < 32+shard%2 {
			sizes[shard]++
			keys = append(keys, key)
			check(rig.Tell("founded", &operators.Field{Value: key}, operatortest.Envelope{}))
		}
	}
	rig.SetPresent(start + backlog)
	check(rig.Tell("segments.walk", &event.SegmentWalk{}, operatortest.Envelope{}))
	check(rig.Step(2 * state.Second))
	slices.Sort(keys)
	slices.Sort(home.reviewed)
	if !slices.Equal(home.reviewed, keys) {
		t.Errorf("the walk made %d reviews; want one for each of %d homes", len(home.reviewed), len(keys))
	}
	return home.lastReview - start
}

// In a backlog, log time follows the records, so a pause could last for hours.
func TestWalkDoesNotPauseInBacklog(t *testing.T) {
	const pauses = (16 + 8) * 32 * state.Millisecond
	for _, tt := range []struct {
		level         uint64
		backlog, want state.Time
	}{
		{feature.UnpausedWalks, state.Hour, 0},
		{feature.UnpausedWalks, 0, pauses},
		{feature.UnpausedWalks - 1, state.Hour, pauses},
	} {
		if got := timeWalk(t, tt.level, tt.backlog); got != tt.want {
			t.Errorf("level %d, backlog of %d µs: the walk took %d µs; want %d", tt.level, tt.backlog, got, tt.want)
		}
	}
}
