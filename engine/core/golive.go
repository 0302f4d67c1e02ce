package core

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// When a state of the replay clock goes live, log time leaps to the present, and every timer and expiry in between
// is overdue. One pass over them all could hold the group for minutes. So until they are done a pass takes only
// a step of them, and is its entry's last if it leaves some.

// stepIndexRows is how many index rows of one clock a step takes, divided among the shards. The agenda bounds its own step.
const stepIndexRows = 1024

// settlingTime is how long passes stay bounded after the leap. Event clocks follow it later.
const settlingTime = 10 * state.Minute

// tabGoingLive has a row while passes are bounded. It holds the log time after the leap, or 0 before it.
var tabGoingLive = newTable[floorRow](groupStageName, "going_live")

// GoLive turns a state of the replay clock into one of the wall clock, as if by an entry at index. It closes all
// partitions, because the topics may now be others, or start elsewhere. [Core.BeginIncarnation] must follow.
func (c *Core) GoLive(index uint64) {
	t := c.txn
	t.out = &Output{}
	t.beginEntry(index)
	t.cfg.Knows = Level // a lower one only limits what a backup may bring
	c.level.raiseTo(max(c.level.inForce, feature.GoingLive))
	t.setWriteLevel(c.level.inForce)
	for _, p := range c.inputs.positions {
		c.inputs.closePosition(p)
	}
	c.inputs.flushPositions()
	for _, topic := range c.watermarks.topics { // the stages have seen this time
		topic.setFloor(t.logTime)
	}
	c.watermarks.storeFloors()
	c.timers.boundPasses(0)
	c.commitEntry()
	t.endEntry()
}

// IsGoingLive reports whether log time has yet to reach the present after [Core.GoLive].
func (c *Core) IsGoingLive() bool { return c.timers.goingLive != nil && c.timers.goingLive.Time == 0 }

func (t *timers) boundPasses(leapt state.Time) {
	t.goingLive = &floorRow{leapt}
	t.groupCell.Set(tabGoingLive, "", t.goingLive, 0)
}

// trackGoingLive ends an entry while passes are bounded.
func (t *timers) trackGoingLive() {
	t.out.Overdue = t.leftOverdue
	switch leapt := t.goingLive.Time; {
	case t.present != 0: // log time waits for the inputs
	case leapt == 0:
		t.boundPasses(t.logTime)
	case !t.leftOverdue && t.logTime > leapt+settlingTime:
		t.goingLive = nil
		t.groupCell.Delete(tabGoingLive, "")
	}
}
