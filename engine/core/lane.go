package core

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"anabranch.dev/state"
)

// lanes is the part that keeps messages to other shards until they are acknowledged. A lane
// is the ordered queue from one shard to another; [inbox] is its receiving end.
//
// Invariants: a lane's messages are numbered from 1 without gaps, and exactly the
// unacknowledged ones are stored, as rows of the sending shard; see lane_rows.go.
type lanes struct {
	*txn
	placement *placement

	unacked     map[laneID]uint64 // only lanes that hold messages
	unackedFrom []uint64          // the sums by sending shard
}

type laneID struct{ from, to state.Shard }

var (
	tabLane   = newTable[laneRow]("!lane", "lane", allowLargeRows) // row key: see [laneRows.messageKey]
	stageLane = stageID(tabLane.Stage)
)

type laneRow struct {
	Index   uint64  `v:"index"` // entry that sent it
	Message Message `v:"message"`
}

func loadLanes(t *txn, p *placement) *lanes {
	l := &lanes{t, p, map[laneID]uint64{}, make([]uint64, t.cfg.totalShards())}
	for from := range p.ownedShards {
		t.visitLanes(from, func(r laneRows) { l.setUnacked(laneID{from, r.to}, r.readHead().countUnacked()) })
	}
	return l
}

// unloadShard gives up the unacknowledged messages of a shard that has left. There are any
// only in a recovered cluster in which two groups had the shard.
func (l *lanes) unloadShard(s state.Shard) {
	maps.DeleteFunc(l.unacked, func(id laneID, _ uint64) bool { return id.from == s })
	l.unackedFrom[s] = 0
}

// laneToGroup returns the lane from this group's own shard to another group's.
func (l *lanes) laneToGroup(group int) laneID {
	return laneID{l.groupShard, GroupShard(l.cfg.Shards, group)}
}

func (l *lanes) openToSend(id laneID) laneRows {
	if l.unackedFrom[id.from] == 0 {
		return l.packLane(id)
	}
	return l.openLane(id)
}

// sendMessage appends a copy of m to a lane.
func (l *lanes) sendMessage(id laneID, m *Message) {
	row := &laneRow{Index: l.index, Message: *m}
	number := l.openToSend(id).appendMessage(row)
	l.out.Lanes = append(l.out.Lanes, LaneOut{From: id.from, To: id.to, Number: number, Message: &row.Message})
	l.setUnacked(id, l.unacked[id]+1)
}

// applyAck deletes the messages that the receiver has applied. It calls onAck for each, with
// the receiving group and the entry that sent it.
func (l *lanes) applyAck(a *LaneAck, onAck func(group int, index uint64)) {
	id := laneID{state.Shard(a.From), state.Shard(a.To)}
	if !l.placement.ownsShard(id.from) {
		return // the shard left after everything was acknowledged
	}
	rows := l.openLane(id)
	head := rows.readHead()
	if a.Through >= head.Next {
		l.haltUnlessSkipped("ack_beyond_lane")
		return
	}
	if a.Through <= head.Acked {
		return
	}
	for n := head.Acked + 1; n <= a.Through; n++ {
		row := rows.findMessage(n)
		if row != nil {
			onAck(l.placement.groupOf(id.to), row.Index)
			rows.deleteMessage(n)
		}
	}
	rows.setAcked(a.Through)
	l.setUnacked(id, l.unacked[id]-(a.Through-head.Acked)) // onAck may have sent on this lane
}

func (l *lanes) setUnacked(id laneID, n uint64) {
	l.unackedFrom[id.from] += n - l.unacked[id]
	if n > 0 {
		l.unacked[id] = n
	} else {
		delete(l.unacked, id)
	}
}

func (l *lanes) isEmpty(id laneID) bool { return len(l.unacked) == 0 || l.unacked[id] == 0 }

// countUnacked counts a lane's unacknowledged messages from entries up to index.
func (l *lanes) countUnacked(id laneID, index uint64) (count uint64) {
	for _, row := range l.openLane(id).unackedMessages {
		if row.Index > index {
			break
		}
		count++
	}
	return count
}

// hasUnacked reports whether a message from an entry up to index is unacknowledged.
func (l *lanes) hasUnacked(index uint64) bool {
	for id := range l.unacked { // any will do: the order of the map does not matter
		if l.countUnacked(id, index) > 0 {
			return true
		}
	}
	return false
}

// lanesInto yields the lanes that hold messages for a group, with their lengths.
func (l *lanes) lanesInto(group int) iter.Seq2[laneID, uint64] {
	return func(yield func(laneID, uint64) bool) {
		for id, n := range l.unacked { // callers only add up: the order of the map does not matter
			if l.placement.groupOf(id.to) == group && !yield(id, n) {
				return
			}
		}
	}
}

func (l *lanes) visitUnacked(fn func(LaneOut) bool) {
	byEnds := func(a, b laneID) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to)) }
	for _, id := range slices.SortedFunc(maps.Keys(l.unacked), byEnds) {
		for n, row := range l.openLane(id).unackedMessages {
			if !fn(LaneOut{From: id.from, To: id.to, Number: n, Message: &row.Message}) {
				return
			}
		}
	}
}

// restartNumbering renumbers the messages of each lane from 1; see [LanesRestart].
func (l *lanes) restartNumbering() {
	for from := range l.placement.ownedShards {
		var ids []laneID
		l.visitLanes(from, func(r laneRows) { ids = append(ids, laneID{from, r.to}) })
		kept := make([][]*laneRow, len(ids))
		for i, id := range ids {
			rows := l.openLane(id)
			for n, row := range rows.unackedMessages {
				kept[i] = append(kept[i], row)
				rows.deleteMessage(n)
			}
		}
		for _, key := range listCellKeys(l.store, from, stageLane) {
			laneRows{cell: l.openCell(from, stageLane, key)}.deleteCounters()
		}
		for i, id := range ids {
			for _, row := range kept[i] {
				l.packLane(id).appendMessage(row)
			}
		}
	}
}
