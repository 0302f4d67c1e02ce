package operators

import "anabranch.dev/state"

// These scans are functions, because a method of [Table] would be compiled for every row type.

// Seek returns the first row with a prefix whose key is not below from. The value must not be changed.
// It is nil if there is no such row.
func Seek[R any](r Reader, t Table[R], prefix, from string) (row string, value *R) {
	first := seekRow(r, t.Spec, prefix, from)
	value, _ = any(first.Value).(*R)
	return first.Key, value
}

//go:noinline
func seekRow(r Reader, t *state.Table, prefix, from string) (first ListedRow) {
	r.ScanRows(t, prefix, from, func(row string, value state.Visitable) bool {
		first = ListedRow{row, value}
		return false
	})
	return first
}

// ScanPage visits up to limit rows, beginning at row key from. It returns the key at which the next page begins,
// or "" after the last page. visit must not write to the table.
func ScanPage[R any](r Reader, t Table[R], from string, limit int, visit func(string, *R)) (next string) {
	page := pageScan[R]{left: limit, visit: visit}
	r.ScanRows(t.Spec, "", from, page.visitRow)
	return page.next
}

// ScanBroadcastPage is [ScanPage] for a broadcast table.
func ScanBroadcastPage[R any](r Reader, b Broadcast[R], from string, limit int, visit func(string, *R)) (next string) {
	page := pageScan[R]{left: limit, visit: visit}
	r.ScanBroadcast(b.Table, "", from, page.visitRow)
	return page.next
}

// pageScan holds the state of a bounded scan in one allocation.
type pageScan[R any] struct {
	left  int
	next  string
	visit func(row string, value *R)
}

func (p *pageScan[R]) visitRow(row string, value state.Visitable) bool {
	if p.left == 0 {
		p.next = row
		return false
	}
	p.left--
	p.visit(row, any(value).(*R))
	return true
}
