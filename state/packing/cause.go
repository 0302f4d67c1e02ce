package packing

import (
	"encoding/binary"
	"encoding/hex"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// AppendCause appends the cause that a timer inherits, with its time as the distance from base:
//
//	topic's name (string) | partition (varint) | offset (varint) | index (varint) |
//	source (string) | id (string) | time (time) | trace (string)
func AppendCause(b []byte, c *operators.Cause, base state.Time) []byte {
	b = binary.AppendVarint(binary.AppendVarint(binary.AppendVarint(AppendString(b, c.Topic), c.Partition), c.Offset), c.Index)
	return AppendString(AppendTime(AppendString(AppendString(b, c.Source), c.ID), c.Time, base), c.Trace)
}

// ReadCause overwrites c with what [AppendCause] wrote with the same base.
func (r *Reader) ReadCause(c *operators.Cause, base state.Time) {
	c.Topic, c.Partition, c.Offset, c.Index = r.ReadString(), r.ReadInt(), r.ReadInt(), r.ReadInt()
	c.Source, c.ID, c.Time, c.Trace = r.ReadString(), r.ReadString(), r.ReadTime(base), r.ReadString()
}

// TopicIDs packs and unpacks the ids of Kafka topics. An id in lower-case hex digits is stored as the
// bytes that they spell, which are half as many. Any other id is stored as it is:
//
//	2 × length, plus 1 if the bytes stand for hex digits (uvarint) | bytes
//
// Converting allocates. Ids come in runs, so the last one is remembered. The zero value is ready for use.
type TopicIDs struct{ text, packed string }

// Pack returns the packed form of an id.
func (p *TopicIDs) Pack(text string) string {
	if p.packed == "" || text != p.text {
		raw, isHex := []byte(text), uint64(0)
		if b, err := hex.DecodeString(text); err == nil && hex.EncodeToString(b) == text {
			raw, isHex = b, 1
		}
		p.text, p.packed = text, string(append(binary.AppendUvarint(nil, uint64(len(raw))<<1|isHex), raw...))
	}
	return p.packed
}

// Unpack reads an id.
func (p *TopicIDs) Unpack(r *Reader) (text string) {
	from := r.at
	header := r.ReadUint()
	if text = r.ReadFixed(header >> 1); header&1 == 0 {
		return text
	}
	if packed := r.Since(from); packed != p.packed {
		p.text, p.packed = hex.EncodeToString([]byte(text)), packed
	}
	return p.text
}
