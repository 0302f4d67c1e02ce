package keymeta

import (
	"github.com/zeebo/xxh3"

	"anabranch.dev/internal/feature"
	"anabranch.dev/state"
)

// Expiries are rounded up to times that all cells share, so the rows of a whole import would go in one pass. Those
// of an import are therefore put off by up to an hour more, each cell's differently. Such a time is odd, by which
// the cell's next expiry is scattered too.

// ScatterExpiry is [Meta.ScheduleExpiry] for a row of an import.
func (m *Meta) ScatterExpiry(expires, lifetime state.Time) {
	if m.ScheduleExpiry(expires, lifetime); m.LoadRow().Expiry > expires {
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
