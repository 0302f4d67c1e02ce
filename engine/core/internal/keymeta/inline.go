package keymeta

import (
	"slices"
	"strings"

	"anabranch.dev/state"
)

// This file keeps rows of tables declared with operators.Inline in their cell's [CellRow], from
// feature.Blocks on. The others, and those last set below that level, are in their own tables.
//
// Invariants: a row is in at most one of the two places. A table has at most one inline row.

// InlineRow is an operator's row inside a [CellRow].
type InlineRow struct {
	Table   uint64       `v:"table"`
	Key     string       `v:"key"`
	Expires state.Time   `v:"expires"`
	Value   state.Nested `v:"value"`

	decoded state.Visitable // of Value.Raw, once a call has read it
}

// MaxInlineBytes bounds an inline row, unless it is main: it is stored again with each change of the others.
const MaxInlineBytes = 1024

// TableFinder returns the table of an inline row, or nil if the plan no longer has it.
type TableFinder func(id uint64) *state.Table

// FindInline returns a table's inline row, or nil. It is valid until the next change.
func (m *Meta) FindInline(t *state.Table) *InlineRow {
	if !t.Inline {
		return nil
	}
	return m.searchInline(t)
}

// searchInline is apart from FindInline, so that other tables pay for no call.
func (m *Meta) searchInline(t *state.Table) *InlineRow {
	m.openStored()
	for i := range m.inline {
		if m.inline[i].Table == uint64(t.ID) {
			return &m.inline[i]
		}
	}
	return nil
}

// DecodeInline returns the value of an inline row of m.
func (m *Meta) DecodeInline(codec state.Codec, r *InlineRow, table *state.Table) state.Visitable {
	if r.Value.Value != nil {
		return r.Value.Value
	}
	if r.decoded == nil {
		value := table.New()
		if value == nil || codec.Decode(r.Value.Raw, value) != nil {
			state.Faultf("%w: the row of %s at %q is not readable", state.ErrDamaged, table, m.ID.Key)
		}
		r.decoded = value
	}
	return r.decoded
}

// ReadRow returns a row from either place, or nil.
func (m *Meta) ReadRow(codec state.Codec, table *state.Table, row string) state.Visitable {
	if r := m.FindInline(table); r != nil && r.Key == row {
		return m.DecodeInline(codec, r, table)
	}
	return m.Cell.Get(table, row)
}

// editInline makes the inline rows the Meta's own.
func (m *Meta) editInline() {
	m.openStored()
	if !m.inlineChanged {
		m.ownInline = append(m.ownInline[:0], m.inline...)
		m.inline, m.inlineChanged = m.ownInline, true
	}
}

// SetInline stores a row inline, or returns false if it belongs in its table.
func (m *Meta) SetInline(t *state.Table, row string, value state.Visitable, expires state.Time, large bool) bool {
	switch before := m.FindInline(t); {
	case large:
		if before != nil && before.Key == row {
			m.DeleteInline(t)
		}
		return false
	case before != nil && before.Key == row:
		m.editInline()
		*m.FindInline(t) = InlineRow{Table: uint64(t.ID), Key: row, Expires: expires, Value: state.Nested{Value: value}}
		return true
	case before != nil:
		return false
	case IsEmptyTable(m.Cell, t):
	case t.MaxRows == 1:
		m.Cell.Delete(t, row)
	default:
		return false
	}
	m.editInline()
	m.inline = append(m.inline, InlineRow{})
	added := &m.inline[len(m.inline)-1] // filled in place: copying what was just written stalls the processor
	added.Table, added.Key, added.Expires, added.Value.Value = uint64(t.ID), row, expires, value
	m.ownInline = m.inline
	return true
}

// DeleteInline deletes a table's inline row.
func (m *Meta) DeleteInline(t *state.Table) {
	m.editInline()
	m.inline = slices.DeleteFunc(m.inline, func(r InlineRow) bool { return r.Table == uint64(t.ID) })
}

// ExpireInline deletes a table's inline row if it has expired, or else schedules that.
func (m *Meta) ExpireInline(t *state.Table, now state.Time) {
	switch r := m.FindInline(t); {
	case r == nil || r.Expires == 0:
	case r.Expires <= now:
		m.DeleteInline(t)
	default:
		m.ScheduleExpiry(r.Expires, t.Lifetime)
	}
}

// raiseInline decodes the rows that are bytes of an earlier level. They would keep it here, and
// not on a replica that has their values.
func (s *Saver) raiseInline(m *Meta) {
	m.editInline()
	for i := range m.inline {
		r := &m.inline[i]
		if table := s.findTable(r.Table); table != nil {
			r.Value = state.Nested{Value: m.DecodeInline(s.codec, r, table)}
		}
	}
}

// IsEmptyTable counts only if the store has no cheaper way: counting may read a large table from disk.
func IsEmptyTable(cell state.Cell, t *state.Table) bool {
	if c, ok := cell.(interface{ IsEmpty(*state.Table) bool }); ok {
		return c.IsEmpty(t)
	}
	return cell.Count(t) == 0
}

// HasInlineRow reports whether a row is among the inline ones.
func (m *Meta) HasInlineRow(t *state.Table, row string) bool {
	r := m.FindInline(t)
	return r != nil && r.Key == row
}

// HasRow decodes the row only if the store has no cheaper way.
func (m *Meta) HasRow(t *state.Table, row string) bool {
	if m.HasInlineRow(t, row) {
		return true
	}
	if c, ok := m.Cell.(interface {
		Has(*state.Table, string) bool
	}); ok {
		return c.Has(t, row)
	}
	return m.Cell.Get(t, row) != nil
}

// IsInScan reports whether a scan with this prefix and start visits a row.
func IsInScan(row, prefix, from string) bool { return strings.HasPrefix(row, prefix) && row >= from }

// ScanWithInline visits an inline row at its place among those of scan.
func ScanWithInline(key string, value state.Visitable, fn func(string, state.Visitable) bool, scan func(func(string, state.Visitable) bool)) {
	more := true
	scan(func(row string, other state.Visitable) bool {
		if value != nil && key < row {
			more, value = fn(key, value), nil
		}
		more = more && fn(row, other)
		return more
	})
	if more && value != nil {
		fn(key, value)
	}
}
