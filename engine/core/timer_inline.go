package core

import (
	"slices"

	"anabranch.dev/engine/core/internal/agenda"
	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// This file lists cells for [timers]: it sees to it that each is opened by its due time, the earliest of its inline
// timers and its expiry. A listing is one of two things:
//
//	                  costs                     can be withdrawn   is for
//	a reminder        an item in a block        no                 impersonal cells, and any cell that is due already
//	an index row      a row, set and deleted    yes                the other cells
//
// A reminder is cheaper, but would keep the key of a person who was erased. So only the cells of impersonal stages
// get one ahead of time; see [listImpersonal].
//
// A cell needs a new listing when its due time becomes earlier, and when a listing has come and is used up. It is then
// only marked as stale, and [timers.updateIndex] lists it between two messages. That is because a reminder can't be
// rolled back with a failed call. A due time that becomes later needs nothing: the old listing comes early, nothing
// is due, and the cell is stale again.

// metaDueRow is the value of all index rows with [portMeta].
var metaDueRow = &dueRow{}

// listImpersonal returns the stages whose keys are known to identify nobody, or whose rows no reminder can outlast.
func listImpersonal(plan *topology.Plan) []state.StageID {
	stages := []state.StageID{stageDecision}
	for _, s := range plan.Stages {
		if isStateless(s) || slices.ContainsFunc(s.Decl.Tables, func(t *state.Table) bool { return t.Main }) {
			stages = append(stages, s.ID)
		}
	}
	return stages
}

// isStateless reports whether a stage's cells hold only the core's rows, which nothing but expiry
// deletes. stage may be nil.
func isStateless(stage *topology.Stage) bool {
	return stage != nil && len(stage.Decl.Tables)+len(stage.Decl.Timers) == 0
}

func (t *timers) isImpersonal(stage state.StageID) bool { return slices.Contains(t.impersonal, stage) }

// isEarlierThanStored reports whether a due time comes before that of the stored row.
func (m *keyMeta) isEarlierThanStored(due state.Time) bool {
	return due != 0 && (m.storedDue == 0 || due < m.storedDue)
}

// noteNextDue marks a cell stale if saving m calls for another listing.
func (t *timers) noteNextDue(m *keyMeta) {
	due := m.row.nextDue()
	isStale := m.isEarlierThanStored(due)
	if !t.inBlocks {
		isStale = due != m.storedDue // its one index row is at exactly its due time
	}
	if isStale {
		t.markStale(m, m.storedDue)
	}
	m.storedDue = due
}

// staleCell is a cell whose next due time may not be listed.
type staleCell struct {
	id   state.CellID
	cell state.Cell
	// listedAt is a time by which an earlier listing opens the cell, 0 if none is known. Below feature.Blocks
	// that listing is an index row at just this time.
	listedAt state.Time
	// since is the log time at which the cell became stale. Log time may move before the cell is listed, and an index row
	// that comes only then is not used up yet.
	since state.Time
}

// markStale adds m's cell to the list. Repeats are harmless, so only the last few are checked.
func (t *timers) markStale(m *keyMeta, listedAt state.Time) {
	for i := max(0, len(t.stale)-8); i < len(t.stale); i++ {
		if s := &t.stale[i]; s.id == m.id {
			// The first mark's time stands, because the cell has not been listed since. But if it has had
			// nothing due meanwhile, or was opened through the index, the row behind that time may be gone.
			if listedAt == 0 && t.inBlocks {
				s.listedAt = 0
			}
			return
		}
	}
	t.stale = append(t.stale, staleCell{m.id, m.cell, listedAt, t.logTime})
}

// updateIndex lists the stale cells and stores the edits of the index. It must run before a pass and before a commit.
func (t *timers) updateIndex() {
	if len(t.stale) > 0 {
		t.listStaleCells()
	}
	if len(t.indexEdits) > 0 {
		t.storeIndexEdits()
	}
}

func (t *timers) listStaleCells() {
	for i := range t.stale {
		if s := &t.stale[i]; !t.inBlocks {
			t.moveLegacyIndexRow(s)
		} else if row, ok := s.cell.Get(tabCell, "").(*cellRow); ok {
			t.listCell(s, row.readListing())
		}
	}
	clear(t.stale)
	t.stale = t.stale[:0]
}

// listCell adds a reminder or an index row, unless the cell will be opened in time. l is what its row says.
func (t *timers) listCell(s *staleCell, l cellListing) {
	// The index rows that have come are deleted below. listedAt may have stood for one of them.
	ahead := l.indexed.dropUntil(s.since)
	if ahead != l.indexed {
		s.listedAt = 0
	}
	switch {
	case l.due == 0:
		// Nothing is pending.
	case ahead.comesBy(l.due), duetime.ComesBy(s.listedAt, l.due):
		// An index row or an earlier reminder opens the cell in time.
	case t.isImpersonal(s.id.Stage) && l.indexed.first == 0:
		// Without index rows, listedAt stands for a reminder. That is sure to come, so the new one can tell of it.
		t.agenda.Add(agenda.Reminder{Cell: s.id, Due: l.due, Next: s.listedAt}, t.logTime)
	case t.isImpersonal(s.id.Stage):
		// It has index rows, as from below feature.Blocks. listedAt may stand for one, which can still be deleted.
		t.agenda.Add(agenda.Reminder{Cell: s.id, Due: l.due}, t.logTime)
	case l.due <= s.since:
		// The key may be a person's, but a reminder that is due already is deleted as soon as a pass takes it.
		t.agenda.Add(agenda.Reminder{Cell: s.id, Due: l.due}, t.logTime)
	default:
		ahead = ahead.addFirst(l.due)
	}
	if ahead == l.indexed {
		return
	}
	// The cell's row says which index rows it has, so that they can be deleted. Its due time stays the
	// same, so this goes around saveMeta.
	m := t.openMetaIn(s.id, s.cell)
	m.editRow()
	t.moveIndexRows(m.id, m.indexed, ahead)
	m.indexed = ahead
	t.saveCellRow(m)
	m.changed = false
}

// indexTimes are the times of a cell's rows in the index, 0 for none. The second is later. Without it,
// the row for a distant expiry would be deleted and set again for each short timer.
type indexTimes struct{ first, second state.Time }

func (x indexTimes) comesBy(t state.Time) bool { return x.first != 0 && x.first <= t }

// dropUntil leaves out the times up to t.
func (x indexTimes) dropUntil(t state.Time) indexTimes {
	for x.comesBy(t) {
		x = indexTimes{first: x.second}
	}
	return x
}

// addFirst adds an earlier time, and keeps the latest. One in between is dropped: the cell is listed anew at t.
func (x indexTimes) addFirst(t state.Time) indexTimes { return indexTimes{t, max(x.first, x.second)} }

// indexEdit is a change of a cell's rows in the index. It waits for [timers.updateIndex], which
// follows the announcement of an entry's records.
type indexEdit struct {
	id       state.CellID
	from, to indexTimes
}

// moveIndexRows has a cell's index rows moved to other times. The caller notes those in the cell's row.
func (t *timers) moveIndexRows(id state.CellID, from, to indexTimes) {
	if from != to {
		t.indexEdits = append(t.indexEdits, indexEdit{id, from, to})
	}
}

func (t *timers) storeIndexEdits() {
	for i := range t.indexEdits {
		e := &t.indexEdits[i]
		t.storeIndexRows(e.id, e.from, e.to)
		e.id.Key = "" // the list is reused, and must not keep the key in memory
	}
	t.indexEdits = t.indexEdits[:0]
}

func (t *timers) storeIndexRows(id state.CellID, from, to indexTimes) {
	index, ref := t.indexCell(id.Shard, logClockKey), timerRef{CellID: id, port: portMeta}
	for _, at := range [...]state.Time{from.first, from.second} {
		if at != 0 && at != to.first && at != to.second {
			index.Delete(tabDue, ref.dueKey(at))
		}
	}
	// Only the first time can be new; see addFirst.
	if at := to.first; at != 0 && at != from.first && at != from.second {
		index.Set(tabDue, ref.dueKey(at), metaDueRow, 0)
		t.lowerBound(id.Shard, logClockKey, at)
	}
}

// appendIndexedCell appends what is due in a cell that the index lists, and leaves it stale.
func (t *timers) appendIndexedCell(due []*dueTimer, id state.CellID, indexedAt, now state.Time) []*dueTimer {
	meta := t.openMeta(id)
	if t.inBlocks {
		t.markStale(meta, 0) // this listing is used up, and listCell deletes its row
	} else {
		t.markStale(meta, indexedAt) // moveLegacyIndexRow moves the row from there
	}
	return meta.appendDue(due, now)
}

// appendDue appends the cell's expiry and inline timers that are due.
func (m *keyMeta) appendDue(due []*dueTimer, now state.Time) []*dueTimer {
	row := m.loadRow()
	if duetime.ComesBy(row.Expiry, now) {
		due = append(due, &dueTimer{timerRef: timerRef{CellID: m.id, port: portMeta}, cell: m.cell, due: row.Expiry})
	}
	for i := range row.Timers {
		if in := &row.Timers[i]; in.Due <= now {
			due = append(due, &dueTimer{timerRef: timerRef{m.id, uint32(in.Port), in.ID}, cell: m.cell, cause: in.Cause, topicID: in.TopicID, due: in.Due})
		}
	}
	return due
}
