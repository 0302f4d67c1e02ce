// Package packing writes and reads the fields of which packed rows are made, such as timers, claims and journals.
//
// The simple way to store an item is a struct that the codec encodes. But the codec reads and writes a row whole,
// and a hot path mostly wants less: to append an item to hundreds of others, to copy one unread, or to read only
// the first fields. So such items are bytes inside one field of a row, their fields one after the other:
//
//	uvarint  as [binary.AppendUvarint] writes it
//	varint   as [binary.AppendVarint] writes it
//	id       4 bytes, big endian; ids are hashes, which a varint would make longer
//	string   length (uvarint) | bytes
//	time     the distance from another time; see [AppendTime]
//	cause    see AppendCause in the core's package keymeta
//	topic    see [TopicIDs]
//
// The layouts in the writers' comments use these words. Packed bytes have no tags and name no feature level. So a
// released layout never changes, and other fields need a new field or table. Equal values give equal bytes.
//
// Start at [Reader]. [UintAt] and its siblings read the same fields in the tightest loops.
package packing

import (
	"encoding/binary"
	"fmt"

	"anabranch.dev/state"
)

// AppendString appends s behind its length.
func AppendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// AppendTime appends t as its distance from base:
//
//	2 × whole seconds, plus 1 if a rest follows (varint) | the rest in microseconds (varint), unless it is 0
//
// The times of one cell often lie whole seconds apart, and then take a few bytes instead of eight.
func AppendTime(b []byte, t, base state.Time) []byte {
	if t == base { // the same byte as below, without the divisions
		return append(b, 0)
	}
	seconds, rest := int64((t-base)/state.Second), int64((t-base)%state.Second)
	if rest == 0 {
		return binary.AppendVarint(b, seconds<<1)
	}
	return binary.AppendVarint(binary.AppendVarint(b, seconds<<1|1), rest)
}

// NumberKey returns n as a row key of 8 bytes, big endian, so that rows sort by their numbers.
func NumberKey(n uint64) string {
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], n)
	return string(b[:])
}

// ParseNumberKey returns the number of a [NumberKey], and whether row is one.
func ParseNumberKey(row string) (uint64, bool) {
	if len(row) != 8 {
		return 0, false
	}
	return binary.BigEndian.Uint64([]byte(row)), true
}

// Reader reads packed fields, and panics if they end early. The strings that it
// returns share its memory, so one that is kept for long keeps all the packed bytes alive.
type Reader struct {
	packed string
	at     int
	owner  uint8 // a position in shortErrors
}

// The owner of a row decides what fails if the row ends early.
const (
	ownerCore = iota
	ownerOperator
)

var shortErrors = [...]any{
	ownerCore:     &state.Fault{Err: fmt.Errorf("%w: a packed row of the core ends early", state.ErrDamaged)},
	ownerOperator: "packing: a row of an operator ends early",
}

// NewReader returns a reader at the first field of a row of the core. It raises a [state.Fault], which stops the replica.
func NewReader(packed string) Reader { return Reader{packed: packed} }

// NewOperatorReader returns a reader at the first field of an operator's row. Its panic fails only the call.
func NewOperatorReader(packed string) Reader { return Reader{packed: packed, owner: ownerOperator} }

// HasMore reports whether any bytes are left.
func (r *Reader) HasMore() bool { return r.at < len(r.packed) }

// Offset returns how many bytes have been read.
func (r *Reader) Offset() int { return r.at }

// Since returns the bytes that were read from an offset on.
func (r *Reader) Since(offset int) string { return r.packed[offset:r.at] }

// Rest returns the bytes that are left.
func (r *Reader) Rest() string { return r.packed[r.at:] }

// ReadUint reads a uvarint. It does not call [UintAt], because that cannot raise a fault.
func (r *Reader) ReadUint() (n uint64) {
	for at, shift := r.at, 0; at < len(r.packed); at, shift = at+1, shift+7 {
		b := r.packed[at]
		if n |= uint64(b&0x7f) << (shift & 63); b < 0x80 {
			r.at = at + 1
			return n
		}
	}
	panic(shortErrors[r.owner])
}

// ReadInt reads a varint.
func (r *Reader) ReadInt() int64 {
	n := r.ReadUint()
	return int64(n>>1) ^ -int64(n&1)
}

// ReadFixed reads so many bytes.
func (r *Reader) ReadFixed(size uint64) string {
	if size > uint64(len(r.packed)-r.at) {
		panic(shortErrors[r.owner])
	}
	r.at += int(size)
	return r.packed[r.at-int(size) : r.at]
}

// ReadString reads what [AppendString] wrote.
func (r *Reader) ReadString() string { return r.ReadFixed(r.ReadUint()) }

// ReadID reads the id of a stage, a port or a topic's name.
func (r *Reader) ReadID() uint32 { return binary.BigEndian.Uint32([]byte(r.ReadFixed(4))) }

// ReadTime reads what [AppendTime] wrote with the same base.
func (r *Reader) ReadTime(base state.Time) state.Time {
	if at := uint(r.at); at < uint(len(r.packed)) && r.packed[at] == 0 {
		r.at++
		return base
	}
	n := r.ReadInt()
	t := base + state.Time(n>>1)*state.Second
	if n&1 != 0 {
		t += state.Time(r.ReadInt())
	}
	return t
}
