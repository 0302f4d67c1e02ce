package core

import (
	"cmp"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
	"anabranch.dev/topology"
)

// conflater is the part that keeps the latest record per key of conflated sinks, and moves
// these to the outbox every [topology.ConflateEvery]. Records wait in a queue, in which a later
// one supersedes those with its key and round. A large round leaves in slices, so that no decision
// waits for all of it. What an entry has added is a block in the group shard; see block.go.
//
// Invariants: replaced records leave no gaps, since a record is numbered only when it is flushed. One that has come with
// its number, from [operators.EmitNumbered], replaces only a record of the same number. A flush is scheduled whenever
// records wait. None of a frozen shard is in the queue.
type conflater struct {
	*txn
	outbox    *outbox
	timers    *timers
	decisions *decisions

	due state.Time // of the next flush, 0 for none

	queue   []queuedRecord
	latest  map[uint64]int  // positions in queue; see [conflater.findLatest]
	flushed int             // queue[:flushed] has left
	blocks  []queuedBlock   // the stored beginning of queue
	batch   []*queuedRecord // reused by flushRecords

	legacyShards []state.Shard // served shards that have legacy rows
}

var (
	tabConflateBlock = newTable[conflateBlock]("!conflate", "block", allowLargeRows) // row key: number
	stageConflate    = stageID(tabConflateBlock.Stage)
)

type conflateBlock struct {
	Rows []queuedRecord `v:"rows"`
}

// queuedRecord is a record that waits, and the cell that emitted it.
type queuedRecord struct {
	shard, stage uint64
	key          string
	round        state.Time // when its round is due; a round takes records until it begins to leave
	number       uint64     // 0 unless its operator keeps the numbers
	record       *operators.Record

	isReplaced bool // by a later one in the queue; it is not stored, and [conflater.indexQueue] restores it
}

// Visit leaves out the fields that publishing sets, so that the record can go to the outbox
// while an older block still has it.
func (q *queuedRecord) Visit(v state.Visitor) {
	if q.record == nil {
		q.record = new(operators.Record)
	}
	r := q.record
	v.Uint("shard", &q.shard)
	v.Uint("stage", &q.stage)
	v.String("cell", &q.key)
	v.Time("round", &q.round)
	v.String("topic", &r.Topic)
	v.String("type", &r.Type)
	v.Uint("port", &r.Port)
	v.String("key", &r.Key)
	state.VisitStruct(v, "cause", &r.Cause)
	v.Uint("bytes", &r.Bytes)
	v.Nested("payload", r.Payload.Value, &r.Payload.Raw)
	if v.Level() >= feature.ShelfNumbers {
		v.Uint("number", &q.number)
	}
}

// conflateKey is the same for the records that replace each other.
type conflateKey struct {
	shardAndPort uint64
	round        state.Time // 0 if there is a number
	number       uint64
	key          string
}

func (q *queuedRecord) conflateKey() conflateKey {
	if q.number > 0 {
		return conflateKey{q.shard<<32 | q.record.Port, 0, q.number, q.record.Key}
	}
	return conflateKey{q.shard<<32 | q.record.Port, q.round, 0, q.record.Key}
}

// findLatest returns a key's slot in the index, and the position of its latest record. The slot is the key's hash, or
// the next number that no other key has. Every order comes here, and a map with the whole key is slower.
func (c *conflater) findLatest(key conflateKey) (slot uint64, at int, isQueued bool) {
	for slot = xxh3.HashString(key.key) + key.shardAndPort + (key.number+uint64(key.round))*oddMultiplier; ; slot++ {
		if at, isQueued = c.latest[slot]; !isQueued || c.queue[at].conflateKey() == key {
			return slot, at, isQueued
		}
	}
}

const oddMultiplier = 0x9e3779b97f4a7c15 // keeps consecutive numbers far apart

// mayReplace reports whether a record with a number of its operator's waits in a round that still takes records.
func (c *conflater) mayReplace(shard state.Shard, out *operators.OutPort, key string, number uint64) bool {
	_, at, isQueued := c.findLatest(conflateKey{uint64(shard)<<32 | uint64(out.ID), 0, number, key})
	return number > 0 && isQueued && at >= c.flushed && !c.isLeaving(c.queue[at].round)
}

// queuedBlock is the stored form of queue[from:to].
type queuedBlock struct {
	number   uint64
	from, to int
}

const (
	maxFlushRecords  = 64       // bounds one flush
	maxQueuedRecords = 16 << 10 // records beyond these are due at once, even if log time stands still

	// A round of more than maxFlushRecords leaves in slices, which ride on entries that come anyway.
	sliceRecords  = 8
	maxSliceGap   = state.Millisecond
	spreadTime    = 10 * state.Millisecond
	slicePatience = 5 * state.Millisecond // after which a slice gets an entry, and is a whole flush
)

