package rfid

import (
	"encoding/binary"
	"slices"

	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// page holds the tracks of up to 17 tags whose keys differ only in a last digit. Such tags mostly
// come from one carton and lie on one shelf, so they share the cost of storing a row. Tracks are
// packed so that a read decodes only its own.
type page struct {
	Packed []byte `v:"packed"` // the tracks by digit; see [trackCodec]
}

const (
	noDigit          = 0
	trackHeaderBytes = 3
	usualTrackBytes  = 56
)

// splitKey returns the row of a tag's page, and its digit there.
func splitKey(key string) (row string, digit byte) {
	if last := key[len(key)-1]; last >= '0' && last <= '9' || last >= 'A' && last <= 'F' {
		return key[:len(key)-1], last
	}
	return key, noDigit
}

func joinKey(row string, digit byte) string {
	if digit == noDigit {
		return row
	}
	return row + string(rune(digit))
}

// skipTrack returns the end of the track that starts at an offset.
func (p *page) skipTrack(start int) int {
	return start + trackHeaderBytes + int(binary.BigEndian.Uint16(p.Packed[start+1:]))
}

// findTrack returns a track's bytes, or the empty range at which it belongs.
func (p *page) findTrack(digit byte) (start, end int) {
	for ; start < len(p.Packed) && p.Packed[start] <= digit; start = end {
		if end = p.skipTrack(start); p.Packed[start] == digit {
			return start, end
		}
	}
	return start, start
}

// replaceTrack sets a track in place, or with nil deletes it.
func (p *page) replaceTrack(digit byte, packed []byte) {
	start, end := p.findTrack(digit)
	p.Packed = slices.Replace(p.Packed, start, end, packed...)
}

// trackCodec packs a track:
//
//	digit (1 byte) | length of the rest (2, big endian) | signed numbers | unsigned numbers | Item (1) | SKU
//
// Each number is a uvarint of its 64 bits. The signed ones are SoldUntil, Placed and those of the filter, the unsigned
// ones Home and those of the filter. The filter's are in the order in which it visits them. The bytes name
// no feature level, so a track with other fields needs a new field of [page].
type trackCodec struct {
	track   track
	numbers numberList // of track, listed once: a visit per read costs more than the filter
	buffer  []byte
}

// numberList collects the fields of a value that has only integers and structs.
type numberList struct {
	state.Visitor
	ints  []*int64
	uints []*uint64
}

func (l *numberList) BeginStruct(string)       {}
func (l *numberList) EndStruct()               {}
func (l *numberList) Int(_ string, p *int64)   { l.ints = append(l.ints, p) }
func (l *numberList) Uint(_ string, p *uint64) { l.uints = append(l.uints, p) }

func newTrackCodec() *trackCodec {
	c := new(trackCodec)
	c.numbers = numberList{ints: []*int64{&c.track.SoldUntil, &c.track.Placed}, uints: []*uint64{&c.track.Home}}
	c.track.Filter.Visit(&c.numbers)
	return c
}

// packTrack returns bytes that are valid until its next call.
func (c *trackCodec) packTrack(digit byte, k *track) []byte {
	c.track = *k
	b := append(c.buffer[:0], digit, 0, 0)
	for _, p := range c.numbers.ints {
		b = binary.AppendUvarint(b, uint64(*p))
	}
	for _, p := range c.numbers.uints {
		b = binary.AppendUvarint(b, *p)
	}
	item := byte(0)
	if k.Item {
		item = 1
	}
	c.buffer = append(append(b, item), k.SKU...)
	binary.BigEndian.PutUint16(c.buffer[1:], uint16(len(c.buffer)-trackHeaderBytes))
	return c.buffer
}

func (c *trackCodec) unpackTrack(packed []byte) track {
	at, n := trackHeaderBytes, uint64(0)
	for _, p := range c.numbers.ints {
		n, at = packing.UintAt(packed, at)
		*p = int64(n)
	}
	for _, p := range c.numbers.uints {
		*p, at = packing.UintAt(packed, at)
	}
	c.track.Item, c.track.SKU = packed[at] == 1, string(packed[at+1:])
	return c.track
}
