package core

import (
	"cmp"
	"slices"

	"anabranch.dev/state"
)

// This file keeps, for [timers], the [agenda] in step with the cells' inline
// timers and expiries. It does so only between messages, so a timer that one message sets and
// clears costs no reminder.

// staleCell is a cell whose next due time may not be listed.
type staleCell struct {
	id       state.CellID
	cell     state.Cell
	listedAt state.Time // it will be looked into by then; 0 for never
}

// findRecent looks for a cell among the last few of a list.
func findRecent(list []staleCell, id state.CellID) *staleCell {
	for i := len(list) - 1; i >= max(0, len(list)-8); i-- {
		if list[i].id == id {
			return &list[i]
		}
	}
	return nil
}

// markStale queues a cell for addReminders. A repeat that it misses costs a reminder.
func (t *timers) markStale(id state.CellID, cell state.Cell, listedAt state.Time) {
	if findRecent(t.stale, id) == nil {
		t.stale = append(t.stale, staleCell{id, cell, listedAt})
	}
}

// addReminders adds a reminder for each stale cell that would be looked into too late.
func (t *timers) addReminders() {
	for i := range t.stale {
		s := &t.stale[i]
		row, _ := s.cell.Get(tabCell, "").(*cellRow)
		if due := row.nextDue(); due != 0 && (s.listedAt == 0 || due < s.listedAt) {
			t.agenda.addReminder(reminder{s.id, due, s.listedAt})
		}
	}
	t.stale = slices.Delete(t.stale, 0, len(t.stale))
}

// remindOfImport lists a cell whose [cellRow] was imported. The old group's reminders stay there.
func (t *timers) remindOfImport(id state.CellID) { t.markStale(id, t.store.Cell(id), 0) }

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
		if row, ok := meta.cell.Get(tabCell, "").(*cellRow); ok {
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