func loadConflater(t *txn, o *outbox, timers *timers, d *decisions, due state.Time) *conflater {
	c := &conflater{txn: t, outbox: o, timers: timers, decisions: d, due: due, latest: map[uint64]int{}}
	c.cellOf(t.groupShard).Scan(tabConflateBlock, "", "", func(row string, v state.Visitable) bool {
		number, _ := packing.ParseNumberKey(row)
		from := len(c.queue)
		c.queue = append(c.queue, v.(*conflateBlock).Rows...)
		c.blocks = append(c.blocks, queuedBlock{number, from, len(c.queue)})
		return true
	})
	for i := range c.queue {
		q := &c.queue[i]
		q.record = o.copyDecoded(q.record)
		q.record.Number = q.number
	}
	c.indexQueue()
	return c
}

func (c *conflater) cellOf(shard state.Shard) state.Cell { return c.openCell(shard, stageConflate, "") }

// keepLatest keeps r, replacing the waiting record with the same [conflateKey].
func (c *conflater) keepLatest(from state.CellID, r *operators.Record) {
	if c.due == 0 {
		c.due = c.logTime + topology.ConflateEvery
	}
	if !c.inBlocks {
		c.keepLegacyRow(from, r)
		return
	}
	last, round := len(c.queue), c.logTime+topology.ConflateEvery
	if last > c.flushed && !c.isLeaving(c.queue[last-1].round) {
		round = c.queue[last-1].round
	}
	c.queue = append(c.queue, queuedRecord{shard: uint64(from.Shard), stage: uint64(from.Stage), key: from.Key,
		round: round, number: r.Number, record: r})
	c.indexRecord(last)
	if last-c.flushed >= maxQueuedRecords {
		c.due = min(c.due, c.logTime)
	}
}

func (c *conflater) hasRecords() bool { return c.flushed < len(c.queue) || len(c.legacyShards) > 0 }

// scheduleBacklog makes waiting records due at once, unless a flush is scheduled.
func (c *conflater) scheduleBacklog() {
	if c.due == 0 && c.hasRecords() {
		c.due = c.logTime
	}
}

func (c *conflater) isDueBy(t state.Time) bool { return duetime.ComesBy(c.due, t) }

// isLeaving reports whether a round's first slice has left: only a slice moves due beyond its round.
func (c *conflater) isLeaving(round state.Time) bool { return round < c.due }

// nextTick returns when a flush needs an entry of its own, or 0.
func (c *conflater) nextTick() state.Time {
	if c.flushed < len(c.queue) && c.isLeaving(c.queue[c.flushed].round) {
		return c.due + slicePatience
	}
	return c.due
}

// holdsRecordsOf reports whether a record may wait that was emitted at or before a time.
func (c *conflater) holdsRecordsOf(at state.Time) bool {
	at += topology.ConflateEvery
	return c.isDueBy(at) || c.flushed < len(c.queue) && c.queue[c.flushed].round <= at
}

// rewindTo makes all waiting records due by a time.
func (c *conflater) rewindTo(to state.Time) {
	c.due = min(c.due, to)
	for i := range c.queue {
		c.queue[i].round = min(c.queue[i].round, to)
	}
	c.indexQueue()
	for _, b := range c.blocks {
		c.storeBlock(c.cellOf(c.groupShard), b)
	}
}

func (c *conflater) indexQueue() {
	clear(c.latest)
	for i := range c.queue {
		c.indexRecord(i)
	}
}

// indexRecord makes a record the latest of its key. Marking the one before spares a flush the lookup of each record.
func (c *conflater) indexRecord(at int) {
	slot, before, isQueued := c.findLatest(c.queue[at].conflateKey())
	if isQueued {
		c.queue[before].isReplaced = true
	}
	c.latest[slot] = at
	c.queue[at].isReplaced = false
}

// flushRecords moves the records that have waited longest to the outbox, by shard, port and key.
func (c *conflater) flushRecords() {
	if len(c.legacyShards) > 0 || c.flushed == len(c.queue) {
		c.flushLegacyRows()
		return
	}
	batch, round, room := c.batch[:0], c.queue[c.flushed].round, c.chooseFlushSize()
	for ; len(batch) < room && c.flushed < len(c.queue) && c.queue[c.flushed].round == round; c.flushed++ {
		if row := &c.queue[c.flushed]; !row.isReplaced {
			batch = append(batch, row)
		}
	}
	slices.SortFunc(batch, func(a, b *queuedRecord) int {
		x, y := a.record, b.record
		if a.shard != b.shard || x.Port != y.Port {
			return cmp.Compare(a.shard<<32|x.Port, b.shard<<32|y.Port)
		}
		return cmp.Or(strings.Compare(x.Key, y.Key), cmp.Compare(a.number, b.number))
	})
	for _, row := range batch {
		c.publishRecord(row)
	}
	c.meter.CountStep(len(batch))
	c.batch, c.due = batch, c.chooseNextDue(round, room)
}

