package keymeta

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Saver stores a [Meta], and notes what that means for the index of timers.
type Saver struct {
	// The core drains these when it updates the index. They are empty between entries.
	Stale      []StaleCell // a failed call leaves its own, which is harmless
	IndexEdits []IndexEdit // a failed call takes its own back

	codec      state.Codec
	findTable  TableFinder
	impersonal []state.StageID

	// The rest only saves allocations.
	packed     []byte // the Meta of the row that is being stored
	cellRows   operators.Slab[CellRow]
	inlineRows operators.Slab[InlineRow]
	metas      operators.TextSlab
}

// NewSaver returns a Saver. The cells of impersonal stages are found by reminders, and get no index rows from it.
func NewSaver(codec state.Codec, findTable TableFinder, impersonal []state.StageID) Saver {
	return Saver{codec: codec, findTable: findTable, impersonal: impersonal}
}

// Save stores m if it has changed.
func (s *Saver) Save(m *Meta, level uint8, inBlocks bool, now state.Time) {
	switch {
	case !m.changed && !m.inlineChanged:
		return
	case inBlocks:
		s.saveCellRow(m, level, now)
	default:
		s.saveLegacyRow(m)
	}
	if m.changed {
		m.changed = false
		s.noteNextDue(m, inBlocks, now)
	}
}

// SaveIndexed moves the index rows of m's cell, and notes them in its row so that they can be deleted.
// The due time stays the same, so the cell does not become stale.
func (s *Saver) SaveIndexed(m *Meta, to IndexTimes, level uint8, now state.Time) {
	m.EditRow()
	s.MoveIndexRows(m.ID, m.indexed, to)
	m.indexed = to
	s.saveCellRow(m, level, now)
	m.changed = false
}

func (s *Saver) saveCellRow(m *Meta, level uint8, now state.Time) {
	if m.stored != nil && m.stored.Level != uint64(level) {
		s.raiseInline(m)
	}
	if m.changed || m.stored == nil {
		s.prepareRow(m, now)
	}
	if m.isEmpty() {
		m.Cell.Delete(TabCell, "")
		m.stored, m.inlineChanged = nil, false
		return
	}
	row := s.newCellRow(m, level)
	m.Cell.Set(TabCell, "", row, 0)
	m.stored, m.inline, m.inlineChanged = row, row.Inline, false
}

// prepareRow settles what else is stored for m, and packs it.
func (s *Saver) prepareRow(m *Meta, now state.Time) {
	row := m.LoadRow()
	if m.legacy {
		m.legacy = false
		m.Cell.Delete(TabLegacy, "")
	}
	switch due := row.NextDue(); {
	case due == 0:
		// The index rows hold the cell's key, and must not outlast its rows.
		s.MoveIndexRows(m.ID, m.indexed, IndexTimes{})
		m.indexed = IndexTimes{}
	case due > now && m.isEarlierThanStored(due) && !s.IsImpersonal(m.ID.Stage):
		// Listing the cell would add this index row, and would have to store the cell's row a second time to note it.
		if ahead := m.indexed.DropUntil(now); !ahead.ComesBy(due) {
			ahead = ahead.AddFirst(due)
			s.MoveIndexRows(m.ID, m.indexed, ahead)
			m.indexed = ahead
		}
	}
	s.packed = m.packMeta(s.packed)
}

// newCellRow returns m's stored form. Its cases differ only in how they allocate, because most calls get here.
func (s *Saver) newCellRow(m *Meta, level uint8) (row *CellRow) {
	slabs := len(m.inline) > 0 && m.inline[0].Expires != 0 && s.IsImpersonal(m.ID.Stage) // such rows are many, and soon encoded
	switch {
	case slabs:
		row = s.cellRows.New()
		row.Inline = s.inlineRows.Make(len(m.inline))[:0]
	case len(m.inline) == 0 || len(m.inline) > 2:
		row = new(CellRow)
	default: // one allocation for the row and its inline rows
		both := &struct {
			CellRow
			room [2]InlineRow
		}{}
		row, both.Inline = &both.CellRow, both.room[:0]
	}
	row.Level, row.Inline = uint64(level), append(row.Inline, m.inline...)
	switch {
	case !m.changed && m.stored != nil:
		row.Meta = m.stored.Meta
	case slabs:
		row.Meta = s.metas.New(s.packed)
	default:
		row.Meta = string(s.packed)
	}
	return row
}
