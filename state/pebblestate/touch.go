package pebblestate

import (
	"unsafe"

	"anabranch.dev/state"
)

const (
	// coldUses is how many uses of other cells push one out of the processor's cache.
	coldUses = 256
	// touchedSlots is the size of the largest table of which a call is expected to read much.
	touchedSlots = 16
	// crowdedSlots are those of a cell of which a call reads a small part. Only its smallest tables are touched.
	crowdedSlots = 48
)

// touchRows loads the small tables of a cell into the processor's cache. A row is three pointers
// away, and an operator would wait for each of them in turn. In these loops the misses of all rows
// overlap.
func (c *cell) touchRows() {
	var found [3 * touchedSlots]*slot
	slots, sum := found[:0], uint64(0)
	for _, ref := range c.tables {
		sum += ref.seed + uint64(ref.count) // in different cache lines
	}
	most := touchedSlots
	if c.slots > crowdedSlots {
		most = 1
	}
	for _, ref := range c.tables {
		if list := ref.slots.list; len(list) <= min(most, cap(slots)-len(slots)) {
			for _, h := range list {
				slots, sum = append(slots, h.slot), sum+uint64(len(h.row))+uint64(h.writes)
			}
		}
	}
	for _, sl := range slots {
		if value := wordsOf(&sl.value); value.data != nil {
			sum += uint64(*(*byte)(value.data))
		}
		if sl.row != "" {
			sum += uint64(sl.row[0])
		}
	}
	c.s.prefetched = sum
}

// interfaceWords is how Go lays out an interface.
type interfaceWords struct{ typ, data unsafe.Pointer }

func wordsOf(v *state.Visitable) interfaceWords { return *(*interfaceWords)(unsafe.Pointer(v)) }