func (c *conflater) chooseFlushSize() int {
	waiting := c.queue[c.flushed:]
	switch {
	case c.cfg.Clock == ClockReplay || c.logTime-c.due >= slicePatience || len(waiting) >= maxQueuedRecords:
		return maxFlushRecords
	case c.isLeaving(waiting[0].round):
		return sliceRecords
	}
	for i, latest := 0, 0; i < len(waiting); i++ {
		if waiting[i].isReplaced {
			continue
		}
		if latest++; latest > maxFlushRecords {
			return sliceRecords
		}
	}
	return maxFlushRecords
}

// chooseNextDue follows a flush with room for so many records. Each takes a share of spreadTime that
// grows as fewer wait, so that the largest round leaves in about five times that.
func (c *conflater) chooseNextDue(round state.Time, room int) state.Time {
	waiting := c.queue[c.flushed:]
	switch {
	case len(waiting) == 0:
		return 0
	case waiting[0].round != round:
		return waiting[0].round
	case c.cfg.Clock == ClockReplay: // nobody waits for a single decision
		return c.due
	}
	return c.due + state.Time(room)*min(maxSliceGap/sliceRecords, spreadTime/state.Time(len(waiting))+1)
}

func (c *conflater) flushAll() {
	for c.hasRecords() {
		c.flushRecords()
	}
}

// publishRecord gives a record its id, and its number unless it has one. It appends it to the outbox.
func (c *conflater) publishRecord(q *queuedRecord) {
	shard, stage, r := state.Shard(q.shard), c.stages[state.StageID(q.stage)], q.record
	if stage == nil {
		return // the plan no longer has the stage, nor its topic
	}
	if q.number > 0 {
		r.Number, r.ID = q.number, c.decisions.formatID(shard, stage.Name, r.Topic, r.Key, q.number)
	} else {
		meta := c.timers.openMeta(state.CellID{Shard: shard, Stage: stage.ID, Key: q.key})
		r.Number, r.ID = c.decisions.numberRecord(meta, stage.Name, r.Topic, r.Key)
		c.timers.saveMeta(meta)
	}
	c.outbox.appendRecord(shard, r)
}

// flushEntry makes the blocks hold exactly the records that have not left the queue.
func (c *conflater) flushEntry() {
	if len(c.queue) == 0 {
		return
	}
	cell := c.cellOf(c.groupShard)
	for len(c.blocks) > 0 && c.blocks[0].to <= c.flushed {
		cell.Delete(tabConflateBlock, packing.NumberKey(c.blocks[0].number))
		c.blocks = c.blocks[1:]
	}
	// A block that has left in part is stored again without that part. New records get new blocks behind the last.
	next := queuedBlock{from: c.flushed}
	if n := len(c.blocks); n > 0 {
		if first := &c.blocks[0]; first.from < c.flushed {
			first.from = c.flushed
			c.storeBlock(cell, *first)
		}
		next = queuedBlock{number: c.blocks[n-1].number + 1, from: c.blocks[n-1].to}
	}
	for ; next.from < len(c.queue); next.number, next.from = next.number+1, next.to {
		next.to = next.from
		for size := int64(0); size < maxBlockBytes && next.to < len(c.queue); next.to++ {
			row := &c.queue[next.to]
			size += estimateSize(row.record) + int64(len(row.key))
		}
		c.storeBlock(cell, next)
		c.blocks = append(c.blocks, next)
	}
	if 2*c.flushed >= len(c.queue) {
		c.dropFlushed()
	}
}

func (c *conflater) storeBlock(cell state.Cell, b queuedBlock) {
	cell.Set(tabConflateBlock, packing.NumberKey(b.number), &conflateBlock{slices.Clone(c.queue[b.from:b.to])}, 0)
}

// dropFlushed moves the waiting records to the beginning of the queue.
func (c *conflater) dropFlushed() {
	c.queue = slices.Delete(c.queue, 0, c.flushed)
	for i := range c.blocks {
		c.blocks[i].from, c.blocks[i].to = c.blocks[i].from-c.flushed, c.blocks[i].to-c.flushed
	}
	c.flushed = 0
	c.indexQueue()
}
