package core

import (
	"slices"

	"anabranch.dev/engine/core/internal/agenda"
	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/engine/core/internal/keymeta"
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

// updateIndex lists the stale cells and stores the edits of the index. It must run before a pass and before a commit.
func (t *timers) updateIndex() {
	if len(t.saver.Stale) > 0 {
		t.listStaleCells()
	}
	if len(t.saver.IndexEdits) > 0 {
		t.storeIndexEdits()
	}
}

func (t *timers) listStaleCells() {
	for i := range t.saver.Stale {
		if s := &t.saver.Stale[i]; !t.inBlocks {
			t.moveLegacyIndexRow(s)
		} else if row, ok := s.Cell.Get(keymeta.TabCell, "").(*keymeta.CellRow); ok {
			t.listCell(s, row.ReadListing())
		}
	}
	clear(t.saver.Stale)
	t.saver.Stale = t.saver.Stale[:0]
}

// listCell adds a reminder or an index row, unless the cell will be opened in time. l is what its row says.
func (t *timers) listCell(s *keymeta.StaleCell, l keymeta.Listing) {
	// The index rows that have come are deleted below. ListedAt may have stood for one of them.
	ahead := l.Indexed.DropUntil(s.Since)
	if ahead != l.Indexed {
		s.ListedAt = 0
	}
	switch {
	case l.Due == 0:
		// Nothing is pending.
	case ahead.ComesBy(l.Due), duetime.ComesBy(s.ListedAt, l.Due):
		// An index row or an earlier reminder opens the cell in time.
	case t.saver.IsImpersonal(s.ID.Stage) && l.Indexed.First == 0:
		// Without index rows, ListedAt stands for a reminder. That is sure to come, so the new one can tell of it.
		t.agenda.Add(agenda.Reminder{Cell: s.ID, Due: l.Due, Next: s.ListedAt}, t.logTime)
	case t.saver.IsImpersonal(s.ID.Stage):
		// It has index rows, as from below feature.Blocks. ListedAt may stand for one, which can still be deleted.
		t.agenda.Add(agenda.Reminder{Cell: s.ID, Due: l.Due}, t.logTime)
	case l.Due <= s.Since:
		// The key may be a person's, but a reminder that is due already is deleted as soon as a pass takes it.
		t.agenda.Add(agenda.Reminder{Cell: s.ID, Due: l.Due}, t.logTime)
	default:
		ahead = ahead.AddFirst(l.Due)
	}
	if ahead != l.Indexed {
		t.saver.SaveIndexed(t.openMetaIn(s.ID, s.Cell), ahead, t.level, t.logTime)
	}
}

func (t *timers) storeIndexEdits() {
	for i := range t.saver.IndexEdits {
		e := &t.saver.IndexEdits[i]
		t.storeIndexRows(e.ID, e.From, e.To)
		e.ID.Key = "" // the list is reused, and must not keep the key in memory
	}
	t.saver.IndexEdits = t.saver.IndexEdits[:0]
}

func (t *timers) storeIndexRows(id state.CellID, from, to keymeta.IndexTimes) {
	index, ref := t.indexCell(id.Shard, logClockKey), timerRef{CellID: id, port: portMeta}
	for _, at := range [...]state.Time{from.First, from.Second} {
		if at != 0 && at != to.First && at != to.Second {
			index.Delete(tabDue, ref.dueKey(at))
		}
	}
	// Only the first time can be new; see AddFirst.
	if at := to.First; at != 0 && at != from.First && at != from.Second {
		index.Set(tabDue, ref.dueKey(at), metaDueRow, 0)
		t.lowerBound(id.Shard, logClockKey, at)
	}
}

// appendIndexedCell appends what is due in a cell that the index lists, and leaves it stale.
func (t *timers) appendIndexedCell(due []*dueTimer, id state.CellID, indexedAt, now state.Time) []*dueTimer {
	meta := t.openMeta(id)
	if t.inBlocks {
		t.saver.MarkStale(meta, 0, t.inBlocks, t.logTime) // this listing is used up, and listCell deletes its row
	} else {
		t.saver.MarkStale(meta, indexedAt, t.inBlocks, t.logTime) // moveLegacyIndexRow moves the row from there
	}
	return appendDueInCell(due, meta, now)
}

// appendDueInCell appends a cell's expiry and inline timers that are due.
func appendDueInCell(due []*dueTimer, m *keymeta.Meta, now state.Time) []*dueTimer {
	row := m.LoadRow()
	if duetime.ComesBy(row.Expiry, now) {
		due = append(due, &dueTimer{timerRef: timerRef{CellID: m.ID, port: portMeta}, cell: m.Cell, due: row.Expiry})
	}
	for i := range row.Timers {
		if in := &row.Timers[i]; in.Due <= now {
			due = append(due, &dueTimer{timerRef: timerRef{m.ID, uint32(in.Port), in.ID}, cell: m.Cell, cause: in.Cause, topicID: in.TopicID, due: in.Due})
		}
	}
	return due
}
