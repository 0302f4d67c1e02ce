package pebblestate

import (
	"encoding/binary"
	"math"
	"slices"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// openCell returns a cell that is open already, or opens it from its directory in the row log
// or from Pebble. Only the apply goroutine opens, lists and closes cells.
func (s *Store) openCell(id state.CellID) *cell {
	hash := hashCell(id) &^ s.opts.limits.lostHashBits
	c := s.cells.findCell(hash, id)
	s.counts.uses++
	if c == nil {
		c = &cell{s: s, id: id, hash: hash}
		c.tables = c.inline[:0]
		s.cells.addCell(c)
		s.decodedBytes += cellBytes + int64(len(id.Key))
		c.readDirectory()
	}
	if c.unread {
		c.loadTables()
	}
	if s.warmer.isInUse {
		s.warmer.noteOpened(c)
	}
	if c.slots > 1 && s.counts.uses-c.lastUse > coldUses {
		c.touchRows()
	}
	if c.lastUse = s.counts.uses; c.used != s.tick {
		c.used = s.tick
		s.clock++
	}
	return c
}

// pinCell opens a cell and protects it from eviction until the entry ends.
func (s *Store) pinCell(id state.CellID) *cell {
	c := s.openCell(id)
	if c.tick, c.pinned = s.tick, s.tick; !c.queued && c.slots == 0 {
		c.queued = true
		s.opened = append(s.opened, c)
	}
	return c
}

// A closed cell is a record in the row log, its directory, with one entry per table:
//
//	id (4 bytes) | count, 0 if not counted (8) | newest (8) | oldest (8) | earliest expiry (8)
//
// Numbers are little endian. In the log a closed cell costs the garbage collector nothing.
//
// The directory follows all records of the cell's rows and so is evicted last. A cell that is
// not open and has no directory therefore has nothing in memory, and Pebble is up to date on
// it.
const directoryEntryBytes = 36

type directoryEntry struct {
	id             state.TableID
	count          int
	newest, oldest address
	earliest       state.Time
}

func decodeDirectoryEntry(b []byte) directoryEntry {
	le := binary.LittleEndian
	return directoryEntry{state.TableID(le.Uint32(b)), int(le.Uint64(b[4:])),
		address(le.Uint64(b[12:])), address(le.Uint64(b[20:])), state.Time(le.Uint64(b[28:]))}
}

// mayBeOnDisk reports whether Pebble may have rows of a cell that has no directory.
func (s *Store) mayBeOnDisk(id state.CellID, hash uint64) bool {
	found := s.storedKeys.Load()
	return found == nil || s.index.mayBeEvicted(hash) || found.mayContain(hashCell(id))
}

func (c *cell) readDirectory() {
	s := c.s
	if s.index.hasHash(c.hash) {
		s.key = appendCellKey(s.key[:0], c.id)
		c.directory = s.index.findRecord(c.hash, s.key)
	}
	if c.directory == 0 {
		s.counts.misses++
		c.unread = s.mayBeOnDisk(c.id, c.hash)
		return
	}
	for b := s.log.recordAt(c.directory).value(); len(b) > 0; b = b[directoryEntryBytes:] {
		e := decodeDirectoryEntry(b)
		tb := c.openTable(e.id)
		tb.count, tb.counted, tb.newest, tb.oldest, tb.expiries.bound = e.count, e.count > 0, e.newest, e.oldest, e.earliest
		tb.expiries.exact = tb.expiries.bound != unknownExpiries.bound
	}
}

func (c *cell) appendDirectory() {
	s, le := c.s, binary.LittleEndian
	b := appendCellKey(beginRecord(s.scratch), c.id)
	keyEnd, flags := len(b), byte(flagCell|flagDeleted)
	for _, tb := range c.tables {
		count := tb.count
		if !tb.counted {
			count = 0
		} else if count == 0 {
			continue
		}
		b = le.AppendUint64(le.AppendUint32(b, uint32(tb.id)), uint64(count))
		b = le.AppendUint64(le.AppendUint64(b, uint64(tb.newest)), uint64(tb.oldest))
		earliest, known := tb.expiries.earliest()
		if !known {
			earliest = unknownExpiries.bound
		}
		b, flags = le.AppendUint64(b, uint64(earliest)), flagCell
	}
	s.scratch = endRecord(b, keyEnd, flags)
	stage := stageKey(c.id.Shard, c.id.Stage)
	s.scratch.setOlder(s.directories[stage])
	a := s.log.appendRecord(s.scratch, 0)
	s.directories[stage] = a
	s.index.putRecord(c.hash, s.scratch, a)
}

// close replaces a cell without slots by its directory. The object is never reused, so that
// stale handles are detected.
func (c *cell) close() {
	s := c.s
	if c.changed || c.directory != 0 && !s.log.inMemory(c.directory) {
		c.appendDirectory()
	}
	for _, tb := range c.tables {
		tb.dropOrder()
		tb.dropExpiryList()
		s.freeTables.put(tb.table)
	}
	s.decodedBytes -= cellBytes + int64(len(c.id.Key)+tableBytes*len(c.tables))
	s.cells.removeCell(c)
	c.tables = nil
	clear(c.inline[:])
}

// Cells implements [state.Store]. fn may write to the cell; an unchanged cell may be evicted as
// soon as fn returns.
func (s *Store) Cells(shard state.Shard, stage state.StageID, fn func(key string, c state.Cell) bool) {
	keys, err := s.listKeys(shard, stage, "", math.MaxInt)
	if err != nil {
		state.Faultf("read cells of shard %d: %w", shard, classifyDamage(err))
	}
	for more := true; more && len(keys) > 0; keys = keys[1:] {
		s.borrowCell(state.CellID{Shard: shard, Stage: stage, Key: keys[0]}, func(c *cell) {
			if slices.ContainsFunc(c.tables, tableRef.hasRows) {
				more = fn(keys[0], c)
			}
		})
	}
}

// Keys implements [state.KeyLister].
func (s *Store) Keys(shard state.Shard, stage state.StageID, from string, limit int) (keys []string) {
	for len(keys) < limit {
		candidates, err := s.listKeys(shard, stage, from, limit)
		if err != nil {
			state.Faultf("read keys of shard %d: %w", shard, classifyDamage(err))
		}
		for _, key := range candidates {
			s.borrowCell(state.CellID{Shard: shard, Stage: stage, Key: key}, func(c *cell) {
				if len(keys) < limit && slices.ContainsFunc(c.tables, tableRef.hasRows) {
					keys = append(keys, key)
				}
			})
		}
		if len(candidates) < limit {
			break
		}
		from = candidates[limit-1] + "\x00"
	}
	return keys
}

// listKeys lists the first keys of a shard and stage that have rows, from a key on, and maybe some that have none.
func (s *Store) listKeys(shard state.Shard, stage state.StageID, from string, limit int) (keys []string, err error) {
	for c := range s.cells.inShard(shard) {
		if c.id.Stage == stage {
			keys = append(keys, c.id.Key)
		}
	}
	unwritten := s.log.firstUnwritten(s.written.Load())
	for a := s.directories[stageKey(shard, stage)]; a >= unwritten; a = s.log.recordAt(a).olderAddress() {
		id, err := codec.DecodeCell(s.log.recordAt(a).key()[1:])
		if err != nil {
			return nil, err
		}
		keys = append(keys, id.Key)
	}
	inMemory := len(keys)
	err = iterateCells(s.db, shard, stage, from, func(key string) bool {
		keys = append(keys, key)
		return len(keys)-inMemory < limit
	})
	full, last := len(keys)-inMemory == limit, ""
	if full { // what follows cannot be among the first, and need not be sorted
		last = keys[len(keys)-1]
	}
	keys = slices.DeleteFunc(keys, func(key string) bool { return key < from || full && key > last })
	slices.Sort(keys)
	keys = slices.Compact(keys)
	return keys[:min(len(keys), limit)], err
}

// borrowCell calls fn with a cell, which is pinned only during the call unless fn writes.
func (s *Store) borrowCell(id state.CellID, fn func(c *cell)) {
	c := s.openCell(id)
	s.admitCell(c)
	before, changes := c.tick, len(s.changed)
	c.tick = s.tick
	fn(c)
	if len(s.changed) == changes {
		c.tick = max(before, c.pinned)
	}
	s.freeMemory()
}

// stageKey names a stage in a shard.
func stageKey(shard state.Shard, stage state.StageID) uint64 {
	return uint64(stage)<<16 | uint64(shard)
}
