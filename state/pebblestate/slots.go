package pebblestate

import (
	"slices"
	"strings"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// version is a state of a row.
type version struct {
	value   state.Visitable // nil: there is no such row
	expires state.Time
	level   uint8 // feature level in whose format it is stored
}

// undecoded stands for the value of a row that was opened only to be overwritten.
var undecoded = &codec.Raw{}

// slot is a row that is in use. It overrides the log, as the log overrides Pebble.
type slot struct {
	row string
	version
	used uint64 // tick of the entry that used it last
	tb   *table // nil once it is released

	hash     uint64
	address  address      // of its last record, which may be evicted; 0 if it had no value then
	digest   state.Digest // what that record adds to the shard's
	size     int32        // about what row and value take
	position int32        // in its slotSet
	deferred int32        // position in queue.deferred, plus one
	writes   int32        // in the journal
	changed  bool         // it is in Store.changed
	queued   bool         // it is in a queue of eviction
	_        [14]byte     // two whole cache lines
}

// slotSet is the slots of a table.
type slotSet struct {
	list   []hashedSlot
	byRow  map[string]*slot // only of many
	sorted bool
}

type hashedSlot struct {
	hash uint64
	*slot
}

// fewSlots is how many are searched one by one.
const fewSlots = 128

func (s *slotSet) get(hash uint64, row string) *slot {
	if s.byRow != nil {
		return s.byRow[row]
	}
	for _, h := range s.list {
		if h.hash == hash && h.row == row {
			return h.slot
		}
	}
	return nil
}

func (s *slotSet) add(sl *slot) {
	sl.position, s.sorted = int32(len(s.list)), len(s.list) == 0
	s.list = append(s.list, hashedSlot{sl.hash, sl})
	if s.byRow != nil {
		s.byRow[sl.row] = sl
	} else if len(s.list) > fewSlots {
		s.buildMap()
	}
}

func (s *slotSet) buildMap() {
	s.byRow = make(map[string]*slot, len(s.list))
	for _, h := range s.list {
		s.byRow[h.row] = h.slot
	}
}

func (s *slotSet) remove(sl *slot) {
	last := len(s.list) - 1
	if int(sl.position) != last {
		s.list[sl.position], s.sorted = s.list[last], false
		s.list[last].position = sl.position
	}
	s.list[last] = hashedSlot{}
	s.list = s.list[:last]
	if s.byRow == nil {
		return
	}
	delete(s.byRow, sl.row)
	if last < cap(s.list)/8 { // neither a map nor a slice shrinks by itself
		if s.list, s.byRow = slices.Clone(s.list), nil; last > fewSlots {
			s.buildMap()
		}
	}
}

// sortedFrom lists the slots that are not before a row, in order.
func (s *slotSet) sortedFrom(row string) []hashedSlot {
	if !s.sorted {
		slices.SortFunc(s.list, func(a, b hashedSlot) int { return strings.Compare(a.row, b.row) })
		for i, h := range s.list {
			h.position = int32(i)
		}
		s.sorted = true
	}
	if row == "" {
		return s.list
	}
	at, _ := slices.BinarySearchFunc(s.list, row, func(h hashedSlot, row string) int { return strings.Compare(h.row, row) })
	return s.list[at:]
}

// freeList keeps some objects to be used again while they are in the processor's cache.
type freeList[T any] []*T

func (f *freeList[T]) get() *T {
	last := len(*f) - 1
	if last < 0 {
		return new(T)
	}
	p := (*f)[last]
	(*f)[last], *f = nil, (*f)[:last]
	return p
}

func (f *freeList[T]) put(p *T) {
	var zero T
	if *p = zero; len(*f) < 2048 {
		*f = append(*f, p)
	}
}
