package rehearsal

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// overlay lays written rows over the stored rows of a key.
type overlay struct {
	stored operators.Reader
	tables map[*state.Table]writtenTable
	undo   []formerRow
}

type writtenTable struct {
	rows  []operators.ListedRow // by key; a deleted one has no value
	added int                   // how many more rows the table has than are stored
}

type formerRow struct {
	table *state.Table
	key   string
	value state.Visitable
}

func newOverlay(stored operators.Reader) overlay {
	return overlay{stored: stored, tables: map[*state.Table]writtenTable{}}
}

func (w writtenTable) findRow(key string) (at int, found bool) {
	return slices.BinarySearchFunc(w.rows, key, func(row operators.ListedRow, key string) int { return strings.Compare(row.Key, key) })
}

func (o *overlay) readRow(t *state.Table, key string) state.Visitable {
	w := o.tables[t]
	if at, found := w.findRow(key); found {
		return w.rows[at].Value
	}
	return o.stored.Row(t, key)
}

func (o *overlay) countRows(t *state.Table) int { return o.stored.CountRows(t) + o.tables[t].added }

// writeRow deletes the row if value is nil.
func (o *overlay) writeRow(t *state.Table, key string, value state.Visitable) {
	w, former := o.tables[t], o.readRow(t, key)
	o.undo = append(o.undo, formerRow{t, key, former})
	if former != nil {
		w.added--
	}
	if value != nil {
		w.added++
	}
	if at, found := w.findRow(key); found {
		w.rows[at].Value = value
	} else {
		w.rows = slices.Insert(w.rows, at, operators.ListedRow{Key: key, Value: value})
	}
	o.tables[t] = w
}

func (o *overlay) keepWrites() { o.undo = o.undo[:0] }

// undoWrites returns to the state of the last keepWrites.
func (o *overlay) undoWrites() {
	for _, former := range slices.Backward(o.undo) {
		o.writeRow(former.table, former.key, former.value)
	}
	o.keepWrites()
}

// scanRows merges the written rows into a scan of the stored ones.
func (o *overlay) scanRows(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	w := o.tables[t]
	first, _ := w.findRow(max(prefix, from))
	written, goesOn := w.rows[first:], true
	visitWritten := func() {
		if row := written[0]; row.Value != nil {
			goesOn = fn(row.Key, row.Value)
		}
		written = written[1:]
	}
	o.stored.ScanRows(t, prefix, from, func(key string, value state.Visitable) bool {
		isReplaced := false
		for goesOn && len(written) > 0 && written[0].Key <= key {
			isReplaced = written[0].Key == key
			visitWritten()
		}
		if goesOn && !isReplaced {
			goesOn = fn(key, value)
		}
		return goesOn
	})
	for goesOn && len(written) > 0 && strings.HasPrefix(written[0].Key, prefix) {
		visitWritten()
	}
}
