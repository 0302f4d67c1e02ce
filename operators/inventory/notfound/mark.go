// Package notfound keeps track of the units that a shelf's book has, but that its store could not find for an order.
//
// They stay on hand, since only a count can say that they are lost. They are not promised, or one order after the other
// would be sent to the same empty shelf. Events count by their event time, and in doubt a unit stays marked.
package notfound

//go:generate go run anabranch.dev/internal/visitgen .

import "anabranch.dev/state"

// Mark is what one shelf could not find. It is nil if that is nothing. Stored rows share it, so it is replaced and never changed.
type Mark struct {
	Units int64      `v:"units"`
	Time  state.Time `v:"time"` // event time of the latest search
}

// CountUnits returns how many units are marked.
func (m *Mark) CountUnits() int64 {
	if m == nil {
		return 0
	}
	return m.Units
}

// AfterSearch adds units that were not found. A count since then knows better.
func (m *Mark) AfterSearch(units int64, at, counted state.Time) *Mark {
	switch {
	case at < counted:
		return m
	case m == nil:
		return &Mark{Units: units, Time: at}
	}
	return &Mark{Units: m.Units + units, Time: max(m.Time, at)}
}

// AfterCount ends the mark. A count from before the search explains only as many units as it has taken off the book.
func (m *Mark) AfterCount(lost int64, at state.Time) *Mark {
	if m == nil || at >= m.Time {
		return nil
	}
	return m.without(lost)
}

// AfterReceipt frees as many units as were received since the search.
func (m *Mark) AfterReceipt(units int64, at state.Time) *Mark {
	if m == nil || at < m.Time {
		return m
	}
	return m.without(units)
}

// AfterRemoval follows units that were taken off the book. They are the missing ones if they were written off, or
// had left before the search. Otherwise the mark only shrinks to what is left.
func (m *Mark) AfterRemoval(units, left int64, at state.Time, isWriteOff bool) *Mark {
	if isWriteOff || at < m.Time {
		return m.without(units)
	}
	return m.without(m.Units - left)
}

func (m *Mark) without(units int64) *Mark {
	switch {
	case units <= 0:
		return m
	case units >= m.Units:
		return nil
	}
	return &Mark{Units: m.Units - units, Time: m.Time}
}
