package pebblestate

import (
	"bytes"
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
	tb.ascendRows(prefix, from, func(r foundRow) bool {
		if r.address != 0 && s.decodedBytes < s.maxDecodedBytes {
			r.slot = tb.openRecord(r.hash, r.row, r.address)
		}
		if r.slot != nil {
			return fn(r.slot.row, r.slot.readValue())
		}
		return fn(r.row, tb.decodeRow(r.row, r.stored).value)
	})
}

// rowOrder is the sorted row keys of a table, at least those that Pebble lacks. The first scan
// that needs it builds it, and writes keep it up to date.
type rowOrder struct {
	keySet
	whole bool  // it has all keys
	limit int64 // size above which it is rebuilt without the keys that Pebble has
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

// locateRow finds the current version of a row. onDisk is positioned at the row, or nil.
func (tb *table) locateRow(row string, onDisk *pebble.Iterator) (r foundRow, exists bool) {
	s := tb.cell.s
	r.row, r.hash = row, tb.hashRow(row)
	if r.slot = tb.slots.findByRow(r.hash, row); r.slot != nil {
		return r, r.slot.value != nil
	}
	if r.address = s.index.findRecord(r.hash, tb.rowKey(row)); r.address != 0 {
		r.stored = s.log.recordAt(r.address).value()
		return r, !s.log.recordAt(r.address).hasFlag(flagDeleted)
	}
	if onDisk == nil {
		tb.raiseFault(errRowLost)
	}
	r.stored = valueOf(onDisk)
	return r, true
}

// ascendRows is scanRows without decoding. It merges memory and, if necessary, Pebble.
func (tb *table) ascendRows(prefix, from string, fn func(r foundRow) bool) {
	s := tb.cell.s
	whole := tb.allInMemory() || tb.reloadRows(s.opts.limits.loadRows)
	if whole {
		tb.renewRows()
	}
	if tb.order == nil || whole && !tb.order.whole {
		tb.buildOrder(whole)
	}
	s.scans++
	defer func() { s.scans-- }()
	atStart := from <= tb.lowest
	from = max(from, tb.lowest)
	var it *pebble.Iterator
	onDisk, skip := false, 0
	if !whole {
		lower := bytes.Clone(tb.rowKey(prefix))
		var err error
		it, err = s.db.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: codec.PrefixEnd(lower)})
		tb.raiseFault(err)
		defer func() { tb.raiseFault(it.Close()) }()
		onDisk, skip = tb.checkMove(it, it.SeekGE(tb.rowKey(from))), len(lower)-len(prefix)
	}
	cursor, _ := tb.order.seekKey(from)
	for key, inMemory := cursor.nextKey(); inMemory || onDisk; {
		row, source := key, (*pebble.Iterator)(nil)
		if onDisk && (!inMemory || bytes.Compare(it.Key()[skip:], key) <= 0) {
			row, source = it.Key()[skip:], it
		}
		if !bytes.HasPrefix(row, []byte(prefix)) {
			return
		}
		if r, exists := tb.locateRow(string(row), source); exists {
			if atStart {
				tb.lowest, atStart = r.row, false
			}
			if !fn(r) {
				return
			}
		}
		if inMemory && bytes.Equal(row, key) {
			key, inMemory = cursor.nextKey()
		}
		if source != nil {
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
		n := 0
		tb.ascendRows("", "", func(r foundRow) bool {
			tb.cell.s.index.noteEvicted(r.hash)
			n++
			return true
		})
		tb.count, tb.counted, tb.cell.changed = n, true, true
	}
	return tb.count
}

func (tb *table) hasRows() (found bool) {
	if tb.counted {
		return tb.count > 0
	}
	tb.ascendRows("", "", func(foundRow) bool { found = true; return false })
	return found
}
