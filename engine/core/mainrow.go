package core

import (
	"errors"
	"strings"

	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// mainRow is the row of a table declared with [operators.Main], while it is stored with its
// cell's [keyMeta]. One that was last set below [BlockLevel] is still in its own table.
//
// Invariant: a cell has the row in at most one of the two places.
type mainRow struct {
	key      string
	expires  state.Time
	value    state.Nested
	personal bool
	stored   *cellRow // that value was read from; nil once it is set
}

func (m *mainRow) isSet() bool { return m.value.Value != nil || m.value.Raw != nil }

// findMainTable returns a stage's main table, or nil. stage may be nil.
func findMainTable(stage *topology.Stage) *state.Table {
	if stage != nil {
		for _, t := range stage.Decl.Tables {
			if t.Main {
				return t
			}
		}
	}
	return nil
}

// decodeMain returns the value of a main row, which must be set.
func (t *txn) decodeMain(m *keyMeta, table *state.Table) state.Visitable {
	if m.main.value.Value != nil {
		return m.main.value.Value
	}
	if t.decodePayload(&m.main.value, table.New) == nil {
		state.Faultf("%w: the row of %s at %q is not readable", state.ErrDamaged, table, m.id.Key)
	}
	m.main.value.Raw, m.main.stored.decodedMain = nil, m.main.value.Value
	return m.main.value.Value
}

// holdsMain reports whether m holds the row of a table.
func (m *keyMeta) holdsMain(t *state.Table) bool { return t.Main && m.hasMain() }

func (m *keyMeta) hasMain() bool {
	m.loadRow()
	return m.main.isSet()
}

func (m *keyMeta) setMain(t *state.Table, row string, value state.Visitable, expires state.Time) {
	if !m.holdsMain(t) {
		m.cell.Delete(t, row)
	}
	m.main, m.changed = mainRow{key: row, expires: expires, value: state.Nested{Value: value}, personal: t.Personal}, true
}

func (m *keyMeta) deleteMain() { m.main, m.changed = mainRow{}, true }

// expireMain deletes the main row if it has expired, or else schedules that.
func (m *keyMeta) expireMain(t *state.Table, now state.Time) {
	switch {
	case !m.holdsMain(t) || m.main.expires == 0:
	case m.main.expires <= now:
		m.deleteMain()
	default:
		m.scheduleExpiry(m.main.expires, t.Lifetime)
	}
}

func isInScan(row, prefix, from string) bool { return strings.HasPrefix(row, prefix) && row >= from }

// WithMainRows returns a view of a store in which main rows are rows of their tables, as
// operators see them. [state.Reader.Rows] visits one in the place of the core's row that holds it.
func WithMainRows(r state.Reader, plan *topology.Plan, codec state.Codec) state.Reader {
	view := &mainRowView{Reader: r, codec: codec, tables: map[state.StageID]*state.Table{}}
	for _, s := range plan.Stages {
		view.tables[s.ID] = findMainTable(s)
	}
	return view
}

type mainRowView struct {
	state.Reader
	codec  state.Codec
	tables map[state.StageID]*state.Table
	meta   keyMeta
}

// unpackMain returns the main row in a stored value. Its value is nil if there is none.
func (v *mainRowView) unpackMain(t *state.Table, stored state.Visitable) (row string, value state.Visitable, err error) {
	cell, ok := stored.(*cellRow)
	if !ok || t == nil {
		return "", nil, nil
	}
	if v.meta.unpackRow(cell); v.meta.main.isSet() && cell.Main.Value == nil {
		value = t.New()
		return v.meta.main.key, value, v.codec.Decode(cell.Main.Raw, value)
	}
	return v.meta.main.key, cell.Main.Value, nil
}

func (v *mainRowView) Get(id state.CellID, t *state.Table, row string) (value state.Visitable, err error) {
	if !t.Main {
		return v.Reader.Get(id, t, row)
	}
	err = v.Scan(id, t, row, "", func(key string, found state.Visitable) bool {
		if key == row {
			value = found
		}
		return false
	})
	return value, err
}

func (v *mainRowView) Scan(id state.CellID, t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) error {
	if t.Main {
		stored, err := v.Reader.Get(id, tabCell, "")
		if err != nil {
			return err
		}
		row, value, err := v.unpackMain(t, stored)
		if err != nil {
			return err
		}
		if value != nil && isInScan(row, prefix, from) {
			fn(row, value)
		}
	}
	return v.Reader.Scan(id, t, prefix, from, fn)
}

func (v *mainRowView) Rows(shard state.Shard, fn func(state.CellID, *state.Table, string, state.Visitable) bool) error {
	var unreadable error
	err := v.Reader.Rows(shard, func(id state.CellID, t *state.Table, row string, stored state.Visitable) bool {
		main := v.tables[id.Stage]
		key, value, err := v.unpackMain(main, stored)
		if unreadable = err; value == nil {
			return fn(id, t, row, stored)
		}
		return err == nil && fn(id, t, row, &cellRow{Meta: stored.(*cellRow).Meta}) && fn(id, main, key, value)
	})
	return errors.Join(err, unreadable)
}
