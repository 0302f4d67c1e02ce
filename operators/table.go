package operators

import (
	"anabranch.dev/state"
)

// Table is a typed handle on one table of the stage. Values are copies; slices
// inside them are shared and must not be written to. Appending to one in place is safe only if no
// version of the row is ever shortened at its end.
type Table[R any] struct{ Spec *state.Table }

// Get returns a row and whether it is there.
func (t Table[R]) Get(r Reader, row string) (R, bool) {
	if v := r.Row(t.Spec, row); v != nil {
		return *any(v).(*R), true
	}
	var zero R
	return zero, false
}

// Stored is Get without the copy, for large rows. The result is nil or must not be
// changed.
func (t Table[R]) Stored(r Reader, row string) *R {
	if v := r.Row(t.Spec, row); v != nil {
		return any(v).(*R)
	}
	return nil
}

// Set stores a row.
func (t Table[R]) Set(c Context, row string, value R) {
	c.SetRow(t.Spec, row, any(&value).(state.Visitable))
}

// Put is Set without the copy. The value must not be changed afterwards.
func (t Table[R]) Put(c Context, row string, value *R) {
	c.SetRow(t.Spec, row, any(value).(state.Visitable))
}

// Delete removes a row.
func (t Table[R]) Delete(c Context, row string) { c.DeleteRow(t.Spec, row) }

// Count is the number of rows under this key.
func (t Table[R]) Count(r Reader) int { return r.CountRows(t.Spec) }

// HasRows is Count(r) > 0, without reading all of a large table from disk.
func (t Table[R]) HasRows(r Reader) bool { return hasRows(r, t.Spec) }

// Scan visits rows whose key starts with prefix, in key order, until fn returns
// false. fn must not write to the table.
func (t Table[R]) Scan(r Reader, prefix string, fn func(row string, value *R) bool) {
	t.ScanFrom(r, prefix, "", fn)
}

// ScanFrom is Scan beginning at row key from.
func (t Table[R]) ScanFrom(r Reader, prefix, from string, fn func(row string, value *R) bool) {
	r.ScanRows(t.Spec, prefix, from, func(row string, v state.Visitable) bool {
		return fn(row, any(v).(*R))
	})
}

// Each is Scan for a caller that visits all rows with the prefix. It allocates nothing for a few.
func (t Table[R]) Each(r Reader, prefix string, fn func(row string, value *R)) {
	var room [8]ListedRow
	for _, listed := range append(room[:0], listRows(r, t.Spec, prefix)...) {
		fn(listed.Key, any(listed.Value).(*R))
	}
}

// ListedRow is a row of any table.
type ListedRow struct {
	Key   string
	Value state.Visitable
}

// Keys returns the keys of the rows with a prefix, in order.
func (t Table[R]) Keys(r Reader, prefix string) []string { return listKeys(r, t.Spec, prefix) }

// FirstKeys is Keys for the first n rows, where n is at least 1.
func (t Table[R]) FirstKeys(r Reader, prefix string, n int) []string {
	return listFirstKeys(r, t.Spec, prefix, n)
}

// KeysWhere returns the keys of the rows that match. Unlike a scan, it leaves the caller free to
// write to the table.
//
//go:noinline
func (t Table[R]) KeysWhere(r Reader, matches func(*R) bool) (keys []string) {
	t.Each(r, "", func(row string, value *R) {
		if matches(value) {
			keys = append(keys, row)
		}
	})
	return keys
}

// HasRow reports whether any row matches.
func (t Table[R]) HasRow(r Reader, matches func(*R) bool) bool {
	return r.CountRows(t.Spec) > 0 &&
		hasMatch(r, t.Spec, func(v state.Visitable) bool { return matches(any(v).(*R)) })
}

// Page returns up to limit rows with a prefix, beginning at row key from, and the key at which the
// next page begins. That is "" after the last page.
//
//go:noinline
func (t Table[R]) Page(r Reader, prefix, from string, limit int) (rows []R, next string) {
	r.ScanRows(t.Spec, prefix, max(prefix, from), func(key string, row state.Visitable) bool {
		if len(rows) == limit {
			next = key
			return false
		}
		rows = append(rows, *any(row).(*R))
		return true
	})
	return rows, next
}

// DeletePrefix deletes the rows with a prefix, and returns their keys in order.
func (t Table[R]) DeletePrefix(c Context, prefix string) []string {
	return deletePrefix(c, t.Spec, prefix)
}

// DeleteKeys deletes rows, such as those of FirstKeys or KeysWhere, and returns the same keys.
func (t Table[R]) DeleteKeys(c Context, keys []string) []string { return deleteKeys(c, t.Spec, keys) }

// TakePrefix is DeletePrefix, but returns the rows themselves.
func (t Table[R]) TakePrefix(c Context, prefix string) (rows []R) {
	for _, key := range listKeys(c, t.Spec, prefix) {
		rows = append(rows, *any(c.Row(t.Spec, key)).(*R))
		c.DeleteRow(t.Spec, key)
	}
	return rows
}
