package core

import (
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Regrouping deals the shards of a saved cluster to another number of groups, offline. It first
// learns of every old group, from [Regrouping.AddGroup]. [Regrouping.FillGroup] then makes any new group.
//
// A shard's rows are copied as they are. What an old group keeps for all its shards is
//
//	split by shard   pending and conflated records, the decision index, queued timers
//	rebuilt          reminders
//	copied           broadcast tables, which are the same everywhere; the first group's topics
//	merged           log time, watermarks, feature and founding level, the last erasure, going live
//	left to an heir  counters, and the dead letters and records of the group's own shard
//	dropped          placements, members, and the numbers of lanes and broadcasts
//
// Invariants: no operator is called, and no clock that a stage has seen goes back. A new group's rows
// depend only on the old groups' rows, not on which other new groups are made.
type Regrouping struct {
	groups []*oldGroup
}

// ErrNotDrained refuses to regroup a cluster that was saved while a shard or a message was between two
// groups. Watermarks wait for a message only while it is on a lane to another group, and a regrouping
// may put both ends into one.
var ErrNotDrained = errors.New("the cluster was not drained when it was saved")

// oldGroup is what every new group needs to know of an old one. It does not grow with the shards' rows.
type oldGroup struct {
	shards    []state.Shard // without the group shard
	index     uint64
	level     uint64
	foundedAt uint64
	inBlocks  bool
	logTime   state.Time
	position  uint64
	erased    erasedRow
	sought    []string // names that its dead letters have yet to be searched for
	goingLive *floorRow
	topics    Topics
	local     []state.Time // watermarks, as in watermarks.topics
	visible   []watermark

	counters   []counter
	letters    []*operators.DeadLetter // of the group shard
	ownRecords []*operators.Record     // of the group shard
}

// AddGroup takes note of the next old group, which it does not change.
func (r *Regrouping) AddGroup(old *Core) error {
	if err := old.checkDrained(); err != nil {
		return fmt.Errorf("%w: %w", ErrNotDrained, err)
	}
	t, shards := old.txn, old.Shards()
	g := &oldGroup{shards: shards[:len(shards)-1], index: t.store.Applied(), level: old.Level(), inBlocks: t.inBlocks, logTime: t.logTime,
		position: old.outbox.position, erased: old.erasures.last, goingLive: old.timers.goingLive, topics: old.Topics(), visible: old.watermarks.listVisible()}
	g.foundedAt = t.foundedAt
	g.sought = old.erasures.search.listNames(old.erasures.search.head.Last)
	for _, topic := range old.watermarks.topics {
		g.local = append(g.local, old.watermarks.localTime(topic))
	}
	old.outcomes.scanCounters(func(origin string, _ *counterRow) { g.counters = append(g.counters, *old.outcomes.counters[origin]) })
	old.deadLetters.cellOf(t.groupShard).Scan(tabDeadLetter, "", "", func(_ string, l state.Visitable) bool {
		g.letters = append(g.letters, l.(*operators.DeadLetter))
		return true
	})
	old.VisitPendingRecords(func(record *operators.Record) bool {
		if record.Shard == uint64(t.groupShard) {
			g.ownRecords = append(g.ownRecords, record)
		}
		return true
	})
	r.groups = append(r.groups, g)
	return nil
}

// checkDrained allows announcements of watermarks and placements, which a regrouping makes anew.
func (c *Core) checkDrained() error {
	for _, m := range c.Moves() {
		if m.Phase != PhaseSweeping {
			return fmt.Errorf("shard %d was moving from group %d to group %d", m.Shard, m.From, m.To)
		}
	}
	var messages int
	c.VisitPendingMessages(func(l LaneOut) bool {
		if l.Message.Kind != KindWatermark && l.Message.Kind != KindPlaced {
			messages++
		}
		return true
	})
	if messages > 0 {
		return fmt.Errorf("messages between shards were still in flight: %d", messages)
	}
	return nil
}

// checkOwners requires that each shard is in exactly one old group.
func (r *Regrouping) checkOwners(shards int) error {
	owners := make([]int, shards)
	for _, g := range r.groups {
		for _, s := range g.shards {
			owners[s]++
		}
	}
	if s := slices.IndexFunc(owners, func(n int) bool { return n != 1 }); s >= 0 {
		return fmt.Errorf("%w: shard %d was in %d groups", ErrNotDrained, s, owners[s])
	}
	return nil
}

// OldGroups gives access to the groups of a saved cluster.
type OldGroups interface {
	// ReadGroup calls read with a group's core and a view of its store. Neither is changed or kept.
	ReadGroup(group int, read func(old *Core, rows state.Reader) error) error
}

// FillGroup makes the state of a new group in c, whose store must be empty, and returns the index that the
// state is at. It reads only the old groups that have its shards, one at a time. It commits as it goes, so
// that the store can let go of rows. [Core.BeginIncarnation] must follow.
func (r *Regrouping) FillGroup(c *Core, from OldGroups) (index uint64, err error) {
	t := c.txn
	if err := r.checkOwners(t.cfg.Shards); err != nil {
		return 0, err
	}
	for _, g := range r.groups {
		index = max(index, g.index)
	}
	t.out = &Output{}
	t.beginEntry(index + 1)
	r.mergeClocks(c)
	r.mergeWatermarks(c.watermarks)
	d := &dealer{txn: t, outbox: c.outbox, timers: c.timers, conflater: c.conflater, decisions: c.decisions, outcomes: c.outcomes,
		deadLetters: c.deadLetters, commitEntry: c.commitEntry}
	for id, g := range r.groups {
		if id%t.cfg.Groups == t.cfg.Group {
			d.inheritGroup(g, id == t.cfg.Group)
		}
		shards := slices.DeleteFunc(slices.Clone(g.shards), func(s state.Shard) bool { return !c.placement.ownsShard(s) })
		if len(shards) == 0 {
			continue
		}
		if err := from.ReadGroup(id, func(old *Core, rows state.Reader) error { return d.takeShards(old, rows, shards) }); err != nil {
			return 0, fmt.Errorf("take shards of old group %d: %w", id, err)
		}
	}
	if topics := r.groups[0].topics; t.cfg.Group == 0 && topics.Version > 0 {
		c.topicList.inheritTopics(&topics)
	}
	r.mergeErasures(c.erasures)
	c.commitEntry()
	t.endEntry()
	t.groupCell = t.openGroupCell()
	c.loadParts()
	return t.index, nil
}

// mergeClocks takes the latest log time and the highest feature level of any old group.
func (r *Regrouping) mergeClocks(c *Core) {
	for _, g := range r.groups {
		c.level.raiseTo(max(c.level.inForce, g.level))
		c.txn.setWriteLevel(c.level.inForce)
		c.level.recordFounding(g.foundedAt)
		c.txn.advanceLogTime(max(c.txn.logTime, g.logTime))
		c.outbox.position = max(c.outbox.position, g.position)
		if g.inBlocks {
			c.outbox.beginBlocks()
		}
		if g.goingLive != nil && (c.timers.goingLive == nil || g.goingLive.Time < c.timers.goingLive.Time) {
			c.timers.boundPasses(g.goingLive.Time)
		}
	}
}

// mergeWatermarks sets a topic's floor to that of the slowest old group, whose partitions may be here
// now. The other new groups count as having announced the latest time that any stage has seen.
func (r *Regrouping) mergeWatermarks(w *watermarks) {
	for i, topic := range w.topics {
		floor := r.groups[0].local[i]
		for _, g := range r.groups {
			floor = min(floor, g.local[i])
		}
		if len(r.groups) == 1 { // from now on stages see whole seconds
			floor = truncateToSecond(floor + state.Second - 1)
		}
		topic.setFloor(floor)
	}
	w.storeFloors()
	seen := slices.Clone(r.groups[0].visible)
	for i := range seen {
		for _, g := range r.groups {
			seen[i].Time = max(seen[i].Time, g.visible[i].Time)
		}
		seen[i].Depth--
	}
	for g := range w.otherGroups {
		w.applyAnnouncement(&Message{Depth: uint64(g), Payload: state.Nested{Value: &watermarkList{seen}}})
	}
}

// mergeErasures records the last erasure as one of this entry, so that every replica sweeps its files
// once the operators have finished it. The search of dead letters begins anew, for the names of all old groups.
func (r *Regrouping) mergeErasures(e *erasures) {
	for _, g := range r.groups {
		if g.erased.Index != 0 {
			e.setLast(erasedRow{e.index, max(e.last.Time, g.erased.Time)})
		}
		for _, name := range g.sought {
			e.search.addName(name)
		}
	}
}
