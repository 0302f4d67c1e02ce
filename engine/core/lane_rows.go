package core

import (
	"encoding/binary"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// This file is how both ends of a lane are stored.
//
// The simple way is a cell for each end of each lane, which legacy_lane.go has. But n shards have n² lanes, and a
// lane is seldom used twice in a row. So each message would open three cold cells, and have a counter of each encoded
// and written. From feature.PackedLanes on, a shard has one cell for all lanes from it and one for all lanes to it,
// with the counters in pages. Those few rows stay in memory, and are written once however often they change.
//
// Invariants: a shard's end of the lanes is packed if it has a page, and then it has no cell of a single lane. It is
// packed when it sends or receives at the level, so the rows of a frozen shard stay as they are. The sending end also
// waits until its lanes are empty: a message that is stored again at a higher level would have other bytes on a
// replica that still has its payload's value than on one that has read it back.

// The cell key is empty. The row key of a page is its number (2 bytes, big endian).
var (
	tabLaneSent     = newTable[counterPage]("!lane", "sent")       // by receiving shard
	tabLaneAcked    = newTable[counterPage]("!lane", "acked")      // by receiving shard
	tabInboxApplied = newTable[counterPage]("!lane-in", "applied") // by sending shard
)

const pageCounters = 32

// counterPage holds a number for each of some consecutive shards. A missing page is all zeros.
type counterPage [pageCounters]uint64

func (p *counterPage) Visit(v state.Visitor) {
	for i := range min(v.BeginList("numbers", len(p)), len(p)) {
		v.Uint("", &p[i])
	}
	v.EndList()
}

// pageKeys has the row keys of all pages, so that none is allocated.
var pageKeys = func() string {
	var keys []byte
	for page := range uint16(1 << 16 / pageCounters) {
		keys = binary.BigEndian.AppendUint16(keys, page)
	}
	return string(keys)
}()

func pageKey(s state.Shard) string { return pageKeys[s/pageCounters*2:][:2] }

func readCounter(cell state.Cell, t *state.Table, s state.Shard) uint64 {
	page, found := cell.Get(t, pageKey(s)).(*counterPage)
	if !found {
		return 0
	}
	return page[s%pageCounters]
}

// copyPageWith returns a copy of a shard's page, in which its counter is n.
func copyPageWith(cell state.Cell, t *state.Table, s state.Shard, n uint64) *counterPage {
	page := new(counterPage)
	stored, found := cell.Get(t, pageKey(s)).(*counterPage)
	if found {
		*page = *stored
	}
	page[s%pageCounters] = n
	return page
}

// visitCounters calls fn for the counters of a page that are not zero.
func (p *counterPage) visitCounters(row string, fn func(s state.Shard, n uint64)) {
	if len(row) != 2 {
		return // damaged: verify then misses the lanes' heads
	}
	first := state.Shard(binary.BigEndian.Uint16([]byte(row))) * pageCounters
	for i, n := range p {
		if n > 0 {
			fn(first+state.Shard(i), n)
		}
	}
}

func listPageKeys(cell state.Cell, t *state.Table) (rows []string) {
	cell.Scan(t, "", "", func(row string, _ state.Visitable) bool {
		rows = append(rows, row)
		return true
	})
	return rows
}

// laneRows is the sending end of a lane, in either layout.
type laneRows struct {
	cell   state.Cell
	to     state.Shard
	packed bool
}

// openLane opens a lane in the layout that it has.
func (t *txn) openLane(id laneID) laneRows {
	cell := t.openCell(id.from, stageLane, "")
	if cell.Count(tabLaneSent) > 0 {
		return laneRows{cell, id.to, true}
	}
	return laneRows{t.openCell(id.from, stageLane, shardKey(id.to)), id.to, false}
}

// packLane is openLane for a shard without unacknowledged messages that is about to send.
func (t *txn) packLane(id laneID) laneRows {
	if t.level < feature.PackedLanes {
		return t.openLane(id)
	}
	cell := t.openCell(id.from, stageLane, "")
	if cell.Count(tabLaneSent) == 0 {
		t.packLegacyLanes(id.from, cell)
	}
	return laneRows{cell, id.to, true}
}

func (r laneRows) readHead() queueHead {
	if !r.packed {
		return readQueueHead(r.cell, tabLaneHead)
	}
	return queueHead{Next: readCounter(r.cell, tabLaneSent, r.to) + 1, Acked: readCounter(r.cell, tabLaneAcked, r.to)}
}

// messageKey returns the row key of a message in tabLane. If packed:
//
//	receiving shard (2 bytes) | number (8 bytes, both big endian)
func (r laneRows) messageKey(number uint64) string {
	if !r.packed {
		return packing.NumberKey(number)
	}
	var b [10]byte
	binary.BigEndian.PutUint16(b[:], uint16(r.to))
	binary.BigEndian.PutUint64(b[2:], number)
	return string(b[:])
}

// appendMessage stores a message, and returns its number.
func (r laneRows) appendMessage(row *laneRow) (number uint64) {
	if r.packed {
		number = readCounter(r.cell, tabLaneSent, r.to) + 1
	} else {
		number = r.readHead().Next
	}
	r.cell.Set(tabLane, r.messageKey(number), row, 0)
	r.setSent(number)
	return number
}

func (r laneRows) findMessage(number uint64) *laneRow {
	row, _ := r.cell.Get(tabLane, r.messageKey(number)).(*laneRow)
	return row
}

func (r laneRows) deleteMessage(number uint64) { r.cell.Delete(tabLane, r.messageKey(number)) }

func (r laneRows) setSent(number uint64) {
	if r.packed {
		r.cell.Set(tabLaneSent, pageKey(r.to), copyPageWith(r.cell, tabLaneSent, r.to, number), 0)
		return
	}
	r.cell.Set(tabLaneHead, "", &queueHead{Next: number + 1, Acked: r.readHead().Acked}, 0)
}

func (r laneRows) setAcked(number uint64) {
	if r.packed {
		r.cell.Set(tabLaneAcked, pageKey(r.to), copyPageWith(r.cell, tabLaneAcked, r.to, number), 0)
		return
	}
	r.cell.Set(tabLaneHead, "", &queueHead{Next: r.readHead().Next, Acked: number}, 0)
}

// deleteCounters deletes the counters of all lanes in the cell.
func (r laneRows) deleteCounters() {
	r.cell.Delete(tabLaneHead, "")
	for _, row := range listPageKeys(r.cell, tabLaneSent) {
		r.cell.Delete(tabLaneSent, row)
		r.cell.Delete(tabLaneAcked, row)
	}
}

// unackedMessages yields the messages with their numbers. It does not scan; see [unackedRows].
func (r laneRows) unackedMessages(yield func(uint64, *laneRow) bool) {
	head := r.readHead()
	for n := head.Acked + 1; n < head.Next; n++ {
		row := r.findMessage(n)
		if row != nil && !yield(n, row) {
			return
		}
	}
}

// visitLanes calls fn for each lane that a shard has sent on, in the order of the receivers. fn must only read.
func (t *txn) visitLanes(from state.Shard, fn func(laneRows)) {
	t.store.Cells(from, stageLane, func(key string, cell state.Cell) bool {
		to, isLegacy := parseShardKey(key)
		if isLegacy {
			fn(laneRows{cell, to, false})
			return true
		}
		var receivers []state.Shard
		cell.Scan(tabLaneSent, "", "", func(row string, page state.Visitable) bool {
			page.(*counterPage).visitCounters(row, func(to state.Shard, _ uint64) { receivers = append(receivers, to) })
			return true
		})
		for _, to := range receivers {
			fn(laneRows{cell, to, true})
		}
		return true
	})
}

// inboxRows is the receiving end of a lane, in either layout.
type inboxRows struct {
	cell   state.Cell
	from   state.Shard
	packed bool
}

// editInbox opens the end of a lane whose shard is served, and may therefore change.
func (t *txn) editInbox(id laneID) inboxRows {
	cell := t.openCell(id.to, stageInbox, "")
	switch {
	case cell.Count(tabInboxApplied) > 0: // packed already
	case t.level >= feature.PackedLanes:
		t.packLegacyInbox(id.to, cell)
	default:
		return inboxRows{t.openCell(id.to, stageInbox, shardKey(id.from)), id.from, false}
	}
	return inboxRows{cell, id.from, true}
}

func (r inboxRows) readApplied() uint64 {
	if r.packed {
		return readCounter(r.cell, tabInboxApplied, r.from)
	}
	return rowOr(r.cell, tabInbox, "", inboxRow{}).Last
}

func (r inboxRows) setApplied(number, incarnation uint64) {
	if r.packed {
		r.cell.Set(tabInboxApplied, pageKey(r.from), copyPageWith(r.cell, tabInboxApplied, r.from, number), 0)
		return
	}
	r.cell.Set(tabInbox, "", &inboxRow{incarnation, number}, 0)
}

// deleteCounters deletes the counters of all lanes in the cell.
func (r inboxRows) deleteCounters() {
	r.cell.Delete(tabInbox, "")
	for _, row := range listPageKeys(r.cell, tabInboxApplied) {
		r.cell.Delete(tabInboxApplied, row)
	}
}
