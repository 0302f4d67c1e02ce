package pebblestate

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"

	"github.com/cockroachdb/pebble/v2"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// readerEntries is how many entries may be written before the iterator is closed, so that it
// does not pin old files and memtables.
const readerEntries = 4096

// rowIterator is what loading needs of a [pebble.Iterator].
type rowIterator interface {
	SeekPrefixGE(key []byte) bool
	Next() bool
	Valid() bool
	Key() []byte
	ValueAndErr() ([]byte, error)
	Error() error
}

// stepsPerSeek is how many rows an iterator passes in the time of a seek.
const stepsPerSeek = 16

// advanceTo is SeekPrefixGE for an iterator that is in the key's cell and has passed no row from the key on.
func advanceTo(it rowIterator, key []byte) {
	for steps := 0; it.Valid() && bytes.Compare(it.Key(), key) < 0; steps++ {
		if steps == stepsPerSeek {
			it.SeekPrefixGE(key)
			return
		}
		it.Next()
	}
}

// openIterator returns an iterator that sees every row that is not in memory, for one seek.
func (d *diskReader) openIterator() *pebble.Iterator {
	d.s.compactor.countSeek()
	if d.it != nil && d.s.evictedIndex <= d.index {
		return d.it
	}
	if err := d.closeIterator(); err != nil {
		state.Faultf("read: %w", classifyDamage(err))
	}
	o := pebble.IterOptions{UseL6Filters: true}
	index := d.s.durable.Load()
	if o.OnlyReadGuaranteedDurable = d.s.evictedIndex <= index; !o.OnlyReadGuaranteedDurable {
		index = d.s.written.Load()
	}
	it, err := d.s.db.NewIter(&o)
	if err != nil {
		state.Faultf("read: %w", classifyDamage(err))
	}
	d.it, d.index = it, index
	return it
}

// seekExact moves to the row with a key, if there is one. The seek is limited because any number of
// tombstones may follow, such as those of a shard that left and is coming back, and every
// lookup would step over all of them.
func seekExact(it *pebble.Iterator, key []byte) bool {
	next := append(key[:len(key):len(key)], 0)
	return it.SeekGEWithLimit(key, next) == pebble.IterValid && bytes.Equal(it.Key(), key)
}

func (d *diskReader) closeStaleIterator() {
	renew := d.renew.Load() && d.renew.Swap(false)
	if d.it == nil || !renew && d.s.written.Load() < d.index+readerEntries {
		return
	}
	if err := d.closeIterator(); err != nil {
		state.Faultf("read: %w", classifyDamage(err))
	}
}

func (d *diskReader) closeIterator() error {
	if d.it == nil {
		return nil
	}
	it := d.it
	d.it = nil
	return it.Close()
}

var errRowLost = fmt.Errorf("%w: a row that was written is missing", state.ErrDamaged)

// bulkyRowBytes is the size above which so few rows share a block that those of a piecemeal table are not worth reading ahead.
// The first row stands for all.
const bulkyRowBytes = 512

// loadTables reads a cell's tables from Pebble, and the rows of the small ones. It may be called
// again after a fault.
func (c *cell) loadTables() {
	s := c.s
	s.counts.loads++
	prefix := appendCellKey(s.key[:0], c.id)
	it := s.takeCopy(c.hash, prefix)
	isCopied := it != nil
	if !isCopied {
		it = s.disk.openIterator()
	}
	for it.SeekPrefixGE(prefix); it.Valid(); {
		id, _ := splitRow(it.Key(), len(prefix))
		tb := c.openTable(id)
		tb.expiries = unknownExpiries
		limits := s.opts.limits
		if tb.kind.isPiecemeal && !isCopied {
			limits.loadRows, limits.noteRows = 2*limits.smallRows, 2*limits.smallRows
		}
		if tb.kind.Piecemeal && !isCopied && len(valueOf(it)) > bulkyRowBytes {
			limits.loadRows, limits.noteRows = 0, 0
		}
		tb.count, tb.counted = tb.loadRows(it, limits)
		if c.changed = true; !tb.counted {
			if id+1 == 0 {
				break
			}
			it.SeekPrefixGE(codec.AppendTable(cellKey(c.id), id+1))
		}
	}
	if err := it.Error(); err != nil {
		state.Faultf("read key %q: %w", c.id.Key, classifyDamage(err))
	}
	c.unread = false
}

// The load of a piecemeal table has not read its keys, so each new row and each scan has to ask Pebble. That is the cheaper way
// for a key that is used now and then. After so many, it has cost about as much as reading the keys, which is then done after all.
const (
	missesPerCount = 128
	scansPerCount  = 32
)

// countMiss notes that Pebble was asked in vain.
func (tb *table) countMiss() {
	tb.misses = min(tb.misses+1, missesPerCount)
	if tb.misses == missesPerCount {
		tb.countOnce()
	}
}

// countOnce reads the keys of a piecemeal table, unless they have turned out to be too many.
func (tb *table) countOnce() {
	s := tb.cell.s
	if !tb.counted && tb.kind.isPiecemeal && !tb.isEndless && s.scans == 0 {
		tb.countRowsUpTo(s.opts.limits.noteRows)
		tb.isEndless = !tb.counted
	}
}

