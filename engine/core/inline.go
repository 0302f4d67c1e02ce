package core

import (
	"slices"
	"strings"

	"anabranch.dev/state"
)

// This file keeps rows of tables declared with [operators.Inline] in their cell's [cellRow], from
// feature.Blocks on. The others, and those last set below that level, are in their own tables.
//
// Invariants: a row is in at most one of the two places. A table has at most one inline row.

// inlineRow is an operator's row inside a [cellRow].
type inlineRow struct {
	Table   uint64       `v:"table"`
	Key     string       `v:"key"`
	Expires state.Time   `v:"expires"`
	Value   state.Nested `v:"value"`

	decoded state.Visitable // of Value.Raw, once a call has read it
}

// maxInlineBytes bounds an inline row, unless it is main: it is stored again with each change of the others.
const maxInlineBytes = 1024

// findInline returns a table's inline row, or nil. It is valid until the next change.
func (m *keyMeta) findInline(t *state.Table) *inlineRow {
	if !t.Inline {
		return nil
	}
	return m.searchInline(t)
}

// searchInline is apart from findInline, so that other tables pay for no call.
func (m *keyMeta) searchInline(t *state.Table) *inlineRow {
	m.openStored()
	for i := range m.inline {
		if m.inline[i].Table == uint64(t.ID) {
			return &m.inline[i]
		}
	}
	return nil
}

func (t *txn) decodeInline(m *keyMeta, r *inlineRow, table *state.Table) state.Visitable {
	if r.Value.Value != nil {
		return r.Value.Value
	}
	if r.decoded == nil {
		value := r.Value
		if r.decoded = t.decodePayload(&value, table.New); r.decoded == nil {
			state.Faultf("%w: the row of %s at %q is not readable", state.ErrDamaged, table, m.id.Key)
		}
	}
	return r.decoded
}

// readRow returns a row from either place, or nil.
func (t *txn) readRow(m *keyMeta, table *state.Table, row string) state.Visitable {
	if r := m.findInline(table); r != nil && r.Key == row {
		return t.decodeInline(m, r, table)
	}
	return m.cell.Get(table, row)
}

// editInline makes the inline rows the keyMeta's own.
func (m *keyMeta) editInline() {
	if m.openStored(); !m.inlineChanged {
		m.ownInline = append(m.ownInline[:0], m.inline...)
		m.inline, m.inlineChanged = m.ownInline, true
	}
}

// setInline stores a row inline, or returns false if it belongs in its table.
func (m *keyMeta) setInline(t *state.Table, row string, value state.Visitable, expires state.Time, large bool) bool {
	switch before := m.findInline(t); {
	case large:
		if before != nil && before.Key == row {
			m.deleteInline(t)
		}
		return false
	case before != nil && before.Key == row:
		m.editInline()
		*m.findInline(t) = inlineRow{Table: uint64(t.ID), Key: row, Expires: expires, Value: state.Nested{Value: value}}
		return true
	case before != nil:
		return false
	case isEmptyTable(m.cell, t):
	case t.MaxRows == 1:
		m.cell.Delete(t, row)
	default:
		return false
	}
	m.editInline()
	m.inline = append(m.inline, inlineRow{Table: uint64(t.ID), Key: row, Expires: expires, Value: state.Nested{Value: value}})
	m.ownInline = m.inline
	return true
}

func (m *keyMeta) deleteInline(t *state.Table) {
	m.editInline()
	m.inline = slices.DeleteFunc(m.inline, func(r inlineRow) bool { return r.Table == uint64(t.ID) })
}

// expireInline deletes a table's inline row if it has expired, or else schedules that.
func (m *keyMeta) expireInline(t *state.Table, now state.Time) {
	switch r := m.findInline(t); {
	case r == nil || r.Expires == 0:
	case r.Expires <= now:
		m.deleteInline(t)
	default:
		m.scheduleExpiry(r.Expires, t.Lifetime)
	}
}

// raiseInline decodes the rows that are bytes of an earlier level. They would keep it here, and
// not on a replica that has their values.
func (t *txn) raiseInline(m *keyMeta) {
	m.editInline()
	for i := range m.inline {
		r := &m.inline[i]
		if table := findInlineTable(t.cfg.Plan, r.Table); table != nil {
			r.Value = state.Nested{Value: t.decodeInline(m, r, table)}
		}
	}
}

// isEmptyTable counts only if the store has no cheaper way: counting may read a large table from disk.
func isEmptyTable(cell state.Cell, t *state.Table) bool {
	if c, ok := cell.(interface{ IsEmpty(*state.Table) bool }); ok {
		return c.IsEmpty(t)
	}
	return cell.Count(t) == 0
}

// hasRow decodes the row only if the store has no cheaper way.
func (m *keyMeta) hasRow(t *state.Table, row string) bool {
	if r := m.findInline(t); r != nil && r.Key == row {
		return true
	}
	if c, ok := m.cell.(interface {
		Has(*state.Table, string) bool
	}); ok {
		return c.Has(t, row)
	}
	return m.cell.Get(t, row) != nil
}

func isInScan(row, prefix, from string) bool { return strings.HasPrefix(row, prefix) && row >= from }

// scanWithInline visits an inline row at its place among those of scan.
func scanWithInline(key string, value state.Visitable, fn func(string, state.Visitable) bool, scan func(func(string, state.Visitable) bool)) {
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
