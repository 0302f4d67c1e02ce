package pebblestate

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// limits say where one way of doing things ends and another begins.
type limits struct {
	loadRows, loadBytes int    // of a table that is loaded at once
	noteRows            int    // of a larger table whose keys are looked at when it is loaded
	smallRows           int    // of a table that is loaded again whole when one row is missed
	deferredRows        int    // whose encoding is put off
	probationUses       int    // uses of cells within which a new slot or cell must be used again to stay
	ingestBytes         int    // of a run that goes to Pebble as part of its memory: larger ones go as finished tables
	blockBytes          int    // of the blocks of a table
	lostHashBits        uint64 // for tests to make hashes collide
}

var defaultLimits = limits{loadRows: 512, loadBytes: 256 << 10, noteRows: 16 << 10, smallRows: 32,
	deferredRows: 8 << 10, probationUses: 32 << 10, ingestBytes: 1 << 20, blockBytes: 16 << 10}

// diskReader reads Pebble for the goroutine that applies entries. Opening an
// iterator costs more than using it, so it keeps one, also when newer rows have
// been written since: all of those are in memory, until one is evicted. For the
// same reason it can mostly do without what Pebble has not flushed yet, which
// has no Bloom filter and is slow to search.
type diskReader struct {
	s      *Store
	it     *pebble.Iterator
	index  uint64 // rows changed by entries up to here are seen
	prefix []byte
	renew  atomic.Bool // it is to be given up with the next entry
}

// readerEntries is how many entries may be written before the iterator is given
// up, so that it doesn't keep old files and memory.
const readerEntries = 4096

// iterator returns an iterator that sees every row that is not in memory.
func (d *diskReader) iterator() *pebble.Iterator {
	if d.it != nil && d.s.evicted <= d.index {
		return d.it
	}
	if err := d.release(); err != nil {
		state.Faultf("read: %w", damage(err))
	}
	o := pebble.IterOptions{UseL6Filters: true}
	index := d.s.durable.Load()
	if o.OnlyReadGuaranteedDurable = d.s.evicted <= index; !o.OnlyReadGuaranteedDurable {
		index = d.s.written.Load()
	}
	it, err := d.s.db.NewIter(&o)
	if err != nil {
		state.Faultf("read: %w", damage(err))
	}
	d.it, d.index = it, index
	return it
}

// find moves to the row with a key, if there is one. It looks no further: behind it may
// be any number of rows that were deleted lately, such as those of a shard that has left
// and comes back, and each of them would be passed for each that is looked for.
func find(it *pebble.Iterator, key []byte) bool {
	next := append(key[:len(key):len(key)], 0)
	return it.SeekGEWithLimit(key, next) == pebble.IterValid && bytes.Equal(it.Key(), key)
}

func (d *diskReader) releaseOld() {
	renew := d.renew.Load() && d.renew.Swap(false)
	if d.it == nil || !renew && d.s.written.Load() < d.index+readerEntries {
		return
	}
	if err := d.release(); err != nil {
		state.Faultf("read: %w", damage(err))
	}
}

func (d *diskReader) release() error {
	if d.it == nil {
		return nil
	}
	it := d.it
	d.it = nil
	return it.Close()
}

var errRowLost = fmt.Errorf("%w: a row that was written is missing", state.ErrDamaged)

// load reads from Pebble which tables a cell has, and their rows as far as they are few.
// After a fault it may be called again.
func (c *cell) load() {
	s := c.s
	s.counts.loads++
	it := s.disk.iterator()
	prefix := appendCellKey(s.key[:0], c.id)
	for it.SeekPrefixGE(prefix); it.Valid(); {
		id, _ := splitRow(it.Key(), len(prefix))
		tb := c.openTable(id)
		tb.count, tb.counted = tb.loadRows(it)
		if c.changed = true; !tb.counted {
			if id+1 == 0 {
				break
			}
			it.SeekPrefixGE(codec.AppendTable(cellKey(c.id), id+1))
		}
	}
	if err := it.Error(); err != nil {
		state.Faultf("read key %q: %w", c.id.Key, damage(err))
	}
	c.unread = false
}

// loadRows copies the table's rows into the log, from an iterator at the first.
// Of many rows it only notes the keys, and of very many not all.
func (tb *table) loadRows(it *pebble.Iterator) (rows int, all bool) {
	s := tb.cell.s
	limits, size := &s.o.limits, 0
	s.disk.prefix = append(s.disk.prefix[:0], tb.key("")...)
	tb.oldest = 0
	for ; tb.checkMove(it, it.Valid()) && bytes.HasPrefix(it.Key(), s.disk.prefix); it.Next() {
		if rows++; !tb.large && (rows > limits.loadRows || size > limits.loadBytes) {
			tb.large = true
			s.counts.partial++
		}
		row := string(it.Key()[len(s.disk.prefix):])
		switch hash := tb.hashRow(row); {
		case tb.large && rows > limits.noteRows:
			return 0, false
		case tb.large:
			s.index.noteEvicted(hash)
		default:
			size += len(valueOf(it))
			tb.loadRow(hash, row, it)
		}
	}
	for a := tb.newest; !tb.large && s.log.holds(a); a = s.log.record(a).older() {
		tb.oldest = a
	}
	return rows, true
}

// loadRow sees to it that a row in Pebble has a record that stays for a while, or else the
// table would soon be loaded again.
func (tb *table) loadRow(hash uint64, row string, it *pebble.Iterator) {
	s := tb.cell.s
	sl, a := tb.slots.get(hash, row), s.index.find(hash, it.Key())
	switch {
	case sl != nil && sl.deferred != 0, a != 0 && s.log.record(a).is(flagDeleted):
		return
	case a == 0:
		a = tb.loadRecord(hash, it)
	default:
		a = tb.renewRecord(hash, a)
	}
	if sl != nil {
		sl.address = a
	}
}

func (tb *table) loadRecord(hash uint64, it *pebble.Iterator) address {
	s := tb.cell.s
	b := append(beginRecord(s.scratch), it.Key()...)
	s.scratch = endRecord(append(b, valueOf(it)...), len(b), 0)
	return tb.appendRecord(hash, s.scratch, 0)
}

// reload brings back the evicted rows of a table that has no more than maxRows, and says
// whether all are in memory then.
func (tb *table) reload(maxRows int) bool {
	if !tb.counted || tb.large || tb.count > maxRows {
		return false
	}
	s := tb.cell.s
	s.counts.loads++
	it := s.disk.iterator()
	it.SeekPrefixGE(tb.key(""))
	tb.loadRows(it)
	return tb.allInMemory()
}

// fetch copies one row from Pebble into the log; 0 if there is none.
func (tb *table) fetch(hash uint64, row string) address {
	s := tb.cell.s
	s.counts.fetches++
	if it := s.disk.iterator(); tb.checkMove(it, find(it, tb.key(row))) {
		return tb.loadRecord(hash, it)
	}
	return 0
}

// splitRow is what a key in Pebble says after the cell's prefix.
func splitRow(key []byte, prefix int) (state.TableID, []byte) {
	if len(key) < prefix+4 {
		state.Faultf("stored key %x: %w", key, damage(codec.ErrCorrupt))
	}
	return state.TableID(binary.BigEndian.Uint32(key[prefix:])), key[prefix+4:]
}

func valueOf(it *pebble.Iterator) []byte {
	stored, err := it.ValueAndErr()
	if err != nil {
		state.Faultf("read row %x: %w", it.Key(), damage(err))
	}
	return stored
}
