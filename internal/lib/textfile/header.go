package textfile

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	separators = ",;\t|"
	headRows   = 50 // in which the table must begin
)

// sampleRecords returns the next records that have text, and consumes nothing.
func (t *Table) sampleRecords(separator byte) (sample []record) {
	for at := 0; len(sample) < headRows && t.lines.peekLine(at) != nil; {
		text := t.lines.peekLine(at).text
		r, err := t.lines.splitRecord(at, separator, 0, nil)
		if err != nil {
			r.cells, r.lines = []string{text}, 1
		}
		if countFilled(r.cells) > 0 && !isRuler(text) && readSeparatorHint(text) == "" {
			sample = append(sample, r)
		}
		at += r.lines
	}
	return sample
}

// readSeparatorHint returns the separator that a line such as sep=; names for Excel, or "".
func readSeparatorHint(text string) string {
	text = strings.TrimPrefix(text, `"`)
	if len(text) < 5 || !strings.EqualFold(text[:4], "sep=") || strings.Trim(text[5:], separators+`" `) != "" || text[4] == '"' {
		return ""
	}
	return text[4:5]
}

// listSeparators puts the file's own hint first. The others remain, because a hint may outlive a conversion.
func (t *Table) listSeparators() []byte {
	return []byte(readSeparatorHint(t.lines.peekLine(0).text) + separators)
}

// appendFolded appends a name in lower case and without the breaks between its words.
func appendFolded(folded []byte, name string) []byte {
	for _, c := range name {
		if c != '_' && c != '-' && !unicode.IsSpace(c) {
			folded = utf8.AppendRune(folded, unicode.ToLower(c))
		}
	}
	return folded
}

func foldName(name string) string { return string(appendFolded(nil, name)) }

func findColumn(header []string, name string) int {
	name = foldName(name)
	return slices.IndexFunc(header, func(cell string) bool { return foldName(cell) == name })
}

// isValue reports whether a cell is like a number, a date or an address, and so unlike a column's name.
func isValue(cell string) bool {
	cell = strings.TrimSpace(cell)
	return cell != "" && (isDigit(cell[0]) && isDigit(cell[len(cell)-1]) || strings.IndexByte(cell, '@') > 0)
}

func hasValue(cells []string) bool { return slices.ContainsFunc(cells, isValue) }

// countKnown returns how many different names of the caller are among the cells.
func (t *Table) countKnown(cells []string) int {
	known := map[string]bool{}
	for _, cell := range cells {
		if name := cleanCell(cell); t.isColumn != nil && name != "" && t.isColumn(name) {
			known[foldName(name)] = true
		}
	}
	return len(known)
}

// findHeader chooses the first record with the most of the wanted columns.
func (t *Table) findHeader() (header record, err error) {
	missing := t.Columns
	for _, separator := range t.listSeparators() {
		for _, r := range t.sampleRecords(separator) {
			absent := slices.DeleteFunc(slices.Clone(t.Columns), func(name string) bool { return findColumn(r.cells, name) >= 0 })
			if len(absent) < len(missing) || len(absent) == len(missing) && r.start < header.start {
				missing, header = absent, r
			}
		}
	}
	if len(missing) > 0 {
		return header, fmt.Errorf("has no column %q; want the header %s", missing[0], strings.Join(t.Columns, ","))
	}
	for _, name := range t.Columns {
		at := findColumn(header.cells, name)
		if findColumn(header.cells[at+1:], name) >= 0 {
			return header, fmt.Errorf("has two columns %q", name)
		}
		t.positions = append(t.positions, at)
	}
	return header, nil
}

