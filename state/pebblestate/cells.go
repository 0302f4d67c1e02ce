package pebblestate

import (
	"encoding/binary"
	"slices"

	"github.com/zeebo/xxh3"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// stageKey names a stage in a shard.
func stageKey(shard state.Shard, stage state.StageID) uint64 {
	return uint64(stage)<<16 | uint64(shard)
}

func hashCell(id state.CellID) uint64 {
	return xxh3.HashStringSeed(id.Key, stageKey(id.Shard, id.Stage))
}

// Cell implements [state.Store].
func (s *Store) Cell(id state.CellID) state.Cell { return s.pinCell(id) }

// pinCell opens a cell until the entry ends.
func (s *Store) pinCell(id state.CellID) *cell {
	c := s.openCell(id)
	if c.tick, c.pinned = s.tick, s.tick; !c.queued && c.slots == 0 {
		c.queued = true
		s.opened = append(s.opened, c)
	}
	return c
}

func (s *Store) openCell(id state.CellID) *cell {
	hash := hashCell(id) &^ s.o.limits.lostHashBits
	c := s.cells.get(hash, id)
	s.counts.uses++
	if c == nil {
		c = &cell{s: s, id: id, hash: hash}
		c.tables = c.inline[:0]
		s.cells.add(c)
		s.decoded += cellBytes + int64(len(id.Key))
		c.readDirectory()
	}
	if c.unread {
		c.load()
	}
	if c.used != s.tick {
		c.used = s.tick
		s.clock++
	}
	return c
}

// A closed cell is a record in the log, its directory, which has for each table
//
//	id (4 bytes) | count, 0 if not counted (8) | newest (8) | oldest (8)
//
// It comes after all records of the cell's rows. So a cell that is neither open nor has a
// directory has nothing in memory, and Pebble is up to date on it.
const directoryEntryBytes = 28

func (c *cell) readDirectory() {
	s := c.s
	s.key = appendCellKey(s.key[:0], c.id)
	if c.directory = s.index.find(c.hash, s.key); c.directory == 0 {
		s.counts.misses++
		found := s.found.Load()
		c.unread = found == nil || s.index.mayBeEvicted(c.hash) || found.has(hashCell(c.id))
		return
	}
	le := binary.LittleEndian
	for b := s.log.record(c.directory).value(); len(b) > 0; b = b[directoryEntryBytes:] {
		tb := c.openTable(state.TableID(le.Uint32(b)))
		tb.count, tb.newest, tb.oldest = int(le.Uint64(b[4:])), address(le.Uint64(b[12:])), address(le.Uint64(b[20:]))
		tb.counted = tb.count > 0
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
		flags = flagCell
	}
	s.scratch = endRecord(b, keyEnd, flags)
	stage := stageKey(c.id.Shard, c.id.Stage)
	s.scratch.setOlder(s.directories[stage])
	a := s.log.append(s.scratch, 0)
	s.directories[stage] = a
	s.index.put(c.hash, s.scratch, a)
}

// close takes a cell without slots off the heap. The object is not used again, so that a
// handle that is kept too long is noticed.
func (c *cell) close() {
	s := c.s
	if c.changed || c.directory != 0 && !s.log.holds(c.directory) {
		c.appendDirectory()
	}
	for _, tb := range c.tables {
		tb.dropOrder()
		s.freeTables.put(tb.table)
	}
	s.decoded -= cellBytes + int64(len(c.id.Key)+tableBytes*len(c.tables))
	s.cells.remove(c)
	c.tables = nil
	clear(c.inline[:])
}

// Cells implements [state.Store]. fn may write to the cell it is given; a cell
// that it leaves as it is may be evicted right after.
func (s *Store) Cells(shard state.Shard, stage state.StageID, fn func(key string, c state.Cell) bool) {
	keys, err := s.listKeys(shard, stage)
	if err != nil {
		state.Faultf("read cells of shard %d: %w", shard, damage(err))
	}
	for more := true; more && len(keys) > 0; keys = keys[1:] {
		s.borrowCell(state.CellID{Shard: shard, Stage: stage, Key: keys[0]}, func(c *cell) {
			if slices.ContainsFunc(c.tables, tableRef.hasRows) {
				more = fn(keys[0], c)
			}
		})
	}
}

// listKeys lists the keys of a shard and stage that have rows, and maybe some that have none.
func (s *Store) listKeys(shard state.Shard, stage state.StageID) (keys []string, err error) {
	for c := range s.cells.inShard(shard) {
		if c.id.Stage == stage {
			keys = append(keys, c.id.Key)
		}
	}
	unwritten := s.log.firstUnwritten(s.written.Load())
	for a := s.directories[stageKey(shard, stage)]; a >= unwritten; a = s.log.record(a).older() {
		id, err := codec.DecodeCell(s.log.record(a).key()[1:])
		if err != nil {
			return nil, err
		}
		keys = append(keys, id.Key)
	}
	err = cellsOf(s.db, shard, stage, "", func(key string) bool {
		keys = append(keys, key)
		return true
	})
	slices.Sort(keys)
	return slices.Compact(keys), err
}

// Look implements [state.Store].
func (s *Store) Look(id state.CellID, fn func(c state.Cell)) {
	s.borrowCell(id, func(c *cell) { fn(c) })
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
	s.evict()
}
