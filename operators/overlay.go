package operators

import (
	"slices"
	"strings"

	"anabranch.dev/state"
)

// Overlay is a [DryRun] that remembers the rows that it writes, so that several handlers can run one after the other.
// [Context] documents most of its methods.
type Overlay struct {
	*DryRun
	stored Reader // the rows under the written ones
	tables map[*state.Table]writtenTable

	hasSavepoint bool
	undo         []formerRow
}

type writtenTable struct {
	rows  []ListedRow // by key; a deleted one has no value
	added int         // how many more rows the table has than are stored
}

type formerRow struct {
	table *state.Table
	key   string
	value state.Visitable
}

// NewOverlay is [NewDryRun] for a run that begins with the key's stored rows.
func NewOverlay(r Reader, now state.Time) *Overlay {
	return &Overlay{DryRun: NewDryRun(r, now), stored: r, tables: map[*state.Table]writtenTable{}}
}

// NewEmptyOverlay is [NewDryRun] for a run that sees none of the key's stored rows.
func NewEmptyOverlay(r Reader, now state.Time) *Overlay {
	o := NewOverlay(r, now)
	o.stored = noRows{r}
	return o
}

type noRows struct{ Reader }

func (noRows) Row(*state.Table, string) state.Visitable                                  { return nil }
func (noRows) CountRows(*state.Table) int                                                { return 0 }
func (noRows) ScanRows(*state.Table, string, string, func(string, state.Visitable) bool) {}

func (w writtenTable) findRow(key string) (at int, found bool) {
	return slices.BinarySearchFunc(w.rows, key, func(row ListedRow, key string) int { return strings.Compare(row.Key, key) })
}

func (o *Overlay) Row(t *state.Table, key string) state.Visitable {
	w := o.tables[t]
	if at, found := w.findRow(key); found {
		return w.rows[at].Value
	}
	return o.stored.Row(t, key)
}

func (o *Overlay) CountRows(t *state.Table) int { return o.stored.CountRows(t) + o.tables[t].added }

// HasRows serves [Table.HasRows].
func (o *Overlay) HasRows(t *state.Table) bool {
	switch added := o.tables[t].added; {
	case added > 0:
		return true
	case added == 0:
		return hasRows(o.stored, t)
	}
	return hasMatch(o, t, func(state.Visitable) bool { return true })
}

func (o *Overlay) DeleteRow(t *state.Table, key string) { o.SetRow(t, key, nil) }

func (o *Overlay) SetRow(t *state.Table, key string, value state.Visitable) {
	w, former := o.tables[t], o.Row(t, key)
	if o.hasSavepoint {
		o.undo = append(o.undo, formerRow{t, key, former})
	}
	if former != nil {
		w.added--
	}
	if value != nil {
		w.added++
	}
	if at, found := w.findRow(key); found {
		w.rows[at].Value = value
	} else {
		w.rows = slices.Insert(w.rows, at, ListedRow{Key: key, Value: value})
	}
	o.tables[t] = w
}

// Savepoint marks the rows to which Rollback returns.
func (o *Overlay) Savepoint() { o.hasSavepoint, o.undo = true, o.undo[:0] }

// Rollback undoes the writes since the last Savepoint.
func (o *Overlay) Rollback() {
	for _, former := range slices.Backward(o.undo) {
		o.SetRow(former.table, former.key, former.value)
	}
	o.Savepoint()
}

// ScanRows merges the written rows into a scan of the stored ones.
func (o *Overlay) ScanRows(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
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
