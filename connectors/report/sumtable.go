package report

import (
	"encoding/binary"
	"math/bits"
	"math/rand/v2"

	"anabranch.dev/state"
)

// sumTable sums goods by keys, and now and then spills its sums into rows.
//
// The simple way is [scan.add] for each line. But the rows of 20,000 SKUs don't fit into the processor's cache, and a line
// would wait for memory four times: for the map's control word, its slot, the key's bytes and the row. Here a key and its
// sums share one line of the cache. And many lookups follow each other, so that the processor waits for them at once.
type sumTable struct {
	spill func(key []byte, sums goodsSums) // the key may be padded with zeros

	pending      [64]sumSlot
	pendingCount int

	seeds [keyWords]uint64 // random, so that no sender can choose keys that collide
	slots []sumSlot        // probed linearly; their number is a power of two
	used  int

	long map[string]*goodsSums // by the keys that fit into no slot
}

// Numbers of slots.
const (
	minSlots = 1 << 9
	growth   = 16 // each step costs a spill
	// No limit: the table spills more often.
	maxSlots = 1 << 17
)

// slotKeyBytes and the sums fill the 64 bytes of a line of the cache.
//
// No limit: a map has the longer keys.
const slotKeyBytes = 8 * keyWords

const keyWords = 5

// slotKey is padded with zeros. Its methods take it word by word, since calls for hashing and comparing bytes would be
// most of a lookup.
type slotKey [slotKeyBytes]byte

func (k *slotKey) word(i int) uint64 { return binary.LittleEndian.Uint64(k[8*i:]) }

func (k *slotKey) equals(other *slotKey) bool {
	return k.word(0) == other.word(0) && k.word(1) == other.word(1) && k.word(2) == other.word(2) &&
		k.word(3) == other.word(3) && k.word(4) == other.word(4)
}

// hash multiplies pairs of words and folds the products, as wyhash does.
func (k *slotKey) hash(seeds *[keyWords]uint64) uint64 {
	first := foldProduct(k.word(0)^seeds[0], k.word(1)^seeds[1])
	second := foldProduct(k.word(2)^seeds[2], k.word(3)^seeds[3])
	return foldProduct(first^second, k.word(4)^seeds[4])
}

func foldProduct(a, b uint64) uint64 {
	high, low := bits.Mul64(a, b)
	return high ^ low
}

// sumSlot is free if its key begins with 0.
type sumSlot struct {
	key  slotKey
	sums goodsSums
}

// goodsSums are the numbers of lines that are sold, or of lines that are returned.
type goodsSums struct{ units, amount, discount int64 }

// tryAdd adds nothing if a sum would wrap.
func (s *goodsSums) tryAdd(more goodsSums) (isAdded bool) {
	if !canAdd(s.units, more.units) || !canAdd(s.amount, more.amount) || !canAdd(s.discount, more.discount) {
		return false
	}
	*s = goodsSums{s.units + more.units, s.amount + more.amount, s.discount + more.discount}
	return true
}

func canAdd(a, b int64) bool { return state.Decimal(a).CanAdd(state.Decimal(b)) }

func newSumTable(spill func(key []byte, sums goodsSums)) *sumTable {
	t := &sumTable{spill: spill, slots: make([]sumSlot, minSlots), long: map[string]*goodsSums{}}
	for i := range t.seeds {
		t.seeds[i] = rand.Uint64()
	}
	return t
}

// addGoods takes a key that does not begin with 0, and that means the same if zeros follow it.
func (t *sumTable) addGoods(key []byte, sums goodsSums) {
	if len(key) > slotKeyBytes {
		t.addUnderLongKey(key, sums)
		return
	}
	next := &t.pending[t.pendingCount]
	*next = sumSlot{sums: sums}
	copy(next.key[:], key)
	if t.pendingCount++; t.pendingCount < len(t.pending) {
		return
	}
	t.insertPending()
	if t.used > min(len(t.slots)/2, maxRows) { // only rows show whether a report is too large
		t.spillAll()
		if len(t.slots) < maxSlots {
			t.slots = make([]sumSlot, growth*len(t.slots))
		}
	}
}

func (t *sumTable) addUnderLongKey(key []byte, sums goodsSums) {
	if kept := t.long[string(key)]; kept == nil {
		t.long[string(key)] = new(sums)
	} else if isAdded := kept.tryAdd(sums); !isAdded {
		t.spill(key, sums)
	}
	if len(t.long) > maxRows {
		t.spillAll()
	}
}

func (t *sumTable) insertPending() {
	pending, mask := t.pending[:t.pendingCount], uint64(len(t.slots)-1)
	var startSlots [len(t.pending)]uint64
	for i := range pending {
		startSlots[i] = pending[i].key.hash(&t.seeds) & mask
	}
	// This loop is short enough for the processor to fetch many slots at once. The next finds them in its cache.
	for i := range pending {
		t.claimIfFree(&t.slots[startSlots[i]], &pending[i])
	}
	for i := range pending {
		w, at := &pending[i], startSlots[i]
		for !t.slots[at].key.equals(&w.key) {
			at = (at + 1) & mask
			t.claimIfFree(&t.slots[at], w)
		}
		if isAdded := t.slots[at].sums.tryAdd(w.sums); !isAdded {
			t.spill(w.key[:], t.slots[at].sums)
			t.slots[at].sums = w.sums
		}
	}
	t.pendingCount = 0
}

func (t *sumTable) claimIfFree(slot, by *sumSlot) {
	if slot.key[0] == 0 {
		slot.key = by.key
		t.used++
	}
}

// spillAll empties the table.
func (t *sumTable) spillAll() {
	t.insertPending()
	for i := range t.slots {
		if slot := &t.slots[i]; slot.key[0] != 0 {
			t.spill(slot.key[:], slot.sums)
			*slot = sumSlot{}
		}
	}
	t.used = 0
	for key, sums := range t.long {
		t.spill([]byte(key), *sums)
	}
	clear(t.long)
}
