package core

import "anabranch.dev/state"

// Below feature.PackedLanes each end of a lane is a cell, whose key is the shard at the other end. The row key of a
// message is its number.
var (
	tabLaneHead = newTable[queueHead]("!lane", "head")
	tabInbox    = newTable[inboxRow]("!lane-in", "head")
)

type inboxRow struct {
	Incarnation uint64 `v:"incarnation"`
	Last        uint64 `v:"last"`
}

// packLegacyLanes moves the counters of the lanes from a shard, which are empty, into its one cell. The number of
// shards bounds the work.
func (t *txn) packLegacyLanes(from state.Shard, into state.Cell) {
	for _, key := range listCellKeys(t.store, from, stageLane) {
		to, ok := parseShardKey(key)
		if !ok {
			continue
		}
		old, packed := laneRows{t.openCell(from, stageLane, key), to, false}, laneRows{into, to, true}
		head := old.readHead()
		packed.setSent(head.Next - 1)
		packed.setAcked(head.Acked)
		old.deleteCounters()
	}
}

// packLegacyInbox does the same for the lanes to a shard.
func (t *txn) packLegacyInbox(to state.Shard, into state.Cell) {
	for _, key := range listCellKeys(t.store, to, stageInbox) {
		from, ok := parseShardKey(key)
		if !ok {
			continue
		}
		old := inboxRows{t.openCell(to, stageInbox, key), from, false}
		inboxRows{into, from, true}.setApplied(old.readApplied(), t.cfg.Incarnation)
		old.deleteCounters()
	}
}
