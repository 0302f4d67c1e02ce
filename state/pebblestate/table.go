package pebblestate

import (
	"bytes"
	"slices"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// table is one table of an open cell. It finds a row in its slots, the row log or Pebble, in
// this order, and keeps the list of its records. Only the apply goroutine uses it.
type table struct {
	cell   *cell
	seed   uint64 // of the hashes of its rows
	slots  slotSet
	inline [1]hashedSlot // initial storage of slots
	count  int           // rows, if counted
	live   int           // slots that have a value
	// counted also means that the index knows every row without a slot, at least as evicted. It is
	// false for a table that was too large to enumerate on load.
	counted   bool
	large     bool  // its rows were too many or too large to load
	isEndless bool  // too large for [table.countOnce]
	misses    uint8 // since the cell was opened; see [table.countMiss]
	diskScans int32 // since it was last loaded
	kind      *tableKind

	newest address // head of the list of its current records
	oldest address // lower bound of the records of rows without a slot
	order  *rowOrder
	// lowest is a lower bound of the row keys. Without it, every scan of a table used as a queue
	// would step over all recent tombstones in Pebble.
	lowest   string
	expiries expiries
}

func (tb *table) hashRow(row string) uint64 {
	return hashString(tb.seed, row) &^ tb.cell.s.opts.limits.lostHashBits
}

// allInSlots says that every row has a slot.
func (tb *table) allInSlots() bool { return tb.counted && tb.live == tb.count }

// allInMemory says that every row has a slot or a record.
func (tb *table) allInMemory() bool {
	return tb.counted && (tb.live == tb.count || tb.cell.s.log.inMemory(tb.oldest))
}

// rowKey returns a row's key in Pebble, valid until the store's key buffer is used again.
func (tb *table) rowKey(row string) []byte {
	s := tb.cell.s
	s.key = appendRowKey(s.key[:0], tb.cell.id, tb.kind.Table, row)
	return s.key
}

// findSlot returns a row's slot, creating it if the row is in the log or in Pebble. For a
// missing row it returns nil or a slot without a value. The caller must read or write a slot
// that has a value, or it is never queued for eviction.
func (tb *table) findSlot(hash uint64, row string) *slot {
	if sl := tb.slots.findByRow(hash, row); sl != nil || tb.allInSlots() {
		return sl
	}
	s := tb.cell.s
	if tb.allInMemory() && !s.index.hasHash(hash) { // a new row needs no key yet
		return nil
	}
	key := tb.rowKey(row)
	if tb.count == 1 && s.log.inMemory(tb.newest) && bytes.Equal(s.log.recordAt(tb.newest).key(), key) {
		return tb.openRecord(hash, row, tb.newest) // without a cache miss in the index
	}
	a := s.index.findRecord(hash, key)
	if a == 0 {
		if tb.allInMemory() || (tb.counted || s.storedKeys.Load().lacksRow(key, row)) && !s.index.mayBeEvicted(hash) {
			return nil
		}
		if tb.reloadRows(tb.reloadableRows()) {
			return tb.findSlot(hash, row)
		}
		if a = tb.fetchRow(hash, row); a == 0 {
			tb.countMiss()
			sl := tb.addSlot(hash, row) // so that Pebble is not asked again
			s.admitSlot(sl)
			return sl
		}
	}
	if s.log.recordAt(a).hasFlag(flagDeleted) {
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
	s.decodedBytes += slotBytes
	return sl
}

// openRecord makes the slot of a row in the log.
func (tb *table) openRecord(hash uint64, row string, a address) *slot {
	r := tb.cell.s.log.recordAt(a)
	expires := tb.decodeExpiry(r.value())
	sl := tb.addSlot(hash, row)
	sl.value, sl.expires, sl.address, sl.digest = undecoded, expires, a, r.computeDigest()
	tb.live++
	return sl
}

func (tb *table) decodeRow(row string, stored []byte) version {
	v := version{value: tb.kind.New()}
	var err error
	if v.expires, err = codec.DecodeRow(tb.cell.s.codec, stored, v.value); err == nil {
		v.level, err = codec.StoredLevel(stored)
	}
	if err != nil {
		state.Faultf("row %q of %s at %q: %w", row, tb.kind, tb.cell.id.Key, classifyDamage(err))
	}
	return v
}

func (tb *table) decodeExpiry(stored []byte) state.Time {
	expires, _, err := codec.DecodeExpiry(stored)
	tb.raiseFault(err)
	return expires
}

// raiseFault raises a read error as a [state.Fault]. It does nothing for nil.
func (tb *table) raiseFault(err error) {
	if err != nil {
		state.Faultf("read %s at %q: %w", tb.kind, tb.cell.id.Key, classifyDamage(err))
	}
}

func (tb *table) setRow(row string, v version) {
	if sl := tb.slots.findAmongFew(row); sl != nil {
		sl.writeVersion(v)
		return
	}
	hash := tb.hashRow(row)
	sl := tb.findSlot(hash, row)
	if sl == nil {
		sl = tb.addSlot(hash, row)
	}
	sl.writeVersion(v)
}

func (tb *table) deleteRow(row string) {
	if sl := tb.findSlot(tb.hashRow(row), row); sl != nil && sl.value != nil {
		sl.writeVersion(version{})
	}
}

// appendRecord makes a record the current one of its row. It stays in memory until the
// entry index is written.
func (tb *table) appendRecord(hash uint64, r record, index uint64) address {
	s := tb.cell.s
	tb.cell.changed = true
	r.setOlder(tb.newest)
	a := s.log.appendRecord(r, index)
	if !r.hasFlag(flagDeleted) {
		if s.log.inMemory(tb.newest) {
			s.log.recordAt(tb.newest).setNewer(a)
		}
		tb.newest = a
	}
	if old := s.index.putRecord(hash, r, a); old != 0 && !s.log.recordAt(old).hasFlag(flagDeleted) {
		tb.unlinkRecord(old)
	}
	return a
}

// renewRecord moves a record that is in use to the end of the log, if it would be evicted soon.
func (tb *table) renewRecord(hash uint64, a address) address {
	s := tb.cell.s
	if !s.isNearEviction(a) {
		return a
	}
	r := s.log.recordAt(a)
	s.scratch = endRecord(append(beginRecord(s.scratch), r[headerBytes:r.size()]...), r.keyEnd(), 0)
	return tb.appendRecord(hash, s.scratch, s.log.segmentOf(a).index)
}

// renewRows is renewRecord for a small table that is in memory and is used as a whole.
func (tb *table) renewRows() {
	s := tb.cell.s
	if !s.isNearEviction(tb.oldest) || !tb.canReload(s.opts.limits.loadRows) || tb.allInSlots() {
		return
	}
	var buf [64]address
	records, skip := buf[:0], len(tb.rowKey(""))
	for a := tb.newest; s.log.inMemory(a); a = s.log.recordAt(a).olderAddress() {
		records = append(records, a)
	}
	tb.oldest = maxAddress
	for _, a := range slices.Backward(records) {
		row := string(s.log.recordAt(a).key()[skip:])
		hash := tb.hashRow(row)
		if sl := tb.slots.findByRow(hash, row); sl == nil {
			a = tb.renewRecord(hash, a)
			tb.oldest = min(tb.oldest, a)
		} else if sl.deferred == 0 {
			sl.address = tb.renewRecord(hash, a)
		}
	}
}

// isNearEviction reports whether a record is in the older half of a log that is nearly full.
func (s *Store) isNearEviction(a address) bool {
	return a < s.log.segmentStart(len(s.log.segments)/2) && s.hotBytes() >= s.opts.HotBytes-s.opts.HotBytes/4
}

func (tb *table) unlinkRecord(a address) {
	log := &tb.cell.s.log
	older, newer := log.recordAt(a).olderAddress(), log.recordAt(a).newerAddress()
	if log.inMemory(older) {
		log.recordAt(older).setNewer(newer)
	}
	if newer == 0 {
		tb.newest, newer = older, maxAddress
	} else {
		log.recordAt(newer).setOlder(older)
	}
	if tb.oldest == a {
		tb.oldest = newer
	}
}
