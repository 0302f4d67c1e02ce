package core

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/state"
)

// When a state of the replay clock goes live, log time leaps to the present, and every timer and expiry in between
// is overdue. One pass over them all could hold the group for minutes. So until they are done a pass takes only
// a step of them, and is its entry's last if it leaves some.

// The size of a step.
const (
	stepIndexRows     = 1024     // of one clock, divided among the shards
	stepReminderBytes = 32 << 10 // about a thousand, and more than any block holds
)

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

// takeStep is [agenda.takeDue] for a bounded pass. The other reminders wait in the overdue bucket, which
// is taken from its end.
func (a *agenda) takeStep(due []reminder) (_ []reminder, more bool) {
	if first := a.nextDue(); first == 0 || first > a.logTime { // whether such a pass is made differs between replicas
		return due, false
	}
	come := a.takeTimely(nil)
	slices.SortFunc(come, func(x, y reminder) int {
		return cmp.Or(cmp.Compare(y.due, x.due), cmp.Compare(x.id.Key, y.id.Key), cmp.Compare(x.id.Stage, y.id.Stage),
			cmp.Compare(x.id.Shard, y.id.Shard), cmp.Compare(x.next, y.next))
	})
	for _, r := range come {
		a.addReminder(r)
	}
	a.storePending()
	more = a.listOf(overdueBucket).takeLastBlocks(stepReminderBytes, func(items []byte) {
		visitReminders(overdueBucket, items, func(r reminder) { due = append(due, r) })
	})
	if !more {
		a.overdue = 0
	}
	return due, more
}
