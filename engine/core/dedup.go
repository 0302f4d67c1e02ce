package core

import (
	"encoding/hex"
	"strings"

	"github.com/zeebo/xxh3"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// dedup is the part that remembers the (source, id) of applied outside events, and the
// answers to commands, for [seenLifetime]. Its rows are in the cell of the primary key.
//
// Invariants: an event is remembered only if its call succeeded, so a failed one can be sent
// again. Remembering it never overwrites its answer. It has a row, or is in its cell's [burstRow].
type dedup struct {
	*txn
	timers *timers
}

const seenLifetime = 48 * state.Hour

var tabSeen = newTable[seenRow](cellStageName, "seen", operators.Lifetime(seenLifetime)) // row key: [seenKey]

type seenRow struct {
	Answer string `v:"answer"` // decision id, for a command that asked for one
}

// seenSlot is where an event is, or would be, remembered.
type seenSlot struct {
	id     state.CellID
	cell   state.Cell
	rowKey string
	burst  *burstRow // nil if the cell has none
}

// findEvent returns an event's slot and, if the event is a duplicate, its row.
func (d *dedup) findEvent(id state.CellID, cause *operators.Cause) (seenSlot, *seenRow) {
	slot := seenSlot{id: id, cell: d.store.Cell(id), rowKey: seenKey(cause.Source, cause.ID)}
	if slot.burst, _ = slot.cell.Get(tabBurst, "").(*burstRow); slot.burst != nil && slot.burst.holdsEvent(cause) {
		return slot, &seenRow{}
	}
	row, _ := slot.cell.Get(tabSeen, slot.rowKey).(*seenRow)
	return slot, row
}

func (d *dedup) rememberEvent(slot *seenSlot, stage *topology.Stage, m *Message) {
	if d.inBlocks && isStateless(stage) && m.isFromTopic() && d.addToBurst(slot, &m.Cause) {
		return
	}
	row := rowOr(slot.cell, tabSeen, slot.rowKey, seenRow{}) // the call may have answered already
	slot.cell.Set(tabSeen, slot.rowKey, &row, d.logTime+seenLifetime)
	d.timers.scheduleExpiry(slot.id, slot.cell, seenLifetime)
}

// answerCommand replies to a command, and stores the answer in meta's cell for duplicates.
func (d *dedup) answerCommand(meta *keyMeta, request, decisionID string) {
	source, id, _ := strings.Cut(request, "\x00")
	expires := d.logTime + seenLifetime
	meta.cell.Set(tabSeen, seenKey(source, id), &seenRow{decisionID}, expires)
	meta.scheduleExpiry(expires, seenLifetime)
	d.addReply(Reply{Source: source, ID: id, Outcome: OutcomeAnswer, Answer: decisionID})
}

// requestID identifies a command by the source and id of its event.
func requestID(source, id string) string { return source + "\x00" + id }

// seenKey is the [requestID], hashed if it is long.
func seenKey(source, id string) string {
	key := requestID(source, id)
	if len(key) > 256 {
		sum := xxh3.HashString128(key).Bytes()
		return "#" + hex.EncodeToString(sum[:])
	}
	return key
}
