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

// cellRow is a cell's [keyMeta] and main row.
type cellRow struct {
	// Meta is packed: the [cellListing], to whose due time most other times are relative; the expiry; the
	// count of timer rows; the timers; the record numbers; the main row's key and expiry, if any.
	Meta string       `v:"meta"`
	Main state.Nested `v:"main"`

	decodedMain state.Visitable // of Main.Raw, once a call has read it
}

// cellListing is when a cell is to be looked into, and how it is found then.
type cellListing struct {
	due        state.Time // [keyMetaRow.nextDue]
	indexedAt  state.Time // 0 without a row in the index
	impersonal bool
}

// The flags of a packed [cellListing].
const (
	listingImpersonal = 1 << iota
	listingIndexed
)

func (l cellListing) pack(b []byte) []byte {
	flags := byte(0)
	if b = packTime(b, l.due, 0); l.impersonal {
		flags = listingImpersonal
	}
	if l.indexedAt == 0 {
		return append(b, flags)
	}
	return packTime(append(b, flags|listingIndexed), l.indexedAt, l.due)
}

func (u *unpacker) readListing() (l cellListing) {
	l.due = u.readTime(0)
	flags := u.readUint()
	if l.impersonal = flags&listingImpersonal != 0; flags&listingIndexed != 0 {
		l.indexedAt = u.readTime(l.due)
	}
	return l
}

func (r *cellRow) readListing() cellListing { return (&unpacker{packed: r.Meta}).readListing() }

func (r *cellRow) isDueBy(t state.Time) bool {
	due := r.readListing().due
	return due != 0 && due <= t
}

// packMeta overwrites buf with the Meta of the stored form.
func (m *keyMeta) packMeta(buf []byte) []byte {
	r, due := &m.row, m.row.nextDue()
	b := binary.AppendUvarint(packTime(cellListing{due, m.indexedAt, m.isImpersonal()}.pack(buf[:0]), r.Expiry, due), r.TimerRows)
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
	if m.main.isSet() {
		b = packTime(packString(b, m.main.key), m.main.expires, last)
	}
	return b
}

func (m *keyMeta) unpackRow(stored *cellRow) {
	m.resetRow()
	r, u := &m.row, unpacker{packed: stored.Meta}
	listing := u.readListing()
	due := listing.due
	m.storedDue, m.indexedAt, r.Expiry, r.TimerRows = due, listing.indexedAt, u.readTime(due), u.readUint()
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
	if u.hasMore() {
		m.main = mainRow{key: u.readString(), expires: u.readTime(last), value: stored.Main, personal: !listing.impersonal, stored: stored}
		if stored.decodedMain != nil {
			m.main.value = state.Nested{Value: stored.decodedMain}
		}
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
