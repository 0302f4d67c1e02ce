package pebblestate

import (
	"anabranch.dev/internal/lib/prefetch"
	"anabranch.dev/state"
)

// This file loads the rows of cells that are not opened yet into the processor's cache, which affects only timing.
//
// A row is four pointers away: bucket, cell, table, slot, value. An operator would wait for each of them in turn, for
// every row. So these loops follow one pointer at a time for many rows, and the misses of a loop overlap.
// [cell.touchRows] does so for the one cell that is being opened, where plain loads take fewer instructions.

// warmedBytes are the beginning of a row's value.
const warmedBytes = 64

// deepRow is a value that can load what it points to. Step n loads what is n pointers away, and may read
// what the steps before have loaded.
type deepRow interface{ WarmStep(n int) }

const deepSteps = 3

// warmer holds the lists of these loops. They are empty between calls.
type warmer struct {
	hashes []uint64
	cells  []*cell
	slots  []*slot
	rows   []deepRow
}

// Warm is a hint that some dozen cells are about to be opened. It keeps no reference to ids.
func (s *Store) Warm(ids []state.CellID) {
	w := &s.warmer
	s.findColdCells(ids)
	w.warmValues()
	for _, sl := range w.slots {
		if row, ok := sl.value.(deepRow); ok {
			w.rows = append(w.rows, row)
		}
	}
	for n := 1; n <= deepSteps; n++ {
		for _, row := range w.rows {
			row.WarmStep(n)
		}
	}
	w.hashes = w.hashes[:0]
	w.cells, w.slots, w.rows = resetList(w.cells), resetList(w.slots), resetList(w.rows)
}

// findColdCells lists the open cells that have left the cache. For a closed or new cell it loads the index entry.
// Comparing keys would cost more than a wrong hint does, so a hash stands for its cell.
func (s *Store) findColdCells(ids []state.CellID) {
	w := &s.warmer
	for _, id := range ids {
		hash := hashCell(id) &^ s.opts.limits.lostHashBits
		w.hashes = append(w.hashes, hash)
		prefetch.Value(s.cells.bucketsOf(id.Shard).headOf(hash))
	}
	for i, hash := range w.hashes {
		if c := *s.cells.bucketsOf(ids[i].Shard).headOf(hash); c != nil {
			prefetch.Value(c)
		}
	}
	for i, hash := range w.hashes {
		c := *s.cells.bucketsOf(ids[i].Shard).headOf(hash)
		for c != nil && c.hash != hash {
			c = c.next
		}
		if c == nil {
			s.index.warmEntry(hash)
		} else if s.counts.uses-c.lastUse > coldUses {
			prefetch.Text(c.id.Key)
			w.cells = append(w.cells, c)
			c.lastUse = s.counts.uses // so that its rows are not loaded again, here or by [cell.touchRows]
		}
	}
}

// warmValues loads the values of the cells' small tables, and lists their slots.
func (w *warmer) warmValues() {
	for _, c := range w.cells {
		for _, ref := range c.tables {
			prefetch.Pointee(ref.table, 2*warmedBytes)
		}
	}
	for _, c := range w.cells {
		most, room := touchedSlots, len(w.slots)+crowdedSlots
		if c.slots > crowdedSlots {
			most = 1
		}
		for _, ref := range c.tables {
			if list := ref.slots.list; len(list) <= min(most, room-len(w.slots)) {
				for _, h := range list {
					prefetch.Value(h.slot)
					w.slots = append(w.slots, h.slot)
				}
			}
		}
	}
	for _, sl := range w.slots {
		prefetch.Pointee(sl.value, warmedBytes)
		if sl.row != "" {
			prefetch.Text(sl.row)
		}
	}
}
