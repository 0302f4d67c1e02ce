package core

import (
	"cmp"
	"slices"

	"anabranch.dev/state"
)

// This file lists cells for [timers] at the earliest of their inline timers and expiry. It does
// so only between messages, so a timer that one message sets and clears costs nothing.
//
// Cells with a main row, of which there are many, and those of the decision index get reminders
// in the [agenda]. All others have a row in their shard's index, which is moved at each change:
// a reminder can't be withdrawn, and would keep the key of a person who was erased.

// metaDueRow is the value of all index rows with [portMeta].
var metaDueRow = &dueRow{}

// isInAgenda reports whether the cell with this row gets reminders. r may be nil.
func (r *cellRow) isInAgenda(id state.CellID) bool {
	return r != nil && (r.Main.Value != nil || r.Main.Raw != nil || id.Stage == stageDecision)
}

// noteNextDue marks a cell stale if saving m has changed when or where it is to be listed.
func (t *timers) noteNextDue(m *keyMeta) {
	due, inAgenda := m.row.nextDue(), t.inBlocks && (m.main.isSet() || m.id.Stage == stageDecision)
	if inAgenda != m.storedInAgenda {
		if inAgenda && m.storedDue != 0 {
			markStale(&t.staleIndexed, m.id, m.cell, m.storedDue)
		}
		m.storedDue, m.storedInAgenda = 0, inAgenda
	}
	switch {
	case due == m.storedDue:
	case inAgenda:
		markStale(&t.stale, m.id, m.cell, m.storedDue)
	default:
		markStale(&t.staleIndexed, m.id, m.cell, m.storedDue)
	}
	m.storedDue = due
}

// staleCell is a cell whose next due time may not be listed.
type staleCell struct {
	id       state.CellID
	cell     state.Cell
	listedAt state.Time // it will be looked into by then; 0 for never
}

// markStale adds a cell to a list. Repeats are harmless, so only the last few are checked.
func markStale(list *[]staleCell, id state.CellID, cell state.Cell, listedAt state.Time) {
	for _, s := range (*list)[max(0, len(*list)-8):] {
		if s.id == id {
			return
		}
	}
	*list = append(*list, staleCell{id, cell, listedAt})
}

// moveIndexRows moves the index row of each stale cell to the cell's next due time.
func (t *timers) moveIndexRows() {
	for _, s := range t.staleIndexed {
		var due state.Time
		if row, ok := s.cell.Get(tabCell, "").(*cellRow); !ok {
			legacy, _ := s.cell.Get(tabKeyMeta, "").(*keyMetaRow)
			due = legacy.nextDue()
		} else if !row.isInAgenda(s.id) {
			due = row.nextDue()
		}
		if due != 0 {
			t.lowerBound(s.id.Shard, logClockKey, due)
		}
		if due == s.listedAt {
			continue
		}
		index, ref := t.indexCell(s.id.Shard, logClockKey), timerRef{CellID: s.id, port: portMeta}
		if s.listedAt != 0 {
			index.Delete(tabDue, ref.dueKey(s.listedAt))
		}
		if due != 0 {
			index.Set(tabDue, ref.dueKey(due), metaDueRow, 0)
		}
	}
	t.staleIndexed = slices.Delete(t.staleIndexed, 0, len(t.staleIndexed))
}

// appendIndexedCell appends what is due in a cell that the index lists, and leaves it stale.
func (t *timers) appendIndexedCell(due []*dueTimer, id state.CellID, indexedAt, now state.Time) []*dueTimer {
	meta := t.openMeta(id)
	markStale(&t.staleIndexed, id, meta.cell, indexedAt)
	return meta.appendDue(due, now)
}

// addReminders adds a reminder for each stale cell that would be looked into too late.
func (t *timers) addReminders() {
	for i := range t.stale {
		s := &t.stale[i]
		row, _ := s.cell.Get(tabCell, "").(*cellRow)
		if due := row.nextDue(); due != 0 && row.isInAgenda(s.id) && (s.listedAt == 0 || due < s.listedAt) {
			t.agenda.addReminder(reminder{s.id, due, s.listedAt})
		}
	}
	clear(t.stale)
	t.stale = t.stale[:0]
}

// remindOfImport lists a cell whose [cellRow] was imported. The old group's reminders stay there.
func (t *timers) remindOfImport(id state.CellID) { markStale(&t.stale, id, t.store.Cell(id), 0) }

// appendReminded appends what is due in the cells of the reminders that have come. It opens
// them in the order of their stored keys, and leaves them stale.
func (t *timers) appendReminded(due []*dueTimer) []*dueTimer {
	list := t.agenda.takeDue(t.reminded[:0])
	slices.SortFunc(list, func(a, b reminder) int {
		if a.id.Shard != b.id.Shard {
			return cmp.Compare(a.id.Shard, b.id.Shard)
		}
		// Of a cell's reminders the one that promises least comes first: 0, then the latest.
		return cmp.Or(cmp.Compare(a.id.Stage, b.id.Stage), cmp.Compare(a.id.Key, b.id.Key), cmp.Compare(uint64(b.next-1), uint64(a.next-1)))
	})
	list = slices.CompactFunc(list, func(a, b reminder) bool { return a.id == b.id })
	for _, r := range list {
		if !t.placement.servesShard(r.id.Shard) {
			if m := t.placement.moves[r.id.Shard]; m != nil && m.Phase != PhaseSweeping {
				t.agenda.parkReminder(r)
			}
			continue
		}
		if r.next <= t.logTime {
			r.next = 0 // the other reminder has come too
		}
		meta := t.openMeta(r.id)
		if row, _ := meta.cell.Get(tabCell, "").(*cellRow); row.isInAgenda(r.id) {
			if t.stale = append(t.stale, staleCell{r.id, meta.cell, r.next}); row.nextDue() <= t.logTime {
				due = meta.appendDue(due, t.logTime)
			}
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
