package keymeta

import (
	"slices"

	"anabranch.dev/state"
)

// This file is what [Saver] leaves for the core's index of timers: cells to be listed, and index rows to be moved.

// IsImpersonal reports whether a stage's keys are known to identify nobody.
func (s *Saver) IsImpersonal(stage state.StageID) bool { return slices.Contains(s.impersonal, stage) }

// isEarlierThanStored reports whether a due time comes before that of the stored row.
func (m *Meta) isEarlierThanStored(due state.Time) bool {
	return due != 0 && (m.storedDue == 0 || due < m.storedDue)
}

// noteNextDue marks a cell stale if saving m calls for another listing.
func (s *Saver) noteNextDue(m *Meta, inBlocks bool, now state.Time) {
	due := m.row.NextDue()
	isStale := m.isEarlierThanStored(due)
	if !inBlocks {
		isStale = due != m.storedDue // its one index row is at exactly its due time
	}
	if isStale {
		s.MarkStale(m, m.storedDue, inBlocks, now)
	}
	m.storedDue = due
}

// StaleCell is a cell whose next due time may not be listed.
type StaleCell struct {
	ID   state.CellID
	Cell state.Cell
	// ListedAt is a time by which an earlier listing opens the cell, 0 if none is known. Below feature.Blocks
	// that listing is an index row at just this time.
	ListedAt state.Time
	// Since is the log time at which the cell became stale. Log time may move before the cell is listed, and an index row
	// that comes only then is not used up yet.
	Since state.Time
}

// MarkStale adds m's cell to the list. Repeats are harmless, so only the last few are checked.
func (s *Saver) MarkStale(m *Meta, listedAt state.Time, inBlocks bool, now state.Time) {
	for i := max(0, len(s.Stale)-8); i < len(s.Stale); i++ {
		if c := &s.Stale[i]; c.ID == m.ID {
			// The first mark's time stands, because the cell has not been listed since. But if it has had
			// nothing due meanwhile, or was opened through the index, the row behind that time may be gone.
			if listedAt == 0 && inBlocks {
				c.ListedAt = 0
			}
			return
		}
	}
	s.Stale = append(s.Stale, StaleCell{m.ID, m.Cell, listedAt, now})
}

// IndexTimes are the times of a cell's rows in the index, 0 for none. The second is later. Without it,
// the row for a distant expiry would be deleted and set again for each short timer.
type IndexTimes struct{ First, Second state.Time }

// ComesBy reports whether a row is at t or earlier.
func (x IndexTimes) ComesBy(t state.Time) bool { return x.First != 0 && x.First <= t }

// DropUntil leaves out the times up to t.
func (x IndexTimes) DropUntil(t state.Time) IndexTimes {
	for x.ComesBy(t) {
		x = IndexTimes{First: x.Second}
	}
	return x
}

// AddFirst adds an earlier time, and keeps the latest. One in between is dropped: the cell is listed anew at t.
func (x IndexTimes) AddFirst(t state.Time) IndexTimes { return IndexTimes{t, max(x.First, x.Second)} }

// IndexEdit is a change of a cell's rows in the index. It waits until the core updates
// the index, which follows the announcement of an entry's records.
type IndexEdit struct {
	ID       state.CellID
	From, To IndexTimes
}

// MoveIndexRows has a cell's index rows moved to other times. The caller notes those in the cell's row.
func (s *Saver) MoveIndexRows(id state.CellID, from, to IndexTimes) {
	if from != to {
		s.IndexEdits = append(s.IndexEdits, IndexEdit{id, from, to})
	}
}
