package pebblestate

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"anabranch.dev/state"
)

// expiries is what a table knows of when its rows expire, so that it is rarely walked: most calls
// of Expire find nothing due, or only rows that the last walk has listed. Writes keep it true.
type expiries struct {
	listed *expiryList // nil for none
	bound  state.Time  // no other row expires before it
	exact  bool        // and one expires then, unless it is never
}

const never state.Time = math.MaxInt64

var (
	noExpiries      = expiries{bound: never, exact: true}
	unknownExpiries = expiries{bound: math.MinInt64}
)

// expiryList is some of the rows that expire next. It is sorted, and never empty.
type expiryList struct {
	rows  []expiringRow
	bytes int64 // estimated memory
}

type expiringRow struct {
	row     string
	expires state.Time
}

func compareRows(a, b expiringRow) int { return strings.Compare(a.row, b.row) }

func compareExpiries(a, b expiringRow) int {
	if a.expires != b.expires {
		return cmp.Compare(a.expires, b.expires)
	}
	return compareRows(a, b)
}

// earliest returns the first expiry of any row, if that is known.
func (e *expiries) earliest() (first state.Time, known bool) {
	if e.listed != nil && e.listed.rows[0].expires <= e.bound {
		return e.listed.rows[0].expires, true
	}
	return e.bound, e.exact
}

// replaceExpiry notes that a row's expiry has changed. 0 is none. The table's count is up to date.
func (tb *table) replaceExpiry(row string, before, after state.Time) {
	e := &tb.expiries
	if before != 0 && (e.listed == nil || !tb.unlistRow(expiringRow{row, before})) && before == e.bound {
		e.exact = false
	}
	if tb.counted && (tb.count == 0 || tb.count == 1 && after != 0) { // there is no other row
		*e = noExpiries
	}
	if after != 0 && after <= e.bound {
		e.bound, e.exact = after, true
	}
}

func (tb *table) unlistRow(r expiringRow) bool {
	l := tb.expiries.listed
	at, found := slices.BinarySearchFunc(l.rows, r, compareExpiries)
	if !found {
		return false
	}
	copy(l.rows[1:], l.rows[:at]) // it is nearly always the first
	if l.rows = l.rows[1:]; len(l.rows) == 0 {
		tb.dropExpiryList()
	}
	return true
}

// dropExpiryList must be followed by a new bound, unless the list was empty.
func (tb *table) dropExpiryList() {
	if l := tb.expiries.listed; l != nil {
		tb.cell.s.decodedBytes -= l.bytes
		tb.expiries.listed = nil
	}
}

// expireRows is [state.Cell.Expire].
func (tb *table) expireRows(now state.Time, limit int) state.Time {
	e, limit := &tb.expiries, max(limit, 0)
	if e.bound <= now || e.listed != nil && len(e.listed.rows) > limit && e.listed.rows[limit].expires <= now {
		return tb.expireByWalk(now, limit)
	}
	for ; e.listed != nil && e.listed.rows[0].expires <= now; limit-- {
		tb.deleteRow(e.listed.rows[0].row)
	}
	if first, known := e.earliest(); !known {
		return tb.expireByWalk(now, limit)
	} else if first != never {
		return first
	}
	return 0
}

// expireByWalk reads every row's expiry. If some are due, it lists so many of those that follow
// that the next walk is far off.
func (tb *table) expireByWalk(now state.Time, limit int) state.Time {
	tb.dropExpiryList()
	tb.expiries, tb.cell.changed = unknownExpiries, true
	due := selection{compare: compareRows, limit: limit, rest: never}
	// The count of a table that was never counted may be negative.
	next := selection{compare: compareExpiries, limit: min(tb.cell.s.opts.limits.listedRows+max(tb.count, 0)/8, 1<<14), rest: never}
	tb.eachExpiry(func(row []byte, expires state.Time) {
		switch {
		case expires == 0:
		case expires <= now && due.rest != never && limit > 0 && string(row) > due.rows[limit-1].row:
			due.rest = min(due.rest, expires)
		case expires <= now:
			due.addRow(row, expires)
		case expires < next.rest:
			next.addRow(row, expires)
		}
	})
	if due.trimRows(); len(due.rows) == 0 || due.rest != never {
		next.limit = 0
	}
	next.trimRows()
	for _, r := range due.rows {
		tb.deleteRow(r.row)
	}
	tb.expiries = expiries{bound: min(due.rest, next.rest), exact: true}
	if len(next.rows) > 0 {
		l := &expiryList{rows: slices.Clone(next.rows)}
		for _, r := range l.rows {
			l.bytes += 32 + int64(len(r.row))
		}
		tb.expiries.listed = l
		tb.cell.s.decodedBytes += l.bytes
	}
	if first, _ := tb.expiries.earliest(); first != never {
		return first
	}
	return 0
}

// selection keeps the first rows in some order, in memory for twice as many.
type selection struct {
	compare func(a, b expiringRow) int
	limit   int
	rows    []expiringRow
	rest    state.Time // the earliest expiry of those left out
}

func (s *selection) addRow(row []byte, expires state.Time) {
	if s.rows = append(s.rows, expiringRow{string(row), expires}); len(s.rows)/2 > s.limit {
		s.trimRows()
	}
}

func (s *selection) trimRows() {
	if s.limit > 0 {
		slices.SortFunc(s.rows, s.compare)
	}
	for ; len(s.rows) > s.limit; s.rows = s.rows[:len(s.rows)-1] {
		s.rest = min(s.rest, s.rows[len(s.rows)-1].expires)
	}
}

// eachExpiry visits all rows, in no order and without decoding them.
func (tb *table) eachExpiry(fn func(row []byte, expires state.Time)) {
	var buf []byte
	visit := func(r foundRow) bool {
		if buf = append(buf[:0], r.row...); r.slot != nil {
			fn(buf, r.slot.expires)
		} else {
			fn(buf, tb.decodeExpiry(r.stored))
		}
		return true
	}
	if !tb.allInMemory() && !tb.reloadRows(tb.cell.s.opts.limits.loadRows) {
		tb.ascendRows("", "", false, visit)
		return
	}
	tb.renewRows()
	for _, sl := range tb.slots.list {
		if sl.value != nil {
			visit(foundRow{row: sl.row, slot: sl.slot})
		}
	}
	if !tb.allInSlots() {
		tb.eachRecord(tb.cell.s.log.start, func(row, stored []byte) { fn(row, tb.decodeExpiry(stored)) })
	}
}
