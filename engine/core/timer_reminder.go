package core

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/engine/core/internal/agenda"
	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// This file opens the cells that the agenda reminds [timers] of. timer_inline.go says which cells get reminders.

// remindOfImport lists a cell whose [keymeta.CellRow] was imported, without changing its shard. The old
// group's reminders stay there.
func (t *timers) remindOfImport(id state.CellID) {
	l := t.store.Cell(id).Get(keymeta.TabCell, "").(*keymeta.CellRow).ReadListing()
	if l.Due == 0 || l.Indexed.ComesBy(l.Due) {
		return // nothing is pending, or an index row comes with the shard
	}
	if !t.saver.IsImpersonal(id.Stage) {
		l.Due = min(l.Due, t.logTime) // it is opened as soon as its shard is served, and listed then
	}
	t.agenda.Add(agenda.Reminder{Cell: id, Due: l.Due}, t.logTime)
}

// takeReminders takes the reminders that have come, one for each cell, in the order of the cells' stored keys.
func (t *timers) takeReminders() []agenda.Reminder {
	list := t.reminded[:0]
	if t.goingLive == nil {
		list = t.agenda.TakeDue(list, t.logTime)
	} else {
		var more bool
		list, more = t.agenda.TakeStep(list, t.logTime)
		t.leftOverdue = t.leftOverdue || more
	}
	slices.SortFunc(list, func(a, b agenda.Reminder) int {
		if a.Cell.Shard != b.Cell.Shard {
			return cmp.Compare(a.Cell.Shard, b.Cell.Shard)
		}
		if a.Cell.Stage != b.Cell.Stage {
			return cmp.Compare(a.Cell.Stage, b.Cell.Stage)
		}
		// Of a cell's reminders the first is kept, so that must be the one that promises least: a Next of 0, and
		// then the latest. Subtracting 1 makes 0 the largest unsigned number.
		return cmp.Or(strings.Compare(a.Cell.Key, b.Cell.Key), cmp.Compare(uint64(b.Next-1), uint64(a.Next-1)))
	})
	return slices.CompactFunc(list, func(a, b agenda.Reminder) bool { return a.Cell == b.Cell })
}

// appendReminded appends what is due in the cells of the reminders that have come, and leaves them stale.
func (t *timers) appendReminded(due []*dueTimer) []*dueTimer {
	list := t.takeReminders()
	for _, r := range list {
		if !t.placement.servesShard(r.Cell.Shard) {
			// A shard that is moving may yet be served here. One that has left has reminders in its new group.
			if m := t.placement.moves[r.Cell.Shard]; m != nil && m.Phase != PhaseSweeping {
				t.parkReminder(r)
			}
			continue
		}
		meta := t.openMeta(r.Cell)
		row, ok := meta.Cell.Get(keymeta.TabCell, "").(*keymeta.CellRow)
		if !ok {
			continue // the reminder has outlasted the cell's row
		}
		if r.Next <= t.logTime {
			r.Next = 0 // the other reminder has come too
		}
		t.saver.Stale = append(t.saver.Stale, keymeta.StaleCell{ID: r.Cell, Cell: meta.Cell, ListedAt: r.Next, Since: t.logTime})
		if duetime.ComesBy(row.ReadListing().Due, t.logTime) { // a reminder that comes early needs no unpacking
			due = appendDueInCell(due, meta, t.logTime)
		}
	}
	clear(list)
	if cap(list) <= maxReusedReminders {
		t.reminded = list
	}
	return due
}

// parkReminder keeps a reminder until its shard has moved.
func (t *timers) parkReminder(r agenda.Reminder) {
	if t.level >= feature.ParkedReminders {
		// Replicas may have kept different reminders of the cell, which differ only in their due times. The agenda
		// would store that time, although it never reads it.
		r.Due = 0
	}
	t.agenda.Park(r)
}

const maxReusedReminders = 4096
