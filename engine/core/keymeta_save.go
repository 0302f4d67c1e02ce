package core

// This file is how [timers] stores a [keyMeta].

// saveMeta stores m if it has changed.
func (t *timers) saveMeta(m *keyMeta) {
	switch {
	case !m.changed && !m.inlineChanged:
		return
	case t.inBlocks:
		t.saveCellRow(m)
	default:
		t.saveLegacyMeta(m)
	}
	if m.changed {
		m.changed = false
		t.noteNextDue(m)
	}
}

func (t *timers) saveCellRow(m *keyMeta) {
	if m.stored != nil && m.stored.Level != uint64(t.level) {
		t.raiseInline(m)
	}
	if m.changed || m.stored == nil {
		t.prepareRow(m)
	}
	if m.isEmpty() {
		m.cell.Delete(tabCell, "")
		m.stored, m.inlineChanged = nil, false
		return
	}
	row := t.newCellRow(m)
	m.cell.Set(tabCell, "", row, 0)
	m.stored, m.inline, m.inlineChanged = row, row.Inline, false
}

// prepareRow settles what else is stored for m, and packs it.
func (t *timers) prepareRow(m *keyMeta) {
	row := m.loadRow()
	if m.legacy {
		m.legacy = false
		m.cell.Delete(tabKeyMeta, "")
	}
	switch due := row.nextDue(); {
	case due == 0:
		// The index rows hold the cell's key, and must not outlast its rows.
		t.moveIndexRows(m.id, m.indexed, indexTimes{})
		m.indexed = indexTimes{}
	case due > t.logTime && m.isEarlierThanStored(due) && !t.isImpersonal(m.id.Stage):
		// [timers.listCell] would add this index row, and would have to store the cell's row a second time to note it.
		if ahead := m.indexed.dropUntil(t.logTime); !ahead.comesBy(due) {
			ahead = ahead.addFirst(due)
			t.moveIndexRows(m.id, m.indexed, ahead)
			m.indexed = ahead
		}
	}
	t.packed = m.packMeta(t.packed)
}

// newCellRow returns m's stored form. Its cases differ only in how they allocate, because most calls get here.
func (t *timers) newCellRow(m *keyMeta) (row *cellRow) {
	slabs := len(m.inline) > 0 && m.inline[0].Expires != 0 && t.isImpersonal(m.id.Stage) // such rows are many, and soon encoded
	switch {
	case slabs:
		row = t.cellRows.New()
		row.Inline = t.inlineRows.Make(len(m.inline))[:0]
	case len(m.inline) == 0 || len(m.inline) > 2:
		row = new(cellRow)
	default: // one allocation for the row and its inline rows
		both := &struct {
			cellRow
			room [2]inlineRow
		}{}
		row, both.Inline = &both.cellRow, both.room[:0]
	}
	row.Level, row.Inline = uint64(t.level), append(row.Inline, m.inline...)
	switch {
	case !m.changed && m.stored != nil:
		row.Meta = m.stored.Meta
	case slabs:
		row.Meta = t.metas.New(t.packed)
	default:
		row.Meta = string(t.packed)
	}
	return row
}
