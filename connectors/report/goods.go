package report

import (
	"encoding/binary"
	"slices"

	"anabranch.dev/operators/statistics/journal"
)

// goodsRule says how a measure counts the lines that are sold or returned.
type goodsRule struct {
	kinds []journal.Kind
	// describeShared gives the fact all of a line but its product. Of the line, it may use only the location and the day.
	describeShared func(j *journalScan, e *journal.Entry, l *journal.Line)
	skipped        journal.Marks // an entry with any of these does not count

	sums     int // of a row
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
	tellsProductsApart               bool
}

// addGoodsScan has a scan read the journal of trade.
func (s *scan) addGoodsScan(rule goodsRule) {
	k := &goodsCounter{goodsRule: rule, scan: s}
	k.table = newSumTable(k.spillIntoRow)
	k.tellsProductsApart = s.Brands != nil || slices.ContainsFunc(productDimensions, s.uses)
	for _, d := range s.by {
		if slices.Contains(productDimensions, d) {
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
	for len(lines) > 0 {
		end := 1
		for end < len(lines) && lines[end].Location == lines[0].Location && lines[end].Day == lines[0].Day {
			end++
		}
		k.addLinesOfLocation(j, e, lines[:end])
		lines = lines[end:]
	}
}

// addLinesOfLocation takes lines of one location and day.
func (k *goodsCounter) addLinesOfLocation(j *journalScan, e *journal.Entry, lines []journal.Line) {
	k.describeShared(j, e, &lines[0])
	if !j.isInPeriod {
		return
	}
	j.deriveDimensions(&j.fact)
	k.key = append(k.key[:0], byte(classifyGoods(e)))
	k.key = appendValues(k.key, &j.fact, k.sharedDimensions)
	if k.tellsProductsApart {
		k.addEachLine(j, lines)
	} else if j.passesFilters(&j.fact, nil) {
		k.addSumOfLines(lines)
	}
}

func (k *goodsCounter) addEachLine(j *journalScan, lines []journal.Line) {
	shared := len(k.key)
	for i := range lines {
		j.describeProduct(&lines[i])
		if j.passesFilters(&j.fact, nil) {
			k.key = appendValues(k.key[:shared], &j.fact, k.lineDimensions)
			k.table.addGoods(k.key, sumLine(&lines[i]))
		}
	}
}

func (k *goodsCounter) addSumOfLines(lines []journal.Line) {
	var sums goodsSums
	for i := range lines {
		line := sumLine(&lines[i])
		if isAdded := sums.tryAdd(line); !isAdded {
			k.table.addGoods(k.key, line)
		}
	}
	k.table.addGoods(k.key, sums)
}

func sumLine(l *journal.Line) goodsSums {
	return goodsSums{l.Units, int64(l.Amount), int64(l.Discount)}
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
	x := s.openRow(&f, k.sums)
	isNew := len(s.rows) > before
	x.isProvisional = class == goodsImported && (isNew || x.isProvisional)
	k.addToRow(x, class, sums)
}

func appendValues(key []byte, f *fact, by []dimension) []byte {
	for _, d := range by {
		key = append(binary.AppendUvarint(key, uint64(len(f[d]))), f[d]...)
	}
	return key
}

// takeValues is the reverse of [appendValues].
func takeValues(key []byte, f *fact, by []dimension) (rest []byte) {
	for _, d := range by {
		length, at := binary.Uvarint(key)
		f[d], key = string(key[at:][:length]), key[at:][length:]
	}
	return key
}
