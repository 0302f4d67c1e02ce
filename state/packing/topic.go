package packing

import (
	"encoding/binary"
	"encoding/hex"
)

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