// loadRows copies the table's rows into the log, from an iterator at the first. Beyond
// limits.loadRows it only notes their keys, and beyond limits.noteRows it stops.
func (tb *table) loadRows(it rowIterator, limits limits) (rows int, all bool) {
	s, size := tb.cell.s, 0
	s.disk.prefix = append(s.disk.prefix[:0], tb.rowKey("")...)
	tb.oldest = 0
	for ; tb.checkMove(it, it.Valid()); it.Next() {
		key := it.Key()
		if !bytes.HasPrefix(key, s.disk.prefix) {
			break
		}
		if rows++; !tb.large && (rows > limits.loadRows || size > limits.loadBytes) {
			tb.large = true
			s.counts.partial++
		}
		row := string(key[len(s.disk.prefix):])
		switch hash := tb.hashRow(row); {
		case tb.large && rows > limits.noteRows:
			return 0, false
		case tb.large:
			s.index.noteEvicted(hash)
		default:
			value := valueOf(it)
			size += len(value)
			tb.loadRow(hash, row, key, value)
		}
	}
	for a := tb.newest; !tb.large && s.log.inMemory(a); a = s.log.recordAt(a).olderAddress() {
		tb.oldest = a
	}
	return rows, true
}

// loadRow gives a row in Pebble a record that is not about to be evicted; otherwise the table
// would soon be loaded again.
func (tb *table) loadRow(hash uint64, row string, key, value []byte) {
	s := tb.cell.s
	sl, a := tb.slots.findByRow(hash, row), s.index.findRecord(hash, key)
	switch {
	case sl != nil && sl.deferred != 0, a != 0 && s.log.recordAt(a).hasFlag(flagDeleted):
		return
	case a == 0:
		a = tb.loadRecord(hash, key, value)
	default:
		a = tb.renewRecord(hash, a)
	}
	if sl != nil {
		sl.address = a
	}
}

func (tb *table) loadRecord(hash uint64, key, value []byte) address {
	s := tb.cell.s
	b := append(beginRecord(s.scratch), key...)
	s.scratch = endRecord(append(b, value...), len(b), 0)
	return tb.appendRecord(hash, s.scratch, 0)
}

// reloadRows loads the evicted rows of a table with at most maxRows, and reports whether all rows
// are then in memory. The cell's small tables come with it: they are mostly in the same blocks,
// and finding those costs far more than reading them.
func (tb *table) reloadRows(maxRows int) bool {
	if !tb.canReload(maxRows) {
		return false
	}
	s := tb.cell.s
	s.counts.loads++
	var it *pebble.Iterator
	for _, other := range tb.cell.tables {
		if other.table == tb || other.canReload(s.opts.limits.smallRows) && !other.allInMemory() {
			it = other.reloadWithin(s.opts.limits, it)
		}
	}
	return tb.allInMemory()
}

// reloadableRows is the size up to which a miss of one row reloads the table.
func (tb *table) reloadableRows() int {
	s := tb.cell.s
	if s.prefetcher.waiting[tb.seed] != nil {
		return s.opts.limits.loadRows
	}
	return s.opts.limits.smallRows
}

func (tb *table) canReload(maxRows int) bool { return tb.counted && !tb.large && tb.count <= maxRows }

// rowsPerScan is how many rows can be loaded in the time that beginning a scan of Pebble takes.
const rowsPerScan = 16

// reloadScanned loads a larger table once its scans have cost as much as that does. Otherwise an
// index that is only read, such as that of products by GTIN, would stay on disk after a restart.
func (tb *table) reloadScanned() {
	opts := &tb.cell.s.opts
	limits := opts.limits
	if tb.diskScans >= scansPerCount {
		tb.countOnce()
	}
	if !tb.counted || tb.count > limits.noteRows || tb.allInMemory() {
		return
	}
	if int(tb.diskScans+1)*rowsPerScan < max(tb.count, limits.loadRows) {
		return
	}
	tb.cell.s.counts.loads++
	limits.loadRows, limits.loadBytes = limits.noteRows, int(min(opts.HotBytes/64, 4<<20))
	tb.large, tb.diskScans = false, 0
	if tb.reloadWithin(limits, nil); !tb.allInMemory() {
		tb.diskScans = math.MinInt32 // too many bytes: don't try again
	}
}

// reloadWithin takes and returns the iterator that has read an earlier table of the cell, or nil.
func (tb *table) reloadWithin(limits limits, it *pebble.Iterator) *pebble.Iterator {
	s := tb.cell.s
	if copied := s.takeCopy(tb.seed, tb.rowKey("")); copied != nil {
		tb.loadRows(copied, limits)
		return it
	}
	if it == nil {
		it = s.disk.openIterator()
		it.SeekPrefixGE(tb.rowKey(tb.lowest))
	} else {
		advanceTo(it, tb.rowKey(tb.lowest))
	}
	tb.loadRows(it, limits)
	return it
}

// fetchRow copies one row from Pebble into the log; 0 if there is none.
func (tb *table) fetchRow(hash uint64, row string) address {
	s := tb.cell.s
	s.counts.fetches++
	if it := s.disk.openIterator(); tb.checkMove(it, seekExact(it, tb.rowKey(row))) {
		return tb.loadRecord(hash, it.Key(), valueOf(it))
	}
	return 0
}

// splitRow returns the table and row key that follow the cell's prefix.
func splitRow(key []byte, prefix int) (state.TableID, []byte) {
	if len(key) < prefix+4 {
		state.Faultf("stored key %x: %w", key, classifyDamage(codec.ErrCorrupt))
	}
	return state.TableID(binary.BigEndian.Uint32(key[prefix:])), key[prefix+4:]
}

func valueOf(it rowIterator) []byte {
	stored, err := it.ValueAndErr()
	if err != nil {
		state.Faultf("read row %x: %w", it.Key(), classifyDamage(err))
	}
	return stored
}
