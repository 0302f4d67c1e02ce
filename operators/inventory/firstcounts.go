package inventory

import (
	"encoding/binary"

	"github.com/zeebo/xxh3"

	"anabranch.dev/state"
)

// FirstCounts remembers in one row what an SKU's count documents said first, since few ever say
// anything else. One that does, or that doesn't fit, has a [Document], which overrules this row.
type FirstCounts struct {
	// Packed has, of each, the hash of its key, its event time, its units and the minute of log time
	// at which it expires. They are in the order of arrival.
	Packed string `v:"packed"`
}

const (
	firstCountsLevel = 6
	maxFirstCounts   = 64
	firstCountBytes  = 8 + 8 + 4 + 4
	// firstCountsKept allows for an event that was stamped ahead of log time.
	firstCountsKept = DocumentsKept + state.Hour
)

// listFirstCounts returns the packed counts from the first that has not expired.
func (tx *txn) listFirstCounts() string {
	row, _ := tx.o.firstCounts.Get(tx.c, "")
	for row.Packed != "" && state.Time(binary.LittleEndian.Uint32([]byte(row.Packed[20:24])))*state.Minute <= tx.c.LogTime() {
		row.Packed = row.Packed[firstCountBytes:]
	}
	return row.Packed
}

func (tx *txn) findFirstCount(key string) (units int64, at state.Time, known bool) {
	le, hash := binary.LittleEndian, xxh3.HashString(key)
	for rest := tx.listFirstCounts(); rest != ""; rest = rest[firstCountBytes:] {
		if le.Uint64([]byte(rest[:8])) == hash {
			return int64(le.Uint32([]byte(rest[16:20]))), state.Time(le.Uint64([]byte(rest[8:16]))), true
		}
	}
	return 0, 0, false
}

// addFirstCount remembers the current event, and returns false if it can't.
func (tx *txn) addFirstCount(key string, units int64) bool {
	c, le, packed := tx.c, binary.LittleEndian, tx.listFirstCounts()
	if c.Level() < firstCountsLevel || len(packed) >= maxFirstCounts*firstCountBytes {
		return false
	}
	added := le.AppendUint64(le.AppendUint64(make([]byte, 0, firstCountBytes), xxh3.HashString(key)), uint64(c.EventTime()))
	added = le.AppendUint32(le.AppendUint32(added, uint32(units)), uint32((c.LogTime()+firstCountsKept)/state.Minute))
	tx.o.firstCounts.Set(c, "", FirstCounts{packed + string(added)})
	return true
}
