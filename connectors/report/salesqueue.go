package report

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/statistics/journal"
)

// salesQueue holds the sold and returned lines of one page until they are added to their rows.
//
// The simple way is [scan.add] for each line. But the rows of 20,000 SKUs don't fit into the processor's cache, and it
// would wait for memory several times a line. If the lookups of many lines follow each other, it waits for them at once.
type salesQueue struct {
	lines []queuedLine
	index rowIndex

	// Of all lines, one after the other.
	keys    []byte
	numbers []int64
}

type queuedLine struct {
	keyStart, keyEnd int
	slot             int // in the index
	isImportedSale   bool
	row              *row
}

// queueLine is [scan.add] for the fact of a line that is sold or returned. All lines of a scan have equally many numbers,
// which fit into [row.room].
func (j *journalScan) queueLine(e *journal.Entry, numbers ...int64) {
	f, q := &j.fact, &j.queue
	j.deriveDimensions(f)
	if !j.isInPeriod || !j.passesFilters(f, nil) {
		return
	}
	line := queuedLine{keyStart: len(q.keys), isImportedSale: e.Kind == journal.Sold && e.Marks&journal.Imported != 0}
	q.keys = j.appendKey(q.keys, f)
	line.keyEnd = len(q.keys)
	line.slot = q.index.findSlot(j.rows, q.keys[line.keyStart:])
	q.numbers = append(q.numbers, numbers...)
	q.lines = append(q.lines, line)
}

// addToRows empties the queue. Each of its steps is a short loop, so that the processor gets ahead of its waiting.
func (q *salesQueue) addToRows(s *scan) {
	if len(q.lines) == 0 {
		return
	}
	sums := len(q.numbers) / len(q.lines)
	for i := range q.lines {
		l := &q.lines[i]
		l.row = q.index.findRow(s.rows, q.keys[l.keyStart:l.keyEnd], l.slot)
	}
	for i := range q.lines {
		l := &q.lines[i]
		if l.row == nil {
			l.row = openSalesRow(s, string(q.keys[l.keyStart:l.keyEnd]), sums)
		}
		if l.row != nil && !l.isImportedSale {
			l.row.isProvisional = false
		}
	}
	for i := range q.lines {
		if x := q.lines[i].row; x != nil {
			x.addToRecent(x.room[:sums], q.numbers[i*sums:][:sums])
		}
	}
	q.lines, q.keys, q.numbers = q.lines[:0], q.keys[:0], q.numbers[:0]
}

// openSalesRow returns a row that is provisional if it is new, or nil if the scan is too large.
func openSalesRow(s *scan, key string, sums int) *row {
	if s.isTooLarge() {
		return nil
	}
	before := len(s.rows)
	x := s.openRow(s.describeRow(operators.SplitRowKey(key)), sums)
	if len(s.rows) > before { // or else an earlier line of the page has opened it
		x.isProvisional = true
	}
	return x
}
