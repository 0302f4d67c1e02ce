package core

import "anabranch.dev/internal/lib/planted"

// BeginIncarnation turns the state into the first state of a new incarnation of the cluster,
// as if by an entry at index. It ends a pause, and resets the Kafka cluster, the offset in the progress topic
// and, with [LanesRestart], everything that refers to another group's log, whose end may be lost.
//
// Call it once, after applying every entry that is to be kept; entries held by a halt are
// dropped. The core belongs to the old incarnation and must not be used afterwards.
func (c *Core) BeginIncarnation(index uint64, mode LaneMode) {
	c.txn.out = &Output{} // discarded: the next leader reads the lanes from their rows
	c.txn.beginEntry(index)
	c.txn.setWriteLevel(c.level.inForce)
	if mode == LanesRestart && !planted.Is("core: lanes of groups of different moments go on") {
		c.lanes.restartNumbering()
		c.inbox.restartNumbering()
		c.importer.restartImports()
		c.broadcasts.forgetReceived()
		for g := range c.txn.cfg.Groups {
			c.watermarks.forgetAnnounced(g)
		}
	}
	c.outbox.resetProgress()
	c.kafka.releaseCluster()
	c.scheduler.setPaused(false)
	c.commitEntry()
	c.txn.endEntry()
}

// LaneMode says what happens to the lanes in a new incarnation.
type LaneMode bool

const (
	// LanesContinue is for groups that form a consistent cut: the numbers of senders and
	// receivers match.
	LanesContinue LaneMode = true
	// LanesRestart is for groups whose states are from different moments. Both ends count
	// from 1 again, and unacknowledged messages are resent although they may have been applied.
	LanesRestart LaneMode = false
)
