package keymeta

import (
	"slices"

	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// Meta is a working copy of the core's bookkeeping for one cell: its next expiry, its
// log-clock timers and its record numbers. They share a row with the operator's inline rows, so
// that a typical call reads and writes one. It is read on first use and stored only by
// [Saver.Save]; a failed call drops it. It is reused for one cell after the other.
type Meta struct {
	ID   state.CellID
	Cell state.Cell
	// IsStaggered says that the cell does not share its times of expiry with all others; see [chooseExpiry].
	IsStaggered bool

	// The stored row is read in two steps, each only when a call needs it.
	stored *CellRow // nil if there is none
	opened bool     // the first step is done: stored and inline are set
	loaded bool     // the second is: row, storedDue, indexed and legacy are unpacked

	inline, ownInline []InlineRow // inline is the stored row's until it changes; ownInline is reused
	inlineChanged     bool

	row       Row        // its slices are reused
	storedDue state.Time // NextDue of the stored row
	indexed   IndexTimes // the cell's rows in the index
	legacy    bool       // row was read from TabLegacy
	changed   bool       // row or indexed has to be packed and stored

	topicIDs packing.TopicIDs
}

// Row is the unpacked bookkeeping of a [Meta].
type Row struct {
	Expiry    state.Time     `v:"expiry"` // when to delete expired rows, 0 for never
	Timers    []Timer        `v:"timers"` // at most maxInlineTimers
	TimerRows uint64         `v:"others"` // counts the cell's timers that have a row each
	Numbers   []recordNumber `v:"numbers"`
}

const maxInlineTimers = 8

// Timer is a log-clock timer that is kept in a [Row].
type Timer struct {
	Port    uint64          `v:"port"`
	ID      string          `v:"id"`
	Due     state.Time      `v:"due"`
	Cause   operators.Cause `v:"cause"` // inherited from the call that set it
	TopicID string          `v:"topic_id"`
}

// recordNumber is the last number on a topic of the records that have the cell's key.
type recordNumber struct {
	Topic   string     `v:"topic"` // not kept in a [CellRow]
	Last    uint64     `v:"last"`
	Expires state.Time `v:"expires"`
	topicID uint32     // [state.IDOf] the topic
}

// NextDue returns the earliest of the expiry and the timers, 0 for none. r may be nil.
func (r *Row) NextDue() state.Time {
	if r == nil {
		return 0
	}
	first := r.Expiry
	for i := range r.Timers {
		first = duetime.Earlier(first, r.Timers[i].Due)
	}
	return first
}

func (m *Meta) isEmpty() bool {
	if len(m.inline) > 0 {
		return false
	}
	r := m.LoadRow()
	return r.Expiry == 0 && r.TimerRows == 0 && len(r.Timers) == 0 && len(r.Numbers) == 0
}

// SwitchTo drops what m holds, and makes it that of a cell.
func (m *Meta) SwitchTo(id state.CellID, cell state.Cell) {
	m.ID, m.Cell, m.opened, m.inlineChanged, m.loaded, m.changed = id, cell, false, false, false, false
}

func (m *Meta) openStored() {
	if !m.opened {
		m.readStored()
	}
}

func (m *Meta) readStored() {
	m.stored, _ = m.Cell.Get(TabCell, "").(*CellRow)
	m.opened, m.inline = true, nil
	if m.stored != nil {
		m.inline = m.stored.Inline
	}
}

// LoadRow returns the bookkeeping, which the caller must not change.
func (m *Meta) LoadRow() *Row {
	if !m.loaded {
		m.unpackStored()
	}
	return &m.row
}

func (m *Meta) unpackStored() {
	m.openStored()
	if m.stored != nil {
		m.unpackRow(m.stored)
		return
	}
	m.resetRow()
	m.readLegacyRow()
}

func (m *Meta) resetRow() {
	m.row.Expiry, m.row.Timers, m.row.TimerRows, m.row.Numbers = 0, m.row.Timers[:0], 0, m.row.Numbers[:0]
	m.storedDue, m.indexed, m.loaded, m.legacy = 0, IndexTimes{}, true, false
}

// EditRow is LoadRow for a caller that changes the row.
func (m *Meta) EditRow() *Row {
	m.changed = true
	return m.LoadRow()
}

// ScheduleExpiry has a row deleted after it expires, late by at most [state.ExpiryGrain] or
// a 32nd of its lifetime. Being late lets one visit delete many rows, and most writes find it scheduled.
func (m *Meta) ScheduleExpiry(expires, lifetime state.Time) {
	m.lowerExpiry(chooseExpiry(expires, lifetime, m.IsStaggered))
}

func (m *Meta) lowerExpiry(due state.Time) {
	m.openStored()
	if !m.loaded && m.stored != nil && m.stored.expiresBy(due) { // the usual case needs no unpacking
		return
	}
	if row := m.LoadRow(); row.Expiry == 0 || due < row.Expiry {
		row.Expiry, m.changed = due, true
	}
}

// FindTimer returns the position of an inline timer, or -1.
func (m *Meta) FindTimer(port uint32, id string) int {
	timers := m.LoadRow().Timers
	for i := range timers {
		if t := &timers[i]; t.Port == uint64(port) && t.ID == id {
			return i
		}
	}
	return -1
}

// PlaceTimer returns the position that an inline timer has or would get, or -1 if there is no room.
func (m *Meta) PlaceTimer(port uint32, id string) int {
	if i := m.FindTimer(port, id); i >= 0 || len(m.row.Timers) == maxInlineTimers {
		return i
	}
	return len(m.row.Timers)
}

// PutTimer replaces or adds the inline timer at the position that PlaceTimer has returned.
func (m *Meta) PutTimer(i int, port uint32, id string, due state.Time, cause *operators.Cause, topicID string) {
	if i == len(m.row.Timers) {
		m.row.Timers = slices.Grow(m.row.Timers, 1)[:i+1]
	}
	t := &m.row.Timers[i]
	t.Port, t.ID, t.Due, t.Cause, t.TopicID = uint64(port), id, due, *cause, topicID
	m.changed = true
}

// RemoveTimer removes the inline timer at the position that FindTimer has returned.
func (m *Meta) RemoveTimer(i int) {
	m.row.Timers, m.changed = append(m.row.Timers[:i], m.row.Timers[i+1:]...), true
}
