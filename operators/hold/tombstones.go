package hold

import (
	"encoding/binary"
	"slices"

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

// TombstoneList is the row of [Tombstones]. Expired ones stay until it is next pruned.
type TombstoneList struct {
	Packed []byte `v:"packed"` // of each, its hash and the minute of log time at which it expires
}

// MostBytes implements [operators.Sized].
func (l *TombstoneList) MostBytes() int { return len(l.Packed) + 16 }

const (
	tombstonesLevel = 6
	maxTombstones   = 128
	pruneEvery      = 16 // tombstones in the row; it divides maxTombstones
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
	for rest := row.Packed; len(rest) >= tombstoneBytes; rest = rest[tombstoneBytes:] {
		if binary.LittleEndian.Uint64(rest) == hash && expiryOf(rest) > r.LogTime() {
			return true
		}
	}
	return false
}

// Add remembers a key, and returns false if it can't. It extends the list in place: the row that it
// replaces ends before the new key, so nobody sees that one change.
func (t *Tombstones) Add(c operators.Context, key string, lifetime state.Time) bool {
	if c.Level() < tombstonesLevel {
		return false
	}
	row, _ := t.table.Get(c, "")
	now, live := c.LogTime(), row.Packed
	if len(live)%(pruneEvery*tombstoneBytes) == 0 {
		live = dropExpired(live, now)
	}
	if len(live) >= maxTombstones*tombstoneBytes {
		return false
	}
	live = binary.LittleEndian.AppendUint64(slices.Grow(live, tombstoneBytes), hashTombstone(key, lifetime))
	t.table.Set(c, "", TombstoneList{binary.LittleEndian.AppendUint32(live, uint32((now+lifetime+tombstoneGrace)/state.Minute))})
	return true
}

// dropExpired returns a copy of the tombstones if any has expired.
func dropExpired(packed []byte, now state.Time) []byte {
	live := make([]byte, 0, maxTombstones*tombstoneBytes)
	for one := range slices.Chunk(packed, tombstoneBytes) {
		if expiryOf(one) > now {
			live = append(live, one...)
		}
	}
	if len(live) == len(packed) {
		return packed
	}
	return slices.Clone(live)
}

func hashTombstone(key string, lifetime state.Time) uint64 {
	return xxh3.HashStringSeed(key, uint64(lifetime))
}

// expiryOf reads the expiry of the first of some packed tombstones.
func expiryOf(packed []byte) state.Time {
	return state.Time(binary.LittleEndian.Uint32(packed[hashBytes:])) * state.Minute
}
