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

// mostFollowers of a named cell are loaded with it. A buyer's identifier leads to their home, and that to their actions.
const mostFollowers = 2

// cellHint stands for a cell, because comparing keys would cost more than a wrong hint does:
//
//	lowest bits of its hash (48) | shard (16)
type cellHint uint64

func newCellHint(shard state.Shard, hash uint64) cellHint { return cellHint(hash<<16 | uint64(shard)) }

func (s *cellSet) headOfHint(h cellHint) **cell {
	return s.bucketsOf(state.Shard(uint16(h))).headOf(uint64(h >> 16))
}

// warmer holds the lists of these loops. They are empty between calls.
type warmer struct {
	hashes []uint64 // of the named cells
	hints  []cellHint
	cells  []*cell
	slots  []*slot
	rows   []deepRow

	isInUse    bool // in the current entry
	lastOpened *cell
}

// noteOpened learns which cell follows which. An event cannot name the cells that depend on its key's rows,
// but they are usually those of the key's last event.
func (w *warmer) noteOpened(c *cell) {
	last := w.lastOpened
	if last != nil && last != c {
		hint := newCellHint(c.id.Shard, c.hash)
		last.isFollowed, last.follower = last.follower == hint, hint
	}
	w.lastOpened = c
}

// Warm is a hint that some dozen cells are about to be opened. It keeps no reference to ids.
func (s *Store) Warm(ids []state.CellID) {
	w := &s.warmer
	w.isInUse = true
	s.findNamedCells(ids)
	for round, from := 0, 0; round < mostFollowers; round++ {
		for _, c := range w.cells[from:] {
			if c.isFollowed {
				s.addHint(c.follower)
			}
		}
		from = len(w.cells)
		s.findColdCells()
	}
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
	w.cells, w.slots, w.rows = resetList(w.cells), resetList(w.slots), resetList(w.rows)
}

// findNamedCells is [Store.findColdCells] for ids. For a closed or new cell it loads the index entry.
func (s *Store) findNamedCells(ids []state.CellID) {
	w := &s.warmer
	for _, id := range ids {
		hash := hashCell(id) &^ s.opts.limits.lostHashBits
		w.hashes = append(w.hashes, hash)
		s.addHint(newCellHint(id.Shard, hash))
	}
	s.warmHeads()
	for i, hint := range w.hints {
		if !s.listIfCold(hint) {
			s.index.warmEntry(w.hashes[i])
		}
	}
	w.hashes, w.hints = w.hashes[:0], w.hints[:0]
}

// findColdCells lists those of the hinted cells that are open and have left the cache, and drops the hints.
func (s *Store) findColdCells() {
	s.warmHeads()
	for _, hint := range s.warmer.hints {
		s.listIfCold(hint)
	}
	s.warmer.hints = s.warmer.hints[:0]
}

func (s *Store) addHint(hint cellHint) {
	s.warmer.hints = append(s.warmer.hints, hint)
	prefetch.Value(s.cells.headOfHint(hint))
}

// warmHeads loads the first cell of each hint's bucket.
func (s *Store) warmHeads() {
	for _, hint := range s.warmer.hints {
		if c := *s.cells.headOfHint(hint); c != nil {
			prefetch.Value(c)
		}
	}
}

func (s *Store) listIfCold(hint cellHint) (isOpen bool) {
	c := *s.cells.headOfHint(hint)
	for c != nil && newCellHint(c.id.Shard, c.hash) != hint {
		c = c.next
	}
	if c != nil && s.counts.uses-c.lastUse > coldUses {
		prefetch.Text(c.id.Key)
		s.warmer.cells = append(s.warmer.cells, c)
		c.lastUse = s.counts.uses // so that its rows are not loaded again, here or by [cell.touchRows]
	}
	return c != nil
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
