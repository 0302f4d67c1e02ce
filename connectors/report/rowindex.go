package report

import "hash/maphash"

// rowIndex finds the rows of a scan by their keys, as [scan.rows] does. That map waits for memory three times once it
// has outgrown the processor's cache: for its control word, its slot and the key's bytes. A slot here holds the key
// itself, so it waits once. A key that is too long for that is left to the map.
type rowIndex struct {
	seed  maphash.Seed
	slots []indexSlot // probed linearly; nil while the rows are few
}

// shortKey is padded with zeros. That joins no two keys, since all have equally many parts, and each part marks its end.
type shortKey [24]byte

type indexSlot struct {
	key shortKey
	row *row // nil: the slot is free
}

const (
	// fewRows fit into the processor's cache with their map.
	fewRows = 1_000
	// indexSlots leaves a quarter free in the largest report, so that probing ends soon.
	indexSlots = maxRows * 4 / 3
)

// findSlot returns where the probing for a key begins, or -1 if only the map can have it.
func (x *rowIndex) findSlot(rows map[string]*row, key []byte) int {
	if len(rows) <= fewRows || len(key) > len(shortKey{}) {
		return -1
	}
	if x.slots == nil {
		x.seed, x.slots = maphash.MakeSeed(), make([]indexSlot, indexSlots)
	}
	return int(maphash.Bytes(x.seed, key) % indexSlots)
}

// findRow returns rows[key], and remembers it. No row may leave the map meanwhile.
func (x *rowIndex) findRow(rows map[string]*row, key []byte, at int) *row {
	if at < 0 {
		return rows[string(key)]
	}
	var short shortKey
	copy(short[:], key)
	for x.slots[at].row != nil {
		if x.slots[at].key == short {
			return x.slots[at].row
		}
		at = (at + 1) % indexSlots
	}
	x.slots[at] = indexSlot{short, rows[string(key)]}
	return x.slots[at].row
}
