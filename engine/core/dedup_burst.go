package core

import (
	"bytes"
	"encoding/binary"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file lets [dedup] remember a key's first burst of events in one row. That is for
// stateless stages, which only route events: there a row for each would be the main cost.

var tabBurst = newTable[burstRow](cellStageName, "burst", operators.Lifetime(seenLifetime))

// burstRow holds hashes of the (source, id) of events from topics: 8 bytes each, little endian, in the order of
// arrival. They are bytes, so that one is appended in place and searched for by its first byte.
type burstRow struct {
	Hashes []byte     `v:"hashes"`
	Until  state.Time `v:"until"` // log time up to which it takes more

	filter *burstFilter // not stored; the row's successors share it
}

// The row is stored whole with each change, which is cheap only while the store holds changes back.
const (
	burstSpan     = 10 * state.Second
	maxBurstBytes = 8 << 10
)

// burstFilter has a bit set for each hash of a long burst, and maybe for some that were rolled back.
type burstFilter [maxBurstBytes / 64]uint64

// filteredBytes is the size from which a burst has a filter.
const filteredBytes = 256

func (f *burstFilter) addHash(hash uint64) { f[hash>>6%uint64(len(f))] |= 1 << (hash % 64) }

func (f *burstFilter) mayHold(hash uint64) bool { return f[hash>>6%uint64(len(f))]&(1<<(hash%64)) != 0 }

func (r *burstRow) holdsEvent(hash uint64) bool {
	if r.filter != nil && !r.filter.mayHold(hash) {
		return false
	}
	var wanted [8]byte
	binary.LittleEndian.PutUint64(wanted[:], hash)
	for at := 0; ; at++ { // searching for the first byte is faster than comparing every hash
		i := bytes.IndexByte(r.Hashes[at:], wanted[0])
		if at += i; i < 0 || at%8 == 0 && bytes.HasPrefix(r.Hashes[at:], wanted[:]) {
			return i >= 0
		}
	}
}

// addHash extends the hashes in place, as [blocklist.List.Append] does.
func (r *burstRow) addHash(hash uint64) {
	r.Hashes = binary.LittleEndian.AppendUint64(r.Hashes, hash)
	if r.filter != nil {
		r.filter.addHash(hash)
	} else if len(r.Hashes) >= filteredBytes {
		r.filter = new(burstFilter)
		for at := 0; at < len(r.Hashes); at += 8 {
			r.filter.addHash(binary.LittleEndian.Uint64(r.Hashes[at:]))
		}
	}
}

// fitsInBurst reports whether a burst can begin in the slot's cell, or has not ended yet.
func (s *seenSlot) fitsInBurst(now state.Time) bool {
	if s.list != "" { // from when the stage had state; see findEvent
		return false
	}
	return s.burst == nil || now <= s.burst.Until && len(s.burst.Hashes) < maxBurstBytes
}

func (d *dedup) addToBurst(slot *seenSlot) {
	row := d.bursts.New()
	if slot.burst == nil {
		*row = burstRow{Hashes: make([]byte, 0, 64), Until: d.logTime + burstSpan}
		d.timers.scheduleExpiry(slot.id, slot.cell, burstSpan+seenLifetime)
	} else {
		*row = *slot.burst
	}
	row.addHash(slot.hash)
	slot.cell.Set(tabBurst, "", row, row.Until+seenLifetime)
}
