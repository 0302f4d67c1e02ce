package pebblestate

import (
	"slices"

	"anabranch.dev/internal/lib/prefetch"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// slot is the top layer of the store: a decoded row that is in use. It overrides the row log,
// as the log overrides Pebble. Only the apply goroutine uses it.
type slot struct {
	row string
	version
	used uint64 // tick of the entry that used it last
	tb   *table // nil once it is released

	hash     uint64
	address  address      // of its last record, which may be evicted; 0 if it had no value then
	digest   state.Digest // hash of that record
	size     int32        // estimated memory of row and value
	position int32        // in its slotSet
	deferred int32        // position in queue.deferred, plus one
	writes   int32        // in the journal
	changed  bool         // it is in Store.changed
	queued   bool         // it is in an eviction queue
	next     *slot        // in its bucket
}

// version is a state of a row. [slot.writeVersion] copies it field by field.
type version struct {
	value   state.Visitable // nil: there is no such row
	expires state.Time
	level   uint8 // feature level in whose format it is stored
}

// undecoded stands for the value of a row that was opened only to be overwritten.
var undecoded = &codec.Raw{}

// freeList recycles objects while they are still in the processor's cache.
type freeList[T any] []*T

func (f *freeList[T]) get() *T {
	last := len(*f) - 1
	if last < 0 {
		return new(T)
	}
	p := (*f)[last]
	(*f)[last], *f = nil, (*f)[:last]
	if last > 0 { // a large entry has pushed it out of the cache
		prefetch.Value((*f)[last-1])
	}
	return p
}

func (f *freeList[T]) put(p *T) {
	var zero T
	if *p = zero; len(*f) < 32<<10 {
		*f = append(*f, p)
	}
}

func (f *freeList[T]) trimTo(n int) {
	if len(*f) > n {
		*f = slices.Clone((*f)[len(*f)-n/2:])
	}
}

// readValue returns the row's value, decoding it on first use.
func (sl *slot) readValue() state.Visitable {
	sl.used = sl.tb.cell.tick
	if raw, ok := sl.value.(*codec.Raw); ok && raw == undecoded {
		sl.decodeValue()
	}
	return sl.value
}

func (sl *slot) decodeValue() {
	tb := sl.tb
	s := tb.cell.s
	s.admitSlot(sl)
	if !s.log.inMemory(sl.address) {
		a := tb.fetchRow(sl.hash, sl.row)
		if a == 0 {
			tb.raiseFault(errRowLost)
		}
		sl.address = a
	}
	sl.address = tb.renewRecord(sl.hash, sl.address)
	stored := s.log.recordAt(sl.address).value()
	sl.version = tb.decodeRow(sl.row, stored)
	sl.updateSize(len(stored))
}

// writeVersion changes the row inside the current entry.
func (sl *slot) writeVersion(v version) {
	s := sl.tb.cell.s
	s.journal = append(s.journal, undoEntry{})
	undo := &s.journal[len(s.journal)-1] // filled in place: copying what was just written stalls the processor
	undo.slot, undo.value, undo.expires, undo.level = sl, sl.value, sl.expires, sl.level
	sl.writes++
	if !sl.changed {
		sl.changed, sl.used = true, s.tick
		s.changed = append(s.changed, sl)
	}
	sl.setVersion(v)
}

// setVersion keeps the table's count, order and expiries in step with a row.
func (sl *slot) setVersion(v version) {
	tb, existed, expired := sl.tb, sl.value != nil, sl.expires
	sl.version = v
	if exists := v.value != nil; exists != existed {
		tb.countRow(sl.row, exists)
	}
	if v.expires != expired {
		tb.replaceExpiry(sl.row, expired, v.expires)
	}
}

// countRow notes that a row with a slot was created or deleted.
func (tb *table) countRow(row string, exists bool) {
	if exists {
		tb.count++
		tb.live++
		if tb.lowest != "" {
			tb.lowest = min(tb.lowest, row)
		}
	} else {
		tb.count--
		tb.live--
	}
	if tb.order != nil {
		tb.updateOrder(row, exists)
	}
}

// updateSize estimates a row's decoded size from its encoded size.
func (sl *slot) updateSize(encoded int) {
	size := int32(min(len(sl.row)+3*encoded, 1<<30))
	sl.tb.cell.s.decodedBytes += int64(size - sl.size)
	sl.size = size
}

// release removes a slot, which must agree with the log and Pebble.
func (sl *slot) release() {
	tb := sl.tb
	c := tb.cell
	if sl.value != nil {
		if tb.allInSlots() {
			tb.oldest, tb.large = maxAddress, false
		}
		tb.oldest = min(tb.oldest, sl.address)
		tb.live--
	}
	tb.slots.remove(sl)
	c.s.decodedBytes -= int64(sl.size)
	if sl.queued {
		*sl = slot{} // freed when it leaves the queue
	} else {
		c.s.freeSlot(sl)
	}
	if c.slots--; c.slots == 0 {
		c.s.admitCell(c)
	}
}

func (s *Store) freeSlot(sl *slot) {
	s.decodedBytes -= slotBytes
	s.freeSlots.put(sl)
}
