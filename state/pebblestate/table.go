package pebblestate

import (
	"github.com/zeebo/xxh3"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// table is the rows of one table of an open cell.
type table struct {
	cell   *cell
	seed   uint64 // of the hashes of its rows
	slots  slotSet
	inline [1]hashedSlot // for slots to begin in
	count  int           // rows, if counted
	live   int           // slots that have a value
	// counted also says that each row without a slot is known to the index, if only as
	// evicted. It is false for a table that was too large to look through when it was loaded.
	counted bool
	large   bool // its rows were too many or too large to load
	kind    *tableKind

	newest address // begins the list of its current records
	oldest address // no row without a slot has its record below
	order  *rowOrder
	// lowest is a key that no row is below. Of a table that is a queue, each scan of Pebble
	// would otherwise pass all rows that were deleted lately.
	lowest string
}

func (tb *table) hashRow(row string) uint64 {
	return xxh3.HashStringSeed(row, tb.seed) &^ tb.cell.s.o.limits.lostHashBits
}

// allInSlots says that every row has a slot.
func (tb *table) allInSlots() bool { return tb.counted && tb.live == tb.count }

// allInMemory says that every row has a slot or a record.
func (tb *table) allInMemory() bool {
	return tb.counted && (tb.live == tb.count || tb.cell.s.log.holds(tb.oldest))
}

// key returns a row's key in Pebble. It is good until the next one is made.
func (tb *table) key(row string) []byte {
	s := tb.cell.s
	s.key = appendRowKey(s.key[:0], tb.cell.id, tb.kind.Table, row)
	return s.key
}

// findSlot returns a row's slot, which it makes if the row is in the log or in Pebble. Of a
// row that does not exist it returns nil or a slot without a value. The caller reads or
// writes a slot that has one: that is how a new slot comes to be evicted.
func (tb *table) findSlot(hash uint64, row string) *slot {
	if sl := tb.slots.get(hash, row); sl != nil || tb.allInSlots() {
		return sl
	}
	s := tb.cell.s
	key := tb.key(row)
	a := s.index.find(hash, key)
	if a == 0 {
		if tb.allInMemory() || (tb.counted || s.found.Load().lacksRow(key, row)) && !s.index.mayBeEvicted(hash) {
			return nil
		}
		if tb.reload(s.o.limits.smallRows) {
			return tb.findSlot(hash, row)
		}
		if a = tb.fetch(hash, row); a == 0 {
			sl := tb.addSlot(hash, row) // so that Pebble is not asked again
			s.admitSlot(sl)
			return sl
		}
	}
	if s.log.record(a).is(flagDeleted) {
		return nil
	}
	return tb.openRecord(hash, row, a)
}

// addSlot makes the slot of a row that does not exist.
func (tb *table) addSlot(hash uint64, row string) *slot {
	s := tb.cell.s
	sl := s.freeSlots.get()
	sl.tb, sl.hash, sl.row = tb, hash, row
	tb.slots.add(sl)
	tb.cell.slots++
	s.decoded += slotBytes
	return sl
}

// openRecord makes the slot of a row in the log.
func (tb *table) openRecord(hash uint64, row string, a address) *slot {
	r := tb.cell.s.log.record(a)
	expires := tb.decodeExpiry(r.value())
	sl := tb.addSlot(hash, row)
	sl.value, sl.expires, sl.address, sl.digest = undecoded, expires, a, r.digest()
	tb.live++
	return sl
}

// release gives up a slot that says nothing else than the log and Pebble do.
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
	c.s.decoded -= int64(sl.size)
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
	s.decoded -= slotBytes
	s.freeSlots.put(sl)
}

// resize estimates what a row takes decoded from what it takes encoded.
func (sl *slot) resize(encoded int) {
	size := int32(min(len(sl.row)+3*encoded, 1<<30))
	sl.tb.cell.s.decoded += int64(size - sl.size)
	sl.size = size
}

