package textfile

import (
	"errors"
	"slices"
	"strings"
)

var errOtherHeader = errors.New("this header has different columns from the first header; " +
	"put each table into a separate file")

func (t *Table) setHeader(cells []string) {
	t.header, t.names = slices.Clone(cells), map[string]bool{}
	for _, cell := range cells {
		if name := foldName(cell); name != "" {
			t.names[name] = true
		}
	}
}

// isHeader reports whether cells name columns, be they those of the table or others.
func (t *Table) isHeader(cells []string) bool {
	if slices.Equal(cells, t.header) {
		return true
	}
	var buffer [64]byte
	isName := func(cell string) bool { return t.names[string(appendFolded(buffer[:0], cell))] }
	// Nearly every row ends the test here.
	if at := slices.IndexFunc(cells, isValue); at >= 0 && !isName(cells[at]) {
		return false
	}
	same := 0
	for _, cell := range cells {
		if isName(cell) {
			same++
		}
	}
	filled := countFilled(cells)
	switch {
	case same > 0 && same == len(t.names) && same == filled:
		return !slices.ContainsFunc(t.header, func(name string) bool { return isName(name) && findColumn(cells, name) < 0 })
	case !t.isExport:
		return false
	case same >= 2 && 2*same > filled && !strings.EqualFold(cells[0], cells[1]):
		return true
	case filled < 2, !hasValue(t.shape.example):
		// In a table of words, a row such as "store,Warehouse" may well consist of known names.
		return false
	}
	known := t.countKnown(cells)
	return known == filled || same > 0 && known >= 2 && 2*known >= filled
}

// followHeader reports whether the current row is a header, and then reads the rows below by it.
func (t *Table) followHeader() bool {
	if !t.isHeader(t.row) {
		return false
	}
	t.section++
	if slices.Equal(t.row, t.header) {
		return true
	}
	if countFilled(t.row) != countFilled(t.header) {
		t.failRow(errOtherHeader)
		return true
	}
	unclaimed := slices.Clone(t.row)
	positions := make([]int, len(t.positions))
	for i, was := range t.positions {
		at := findColumn(unclaimed, t.header[was])
		if at < 0 {
			t.failRow(errOtherHeader)
			return true
		}
		// Columns of one name keep their order. No name has a NUL.
		positions[i], unclaimed[at] = at, "\x00"
	}
	t.positions = positions
	t.setHeader(t.row)
	t.shape = newRowShape(t.header, len(t.Columns), t.sampleRecords(t.separator))
	return true
}
