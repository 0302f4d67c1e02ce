package core

import (
	"encoding/binary"
	"slices"

	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/engine/core/internal/packing"
	"anabranch.dev/state"
)

// This file is the stored form of a [keyMeta]. Most calls need little of it or nothing, so it is packed into one
// string. That is copied as it is while only inline rows change, and its first fields can be read alone.
//
//	listing   due (8 bytes, little endian) | count of index rows, 0 to 2 (1) | the time of each (time)
//	state     expiry (time) | count of timer rows (uvarint)
//	timers    count (1) | of each: port (id) | timer's id (string) | due (time) | topic (topic) | cause (cause)
//	numbers   count (uvarint) | of each: hash of the topic's name (id) | last number (uvarint) | expires (time)
//
// Times are distances from the listing's due time, which is the earliest of the expiry and the timers. Only a number's
// expiry is the distance from that of the number before it, if there is one.

var tabCell = newTable[cellRow](cellStageName, "cell", allowLargeRows)

// cellRow is a cell's [keyMeta] and inline rows.
type cellRow struct {
	Meta   string      `v:"meta"`  // packed as above
	Level  uint64      `v:"level"` // of the inline rows
	Inline []inlineRow `v:"inline"`
}

// cellListing is when a cell is to be looked into, and how it is found then.
type cellListing struct {
	due     state.Time // [keyMetaRow.nextDue]
	indexed indexTimes
}

func (l cellListing) pack(b []byte) []byte {
	b = binary.LittleEndian.AppendUint64(b, uint64(l.due))
	switch {
	case l.indexed.first == 0:
		return append(b, 0)
	case l.indexed.second == 0:
		return packing.AppendTime(append(b, 1), l.indexed.first, l.due)
	}
	return packing.AppendTime(packing.AppendTime(append(b, 2), l.indexed.first, l.due), l.indexed.second, l.due)
}

func unpackListing(u *packing.Reader) (l cellListing) {
	head := u.ReadFixed(9)
	l.due = state.Time(binary.LittleEndian.Uint64([]byte(head[:8])))
	if head[8] != 0 {
		l.indexed.first = u.ReadTime(l.due)
	}
	if head[8] == 2 {
		l.indexed.second = u.ReadTime(l.due)
	}
	return l
}

func (r *cellRow) expiresBy(t state.Time) bool {
	u := packing.NewReader(r.Meta)
	return duetime.ComesBy(u.ReadTime(unpackListing(&u).due), t)
}

func (r *cellRow) readListing() cellListing {
	u := packing.NewReader(r.Meta)
	return unpackListing(&u)
}

// packMeta overwrites buf with the Meta of the stored form.
func (m *keyMeta) packMeta(buf []byte) []byte {
	r, due := &m.row, m.row.nextDue()
	b := binary.AppendUvarint(packing.AppendTime(cellListing{due, m.indexed}.pack(buf[:0]), r.Expiry, due), r.TimerRows)
	b = append(b, byte(len(r.Timers)))
	for i := range r.Timers {
		t := &r.Timers[i]
		b = packing.AppendTime(packing.AppendString(binary.BigEndian.AppendUint32(b, uint32(t.Port)), t.ID), t.Due, due)
		b = packing.AppendCause(append(b, m.topicIDs.Pack(t.TopicID)...), &t.Cause, due)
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

func (m *keyMeta) unpackRow(stored *cellRow) {
	m.resetRow()
	r, u := &m.row, packing.NewReader(stored.Meta)
	listing := unpackListing(&u)
	due := listing.due
	m.storedDue, m.indexed, r.Expiry, r.TimerRows = due, listing.indexed, u.ReadTime(due), u.ReadUint()
	for i := range int(u.ReadUint()) {
		r.Timers = slices.Grow(r.Timers, 1)[:i+1]
		t := &r.Timers[i]
		t.Port, t.ID, t.Due, t.TopicID = uint64(u.ReadID()), u.ReadString(), u.ReadTime(due), m.topicIDs.Unpack(&u)
		u.ReadCause(&t.Cause, due)
	}
	last := due
	for range u.ReadUint() {
		n := recordNumber{topicID: u.ReadID(), Last: u.ReadUint(), Expires: u.ReadTime(last)}
		r.Numbers, last = append(r.Numbers, n), n.Expires
	}
}
