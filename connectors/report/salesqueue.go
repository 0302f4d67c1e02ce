package report

import "anabranch.dev/operators/statistics/journal"

// salesQueue holds the sold and returned lines of one page until they are added to their rows.
//
// The simple way is [scan.add] for each line. But the rows of 20,000 SKUs don't fit into the processor's cache, and it
// would wait for memory several times a line. If the lookups of many lines follow each other, it waits for them at once.
type salesQueue struct {
	lines []queuedLine

	// Of all lines, one after the other.
	keys    []byte
	values  []string // of the question's dimensions
	numbers []int64
}

type queuedLine struct {
	keyEnd         int
	isImportedSale bool
	row            *row
}

// queueLine is [scan.add] for the fact of a line that is sold or returned. All lines of a scan have equally many numbers.
func (j *journalScan) queueLine(e *journal.Entry, numbers ...int64) {
	f, q := &j.fact, &j.queue
	j.deriveDimensions(f)
	if !j.isInPeriod || !j.passesFilters(f, nil) {
		return
	}
	q.keys = j.appendKey(q.keys, f)
	for _, d := range j.by {
		q.values = append(q.values, f[d])
	}
	q.numbers = append(q.numbers, numbers...)
	q.lines = append(q.lines, queuedLine{keyEnd: len(q.keys), isImportedSale: e.Kind == journal.Sold && e.Marks&journal.Imported != 0})
}

// addToRows empties the queue. Each of its steps is a short loop, so that the processor gets ahead of its waiting.
func (q *salesQueue) addToRows(s *scan) {
	if len(q.lines) == 0 {
		return
	}
	sums, keyStart := len(q.numbers)/len(q.lines), 0
	for i := range q.lines {
		l := &q.lines[i]
		l.row = s.rows[string(q.keys[keyStart:l.keyEnd])]
		keyStart = l.keyEnd
	}
	for i := range q.lines {
		l := &q.lines[i]
		if l.row == nil {
			l.row = openSalesRow(s, q.values[i*len(s.by):], sums)
		}
		if l.row != nil && !l.isImportedSale {
			l.row.isProvisional = false
		}
	}
	for i := range q.lines {
		if x := q.lines[i].row; x != nil {
			x.addNumbers(q.numbers[i*sums:][:sums])
		}
	}
	q.lines, q.keys, q.values, q.numbers = q.lines[:0], q.keys[:0], q.values[:0], q.numbers[:0]
}

// openSalesRow returns a row that is provisional if it is new, or nil if the scan is too large.
func openSalesRow(s *scan, values []string, sums int) *row {
	if s.isTooLarge() {
		return nil
	}
	before := len(s.rows)
	x := s.openRow(s.describeRow(values), sums)
	if len(s.rows) > before { // or else an earlier line of the page has opened it
		x.isProvisional = true
	}
	return x
}
