package keymeta

import (
	"encoding/binary"
	"slices"

	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// This file is the stored form of a [Meta]. Most calls need little of it or nothing, so it is packed into one
// string. That is copied as it is while only inline rows change, and its first fields can be read alone.
//
//	listing   due (8 bytes, little endian) | count of index rows, 0 to 2 (1) | the time of each (time)
//	state     expiry (time) | count of timer rows (uvarint)
//	timers    count (1) | of each: port (id) | timer's id (string) | due (time) | topic (topic) | cause (cause)
//	numbers   count (uvarint) | of each: hash of the topic's name (id) | last number (uvarint) | expires (time)
//
// Times are distances from the listing's due time, which is the earliest of the expiry and the timers. Only a number's
// expiry is the distance from that of the number before it, if there is one.

// StageName names the tables that the core keeps inside operators' cells.
const StageName = "!cell"

// TabCell holds the [CellRow] of each cell. With its inline rows it may be larger than any row of an operator.
var TabCell = newTable[CellRow]("cell", func(t *state.Table) { t.MaxBytes = state.MaxOutboxBytes })

func newTable[R any, P interface {
	*R
	state.Visitable
}](name string, bounds ...operators.Bound) *state.Table {
	t := state.NewTable(StageName, name, func() state.Visitable { return P(new(R)) })
	for _, bound := range bounds {
		bound(t)
	}
	return t
}

// CellRow is a cell's [Meta] and inline rows.
type CellRow struct {
	Meta   string      `v:"meta"`  // packed as above
	Level  uint64      `v:"level"` // of the inline rows
	Inline []InlineRow `v:"inline"`
}

// Listing is when a cell is to be looked into, and how it is found then.
type Listing struct {
	Due     state.Time // [Row.NextDue]
	Indexed IndexTimes
}

func (l Listing) pack(b []byte) []byte {
	b = binary.LittleEndian.AppendUint64(b, uint64(l.Due))
	switch {
	case l.Indexed.First == 0:
		return append(b, 0)
	case l.Indexed.Second == 0:
		return packing.AppendTime(append(b, 1), l.Indexed.First, l.Due)
	}
	return packing.AppendTime(packing.AppendTime(append(b, 2), l.Indexed.First, l.Due), l.Indexed.Second, l.Due)
}

func unpackListing(u *packing.Reader) (l Listing) {
	head := u.ReadFixed(9)
	l.Due = state.Time(binary.LittleEndian.Uint64([]byte(head[:8])))
	if head[8] != 0 {
		l.Indexed.First = u.ReadTime(l.Due)
	}
	if head[8] == 2 {
		l.Indexed.Second = u.ReadTime(l.Due)
	}
	return l
}

func (r *CellRow) expiresBy(t state.Time) bool {
	u := packing.NewReader(r.Meta)
	return duetime.ComesBy(u.ReadTime(unpackListing(&u).Due), t)
}

// ReadListing unpacks only the listing.
func (r *CellRow) ReadListing() Listing {
	u := packing.NewReader(r.Meta)
	return unpackListing(&u)
}

// packMeta overwrites buf with the Meta of the stored form.
func (m *Meta) packMeta(buf []byte) []byte {
	r, due := &m.row, m.row.NextDue()
	b := binary.AppendUvarint(packing.AppendTime(Listing{due, m.indexed}.pack(buf[:0]), r.Expiry, due), r.TimerRows)
	b = append(b, byte(len(r.Timers)))
	for i := range r.Timers {
		t := &r.Timers[i]
		b = packing.AppendTime(packing.AppendString(binary.BigEndian.AppendUint32(b, uint32(t.Port)), t.ID), t.Due, due)
		b = AppendCause(append(b, m.topicIDs.Pack(t.TopicID)...), &t.Cause, due)
	}
	b = binary.AppendUvarint(b, uint64(len(r.Numbers)))
	last := due // expiries mostly equal the one before
	for i := range r.Numbers {
		n := &r.Numbers[i]
		b = packing.AppendTime(binary.AppendUvarint(binary.BigEndian.AppendUint32(b, n.topicID), n.Last), n.Expires, last)
		last = n.Expires
	}
	return b
}

// Unpack returns what a stored row holds. It is for a Meta that is used for nothing else.
func (m *Meta) Unpack(stored *CellRow) *Row {
	m.unpackRow(stored)
	return &m.row
}

func (m *Meta) unpackRow(stored *CellRow) {
	m.resetRow()
	r, u := &m.row, packing.NewReader(stored.Meta)
	listing := unpackListing(&u)
	due := listing.Due
	m.storedDue, m.indexed, r.Expiry, r.TimerRows = due, listing.Indexed, u.ReadTime(due), u.ReadUint()
	for i := range int(u.ReadUint()) {
		r.Timers = slices.Grow(r.Timers, 1)[:i+1]
		t := &r.Timers[i]
		t.Port, t.ID, t.Due, t.TopicID = uint64(u.ReadID()), u.ReadString(), u.ReadTime(due), m.topicIDs.Unpack(&u)
		ReadCause(&u, &t.Cause, due)
	}
	last := due
	for range u.ReadUint() {
		n := recordNumber{topicID: u.ReadID(), Last: u.ReadUint(), Expires: u.ReadTime(last)}
		r.Numbers, last = append(r.Numbers, n), n.Expires
	}
}
