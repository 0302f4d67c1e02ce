package pebblestate

import "strings"

// window is the row keys in [from, until). The zero value has none.
type window struct {
	from, until string
	open        bool // it has no end
}

func (w *window) contains(row string) bool { return row >= w.from && (w.open || row < w.until) }

// loadWindow brings the next few rows from a key on into memory. A large table that is used as a
// queue would otherwise begin a scan of Pebble for each row that it takes.
func (tb *table) loadWindow(from string) {
	s := tb.cell.s
	s.counts.loads++
	it, skip := tb.openIterator("")
	defer func() { tb.raiseFault(it.Close()) }()
	o, rows, size := tb.order, 0, 0
	before, w := o.memoryBytes(), window{from: from, open: true}
	defer func() { s.decodedBytes += o.memoryBytes() - before }()
	for found := it.SeekGE(tb.rowKey(from)); tb.checkMove(it, found); found = it.Next() {
		row := string(it.Key()[skip:])
		if rows == s.opts.limits.smallRows || size > s.opts.limits.blockBytes {
			w.until, w.open = row, false
			break
		}
		r, exists := tb.locateRow(row)
		if !r.isInMemory() {
			tb.loadRecord(r.hash, it.Key(), valueOf(it))
		}
		if exists {
			o.insertKey(row)
			rows, size = rows+1, size+len(valueOf(it))
		}
	}
	o.window = w
}

// visitWindow visits rows without reading Pebble, and returns where the scan goes on, if it does.
func (tb *table) visitWindow(order *rowOrder, w window, prefix, from string, keysOnly bool, fn func(r foundRow) bool) (next string, more bool) {
	cursor, _ := order.seekKey(from)
	for key, ok := cursor.nextKey(); ok && (w.open || string(key) < w.until); key, ok = cursor.nextKey() {
		r, exists := foundRow{row: string(key)}, true
		if !strings.HasPrefix(r.row, prefix) {
			return "", false
		}
		if !keysOnly {
			if r, exists = tb.locateRow(r.row); !r.isInMemory() { // it was evicted
				order.window = window{}
				return r.row, true
			}
		}
		if exists && !fn(r) {
			return "", false
		}
	}
	return w.until, !w.open && strings.HasPrefix(w.until, prefix)
}
