package inventory

import "anabranch.dev/state"

// Unfound marks the units that a shelf's book has, but that its store could not find for an order. It is nil if there
// are none. Stored rows share it, so it is replaced and never changed.
//
// The units stay on hand, since only a count can say that they are lost. They are not promised, or one order after the
// other would be sent to the same empty shelf. Events count by their event time, and in doubt a unit stays marked.
type Unfound struct {
	Units int64      `v:"units"`
	Time  state.Time `v:"time"` // event time of the latest search
}

// countUnits returns how many units are marked.
func (m *Unfound) countUnits() int64 {
	if m == nil {
		return 0
	}
	return m.Units
}

// afterSearch adds units that were not found. A count since then knows better.
func (m *Unfound) afterSearch(units int64, at, counted state.Time) *Unfound {
	switch {
	case at < counted:
		return m
	case m == nil:
		return &Unfound{Units: units, Time: at}
	}
	return &Unfound{Units: m.Units + units, Time: max(m.Time, at)}
}

// afterCount ends the mark. A count from before the search explains only as many units as it has taken off the book.
func (m *Unfound) afterCount(lost int64, at state.Time) *Unfound {
	if m == nil || at >= m.Time {
		return nil
	}
	return m.without(lost)
}

// afterReceipt frees as many units as were received since the search.
func (m *Unfound) afterReceipt(units int64, at state.Time) *Unfound {
	if m == nil || at < m.Time {
		return m
	}
	return m.without(units)
}

// afterRemoval follows units that were taken off the book. They are the missing ones if they were written off, or
// had left before the search. Otherwise the mark only shrinks to what is left.
func (m *Unfound) afterRemoval(units, left int64, at state.Time, isWriteOff bool) *Unfound {
	if isWriteOff || at < m.Time {
		return m.without(units)
	}
	return m.without(m.Units - left)
}

func (m *Unfound) without(units int64) *Unfound {
	switch {
	case units <= 0:
		return m
	case units >= m.Units:
		return nil
	}
	return &Unfound{Units: m.Units - units, Time: m.Time}
}
