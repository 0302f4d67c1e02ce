package core

import (
	"slices"

	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/engine/core/internal/packing"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// keyMeta is a working copy of the core's bookkeeping for one cell: its next expiry, its
// log-clock timers and its record numbers. They share a row with the operator's inline rows, so
// that a typical call reads and writes one. It is read on first use and stored only by
// [timers.saveMeta]; a failed call drops it. It is reused for one cell after the other.
type keyMeta struct {
	id   state.CellID
	cell state.Cell

	// The stored row is read in two steps, each only when a call needs it.
	stored *cellRow // nil if there is none
	opened bool     // the first step is done: stored and inline are set
	loaded bool     // the second is: row, storedDue, indexed and legacy are unpacked

	inline, ownInline []inlineRow // inline is the stored row's until it changes; ownInline is reused
	inlineChanged     bool

	row       keyMetaRow // its slices are reused
	storedDue state.Time // nextDue of the stored row
	indexed   indexTimes // the cell's rows in the index
	legacy    bool       // row was read from tabKeyMeta
	changed   bool       // row or indexed has to be packed and stored

	topicIDs packing.TopicIDs
}

type keyMetaRow struct {
	Expiry    state.Time     `v:"expiry"` // when to delete expired rows, 0 for never
	Timers    []inlineTimer  `v:"timers"` // at most maxInlineTimers
	TimerRows uint64         `v:"others"` // counts the cell's rows in tabTimer
	Numbers   []recordNumber `v:"numbers"`
}

const maxInlineTimers = 8

type inlineTimer struct {
	Port    uint64          `v:"port"`
	ID      string          `v:"id"`
	Due     state.Time      `v:"due"`
	Cause   operators.Cause `v:"cause"` // inherited from the call that set it
	TopicID string          `v:"topic_id"`
}

// recordNumber is the last number on a topic of the records that have the cell's key.
type recordNumber struct {
	Topic   string     `v:"topic"` // not kept in a [cellRow]
	Last    uint64     `v:"last"`
	Expires state.Time `v:"expires"`
	topicID uint32     // [state.IDOf] the topic
}

// nextDue returns the earliest of the expiry and the timers, 0 for none. r may be nil.
func (r *keyMetaRow) nextDue() state.Time {
	if r == nil {
		return 0
	}
	first := r.Expiry
	for i := range r.Timers {
		first = duetime.Earlier(first, r.Timers[i].Due)
	}
	return first
}

func (m *keyMeta) isEmpty() bool {
	if len(m.inline) > 0 {
		return false
	}
	r := m.loadRow()
	return r.Expiry == 0 && r.TimerRows == 0 && len(r.Timers) == 0 && len(r.Numbers) == 0
}

func (m *keyMeta) switchTo(id state.CellID, cell state.Cell) {
	m.id, m.cell, m.opened, m.inlineChanged, m.loaded, m.changed = id, cell, false, false, false, false
}

func (m *keyMeta) openStored() {
	if !m.opened {
		m.readStored()
	}
}

func (m *keyMeta) readStored() {
	m.stored, _ = m.cell.Get(tabCell, "").(*cellRow)
	m.opened, m.inline = true, nil
	if m.stored != nil {
		m.inline = m.stored.Inline
	}
}

func (m *keyMeta) loadRow() *keyMetaRow {
	if !m.loaded {
		m.unpackStored()
	}
	return &m.row
}

func (m *keyMeta) unpackStored() {
	m.openStored()
	if m.stored != nil {
		m.unpackRow(m.stored)
		return
	}
	m.resetRow()
	m.readLegacyRow()
}

func (m *keyMeta) resetRow() {
	m.row.Expiry, m.row.Timers, m.row.TimerRows, m.row.Numbers = 0, m.row.Timers[:0], 0, m.row.Numbers[:0]
	m.storedDue, m.indexed, m.loaded, m.legacy = 0, indexTimes{}, true, false
}

// editRow is loadRow for a caller that changes the row.
func (m *keyMeta) editRow() *keyMetaRow {
	m.changed = true
	return m.loadRow()
}

// scheduleExpiry has a row deleted after it expires, late by at most [state.ExpiryGrain] or
// a 32nd of its lifetime. Rounding up lets one visit delete many rows, and most writes find it scheduled.
func (m *keyMeta) scheduleExpiry(expires, lifetime state.Time) {
	grain := max(state.ExpiryGrain, lifetime/32)
	due := (expires/grain + 1) * grain
	m.openStored()
	if !m.loaded && m.stored != nil && m.stored.expiresBy(due) { // the usual case needs no unpacking
		return
	}
	if row := m.loadRow(); row.Expiry == 0 || due < row.Expiry {
		row.Expiry, m.changed = due, true
	}
}

func (m *keyMeta) nextNumber(topic string, now state.Time) uint64 {
	row, id, expires := m.editRow(), state.IDOf(topic), now+numberLifetime
	m.scheduleExpiry(expires, numberLifetime)
	for i := range row.Numbers {
		if n := &row.Numbers[i]; n.topicID == id {
			n.Last, n.Expires = n.Last+1, expires
			return n.Last
		}
	}
	row.Numbers = append(row.Numbers, recordNumber{topic, 1, expires, id})
	return 1
}

func (m *keyMeta) expireNumbers(now state.Time) {
	row := m.editRow()
	row.Numbers = slices.DeleteFunc(row.Numbers, func(n recordNumber) bool { return n.Expires <= now })
	for _, n := range row.Numbers {
		m.scheduleExpiry(n.Expires, numberLifetime)
	}
}

// findTimer returns the position of an inline timer, or -1.
func (m *keyMeta) findTimer(port uint32, id string) int {
	timers := m.loadRow().Timers
	for i := range timers {
		if t := &timers[i]; t.Port == uint64(port) && t.ID == id {
			return i
		}
	}
	return -1
}

// placeTimer returns the position that an inline timer has or would get, or -1 if there is no room.
func (m *keyMeta) placeTimer(port uint32, id string) int {
	if i := m.findTimer(port, id); i >= 0 || len(m.row.Timers) == maxInlineTimers {
		return i
	}
	return len(m.row.Timers)
}

// putTimer replaces or adds the inline timer at the position that placeTimer has returned.
func (m *keyMeta) putTimer(i int, port uint32, id string, due state.Time, cause *Message) {
	if i == len(m.row.Timers) {
		m.row.Timers = slices.Grow(m.row.Timers, 1)[:i+1]
	}
	t := &m.row.Timers[i]
	t.Port, t.ID, t.Due, t.Cause, t.TopicID = uint64(port), id, due, cause.Cause, cause.TopicID
	m.changed = true
}

// removeTimer removes the inline timer at the position that findTimer has returned.
func (m *keyMeta) removeTimer(i int) {
	m.row.Timers, m.changed = append(m.row.Timers[:i], m.row.Timers[i+1:]...), true
}
