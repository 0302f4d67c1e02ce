package importfile

import "slices"

// overlapFinder finds the rows of a record that another export in the same file repeats. Two equal lines alone prove
// nothing, since tills and shops write them for goods that were entered twice.
type overlapFinder struct{ used, goods []int }

// overlap is a row and a later one that replaces it.
type overlap struct{ earlier, later int }

// findOverlaps returns the repeated rows of a record, in their order.
func (f *overlapFinder) findOverlaps(rows []tableRow) []overlap {
	first, last := &rows[0], &rows[len(rows)-1]
	if first.section != last.section {
		// The order may have been edited between the exports, so the same goods are enough.
		columns := f.goods
		if columns == nil {
			columns = f.used
		}
		return pairRows(rows, func(i int) uint64 { return hashCells(rows[i].cells, columns) }, func(i int) int { return rows[i].section })
	}
	// Without a header between the exports, only a repeat of all rows counts.
	hashes := make([]uint64, len(rows))
	for i := range rows {
		hashes[i] = hashCells(rows[i].cells, f.used)
	}
	for size := 1; size <= len(rows)/2; size++ {
		if len(rows)%size != 0 || !slices.Equal(hashes[size:], hashes[:len(rows)-size]) {
			continue
		}
		isApart := rows[size].ordinal > rows[size-1].ordinal+1
		if isApart || !slices.Equal(hashes[1:size], hashes[:size-1]) && !first.isScoped && rows[size].unusedHash == first.unusedHash {
			return pairRows(rows, func(i int) uint64 { return hashes[i] }, func(i int) int { return i / size })
		}
	}
	return nil
}

// pairRows returns the rows whose content a later export has too.
func pairRows(rows []tableRow, content func(i int) uint64, export func(i int) int) (overlaps []overlap) {
	latest := make(map[uint64]int, len(rows))
	for i := range rows {
		latest[content(i)] = i
	}
	for i := range rows {
		if later := latest[content(i)]; export(later) != export(i) {
			overlaps = append(overlaps, overlap{i, later})
		}
	}
	return overlaps
}

// dropRepeats returns the rows of a record that count.
func (t *tableReader) dropRepeats(rows []tableRow) []tableRow {
	answer := t.file.assume.answer(askRepeatedRows)
	if len(rows) == 1 || answer == "keep" {
		return rows
	}
	overlaps := t.overlaps.findOverlaps(rows)
	if len(overlaps) == 0 {
		return rows
	}
	earlier, later := rows[overlaps[0].earlier].line, rows[overlaps[0].later].line
	if answer == "" {
		t.addDoubt(Position{t.file.Path, later}, askRepeatedRows, "the row repeats line %d, and would count twice", earlier)
		return rows
	}
	t.notes.add(Position{t.file.Path, earlier}, len(overlaps), "left out, since a later row repeats it")
	for _, o := range overlaps {
		rows[o.earlier].cells = nil
	}
	return slices.DeleteFunc(rows, func(row tableRow) bool { return row.cells == nil })
}
