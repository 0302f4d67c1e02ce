package pebblestate

import (
	"bytes"
	"math"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// scanRows visits the rows with a prefix in order, starting at from, which must not be below prefix.
func (tb *table) scanRows(prefix, from string, fn func(row string, value state.Visitable) bool) {
	s := tb.cell.s
	if tb.allInSlots() && (tb.slots.sorted || len(tb.slots.list) <= sortedSlots) {
		tb.dropOrder()
		for _, sl := range tb.slots.sortedFrom(from) {
			if prefix != "" && !strings.HasPrefix(sl.row, prefix) || sl.value != nil && !fn(sl.row, sl.readValue()) {
				return
			}
		}
		return
	}
	if s.scans == 0 {
		tb.reloadScanned()
	}
	tb.ascendRows(prefix, from, false, func(r foundRow) bool {
		if r.address != 0 && s.decodedBytes < s.maxDecodedBytes {
			r.slot = tb.openRecord(r.hash, r.row, r.address)
		}
		if r.slot != nil {
			return fn(r.slot.row, r.slot.readValue())
		}
		return fn(r.row, tb.decodeRow(r.row, r.stored).value)
	})
}

func (tb *table) scanKeys(from string, fn func(row string) bool) {
	if tb.cell.s.scans == 0 {
		tb.reloadScanned()
	}
	tb.ascendRows("", from, true, func(r foundRow) bool { return fn(r.row) })
}

// rowOrder is the sorted row keys of a table, at least those that Pebble lacks. The first scan
// that needs it builds it, and writes keep it up to date.
type rowOrder struct {
	keySet
	whole  bool   // it has all keys
	window window // it has all keys in there
	limit  int64  // size above which it is rebuilt without the keys that Pebble has
}

func (o *rowOrder) memoryBytes() int64 { return keyPageBytes + o.bytes*3/2 }

// eachRecord visits, in no order, the rows that have no slot and whose record is at or after from.
func (tb *table) eachRecord(from address, fn func(row, stored []byte)) {
	skip := len(tb.rowKey(""))
	for a := tb.newest; a >= from; {
		r := tb.cell.s.log.recordAt(a)
		row := r.key()[skip:]
		if len(tb.slots.list) == 0 || tb.slots.findByRow(tb.hashRow(string(row)), string(row)) == nil {
			fn(row, r.value())
		}
		a = r.olderAddress()
	}
}

func (tb *table) buildOrder(whole bool) {
	s := tb.cell.s
	from := s.log.start
	if !whole {
		from = s.log.firstUnwritten(s.written.Load())
	}
	keys := make([][]byte, 0, 64)
	tb.eachRecord(from, func(row, _ []byte) { keys = append(keys, row) })
	slices.Reverse(keys) // rows often come in the order of their keys
	for _, sl := range tb.slots.list {
		if sl.value != nil {
			keys = append(keys, []byte(sl.row))
		}
	}
	slices.SortFunc(keys, bytes.Compare)
	tb.dropOrder()
	tb.order = &rowOrder{whole: whole}
	for _, key := range keys {
		tb.order.appendKey(key)
	}
	tb.order.limit = 2*tb.order.bytes + 16*keyPageBytes
	s.decodedBytes += tb.order.memoryBytes()
}

func (tb *table) updateOrder(row string, exists bool) {
	o := tb.order
	before := o.memoryBytes()
	if exists {
		o.insertKey(row)
	} else {
		o.removeKey(row)
	}
	tb.cell.s.decodedBytes += o.memoryBytes() - before
	if o.bytes > o.limit && !tb.allInMemory() {
		tb.dropOrder()
	}
}

// hasCostlyOrder says that keeping the cell open is cheaper than sorting its keys again.
func (tb *table) hasCostlyOrder() bool {
	return tb.order != nil && len(tb.order.pages) > 32 && tb.allInMemory()
}

func (tb *table) dropOrder() {
	if tb.order != nil {
		tb.cell.s.decodedBytes -= tb.order.memoryBytes()
		tb.order = nil
	}
}

// foundRow is a row that exists: its slot, or else its bytes.
type foundRow struct {
	row     string
	hash    uint64
	slot    *slot
	stored  []byte
	address address // of stored, if that is in the log
}

// isInMemory is false for a row that [table.locateRow] has not found.
func (r *foundRow) isInMemory() bool { return r.slot != nil || r.address != 0 }

// locateRow finds the current version of a row that Pebble or the order has, unless that is only in Pebble.
func (tb *table) locateRow(row string) (r foundRow, exists bool) {
	s := tb.cell.s
	r.row, r.hash = row, tb.hashRow(row)
	if r.slot = tb.slots.findByRow(r.hash, row); r.slot != nil {
		return r, r.slot.value != nil
	}
	if r.address = s.index.findRecord(r.hash, tb.rowKey(row)); r.address != 0 {
		r.stored = s.log.recordAt(r.address).value()
		return r, !s.log.recordAt(r.address).hasFlag(flagDeleted)
	}
	return r, true
}

// openIterator returns an iterator over the table's rows with a prefix, and where the row begins in its keys.
func (tb *table) openIterator(prefix string) (it *pebble.Iterator, skip int) {
	tb.diskScans++
	lower := bytes.Clone(tb.rowKey(prefix))
	it, err := tb.cell.s.db.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: codec.PrefixEnd(lower)})
	tb.raiseFault(err)
	return it, len(lower) - len(prefix)
}

