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

// burstRow holds 64-bit hashes of the (source, id) of events from topics.
type burstRow struct {
	Hashes []byte     `v:"hashes"`
	Until  state.Time `v:"until"` // log time up to which it takes more
}

// The row is stored whole with each change, which is cheap only while the store holds changes back.
const (
	burstSpan     = 10 * state.Second
	maxBurstBytes = 8 << 10
)

func (r *burstRow) holdsEvent(hash uint64) bool {
	var wanted [8]byte
	binary.LittleEndian.PutUint64(wanted[:], hash)
	for at := 0; ; at++ { // searching for the first byte is faster than comparing every hash
		i := bytes.IndexByte(r.Hashes[at:], wanted[0])
		if at += i; i < 0 || at%8 == 0 && bytes.HasPrefix(r.Hashes[at:], wanted[:]) {
			return i >= 0
		}
	}
}

// addToBurst returns false if the burst has ended. It extends the hashes in place, as [blockList] does.
func (d *dedup) addToBurst(slot *seenSlot) bool {
	var row burstRow
	switch {
	case slot.burst == nil:
		row = burstRow{make([]byte, 0, 64), d.logTime + burstSpan}
		d.timers.scheduleExpiry(slot.id, slot.cell, burstSpan+seenLifetime)
	case slot.burst.Until < d.logTime || len(slot.burst.Hashes) >= maxBurstBytes:
		return false
	default:
		row = *slot.burst
	}
	row.Hashes = binary.LittleEndian.AppendUint64(row.Hashes, slot.hash)
	slot.cell.Set(tabBurst, "", &row, row.Until+seenLifetime)
	return true
}
