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
	used, whole := make([]uint64, len(rows)), make([]uint64, len(rows))
	blocks := make([]int, len(rows)) // of rows that stand together
	for i := range rows {
		used[i] = hashCells(rows[i].cells, f.used)
		whole[i], blocks[i] = used[i]^rows[i].unusedHash, rows[i].ordinal-i
	}
	findBlock := func(i int) int { return blocks[i] }
	// All rows come again further down. An unused column may have changed, such as the number of the row.
	size := len(rows) - slices.Index(blocks, blocks[len(rows)-1])
	if size < len(rows) && isCutEvery(blocks, size) && slices.Equal(used[size:], used[:len(rows)-size]) {
		return pairRows(rows, func(i int) uint64 { return used[i] }, findBlock)
	}
	if first.isScoped { // a till writes a row for each scan, and the rows of several tills are mixed
		return nil
	}
	if overlaps := pairRows(rows, func(i int) uint64 { return whole[i] }, findBlock); overlaps != nil || !isMultiplied(whole) {
		return overlaps
	}
	return pairRows(rows, func(i int) uint64 { return whole[i] }, func(i int) int { return i })
}

// isCutEvery reports whether the rows fall into copies of a size, each of which begins a block. Equal rows that
// stand together were scanned twice.
func isCutEvery(blocks []int, size int) bool {
	for i := size; i < len(blocks); i += size {
		if blocks[i] == blocks[i-1] {
			return false
		}
	}
	return len(blocks)%size == 0
}

// isMultiplied reports whether there are several different rows, and each comes equally often and more than once.
func isMultiplied(hashes []uint64) bool {
	counts := map[uint64]int{}
	for _, hash := range hashes {
		counts[hash]++
	}
	times := counts[hashes[0]]
	return len(counts) > 1 && times > 1 && !slices.ContainsFunc(hashes, func(hash uint64) bool { return counts[hash] != times })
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
		if len(rows) == 2 && rows[0].unusedHash == rows[1].unusedHash && slices.Equal(rows[0].cells, rows[1].cells) {
			t.notes.add(Position{t.file.Path, rows[1].line}, 1,
				"equals the previous row, and is imported as a second line item")
		}
		return rows
	}
	earlier, later := rows[overlaps[0].earlier].line, rows[overlaps[0].later].line
	if answer == "" {
		t.addDoubt(Position{t.file.Path, later}, askRepeatedRows,
			"the row duplicates line %d, and would be counted twice", earlier)
		return rows
	}
	t.notes.add(Position{t.file.Path, earlier}, len(overlaps), "skipped, because a later row duplicates it")
	for _, o := range overlaps {
		rows[o.earlier].cells = nil
	}
	return slices.DeleteFunc(rows, func(row tableRow) bool { return row.cells == nil })
}