// ascendRows is scanRows without decoding. It merges memory and, if necessary, Pebble. With keysOnly,
// fn may read only the key of a row.
func (tb *table) ascendRows(prefix, from string, keysOnly bool, fn func(r foundRow) bool) {
	s := tb.cell.s
	whole := tb.allInMemory() || tb.reloadRows(s.opts.limits.loadRows)
	if whole {
		tb.renewRows()
	}
	if o := tb.order; o == nil || whole && !o.whole || !whole && o.bytes > o.limit {
		tb.buildOrder(whole)
	}
	atStart := from <= tb.lowest
	from = max(from, tb.lowest)
	order := tb.order
	if !whole && prefix == "" && !order.window.contains(from) && s.scans == 0 { // an outer scan may have a cursor in the order
		tb.loadWindow(from)
	}
	known := order.window
	if whole {
		known = window{open: true}
	}
	s.scans++
	defer func() { s.scans-- }()
	visit := func(r foundRow) bool {
		if atStart {
			tb.lowest, atStart = r.row, false
		}
		return fn(r)
	}
	more := true
	if known.contains(from) {
		from, more = tb.visitWindow(order, known, prefix, from, keysOnly, visit)
	}
	if more {
		tb.mergeRows(order, prefix, from, visit)
	}
}

// mergeRows visits the rows of Pebble and of the table's order together.
func (tb *table) mergeRows(order *rowOrder, prefix, from string, fn func(r foundRow) bool) {
	it, skip := tb.openIterator(prefix)
	defer func() { tb.raiseFault(it.Close()) }()
	onDisk := tb.checkMove(it, it.SeekGE(tb.rowKey(from)))
	cursor, _ := order.seekKey(from)
	for key, inMemory := cursor.nextKey(); inMemory || onDisk; {
		row, isStored := key, onDisk && (!inMemory || bytes.Compare(it.Key()[skip:], key) <= 0)
		if isStored {
			row = it.Key()[skip:]
		}
		if !bytes.HasPrefix(row, []byte(prefix)) {
			return
		}
		r, exists := tb.locateRow(string(row))
		switch {
		case r.isInMemory():
		case isStored:
			r.stored = valueOf(it)
		default:
			tb.raiseFault(errRowLost)
		}
		if exists && !fn(r) {
			return
		}
		if inMemory && bytes.Equal(row, key) {
			key, inMemory = cursor.nextKey()
		}
		if isStored {
			onDisk = tb.checkMove(it, it.Next())
		}
	}
}

// checkMove returns found, or raises the iterator's error.
func (tb *table) checkMove(it rowIterator, found bool) bool {
	if !found {
		tb.raiseFault(it.Error())
	}
	return found
}

func (tb *table) countRows() int {
	if !tb.counted {
		tb.countRowsUpTo(math.MaxInt)
	}
	return tb.count
}

// countRowsUpTo makes the table counted, unless it has more rows than a limit.
func (tb *table) countRowsUpTo(limit int) {
	n := 0
	tb.ascendRows("", "", false, func(r foundRow) bool {
		tb.cell.s.index.noteEvicted(r.hash)
		n++
		return n <= limit
	})
	if n <= limit {
		tb.count, tb.counted, tb.cell.changed = n, true, true
	}
}

func (tb *table) hasRows() (found bool) {
	if tb.counted {
		return tb.count > 0
	}
	if tb.live > 0 {
		return true
	}
	tb.ascendRows("", "", true, func(foundRow) bool { found = true; return false })
	return found
}
