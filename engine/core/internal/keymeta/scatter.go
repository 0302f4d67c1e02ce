package keymeta

import (
	"github.com/zeebo/xxh3"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// This file keeps the expiries of many cells apart. One pass visits all that are due, and every event waits for it.

// expiryTick is the precision of a staggered expiry. With a finer one, an idle group and a backlog would need more entries.
// It must be even, because an odd time stands for a scattered one.
//
// Limit (operators): The precision of row expiry: rows that expire within the same interval of this length are deleted
// together. Under the replay clock, the interval is an hour or 1/32 of the rows' TTL, whichever is longer.
// Beyond (steps): Rows that expire in a later interval are deleted in a later pass.
const expiryTick = state.Second

// chooseExpiry returns when to visit a cell for a row that expires. That may be a grain later.
//
// The simple way is to round up to the grain. But then all cells share their times, and the orders of 12 days go in one
// pass. A staggered time is a whole grain later instead, so cells are visited at the pace at which they were written, and no more often.
// A hash of the key would spread them too, but each reminder of an entry would then change another row of the agenda.
func chooseExpiry(expires, lifetime state.Time, isStaggered bool) state.Time {
	grain := max(state.ExpiryGrain, lifetime/32)
	if isStaggered {
		return (expires + grain) / expiryTick * expiryTick
	}
	return (expires/grain + 1) * grain
}

// An import is written too fast for staggering, or while log time stands still. Its expiries are therefore rounded up, and
// then put off by up to an hour more, each cell's differently. Such a time is odd, by which the cell's next expiry is
// scattered too.

// ScatterExpiry is [Meta.ScheduleExpiry] for a row of an import.
func (m *Meta) ScatterExpiry(expires, lifetime state.Time) {
	m.lowerExpiry(chooseExpiry(expires, lifetime, false))
	if m.LoadRow().Expiry > expires {
		m.ScatterAgain()
	}
}

// ScatterAgain puts off the expiry that is scheduled, unless it is scattered already.
func (m *Meta) ScatterAgain() {
	if due := m.LoadRow().Expiry; due != 0 && due&1 == 0 {
		m.EditRow().Expiry += state.Time(xxh3.HashString(m.ID.Key)%uint64(state.Hour)) | 1
	}
}

// IsScattered reports whether an expiry was put off for an import.
func IsScattered(expiry state.Time, level uint8) bool {
	return expiry&1 != 0 && level >= feature.Imports
}
