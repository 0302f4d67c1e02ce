package core

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Below [BlockLevel] the latest record of each key is a row of its shard, and moves with it.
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
