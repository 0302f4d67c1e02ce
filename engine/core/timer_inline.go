package core

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// This file lists cells for [timers], so that each is looked into by the earliest of its inline
// timers and expiry. Reminders are added only between messages, because they can't be rolled back.
//
// A reminder in the [agenda] is cheaper than a row in the shard's index, but can't be withdrawn, and
// would keep the key of a person who was erased. So only impersonal cells get reminders for any
// time. The others get one only for what is due already, and else an index row.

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

// noteNextDue marks a cell stale if saving m has made it due earlier.
func (t *timers) noteNextDue(m *keyMeta) {
	due := m.row.nextDue()
	if t.inBlocks && due != 0 && (m.storedDue == 0 || due < m.storedDue) || !t.inBlocks && due != m.storedDue {
		t.markStale(m, m.storedDue)
	}
	m.storedDue = due
}

// staleCell is a cell whose next due time may not be listed.
type staleCell struct {
	id       state.CellID
	cell     state.Cell
	listedAt state.Time // it will be looked into by then; 0 for never
	since    state.Time // log time may move before the cell is listed
}

// markStale adds m's cell to the list. Repeats are harmless, so only the last few are checked.
func (t *timers) markStale(m *keyMeta, listedAt state.Time) {
	for i := max(0, len(t.stale)-8); i < len(t.stale); i++ {
		if s := &t.stale[i]; s.id == m.id {
			if listedAt == 0 && t.inBlocks { // its index row may be gone
				s.listedAt = 0
			}
			return
		}
	}
	t.stale = append(t.stale, staleCell{m.id, m.cell, listedAt, t.logTime})
}

// updateIndex must run before the index is read or stored.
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

// listCell adds a reminder or an index row, unless the cell will be looked into in time.
func (t *timers) listCell(s *staleCell, l cellListing) {
	ahead := l.indexed.dropUntil(s.since)
	if ahead != l.indexed {
		s.listedAt = 0
	}
	switch {
	case l.due == 0, ahead.comesBy(l.due), s.listedAt != 0 && s.listedAt <= l.due:
	case t.isImpersonal(s.id.Stage) && l.indexed.first == 0:
		t.agenda.addReminder(reminder{s.id, l.due, s.listedAt})
	case t.isImpersonal(s.id.Stage) || l.due <= s.since:
		t.agenda.addReminder(reminder{id: s.id, due: l.due})
	default:
		ahead = ahead.addFirst(l.due)
	}
	if ahead != l.indexed {
		m := t.openMetaIn(s.id, s.cell)
		m.editRow()
		m.indexed = t.moveIndexRows(m.id, m.indexed, ahead)
		t.saveCellRow(m)
		m.changed = false
	}
}

// indexTimes are the times of a cell's rows in the index, 0 for none. The second is later. Without it,
// the row for a distant expiry would be deleted and set again for each short timer.
type indexTimes struct{ first, second state.Time }

func (x indexTimes) comesBy(t state.Time) bool { return x.first != 0 && x.first <= t }

func (x indexTimes) dropUntil(t state.Time) indexTimes {
	for x.comesBy(t) {
		x = indexTimes{first: x.second}
	}
	return x
}

// addFirst adds an earlier time, and keeps the latest.
func (x indexTimes) addFirst(t state.Time) indexTimes { return indexTimes{t, max(x.first, x.second)} }

// indexEdit is a change of a cell's rows in the index. It waits for [timers.updateIndex], which
// follows the announcement of an entry's records.
type indexEdit struct {
	id       state.CellID
	from, to indexTimes
}

// moveIndexRows has a cell listed at other times, which it returns.
func (t *timers) moveIndexRows(id state.CellID, from, to indexTimes) indexTimes {
	if from != to {
		t.indexEdits = append(t.indexEdits, indexEdit{id, from, to})
	}
	return to
}

