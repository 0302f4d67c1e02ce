package core

import (
	"slices"

	"anabranch.dev/state"
)

// Below [BlockLevel] a [keyMeta] has a row of its own, and its shard's index of timers lists it
// at exactly its next due time. Both rows are deleted when it next changes at a later level.

var tabKeyMeta = newTable[keyMetaRow](cellStageName, "register")

// metaDueRow is the value of all index rows with [portMeta].
var metaDueRow = &dueRow{}

func (m *keyMeta) readLegacyRow() {
	stored, ok := m.cell.Get(tabKeyMeta, "").(*keyMetaRow)
	if m.legacy = ok; !ok {
		return
	}
	m.row = keyMetaRow{stored.Expiry, append(m.row.Timers, stored.Timers...), stored.TimerRows, append(m.row.Numbers, stored.Numbers...)}
	for i, n := range m.row.Numbers {
		m.row.Numbers[i].topicID = state.IDOf(n.Topic)
	}
	m.storedDue = stored.nextDue()
}

func (t *timers) saveLegacyMeta(m *keyMeta) {
	if r := &m.row; m.isEmpty() {
		m.cell.Delete(tabKeyMeta, "")
	} else {
		m.cell.Set(tabKeyMeta, "", &keyMetaRow{r.Expiry, slices.Clone(r.Timers), r.TimerRows, slices.Clone(r.Numbers)}, 0)
	}
	if due := m.row.nextDue(); due != m.storedDue {
		t.markLegacyStale(m.id, m.cell, m.storedDue)
		m.storedDue = due
	}
}

func (t *timers) deleteLegacyMeta(m *keyMeta) {
	m.cell.Delete(tabKeyMeta, "")
	t.markLegacyStale(m.id, m.cell, m.storedDue)
	m.storedDue, m.legacy = 0, false
}

// markLegacyStale queues a cell for updateLegacyIndex. Repeats are harmless, so only the last few are checked.
func (t *timers) markLegacyStale(id state.CellID, cell state.Cell, indexedAt state.Time) {
	if findRecent(t.legacyStale, id) == nil {
		t.legacyStale = append(t.legacyStale, staleCell{id, cell, indexedAt})
	}
}

// updateLegacyIndex moves the index row of each stale cell to the cell's next due time.
func (t *timers) updateLegacyIndex() {
	for _, s := range t.legacyStale {
		row, _ := s.cell.Get(tabKeyMeta, "").(*keyMetaRow)
		due := row.nextDue()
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
	t.legacyStale = slices.Delete(t.legacyStale, 0, len(t.legacyStale))
}

// appendLegacyInline appends what is due in a cell that the index of timers lists.
func (t *timers) appendLegacyInline(due []*dueTimer, id state.CellID, indexedAt, now state.Time) []*dueTimer {
	meta := t.openMeta(id)
	t.markLegacyStale(id, meta.cell, indexedAt)
	return meta.appendDue(due, now)
}
