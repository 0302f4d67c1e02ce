package keymeta

import (
	"cmp"
	"errors"
	"slices"

	"anabranch.dev/state"
)

// NewView returns a view of a store in which the inline rows of the operators' stages are rows of their tables.
// isOperatorCell says which cells may have any.
func NewView(r state.Reader, codec state.Codec, findTable TableFinder, isOperatorCell func(state.CellID) bool) state.Reader {
	return &inlineView{r, codec, findTable, isOperatorCell}
}

type inlineView struct {
	state.Reader
	codec          state.Codec
	findTable      TableFinder
	isOperatorCell func(state.CellID) bool
}

// viewedRow is a row of a cell.
type viewedRow struct {
	table *state.Table
	key   string
	value state.Visitable
}

// decodeRows returns the inline rows of a stored value, which may be nil.
func (v *inlineView) decodeRows(stored state.Visitable) (rows []viewedRow, err error) {
	cell, _ := stored.(*CellRow)
	for _, r := range cmp.Or(cell, &CellRow{}).Inline {
		t := v.findTable(r.Table)
		if t == nil {
			continue
		}
		value := r.Value.Value
		if value == nil {
			value = t.New()
			err = errors.Join(err, v.codec.Decode(r.Value.Raw, value))
		}
		rows = append(rows, viewedRow{t, r.Key, value})
	}
	return rows, err
}

// findViewed returns a row without a value if the table has no inline one.
func (v *inlineView) findViewed(id state.CellID, t *state.Table) (viewedRow, error) {
	if !t.Inline {
		return viewedRow{}, nil
	}
	stored, err := v.Reader.Get(id, TabCell, "")
	if err != nil {
		return viewedRow{}, err
	}
	rows, err := v.decodeRows(stored)
	if i := slices.IndexFunc(rows, func(r viewedRow) bool { return r.table.ID == t.ID }); i >= 0 && err == nil {
		return rows[i], nil
	}
	return viewedRow{}, err
}

func (v *inlineView) Get(id state.CellID, t *state.Table, row string) (state.Visitable, error) {
	if r, err := v.findViewed(id, t); err != nil || r.value != nil && r.key == row {
		return r.value, err
	}
	return v.Reader.Get(id, t, row)
}

func (v *inlineView) Scan(id state.CellID, t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) error {
	r, err := v.findViewed(id, t)
	if err != nil {
		return err
	}
	if !IsInScan(r.key, prefix, from) {
		r.value = nil
	}
	ScanWithInline(r.key, r.value, fn, func(fn func(string, state.Visitable) bool) { err = v.Reader.Scan(id, t, prefix, from, fn) })
	return err
}

// Rows visits each cell's rows in the order in which they would be stored in their tables.
func (v *inlineView) Rows(shard state.Shard, fn func(state.CellID, *state.Table, string, state.Visitable) bool) error {
	var cell state.CellID
	var rows []viewedRow // of cell
	var unreadable error
	visitCell := func() bool {
		slices.SortStableFunc(rows, func(a, b viewedRow) int {
			return cmp.Or(cmp.Compare(a.table.ID, b.table.ID), cmp.Compare(a.key, b.key))
		})
		more := !slices.ContainsFunc(rows, func(r viewedRow) bool { return !fn(cell, r.table, r.key, r.value) })
		rows = rows[:0]
		return more
	}
	err := v.Reader.Rows(shard, func(id state.CellID, t *state.Table, row string, value state.Visitable) bool {
		if id != cell && !visitCell() {
			return false
		}
		if cell = id; !v.isOperatorCell(id) { // other cells may be too large to hold
			return fn(id, t, row, value)
		}
		if stored, ok := value.(*CellRow); ok {
			var inline []viewedRow
			inline, unreadable = v.decodeRows(stored)
			rows, value = append(rows, inline...), &CellRow{Meta: stored.Meta}
		}
		rows = append(rows, viewedRow{t, row, value})
		return unreadable == nil
	})
	if err = errors.Join(err, unreadable); err == nil {
		visitCell()
	}
	return err
}