func (t *timers) storeIndexEdits() {
	for i := range t.indexEdits {
		e := &t.indexEdits[i]
		t.storeIndexRows(e.id, e.from, e.to)
		e.id.Key = ""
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
	if at := to.first; at != 0 && at != from.first && at != from.second {
		index.Set(tabDue, ref.dueKey(at), metaDueRow, 0)
		t.lowerBound(id.Shard, logClockKey, at)
	}
}

// appendIndexedCell appends what is due in a cell that the index lists, and leaves it stale.
func (t *timers) appendIndexedCell(due []*dueTimer, id state.CellID, indexedAt, now state.Time) []*dueTimer {
	meta := t.openMeta(id)
	if t.inBlocks {
		indexedAt = 0
	}
	t.markStale(meta, indexedAt)
	return meta.appendDue(due, now)
}

// remindOfImport lists a cell whose [cellRow] was imported, without changing its shard. The old
// group's reminders stay there.
func (t *timers) remindOfImport(id state.CellID) {
	l := t.store.Cell(id).Get(tabCell, "").(*cellRow).readListing()
	if l.due == 0 || l.indexed.comesBy(l.due) {
		return
	}
	if !t.isImpersonal(id.Stage) {
		l.due = min(l.due, t.logTime)
	}
	t.agenda.addReminder(reminder{id: id, due: l.due})
}

// appendReminded appends what is due in the cells of the reminders that have come. It opens
// them in the order of their stored keys, and leaves them stale.
func (t *timers) appendReminded(due []*dueTimer) []*dueTimer {
	list, more := t.reminded[:0], false
	if t.goingLive == nil {
		list = t.agenda.takeDue(list)
	} else if list, more = t.agenda.takeStep(list); more {
		t.leftOverdue = true
	}
	slices.SortFunc(list, func(a, b reminder) int {
		if a.id.Shard != b.id.Shard {
			return cmp.Compare(a.id.Shard, b.id.Shard)
		}
		if a.id.Stage != b.id.Stage {
			return cmp.Compare(a.id.Stage, b.id.Stage)
		}
		// Of a cell's reminders the one that promises least comes first: 0, then the latest.
		return cmp.Or(strings.Compare(a.id.Key, b.id.Key), cmp.Compare(uint64(b.next-1), uint64(a.next-1)))
	})
	list = slices.CompactFunc(list, func(a, b reminder) bool { return a.id == b.id })
	for _, r := range list {
		if !t.placement.servesShard(r.id.Shard) {
			if m := t.placement.moves[r.id.Shard]; m != nil && m.Phase != PhaseSweeping {
				t.agenda.parkReminder(r)
			}
			continue
		}
		meta := t.openMeta(r.id)
		row, ok := meta.cell.Get(tabCell, "").(*cellRow)
		if !ok {
			continue
		}
		if r.next <= t.logTime {
			r.next = 0 // the other reminder has come too
		}
		if t.stale = append(t.stale, staleCell{r.id, meta.cell, r.next, t.logTime}); row.isDueBy(t.logTime) {
			due = meta.appendDue(due, t.logTime)
		}
	}
	if clear(list); cap(list) <= maxReusedReminders {
		t.reminded = list
	}
	return due
}

const maxReusedReminders = 4096

// appendDue appends the cell's expiry and inline timers that are due.
func (m *keyMeta) appendDue(due []*dueTimer, now state.Time) []*dueTimer {
	row := m.loadRow()
	if row.Expiry != 0 && row.Expiry <= now {
		due = append(due, &dueTimer{timerRef: timerRef{CellID: m.id, port: portMeta}, cell: m.cell, due: row.Expiry})
	}
	for i := range row.Timers {
		if in := &row.Timers[i]; in.Due <= now {
			due = append(due, &dueTimer{timerRef: timerRef{m.id, uint32(in.Port), in.ID}, cell: m.cell, cause: in.Cause, topicID: in.TopicID, due: in.Due})
		}
	}
	return due
}
