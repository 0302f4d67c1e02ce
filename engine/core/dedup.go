package core

import (
	"encoding/binary"
	"encoding/hex"
	"strings"

	"github.com/zeebo/xxh3"

	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// dedup is the part that remembers the (source, id) of applied outside events, and the
// answers to commands, for [seenLifetime]. Its rows are in the cell of the primary key.
//
// Invariants: an event is remembered only if its call succeeded, so a failed one can be sent
// again. Remembering it never overwrites its answer. It has a row, or is in its cell's [burstRow].
type dedup struct {
	*txn
	timers *timers

	bursts operators.Slab[burstRow]
}

// Limit (retention): Each event's `source` and `id`.
// Beyond: A duplicate is detected only by its business key, such as an order number, if the event has one.
const seenLifetime = 48 * state.Hour

var tabSeen = newTable[seenRow](cellStageName, "seen", operators.Lifetime(seenLifetime)) // row key: [seenKey]

type seenRow struct {
	Answer string `v:"answer"` // decision id, for a command that asked for one
}

// From feature.Blocks on, a cell's first events are a list, which is mostly stored with a row that
// the event changes anyway. Further ones, and answers, have a row each.
var tabSeenList = newTable[seenList](cellStageName, "seen_list", operators.MaxRows(1), operators.Inline(), operators.Lifetime(seenLifetime))

// seenList has 12 bytes for each event, big endian, the oldest first. Items of one size are searched
// without being decoded, and the expired ones are cut off the front.
//
//	hash of source and id (8 bytes) | hour of log time from which it is forgotten (4)
type seenList struct {
	Events string `v:"events"`
}

const (
	listedEventBytes = 12
	maxListedEvents  = 32
)

// seenSlot is where an event is, or would be, remembered.
type seenSlot struct {
	id            state.CellID
	cell          state.Cell
	source, event string
	fromTopic     bool
	hash          uint64
	list          string    // without the events that are forgotten
	stateless     bool      // its stage is
	burst         *burstRow // nil if the cell has none
}

var seenWithoutAnswer = &seenRow{}

// findEvent returns an event's slot and, if the event is a duplicate, its row.
func (d *dedup) findEvent(id state.CellID, cause *operators.Cause) (seenSlot, *seenRow) {
	slot := seenSlot{id: id, cell: d.store.Cell(id), source: cause.Source, event: cause.ID, fromTopic: cause.Topic != "", stateless: isStateless(d.stages[id.Stage])}
	if !d.inBlocks || !keymeta.IsEmptyTable(slot.cell, tabSeen) {
		if row, ok := slot.cell.Get(tabSeen, seenKey(cause.Source, cause.ID)).(*seenRow); ok || !d.inBlocks {
			return slot, row
		}
	}
	slot.hash = xxh3.HashStringSeed(cause.ID, xxh3.HashString(cause.Source))
	slot.burst, _ = slot.cell.Get(tabBurst, "").(*burstRow)
	if slot.burst != nil && slot.burst.holdsEvent(slot.hash) {
		return slot, seenWithoutAnswer
	}
	// A burst begins only where no list is. Only a stage that gains state and loses it again within
	// seenLifetime can have a later one, whose events it then forgets.
	if slot.burst != nil && slot.stateless {
		return slot, nil
	}
	if stored, ok := d.timers.openMetaIn(id, slot.cell).ReadRow(d.codec, tabSeenList, "").(*seenList); ok {
		slot.list = stored.Events
	}
	for slot.list != "" && state.Time(binary.BigEndian.Uint32([]byte(slot.list[8:12])))*state.Hour <= d.logTime {
		slot.list = slot.list[listedEventBytes:]
	}
	for at := 0; at < len(slot.list); at += listedEventBytes {
		if binary.BigEndian.Uint64([]byte(slot.list[at:at+8])) == slot.hash {
			return slot, seenWithoutAnswer
		}
	}
	return slot, nil
}

func (s *seenSlot) goesInList() bool {
	return s.hash != 0 && s.fromTopic && !s.stateless && len(s.list) < maxListedEvents*listedEventBytes
}

// listEvent remembers an event in the list of meta's cell, which is that of its call.
func (d *dedup) listEvent(slot *seenSlot, meta *keymeta.Meta) {
	expires := d.logTime + seenLifetime
	b := binary.BigEndian.AppendUint64(append(make([]byte, 0, maxListedEvents*listedEventBytes), slot.list...), slot.hash)
	meta.SetInline(tabSeenList, "", &seenList{string(binary.BigEndian.AppendUint32(b, uint32(expires/state.Hour+1)))}, expires, false)
	meta.ScheduleExpiry(expires, seenLifetime)
}

// rememberEvent stores an event that does not go in the list.
func (d *dedup) rememberEvent(slot *seenSlot) {
	if d.inBlocks && slot.stateless && slot.fromTopic && slot.fitsInBurst(d.logTime) {
		d.addToBurst(slot)
		return
	}
	key := seenKey(slot.source, slot.event)
	row := rowOr(slot.cell, tabSeen, key, seenRow{}) // the call may have answered already
	slot.cell.Set(tabSeen, key, &row, d.logTime+seenLifetime)
	d.timers.scheduleExpiry(slot.id, slot.cell, seenLifetime)
}

// answerCommand replies to a command, and stores the answer in meta's cell for duplicates.
func (d *dedup) answerCommand(meta *keymeta.Meta, request, decisionID string) {
	source, id, _ := strings.Cut(request, "\x00")
	expires := d.logTime + seenLifetime
	meta.Cell.Set(tabSeen, seenKey(source, id), &seenRow{decisionID}, expires)
	meta.ScheduleExpiry(expires, seenLifetime)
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
