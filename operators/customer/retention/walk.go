package retention

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Key is the key that schedules the walks, and the row in which it publishes their settings.
const Key = policy.NameIdentity

// Walker has a key in each shard, which visits the homes there, then the identifiers, and passes the walk on.
// Walks start by the clock and do not wait for each other, so the next walk makes up for a lost one.
type Walker struct {
	Planned operators.In[event.RetentionWalk] `name:"retention.planned" call:"planWalks" since:"feature.Retention"`
	Passed  operators.In[event.RetentionWalk] `name:"retention.walk" call:"beginShard" since:"feature.Retention"`

	PassOn          operators.Out[event.RetentionWalk] `name:"retention.walk"` // to the key in the next shard
	CheckHome       operators.Out[event.RetentionWalk] `name:"home.checked"`
	CheckIdentifier operators.Out[event.RetentionWalk] `name:"identifier.checked"`

	Policies  operators.Broadcast[event.Policy]          `name:"policies"`
	Published operators.Publication[event.RetentionWalk] `name:"retention_walks" since:"feature.Retention"`

	schedules  operators.Table[Schedule] `name:"schedule" rows:"1"`
	progress   operators.Table[Progress] `name:"progress" rows:"1" erase:"by_handler"` // names a key for one step
	beginTimer operators.Timer           `name:"begin" call:"beginWalk"`
	steps      operators.Steps           `name:"step" call:"visitKeys" bound:"keysPerStep" pause:"stepPause"`

	HomeStage, IdentifierStage string // their names in the plan
}

// Schedule is the next walk.
type Schedule struct {
	Walk event.RetentionWalk `v:"walk"`
	Due  state.Time          `v:"due"` // log time
}

// Progress is how far a walk has come in one shard.
type Progress struct {
	Walk         event.RetentionWalk `v:"walk"`
	AreHomesDone bool                `v:"homes_done"`
	Next         string              `v:"next"` // key of a home or an identifier
}

const (
	// The pace of a walk leaves most of a group's time to decisions.
	keysPerStep = 32
	stepPause   = keysPerStep * state.Millisecond

	// An anonymous visitor is checked about this often in their lifetime, whatever the period.
	walksPerPeriod  = 16
	longestInterval = 14 * state.Day

	// A walk that is this late follows an outage or a leap of the clock. It waits as long again, so that unread events
	// can show who is active, and an administrator can correct the clock.
	outageDelay = state.Day
)

// planWalks takes a new policy, or a home's request to begin under the built-in policy.
func (o *Walker) planWalks(c operators.Context, e *event.RetentionWalk) error {
	if before := o.schedules.Stored(c, ""); before != nil && before.Walk.Policy >= e.Policy {
		return nil
	}
	o.Published.Publish(c, Key, *e)
	switch {
	case e.Period == 0:
		o.schedules.Set(c, "", Schedule{Walk: *e})
		o.beginTimer.Clear(c, "")
	case e.Policy == 0: // the first customer has only just arrived
		o.scheduleWalk(c, e, findInterval(e))
	default:
		o.scheduleWalk(c, e, 0)
	}
	return nil
}

func findInterval(w *event.RetentionWalk) state.Time {
	return min(w.Period/walksPerPeriod, longestInterval)
}

func (o *Walker) scheduleWalk(c operators.Context, w *event.RetentionWalk, delay state.Time) {
	o.schedules.Set(c, "", Schedule{Walk: *w, Due: c.LogTime() + delay})
	o.beginTimer.Set(c, "", c.LogTime()+delay)
}

func (o *Walker) beginWalk(c operators.Context, _ string) error {
	operators.EngineOf(c).RestoreCause(operators.Cause{}) // the first customer's event, or import, is not the cause
	s, _ := o.schedules.Get(c, "")
	if c.LogTime() > s.Due+outageDelay && !operators.IsReplay(c) {
		o.scheduleWalk(c, &s.Walk, outageDelay)
		return nil
	}
	o.scheduleWalk(c, &s.Walk, findInterval(&s.Walk))
	return o.beginShard(c, &s.Walk)
}

// beginShard ends a walk that has caught up with another, unless it has a newer policy.
func (o *Walker) beginShard(c operators.Context, e *event.RetentionWalk) error {
	if ahead := o.progress.Stored(c, ""); ahead == nil || ahead.Walk.Policy < e.Policy {
		o.progress.Set(c, "", Progress{Walk: *e})
	}
	o.steps.Start(c, "")
	return nil
}

func (o *Walker) visitKeys(c operators.Context, _ string) (operators.Progress, error) {
	p, _ := o.progress.Get(c, "")
	inForce := policy.Identity(c, o.Policies)
	if inForce.Version < p.Walk.Policy { // it has not reached this group yet
		o.steps.Set(c, "", c.LogTime()+state.Second)
		return operators.Done(), nil
	}
	if !p.AreHomesDone {
		next := o.visitHomes(c, &p)
		o.progress.Set(c, "", Progress{Walk: p.Walk, AreHomesDone: next == "", Next: next})
		return operators.More(""), nil
	}
	p.Next = o.visitIdentifiers(c, &p, identity.NewGuards(inForce.Identity))
	if p.Next != "" {
		o.progress.Set(c, "", p)
		return operators.More(""), nil
	}
	o.progress.Delete(c, "")
	walk := p.Walk
	walk.ShardsDone++
	if key := operators.FindNextShard(c, walk.ShardsDone); key != "" {
		o.PassOn.Emit(c, key, &walk)
	}
	return operators.Done(), nil
}

func (o *Walker) visitHomes(c operators.Context, p *Progress) (next string) {
	homes, next := o.steps.WalkKeys(c, o.HomeStage, p.Next)
	for _, home := range homes {
		o.CheckHome.Emit(c, home, &p.Walk)
	}
	return next
}

// visitIdentifiers is for those that have rows but no home, such as a cookie that was seen only with a shared device.
func (o *Walker) visitIdentifiers(c operators.Context, p *Progress, guards *identity.Guards) (next string) {
	keys, next := o.steps.WalkKeys(c, o.IdentifierStage, p.Next)
	for _, key := range keys {
		if guards.RetentionPeriod(guards.MakesKnown(key)) != 0 {
			o.CheckIdentifier.Emit(c, key, &p.Walk)
		}
	}
	return next
}
