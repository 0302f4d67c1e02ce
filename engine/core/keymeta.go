package core

import (
	"slices"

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

	stored *cellRow // nil if there is none
	opened bool     // stored and inline are read

	inline, ownInline []inlineRow // inline is the stored row's until it changes; ownInline is reused
	inlineChanged     bool

	row                     keyMetaRow // its slices are reused
	storedDue               state.Time // nextDue of the stored row
	indexed                 indexTimes
	loaded, legacy, changed bool // of row

	lastTopic packedTopicID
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
		first = earlierOf(first, r.Timers[i].Due)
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
	if m.opened, m.inline = true, nil; m.stored != nil {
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
	if m.openStored(); m.stored != nil {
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
// a 32nd of its lifetime.
func (m *keyMeta) scheduleExpiry(expires, lifetime state.Time) {
	grain := max(state.ExpiryGrain, lifetime/32)
	due := (expires/grain + 1) * grain
	if m.openStored(); !m.loaded && m.stored != nil && m.stored.expiresBy(due) { // the usual case needs no unpacking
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

// putTimer replaces or adds an inline timer. It returns false if there is no room.
func (m *keyMeta) putTimer(port uint32, id string, due state.Time, cause *Message) bool {
	i := m.findTimer(port, id)
	if i < 0 {
		if i = len(m.row.Timers); i == maxInlineTimers {
			return false
		}
		m.row.Timers = slices.Grow(m.row.Timers, 1)[:i+1]
	}
	t := &m.editRow().Timers[i]
	t.Port, t.ID, t.Due, t.Cause, t.TopicID = uint64(port), id, due, cause.Cause, cause.TopicID
	return true
}

// removeTimer removes an inline timer and reports whether it was set.
func (m *keyMeta) removeTimer(port uint32, id string) bool {
	i := m.findTimer(port, id)
	if i >= 0 {
		m.row.Timers, m.changed = append(m.row.Timers[:i], m.row.Timers[i+1:]...), true
	}
	return i >= 0
}
