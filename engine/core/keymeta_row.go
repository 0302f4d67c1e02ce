package core

import (
	"encoding/binary"
	"encoding/hex"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file is the stored form of a [keyMeta].

var tabCell = newTable[cellRow](cellStageName, "cell", allowLargeRows)

// cellRow is a cell's [keyMeta] and inline rows.
type cellRow struct {
	// Meta is packed: the [cellListing], to whose due time most other times are relative; the expiry; the
	// count of timer rows; the timers; the record numbers.
	Meta   string      `v:"meta"`
	Level  uint64      `v:"level"` // of the inline rows
	Inline []inlineRow `v:"inline"`
}

// cellListing is when a cell is to be looked into, and how it is found then.
type cellListing struct {
	due     state.Time // [keyMetaRow.nextDue]
	indexed indexTimes
}

func (l cellListing) pack(b []byte) []byte {
	switch b = binary.LittleEndian.AppendUint64(b, uint64(l.due)); {
	case l.indexed.first == 0:
		return append(b, 0)
	case l.indexed.second == 0:
		return packTime(append(b, 1), l.indexed.first, l.due)
	}
	return packTime(packTime(append(b, 2), l.indexed.first, l.due), l.indexed.second, l.due)
}

func (u *unpacker) readListing() (l cellListing) {
	head := u.readFixed(9)
	if l.due = state.Time(binary.LittleEndian.Uint64([]byte(head[:8]))); head[8] != 0 {
		l.indexed.first = u.readTime(l.due)
	}
	if head[8] == 2 {
		l.indexed.second = u.readTime(l.due)
	}
	return l
}

func (r *cellRow) expiresBy(t state.Time) bool {
	u := unpacker{packed: r.Meta}
	expiry := u.readTime(u.readListing().due)
	return expiry != 0 && expiry <= t
}

func (r *cellRow) readListing() cellListing { return (&unpacker{packed: r.Meta}).readListing() }

func (r *cellRow) isDueBy(t state.Time) bool {
	due := r.readListing().due
	return due != 0 && due <= t
}

// packMeta overwrites buf with the Meta of the stored form.
func (m *keyMeta) packMeta(buf []byte) []byte {
	r, due := &m.row, m.row.nextDue()
	b := binary.AppendUvarint(packTime(cellListing{due, m.indexed}.pack(buf[:0]), r.Expiry, due), r.TimerRows)
	b = append(b, byte(len(r.Timers)))
	for i := range r.Timers {
		t := &r.Timers[i]
		b = packTime(packString(binary.BigEndian.AppendUint32(b, uint32(t.Port)), t.ID), t.Due, due)
		b = packCause(append(b, m.lastTopic.pack(t.TopicID)...), &t.Cause, due)
	}
	b = binary.AppendUvarint(b, uint64(len(r.Numbers)))
	last := due // expiries mostly equal the one before
	for i := range r.Numbers {
		n := &r.Numbers[i]
		b = packTime(binary.AppendUvarint(binary.BigEndian.AppendUint32(b, n.topicID), n.Last), n.Expires, last)
		last = n.Expires
	}
	return b
}

func (m *keyMeta) unpackRow(stored *cellRow) {
	m.resetRow()
	r, u := &m.row, unpacker{packed: stored.Meta}
	listing := u.readListing()
	due := listing.due
	m.storedDue, m.indexed, r.Expiry, r.TimerRows = due, listing.indexed, u.readTime(due), u.readUint()
	for i := range int(u.readUint()) {
		r.Timers = slices.Grow(r.Timers, 1)[:i+1]
		t := &r.Timers[i]
		t.Port, t.ID, t.Due, t.TopicID = uint64(u.readID()), u.readString(), u.readTime(due), m.lastTopic.unpack(&u)
		u.readCause(&t.Cause, due)
	}
	last := due
	for range u.readUint() {
		n := recordNumber{topicID: u.readID(), Last: u.readUint(), Expires: u.readTime(last)}
		r.Numbers, last = append(r.Numbers, n), n.Expires
	}
}

func packCause(b []byte, c *operators.Cause, base state.Time) []byte {
	b = binary.AppendVarint(binary.AppendVarint(binary.AppendVarint(packString(b, c.Topic), c.Partition), c.Offset), c.Index)
	return packString(packTime(packString(packString(b, c.Source), c.ID), c.Time, base), c.Trace)
}

func (u *unpacker) readCause(c *operators.Cause, base state.Time) {
	c.Topic, c.Partition, c.Offset, c.Index = u.readString(), u.readInt(), u.readInt(), u.readInt()
	c.Source, c.ID, c.Time, c.Trace = u.readString(), u.readString(), u.readTime(base), u.readString()
}

// packedTopicID converts topic ids, and remembers the last because they come in runs. An id is
// packed as twice its length, plus one if it stands for hex digits, and its bytes.
type packedTopicID struct{ text, packed string }

func (p *packedTopicID) pack(text string) string {
	if p.packed == "" || text != p.text {
		raw, isHex := []byte(text), uint64(0)
		if b, err := hex.DecodeString(text); err == nil && hex.EncodeToString(b) == text {
			raw, isHex = b, 1
		}
		p.text, p.packed = text, string(append(binary.AppendUvarint(nil, uint64(len(raw))<<1|isHex), raw...))
	}
	return p.packed
}

func (p *packedTopicID) unpack(u *unpacker) (text string) {
	from := u.at
	header := u.readUint()
	if text = u.readFixed(header >> 1); header&1 == 0 {
		return text
	}
	if packed := u.packed[from:u.at]; packed != p.packed {
		p.text, p.packed = hex.EncodeToString([]byte(text)), packed
	}
	return p.text
}
