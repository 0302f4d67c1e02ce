package livesegment

import (
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Walker has every home review its segments after a new policy, since nothing else reaches a silent customer
// who is not followed yet. It has a key in each shard, which lists the homes there and then passes the walk on.
// A customer who moves past the walk is reviewed on arrival.
type Walker struct {
	Begun operators.In[event.SegmentWalk] `name:"segments.walk" call:"beginShard" since:"feature.Segments"`

	PassOn operators.Out[event.SegmentWalk] `name:"segments.walk"` // to the key in the next shard
	Review operators.Out[event.SegmentWalk] `name:"segments.due"`  // to each home

	Policies operators.Broadcast[event.Policy] `name:"policies"`

	progress  operators.Table[WalkProgress] `name:"progress" rows:"1" erase:"by_handler"` // names a home only until the next step
	stepTimer operators.Timer               `name:"step" call:"visitHomes"`

	HomeStage string // the name of the stage of homes in the plan
}

// WalkProgress is how far a walk has come in one shard.
type WalkProgress struct {
	Walk event.SegmentWalk `v:"walk"`
	Next string            `v:"next"` // key of a home
}

// The pace of a walk leaves most of a group's time to decisions.
const (
	homesPerStep = 32
	pausePerHome = state.Millisecond
)

// beginShard replaces the walk for an earlier policy, if it has caught up with that.
func (o *Walker) beginShard(c operators.Context, e *event.SegmentWalk) error {
	o.progress.Set(c, "", WalkProgress{Walk: *e})
	o.stepTimer.Set(c, "", c.LogTime()+homesPerStep*pausePerHome)
	return nil
}

func (o *Walker) visitHomes(c operators.Context, _ string) error {
	p, _ := o.progress.Get(c, "")
	if policy.Segments(c, o.Policies).Version < p.Walk.Policy { // it has not reached this group yet
		o.stepTimer.Set(c, "", c.LogTime()+state.Second)
		return nil
	}
	lister := operators.EngineOf(c)
	homes := lister.ListKeys(o.HomeStage, p.Next, homesPerStep+1)
	for _, home := range homes[:min(len(homes), homesPerStep)] {
		o.Review.Emit(c, home, &p.Walk)
	}
	if len(homes) > homesPerStep {
		o.progress.Set(c, "", WalkProgress{Walk: p.Walk, Next: homes[homesPerStep]})
		o.stepTimer.Set(c, "", c.LogTime()+homesPerStep*pausePerHome)
		return nil
	}
	o.progress.Delete(c, "")
	if done, shards := p.Walk.ShardsDone+1, lister.CountShards(); done < int64(shards) {
		o.PassOn.Emit(c, FindKeyInNextShard(c.Key(), shards), &event.SegmentWalk{Policy: p.Walk.Policy, ShardsDone: done})
	}
	return nil
}

// FindKeyInNextShard returns a key in the shard after that of another key. The first shard follows the last.
func FindKeyInNextShard(key string, shards int) string {
	next := (int(state.ShardOf(key, shards)) + 1) % shards
	for n := 0; ; n++ {
		if key = strconv.Itoa(n); int(state.ShardOf(key, shards)) == next {
			return key
		}
	}
}
