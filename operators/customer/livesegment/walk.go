package livesegment

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Walker has every home review its segments after a new policy, since nothing else reaches a silent customer
// who is not followed yet. It has a key in each shard, which lists the homes there and then passes the walk on.
// A customer who moves past the walk is reviewed on arrival. The topic of customer states is filled by the same walk.
type Walker struct {
	Begun operators.In[event.SegmentWalk] `name:"segments.walk" call:"beginShard" since:"feature.Segments"`

	PassOn operators.Out[event.SegmentWalk] `name:"segments.walk"` // to the key in the next shard
	Review operators.Out[event.SegmentWalk] `name:"segments.due"`  // to each home

	Policies operators.Broadcast[event.Policy] `name:"policies"`

	progress operators.Table[WalkProgress] `name:"progress" rows:"1" erase:"by_handler"` // names a home only until the next step
	steps    operators.Steps               `name:"step" call:"visitHomes" bound:"homesPerStep" pause:"stepPause"`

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
	stepPause    = homesPerStep * state.Millisecond
)

// beginShard replaces the walk for an earlier policy, if it has caught up with that.
func (o *Walker) beginShard(c operators.Context, e *event.SegmentWalk) error {
	walk := *e
	if before := o.progress.Stored(c, ""); before != nil && c.Level() >= feature.StateTopics { // it may be for the other policy
		walk.Policy, walk.Outputs = max(walk.Policy, before.Walk.Policy), max(walk.Outputs, before.Walk.Outputs)
	}
	o.progress.Set(c, "", WalkProgress{Walk: walk})
	o.steps.Start(c, "")
	return nil
}

func (o *Walker) visitHomes(c operators.Context, _ string) (operators.Progress, error) {
	p, _ := o.progress.Get(c, "")
	if policy.Segments(c, o.Policies).Version < p.Walk.Policy ||
		policy.Outputs(c, o.Policies).Version < p.Walk.Outputs { // it has not reached this group yet
		o.steps.Set(c, "", c.LogTime()+state.Second)
		return operators.Done(), nil
	}
	homes, next := o.steps.WalkKeys(c, o.HomeStage, p.Next)
	for _, home := range homes {
		o.Review.Emit(c, home, &p.Walk)
	}
	if next != "" {
		o.progress.Set(c, "", WalkProgress{Walk: p.Walk, Next: next})
		return operators.More(""), nil
	}
	o.progress.Delete(c, "")
	done := p.Walk.ShardsDone + 1
	if key := operators.FindNextShard(c, done); key != "" {
		o.PassOn.Emit(c, key, &event.SegmentWalk{Policy: p.Walk.Policy, Outputs: p.Walk.Outputs, ShardsDone: done})
	}
	return operators.Done(), nil
}
