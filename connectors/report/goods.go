package report

import (
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state/packing"
)

// goodsRule says how a measure counts the lines that are sold or returned.
type goodsRule struct {
	kinds []journal.Kind
	// describeShared gives the fact all of a line but its product. Of the line, it may use only the location and the day.
	describeShared func(j *journalScan, e *journal.Entry, l *journal.Line)
	skipped        journal.Marks // an entry with any of these does not count

	addToRow func(x *row, class goodsClass, sums goodsSums)
}

// goodsClass keeps apart what a row counts in different ways.
type goodsClass byte

const (
	goodsSold     goodsClass = iota + 1
	goodsImported            // sold too, but a later row of the import may move them
	goodsReturned
)

func classifyGoods(e *journal.Entry) goodsClass {
	switch {
	case e.Kind == journal.Returned:
		return goodsReturned
	case e.Marks&journal.Imported != 0:
		return goodsImported
	}
	return goodsSold
}

// goodsCounter takes lines to their rows by way of a [sumTable]. A key there is the class, the values that the lines of a
// location share, and those of the product. Each value follows its length.
type goodsCounter struct {
	goodsRule
	scan  *scan
	table *sumTable
	key   []byte

	sharedDimensions, lineDimensions []dimension // together, those of the question
}

// addGoodsScan has a scan read the journal of trade.
func (s *scan) addGoodsScan(rule goodsRule) {
	k := &goodsCounter{goodsRule: rule, scan: s}
	k.table = newSumTable(k.spillIntoRow)
	for _, d := range s.by {
		if _, isOfProduct := productTexts[d]; isOfProduct {
			k.lineDimensions = append(k.lineDimensions, d)
		} else {
			k.sharedDimensions = append(k.sharedDimensions, d)
		}
	}
	s.addJournalScan(k.addEntry, rule.kinds...)
	s.journal.flush = k.table.spillAll
}

func (k *goodsCounter) addEntry(j *journalScan, e *journal.Entry, lines []journal.Line) {
	if e.Marks&k.skipped != 0 {
		return
	}
	shared := 0 // bytes of the key that the lines of a location and day have in common
	for i := range lines {
		l := &lines[i]
		if i == 0 || l.Day != lines[i-1].Day || l.Location != lines[i-1].Location {
			k.describeShared(j, e, l)
			j.deriveDimensions(&j.fact)
			k.key = append(k.key[:0], byte(classifyGoods(e)))
			k.key = appendValues(k.key, &j.fact, k.sharedDimensions)
			shared = len(k.key)
		}
		j.describeProduct(l)
		if j.isInPeriod && j.passesFilters(&j.fact, nil) {
			k.key = appendValues(k.key[:shared], &j.fact, k.lineDimensions)
			k.table.addGoods(k.key, goodsSums{l.Units, int64(l.Amount), int64(l.Discount)})
		}
	}
}

func (k *goodsCounter) spillIntoRow(key []byte, sums goodsSums) {
	s, class := k.scan, goodsClass(key[0])
	if s.isTooLarge() { // the pass will refuse the report
		return
	}
	var f fact
	rest := takeValues(key[1:], &f, k.sharedDimensions)
	takeValues(rest, &f, k.lineDimensions)

	before := len(s.rows)
	x := s.openRow(&f)
	isNew := len(s.rows) > before
	x.isProvisional = class == goodsImported && (isNew || x.isProvisional)
	k.addToRow(x, class, sums)
}

func appendValues(key []byte, f *fact, by []dimension) []byte {
	for _, d := range by {
		key = packing.AppendString(key, f[d])
	}
	return key
}

// takeValues is the reverse of [appendValues].
func takeValues(key []byte, f *fact, by []dimension) (rest []byte) {
	for _, d := range by {
		length, at := packing.UintAt(key, 0)
		f[d], key = string(key[at:][:length]), key[at:][length:]
	}
	return key
}
