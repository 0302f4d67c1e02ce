package core

import (
	"iter"
	"slices"

	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
	"anabranch.dev/topology"
)

// Below feature.Blocks the index lists a cell at exactly its next due time.

func (t *timers) moveLegacyIndexRow(s *keymeta.StaleCell) {
	stored, _ := s.Cell.Get(keymeta.TabLegacy, "").(*keymeta.Row)
	if due := stored.NextDue(); due != s.ListedAt {
		t.saver.MoveIndexRows(s.ID, keymeta.IndexTimes{First: s.ListedAt}, keymeta.IndexTimes{First: due})
	} else {
		t.lowerBound(s.ID.Shard, logClockKey, due)
	}
}

// Below feature.Blocks each indexed decision is a row, in the cell of its shard and hour. Row key:
// the id's hash.
var tabDecision = newTable[decisionRow]("!decision", "decision", operators.Lifetime(topology.IndexLifetime))

// decisionRow names the cell that made a decision.
type decisionRow struct {
	Stage string `v:"stage"`
	Key   string `v:"key"`
}

func (d *decisions) indexLegacyDecision(id string, from state.CellID, hour int64) {
	meta, expires := d.timers.openMeta(hourCellID(from.Shard, hour)), d.logTime+tabDecision.Lifetime
	meta.Cell.Set(tabDecision, id[idHashOffset:], &decisionRow{d.stages[from.Stage].Name, from.Key}, expires)
	meta.ScheduleExpiry(expires, tabDecision.Lifetime)
	d.timers.saveMeta(meta)
}

// Below feature.Blocks each record is a row of its shard. They precede the shard's records in blocks.

var tabOutbox = newTable[operators.Record]("!outbox", "outbox", allowLargeRows) // row key: number

func (o *outbox) appendLegacyRecord(shard state.Shard, r *operators.Record) {
	o.cellOf(shard).Set(tabOutbox, packing.NumberKey(r.Outbox), r, 0)
	o.storeShardHead(shard)
	o.countRecord(&o.shards[shard], r, nil)
	o.out.Records = append(o.out.Records, r)
}

func (s *shardOutbox) hasLegacyRecords() bool { return len(s.unacked) > 0 && s.unacked[0].block == nil }

// deleteLegacyRecords deletes the rows of a shard's oldest records.
func (o *outbox) deleteLegacyRecords(shard state.Shard, count int) {
	if s := &o.shards[shard]; s.hasLegacyRecords() {
		cell := o.cellOf(shard)
		for n := range uint64(count) {
			cell.Delete(tabOutbox, packing.NumberKey(s.Acked+1+n))
		}
	}
}

func (o *outbox) legacyRecords(shard state.Shard) iter.Seq2[uint64, *operators.Record] {
	if s := &o.shards[shard]; s.hasLegacyRecords() {
		return unackedRows[operators.Record](o.cellOf(shard), tabOutbox, s.queueHead)
	}
	return func(func(uint64, *operators.Record) bool) {}
}

// Below feature.Blocks the latest record of each key is a row of its shard, and moves with it.
// Such rows are flushed before the queue, whose records are newer.

var tabConflate = newTable[conflateRow]("!conflate", "latest") // row key: port, record key

type conflateRow struct {
	Stage  uint64           `v:"stage"` // with Key, the cell that emitted it
	Key    string           `v:"key"`
	Record operators.Record `v:"record"`
}

func (c *conflater) loadLegacyShard(shard state.Shard) {
	if c.cellOf(shard).Count(tabConflate) > 0 {
		c.legacyShards = append(c.legacyShards, shard)
	}
}

func (c *conflater) unloadLegacyShard(shard state.Shard) {
	c.legacyShards = slices.DeleteFunc(c.legacyShards, func(s state.Shard) bool { return s == shard })
}

func (c *conflater) keepLegacyRow(from state.CellID, r *operators.Record) {
	cell := c.cellOf(from.Shard)
	if cell.Count(tabConflate) == 0 {
		c.legacyShards = append(c.legacyShards, from.Shard)
	}
	cell.Set(tabConflate, portKey(uint32(r.Port), r.Key), &conflateRow{uint64(from.Stage), from.Key, *r}, 0)
}

// flushLegacyRows flushes some rows. The others are due at once.
func (c *conflater) flushLegacyRows() {
	slices.Sort(c.legacyShards) // the order of arrival would not survive a restart
	for room := maxFlushRecords; room > 0 && len(c.legacyShards) > 0; {
		shard := c.legacyShards[0]
		cell := c.cellOf(shard)
		count := min(room, cell.Count(tabConflate))
		var keys []string
		cell.Scan(tabConflate, "", "", func(key string, _ state.Visitable) bool {
			keys = append(keys, key)
			return len(keys) < count
		})
		for _, key := range keys {
			row := rowOr(cell, tabConflate, key, conflateRow{})
			cell.Delete(tabConflate, key)
			c.publishRecord(&queuedRecord{shard: uint64(shard), stage: row.Stage, key: row.Key, record: c.outbox.copyDecoded(&row.Record)})
		}
		if room -= len(keys); cell.Count(tabConflate) == 0 {
			c.legacyShards = c.legacyShards[1:]
		}
	}
	c.due = 0
	c.scheduleBacklog()
}
