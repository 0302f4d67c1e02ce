package hold

import (
	"encoding/binary"
	"slices"

	"github.com/zeebo/xxh3"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Tombstones remembers that keys were used, such as those of ended claims, in one row of a
// resource. Each shipped line leaves two, and a row of its own would cost more than the booking.
// Their number is bounded, so the caller needs a table for those that don't fit.
//
// A key is known by its 64-bit hash. Keys with different lifetimes are different keys.
type Tombstones struct {
	table operators.Table[TombstoneList] `name:"tombstones" rows:"1" lifetime:"MaxTombstoneLifetime+TombstoneGrace"`
}

// TombstoneList is the row of [Tombstones]. Expired ones stay until it is next pruned.
type TombstoneList struct {
	// Packed has the keys in the order of arrival, in little endian. Items of one size are appended in
	// place, and searched without being decoded.
	//
	//	hash of key and lifetime (8 bytes) | minute of log time at which it expires (4)
	Packed []byte `v:"packed"`
}

// MostBytes implements [operators.Sized].
func (l *TombstoneList) MostBytes() int { return len(l.Packed) + 16 }

const (
	MaxTombstones  = 128
	pruneEvery     = 16 // tombstones in the row; it divides MaxTombstones
	hashBytes      = 8
	tombstoneBytes = hashBytes + 4
	// MaxTombstoneLifetime is the longest that a tombstone can be kept.
	MaxTombstoneLifetime = 31 * state.Day
	// TombstoneGrace is added to each lifetime, because an event that was stamped ahead of log time
	// stays within an age limit for longer.
	TombstoneGrace = state.Hour
)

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
	if c.Level() < feature.Tombstones {
		return false
	}
	row, _ := t.table.Get(c, "")
	now, live := c.LogTime(), row.Packed
	if len(live)%(pruneEvery*tombstoneBytes) == 0 {
		live = dropExpired(live, now)
	}
	if len(live) >= MaxTombstones*tombstoneBytes {
		return false
	}
	live = binary.LittleEndian.AppendUint64(slices.Grow(live, tombstoneBytes), hashTombstone(key, lifetime))
	t.table.Set(c, "", TombstoneList{binary.LittleEndian.AppendUint32(live, uint32((now+lifetime+TombstoneGrace)/state.Minute))})
	return true
}

// dropExpired returns a copy of the tombstones if any has expired.
func dropExpired(packed []byte, now state.Time) []byte {
	live := make([]byte, 0, MaxTombstones*tombstoneBytes)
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