// read returns the row's value.
func (sl *slot) read() state.Visitable {
	tb := sl.tb
	s := tb.cell.s
	sl.used = s.tick
	if raw, ok := sl.value.(*codec.Raw); !ok || raw != undecoded {
		return sl.value
	}
	s.admitSlot(sl)
	if !s.log.holds(sl.address) {
		a := tb.fetch(sl.hash, sl.row)
		if a == 0 {
			tb.raiseFault(errRowLost)
		}
		sl.address = a
	}
	sl.address = tb.renewRecord(sl.hash, sl.address)
	stored := s.log.record(sl.address).value()
	sl.version = tb.decode(sl.row, stored)
	sl.resize(len(stored))
	return sl.value
}

func (tb *table) decode(row string, stored []byte) version {
	v := version{value: tb.kind.New()}
	var err error
	if v.expires, err = codec.DecodeRow(tb.cell.s.o.Codec, stored, v.value); err == nil {
		v.level, err = codec.StoredLevel(stored)
	}
	if err != nil {
		state.Faultf("row %q of %s at %q: %w", row, tb.kind, tb.cell.id.Key, damage(err))
	}
	return v
}

func (tb *table) decodeExpiry(stored []byte) state.Time {
	expires, _, err := codec.Expires(stored)
	tb.raiseFault(err)
	return expires
}

// raiseFault raises an error of reading, if there is one.
func (tb *table) raiseFault(err error) {
	if err != nil {
		state.Faultf("read %s at %q: %w", tb.kind, tb.cell.id.Key, damage(err))
	}
}

func (tb *table) set(row string, v version) {
	hash := tb.hashRow(row)
	sl := tb.findSlot(hash, row)
	if sl == nil {
		sl = tb.addSlot(hash, row)
	}
	sl.write(v)
}

func (tb *table) delete(row string) {
	if sl := tb.findSlot(tb.hashRow(row), row); sl != nil && sl.value != nil {
		sl.write(version{})
	}
}

// write changes the row inside the current entry.
func (sl *slot) write(v version) {
	s := sl.tb.cell.s
	s.journal = append(s.journal, undo{sl, sl.version})
	sl.writes++
	if !sl.changed {
		sl.changed, sl.used = true, s.tick
		s.changed = append(s.changed, sl)
	}
	sl.setVersion(v)
}

// setVersion keeps the table's count and order in step with a row.
func (sl *slot) setVersion(v version) {
	tb, existed, exists := sl.tb, sl.value != nil, v.value != nil
	sl.version = v
	switch {
	case exists == existed:
		return
	case exists:
		tb.count++
		tb.live++
		if tb.lowest != "" {
			tb.lowest = min(tb.lowest, sl.row)
		}
	default:
		tb.count--
		tb.live--
	}
	if tb.order != nil {
		tb.updateOrder(sl.row, exists)
	}
}

// appendRecord makes a record the current one of its row. It stays in memory until the
// entry index is written.
func (tb *table) appendRecord(hash uint64, r record, index uint64) address {
	s := tb.cell.s
	tb.cell.changed = true
	r.setOlder(tb.newest)
	a := s.log.append(r, index)
	if !r.is(flagDeleted) {
		if s.log.holds(tb.newest) {
			s.log.record(tb.newest).setNewer(a)
		}
		tb.newest = a
	}
	if old := s.index.put(hash, r, a); old != 0 && !s.log.record(old).is(flagDeleted) {
		tb.unlinkRecord(old)
	}
	return a
}

// renewRecord moves a record that is in use to the end of the log, if it would be evicted soon.
func (tb *table) renewRecord(hash uint64, a address) address {
	s := tb.cell.s
	if a >= s.log.segmentStart(len(s.log.segments)/4) || s.hotBytes() < s.o.HotBytes-s.o.HotBytes/4 {
		return a
	}
	r := s.log.record(a)
	s.scratch = endRecord(append(beginRecord(s.scratch), r[headerBytes:r.size()]...), r.keyEnd(), 0)
	return tb.appendRecord(hash, s.scratch, s.log.segmentOf(a).index)
}

func (tb *table) unlinkRecord(a address) {
	log := &tb.cell.s.log
	older, newer := log.record(a).older(), log.record(a).newer()
	if log.holds(older) {
		log.record(older).setNewer(newer)
	}
	if newer == 0 {
		tb.newest, newer = older, maxAddress
	} else {
		log.record(newer).setOlder(older)
	}
	if tb.oldest == a {
		tb.oldest = newer
	}
}