// findAnyHeader finds the likeliest header for each separator, and takes the best of them.
func (t *Table) findAnyHeader() (header record, err error) {
	var best []int
	for _, separator := range t.listSeparators() {
		sample := slices.DeleteFunc(t.sampleRecords(separator), func(r record) bool {
			return isFooter(t.lines.peekLine(r.start).text, r.cells) && t.countKnown(r.cells) < 2
		})
		at := t.findByNames(sample)
		if at < 0 {
			at = findByShape(sample)
		}
		if at < 0 {
			continue
		}
		if rank := t.rankHeader(sample[at:]); slices.Compare(rank, best) > 0 {
			header, best = sample[at], rank
		}
	}
	if t.isExport && t.countKnown(header.cells) == 0 {
		header = t.findSingleColumn(header)
	}
	if header.cells == nil {
		return header, errors.New("want a header of names separated by commas, semicolons or tabs")
	}
	for at, cell := range header.cells {
		// A column of row numbers often has no name. A bar before the first name is only a frame.
		if name := cleanCell(cell); name != "" || at == 0 && (!t.isExport || header.separator != '|') {
			t.Columns, t.positions = append(t.Columns, name), append(t.positions, at)
		}
	}
	return header, nil
}

// rankHeader rates the first record as the header of the others. Earlier elements weigh more.
func (t *Table) rankHeader(table []record) []int {
	header := table[0]
	known, cells := t.countKnown(header.cells), 0
	if known >= 2 && len(table) > 1 && len(table[1].cells) > 1 && !hasValue(header.cells) {
		// Of joined exports with different separators, the first must not be taken for a title.
		return []int{maxCells, -header.start, known}
	}
	for _, r := range table {
		cells += min(len(r.cells), len(header.cells))
	}
	if t.isExport && hasValue(header.cells) {
		return []int{known, 0, cells, -header.start}
	}
	return []int{known, 1, cells, -header.start}
}

// findByNames returns the record with the most known names, or -1 if none has two. It stops at a header that has a
// row, or a joined export with more columns would make a title of the first.
func (t *Table) findByNames(sample []record) int {
	best, most := -1, 1
	for at, r := range sample {
		known := t.countKnown(r.cells)
		switch {
		case known > most, known == most && best >= 0 && hasValue(sample[best].cells) && !hasValue(r.cells):
			best, most = at, known
		case best >= 0 && !hasValue(sample[best].cells) && (known == 0 || hasValue(r.cells)) && countFilled(r.cells) >= min(countFilled(sample[best].cells), 3):
			return best
		}
	}
	return best
}

// findByShape returns the first record that is mostly filled, which titles are not, or -1.
func findByShape(sample []record) int {
	fullest, mostNames := 0, 0
	for _, r := range sample {
		fullest = max(fullest, countFilled(r.cells))
		if !hasValue(r.cells) {
			mostNames = max(mostNames, countFilled(r.cells))
		}
	}
	if 2*mostNames > fullest {
		// A row with surplus cells must not become the header.
		fullest = mostNames
	}
	return slices.IndexFunc(sample, func(r record) bool {
		return len(r.cells) >= max(fullest, 2) && 2*countFilled(r.cells[1:]) >= fullest
	})
}

// findSingleColumn returns the header of a table of one column, or else other, the best header of several.
func (t *Table) findSingleColumn(other record) record {
	for _, separator := range t.listSeparators() {
		sample := t.sampleRecords(separator)
		at := slices.IndexFunc(sample, func(r record) bool {
			return countFilled(r.cells) == 1 && t.countKnown(r.cells) == 1 && !strings.ContainsAny(r.cells[0], separators)
		})
		if at < 0 {
			continue
		}
		// A known word just above a wider table is its title.
		if other.cells == nil || at+1 < len(sample) && sample[at+1].start != other.start {
			return sample[at]
		}
	}
	if other.cells == nil {
		return t.sampleRecords(',')[0]
	}
	return other
}

// findNumbers returns an empty header above the first line that begins with a digit.
func (t *Table) findNumbers() (record, error) {
	for at := range t.Columns {
		t.positions = append(t.positions, at)
	}
	for at := 0; at < headRows && t.lines.peekLine(at) != nil; at++ {
		if !beginsWithDigit(strings.TrimLeft(t.lines.peekLine(at).text, " \t\"")) {
			continue
		}
		for _, separator := range t.listSeparators() {
			if r, err := t.lines.splitRecord(at, separator, 0, nil); err == nil && len(r.cells) >= len(t.Columns) {
				return record{start: at, separator: separator}, nil
			}
		}
		return record{start: at, separator: ' '}, nil
	}
	return record{}, fmt.Errorf("want rows of numbers: %s", strings.Join(t.Columns, ", "))
}
