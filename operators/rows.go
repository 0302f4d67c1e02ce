package operators

import (
	"slices"

	"anabranch.dev/state"
)

// This file has the parts of [Table] and [Broadcast] that need no row type. Go compiles each generic method three
// times for each row type, in every package that can reach that type. So those methods stay short, and go:noinline
// keeps loops and closures from being copied into them.

// hasRows has its own shortcut, because dry runs offer it too.
func hasRows(r Reader, t *state.Table) bool {
	if rows, ok := r.(interface{ HasRows(*state.Table) bool }); ok {
		return rows.HasRows(t)
	}
	return r.CountRows(t) > 0
}

//go:noinline
func hasMatch(r Reader, t *state.Table, matches func(state.Visitable) bool) (found bool) {
	r.ScanRows(t, "", "", func(_ string, row state.Visitable) bool {
		found = matches(row)
		return !found
	})
	return found
}

// listRows returns a list that is valid until its next call.
func listRows(r Reader, t *state.Table, prefix string) []ListedRow {
	if shortcuts, ok := r.(RowShortcuts); ok {
		return shortcuts.ListRows(t, prefix)
	}
	var rows []ListedRow
	r.ScanRows(t, prefix, "", func(row string, value state.Visitable) bool {
		rows = append(rows, ListedRow{row, value})
		return true
	})
	return rows
}

func listKeys(r Reader, t *state.Table, prefix string) []string {
	rows := listRows(r, t, prefix)
	keys := slices.Grow([]string(nil), len(rows))
	for i := range rows {
		keys = append(keys, rows[i].Key)
	}
	return keys
}

func listFirstKeys(r Reader, t *state.Table, prefix string, n int) []string {
	if !hasRows(r, t) {
		return nil
	}
	var keys []string
	r.ScanRows(t, prefix, "", func(row string, _ state.Visitable) bool {
		keys = append(keys, row)
		return len(keys) < n
	})
	return keys
}

func deletePrefix(c Context, t *state.Table, prefix string) []string {
	if c.CountRows(t) == 0 {
		return nil
	}
	return deleteKeys(c, t, listKeys(c, t, prefix))
}

//go:noinline
func deleteKeys(c Context, t *state.Table, keys []string) []string {
	for _, row := range keys {
		c.DeleteRow(t, row)
	}
	return keys
}

//go:noinline
func seekBroadcast(r Reader, t *state.Table, prefix, from string) (first ListedRow) {
	r.ScanBroadcast(t, prefix, from, func(row string, value state.Visitable) bool {
		first = ListedRow{row, value}
		return false
	})
	return first
}

func findFirstBroadcast(r Reader, t *state.Table, prefix string) (string, state.Visitable) {
	if shortcuts, ok := r.(RowShortcuts); ok {
		return shortcuts.FirstBroadcast(t, prefix)
	}
	first := seekBroadcast(r, t, prefix, "")
	return first.Key, first.Value
}
