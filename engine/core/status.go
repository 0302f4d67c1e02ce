package core

import (
	"maps"
	"slices"

	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file is the read-only view of a [Core] that drivers use between entries: to resume
// as a leader, to drive moves and to report status. All is as of the last applied entry.

// LogTime returns the group's clock.
func (c *Core) LogTime() state.Time { return c.txn.logTime }

// Halted returns where a broken invariant stopped the group, or nil.
func (c *Core) Halted() *Halt { return c.halt }

// Level returns the feature level in force.
func (c *Core) Level() uint64 { return c.level.inForce }

// Knows returns the highest feature level that this replica supports.
func (c *Core) Knows() uint64 { return c.txn.cfg.Knows }

// Members returns the cluster's nodes, or nil if they never changed. It must not be modified.
func (c *Core) Members() *Members { return c.membership.readMembers() }

// Topics returns the topics that were put, which only the first group has.
func (c *Core) Topics() Topics { return c.topicList.readTopics() }

// NextTimer returns the log time by which an entry is needed for due work, or an earlier one; 0 for never.
func (c *Core) NextTimer() state.Time {
	if c.scheduler.paused {
		return 0
	}
	if c.timers.leftOverdue {
		return c.txn.logTime
	}
	timer := duetime.Earlier(c.timers.nextLogClockDue(), c.timers.nextOrderedDue())
	timer = duetime.Earlier(timer, c.timers.nextUnorderedDue(c.scheduler.isStalled()))
	timer = duetime.Earlier(timer, c.outbox.copies.nextDue())
	return duetime.Earlier(timer, duetime.Earlier(c.conflater.nextTick(), c.erasures.search.nextDue()))
}

// PartitionState is a partition's position, with the outcomes of its events in this group.
type PartitionState struct {
	Partition                                Partition
	Next                                     int64
	Events, Applied, Duplicates, DeadLetters int64
	High                                     state.Time
	Idle                                     bool
	Gap                                      string

	// Bookmark describes the applied records, also those of the partitions that this one replaces.
	Bookmark Bookmark
	// ReadAt is the log time at which the last of those records was applied. Without a bookmark, it is a time at which
	// the partition was applied to its end, or 0 if none is known.
	ReadAt state.Time
	// IDShift is added to an offset before an event's id is made of it, or a table's changes are ordered by it. A
	// mirror's offsets so continue those of the lost partition, instead of repeating them for other records.
	IDShift int64
}

// Partitions lists the open input partitions whose positions this group keeps.
func (c *Core) Partitions() []PartitionState { return listPositions(c, false) }

// ClosedPartitions lists the input partitions that a group has stopped reading, because their topics were removed or
// replaced.
func ClosedPartitions(c *Core) []PartitionState { return listPositions(c, true) }

func listPositions(c *Core, closed bool) []PartitionState {
	all := make([]PartitionState, 0, len(c.inputs.positions))
	for _, p := range c.inputs.positions {
		if p.Closed != closed {
			continue
		}
		s := PartitionState{Partition: p.Partition, Next: p.Next, Events: p.Events, High: p.High, Idle: p.Idle, Gap: p.Gap}
		s.ReadAt, s.IDShift = p.ReadAt, p.IDShift
		if p.Bookmark != nil {
			s.Bookmark = *p.Bookmark
		}
		if k := c.outcomes.counters[p.key]; k != nil {
			s.Applied, s.Duplicates, s.DeadLetters = k.Applied, k.Duplicates, k.DeadLetters
		}
		all = append(all, s)
	}
	return all
}

// NextOffset returns a partition's first offset that is not applied, if the partition is open.
func (c *Core) NextOffset(partition Partition) (next int64, open bool) {
	if p := c.inputs.byPartition[partition]; p != nil && !p.Closed {
		return p.Next, true
	}
	return 0, false
}

// VisitCounters visits the outcomes counted here by origin: "api", or a partition of any group.
func (c *Core) VisitCounters(fn func(origin string, applied, duplicates, deadLetters, ignored int64)) {
	c.outcomes.scanCounters(func(origin string, r *counterRow) {
		fn(origin, r.Applied, r.Duplicates, r.DeadLetters, c.outcomes.readIgnored(origin).Ignored)
	})
}

// DeadLetterCount returns the number of dead letters kept.
func (c *Core) DeadLetterCount() int64 { return c.deadLetters.count }

// OutboxDepth returns how much is waiting for delivery to Kafka.
func (c *Core) OutboxDepth() (records int, bytes int64) {
	return c.outbox.unackedRecords, c.outbox.unackedBytes
}

// LastPosition returns the position of the last record that the group has emitted.
func (c *Core) LastPosition() uint64 { return c.outbox.position }

// ProgressOffset returns where a new leader starts reading the progress partition.
func (c *Core) ProgressOffset() int64 { return c.outbox.progress }

// OutboxRange returns the last acknowledged and the last assigned number of a shard's outbox.
func (c *Core) OutboxRange(shard state.Shard) (acked, end uint64) {
	s := &c.outbox.shards[shard]
	return s.Acked, s.Next - 1
}

// VisitPendingRecords visits the unacknowledged records in order of emission, until fn returns false.
func (c *Core) VisitPendingRecords(fn func(r *operators.Record) bool) { c.outbox.visitUnacked(fn) }

// VisitPendingMessages visits the unacknowledged messages, lane by lane, until fn returns false.
func (c *Core) VisitPendingMessages(fn func(l LaneOut) bool) { c.lanes.visitUnacked(fn) }

// LaneMessages returns the number of unacknowledged messages on all lanes.
func (c *Core) LaneMessages() (count uint64) {
	for _, n := range c.lanes.unacked { // a sum: the order of the map does not matter
		count += n
	}
	return count
}

// LastErasure returns the index and log time of the last entry with an erasure, or zeros.
func (c *Core) LastErasure() (index uint64, at state.Time) {
	return c.erasures.last.Index, c.erasures.last.Time
}

// HasUnfinishedErasure reports whether rows or dead letters have yet to be deleted for an erasure.
func (c *Core) HasUnfinishedErasure() bool { return c.erasures.hasUnfinished() }

// HasUnacked reports whether a message or record from up to an entry, and its log time, is still
// unacknowledged. It stays stored until then, even if it mentions an erased person.
func (c *Core) HasUnacked(index uint64, at state.Time) bool {
	return c.lanes.hasUnacked(index) || c.outbox.hasUnacked(at) || c.conflater.holdsRecordsOf(at)
}

// Shards lists this group's shards in order, the group shard last.
func (c *Core) Shards() []state.Shard { return slices.Collect(c.placement.ownedShards) }

// ServesShard reports whether this group owns a shard and has not frozen it.
func (c *Core) ServesShard(s state.Shard) bool { return c.placement.servesShard(s) }

// IsFrozen reports whether a shard of this group is moving to another.
func (c *Core) IsFrozen(s state.Shard) bool { return c.placement.ownsShard(s) && c.placement.frozen[s] }

// Placements lists the owners of all shards but the group shards, as far as this group knows.
func (c *Core) Placements() []Placement {
	all := make([]Placement, c.txn.cfg.Shards)
	for s := range state.Shard(len(all)) {
		all[s] = c.placement.describeShard(s)
	}
	return all
}

// Moves lists the moves that this group takes part in, by shard.
func (c *Core) Moves() (list []Move) {
	for _, s := range slices.Sorted(maps.Keys(c.placement.moves)) {
		list = append(list, c.mover.describeMove(s))
	}
	return list
}

// MoveOf returns a shard's move, if this group takes part in one.
func (c *Core) MoveOf(s state.Shard) (Move, bool) {
	if c.placement.moves[s] == nil {
		return Move{}, false
	}
	return c.mover.describeMove(s), true
}

// Departure returns what the new group of a frozen shard needs besides its rows.
func (c *Core) Departure(s state.Shard) Departure {
	return Departure{Holds: c.watermarks.listHolds(s),
		End: ImportEnd{LogTime: c.txn.logTime, Heard: c.broadcasts.listReceived(), Marks: c.watermarks.listVisible()}}
}
