package hold

import (
	"encoding/binary"

	"github.com/zeebo/xxh3"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Tombstones remembers that keys were used, such as those of ended claims, in one row of a
// resource. Each shipped line leaves two, and a row of its own would cost more than the booking.
// Their number is bounded, so the caller needs a table for those that don't fit.
//
// A key is known by its 64-bit hash. Keys with different lifetimes are different keys.
type Tombstones struct {
	table operators.Table[TombstoneList] // one row
}

// TombstoneList is the row of [Tombstones]. Expired ones stay until the next is added.
type TombstoneList struct {
	Packed string `v:"packed"` // of each, its hash and the minute of log time at which it expires
}

const (
	tombstonesLevel = 6
	maxTombstones   = 128
	hashBytes       = 8
	tombstoneBytes  = hashBytes + 4
	// MaxTombstoneLifetime is the longest that a tombstone can be kept.
	MaxTombstoneLifetime = 31 * state.Day
	// tombstoneGrace is added to each lifetime, because an event that was stamped ahead of log time
	// stays within an age limit for longer.
	tombstoneGrace = state.Hour
)

func (t *Tombstones) declare(d *operators.Declaration) {
	t.table = operators.Keeps[TombstoneList](d, "tombstones", operators.MaxRows(1), operators.Lifetime(MaxTombstoneLifetime+tombstoneGrace))
}

// Has reports whether a key was added with this lifetime, and has not expired.
func (t *Tombstones) Has(r operators.Reader, key string, lifetime state.Time) bool {
	row := t.table.Stored(r, "")
	if row == nil {
		return false
	}
	hash := hashTombstone(key, lifetime)
	for rest := row.Packed; rest != ""; rest = rest[tombstoneBytes:] {
		if binary.LittleEndian.Uint64([]byte(rest[:hashBytes])) == hash && expiryOf(rest) > r.LogTime() {
			return true
		}
	}
	return false
}

// Add remembers a key, and returns false if it can't.
func (t *Tombstones) Add(c operators.Context, key string, lifetime state.Time) bool {
	if c.Level() < tombstonesLevel {
		return false
	}
	row, _ := t.table.Get(c, "")
	now, live := c.LogTime(), row.Packed
	for at := 0; at < len(live); at += tombstoneBytes {
		if expiryOf(live[at:]) <= now {
			live = dropExpired(live, now)
			break
		}
	}
	if len(live) >= maxTombstones*tombstoneBytes {
		return false
	}
	added := binary.LittleEndian.AppendUint64(make([]byte, 0, tombstoneBytes), hashTombstone(key, lifetime))
	added = binary.LittleEndian.AppendUint32(added, uint32((now+lifetime+tombstoneGrace)/state.Minute))
	t.table.Set(c, "", TombstoneList{live + string(added)})
	return true
}

func dropExpired(packed string, now state.Time) string {
	live := make([]byte, 0, maxTombstones*tombstoneBytes)
	for ; packed != ""; packed = packed[tombstoneBytes:] {
		if expiryOf(packed) > now {
			live = append(live, packed[:tombstoneBytes]...)
		}
	}
	return string(live)
}

func hashTombstone(key string, lifetime state.Time) uint64 {
	return xxh3.HashStringSeed(key, uint64(lifetime))
}

// expiryOf reads the expiry of the first of some packed tombstones.
func expiryOf(packed string) state.Time {
	return state.Time(binary.LittleEndian.Uint32([]byte(packed[hashBytes:tombstoneBytes]))) * state.Minute
}
