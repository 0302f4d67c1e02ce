package core

import (
	"bytes"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// An erasure deletes rows, and what was deleted still stands in files: in older
// tables, in the log, in snapshots. So each group notes the last entry with an
// erasure, and every replica sweeps its files some time after it. Groups that kept
// nothing of the person at that moment note it too: his shards may have been there.

// erasedRow is the last entry that an erasure has reached the group with.
type erasedRow struct {
	Index uint64     `v:"index"`
	Time  state.Time `v:"time"` // log time
}

var tabErased = table[erasedRow](stageGroup, "erased")

// erasure is what an erasure is published as, to all groups: rows that are named
// and hold nothing.
var erasure = &operators.PublicationPort{Table: tabErased}

// Erased is the last entry with an erasure, and its log time; 0 if there was none.
func (c *Core) Erased() (index uint64, at state.Time) { return c.erased.Index, c.erased.Time }

func (c *Core) loadErased() {
	c.erased = erasedRow{}
	if row, ok := c.groupCell.Get(tabErased, "").(*erasedRow); ok {
		c.erased = *row
	}
}

// noteErasure tells all groups of an event that has erased something.
func (c *Core) noteErasure(shard state.Shard, m *Message, value state.Visitable) {
	e, ok := value.(operators.Erasing)
	if !ok {
		return
	}
	name, erases := e.Erases(m.Key)
	if !erases || name == "" && c.erased.Index == c.index {
		return
	}
	c.publish(shard, &effect{publish: erasure, key: name})
}

// tabErasing lists the keys of a shard that have an unfinished erasure. Row: stage, key.
var tabErasing = table[numberRow](stageErasing, "keys")

func (c *Core) erasingCell(shard state.Shard) state.Cell {
	return c.store.Cell(state.CellID{Shard: shard, Stage: idErasing})
}

// SetErasing implements operators.Deferring.
func (k *call) SetErasing(unfinished bool) {
	cell, row := k.core.erasingCell(k.shard), k.stage.Name+"\x00"+k.key
	if unfinished {
		cell.Set(tabErasing, row, &numberRow{}, 0)
		return
	}
	cell.Delete(tabErasing, row)
	k.addEffect(&effect{publish: erasure})
}

// Erasing reports whether an operator has yet to delete rows for an erasure.
func (c *Core) Erasing() (unfinished bool) {
	c.eachShard(func(shard state.Shard) {
		unfinished = unfinished || c.erasingCell(shard).Count(tabErasing) > 0
	})
	return unfinished
}

// eraseNamed notes an erasure, and deletes the dead letters that name who was erased.
func (c *Core) eraseNamed(name string) {
	c.erased = erasedRow{Index: c.index, Time: c.group.LogTime}
	row := c.erased
	c.groupCell.Set(tabErased, "", &row, 0)
	if name == "" || c.deadLetters == 0 {
		return
	}
	c.eachShard(func(shard state.Shard) {
		h := c.deadHead(shard)
		if h.Count == 0 {
			return
		}
		cell := c.deadCell(shard)
		var found []string
		cell.Scan(tabDead, "", "", func(row string, v state.Visitable) bool {
			if c.names(v, name) {
				found = append(found, row)
			}
			return true
		})
		for _, row := range found {
			cell.Delete(tabDead, row)
			h.Count--
			c.deadLetters--
		}
		if len(found) > 0 {
			cell.Set(tabDeadHead, "", &h, 0)
		}
	})
}

// names says whether a name stands in a row as it is stored. One that can't be
// written was not stored.
func (c *Core) names(row state.Visitable, name string) bool {
	b, err := c.cfg.Codec.Append(nil, c.level, row)
	return err == nil && bytes.Contains(b, []byte(name))
}

// Unsaid reports whether something that was to be said up to an entry, and its log
// time, is not acknowledged: it is kept until then, whomever it names.
func (c *Core) Unsaid(index uint64, at state.Time) (unsaid bool) {
	for pair := range c.laneDepth { // whether there is one: the order of the map does not matter
		if c.laneUpTo(pair, index) > 0 {
			return true
		}
	}
	c.eachShard(func(shard state.Shard) {
		h := &c.outboxes[shard].head
		if unsaid || h.Next <= h.Acked+1 {
			return
		}
		r, ok := c.outboxCell(shard).Get(tabOutbox, number8(h.Acked+1)).(*operators.Record)
		unsaid = ok && r.Time <= at
	})
	return unsaid || c.group.Conflate != 0 && c.group.Conflate <= at+topology.ConflateEvery
}
