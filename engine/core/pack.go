package core

import (
	"encoding/binary"
	"fmt"

	"anabranch.dev/state"
)

// This file is the packed form of values that the core stores many of: varints and strings
// one after the other, without the codec's tags.

func packString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// packTime appends t as its distance from base, which is short if that is whole seconds.
func packTime(b []byte, t, base state.Time) []byte {
	if t == base {
		return append(b, 0)
	}
	seconds, rest := int64((t-base)/state.Second), int64((t-base)%state.Second)
	if rest == 0 {
		return binary.AppendVarint(b, seconds<<1)
	}
	return binary.AppendVarint(binary.AppendVarint(b, seconds<<1|1), rest)
}

// unpacker reads packed values, and raises a [state.Fault] if they end early. The strings that
// it returns share its memory.
type unpacker struct {
	packed string
	at     int
}

var errPackedShort = fmt.Errorf("%w: a packed row of the core ends early", state.ErrDamaged)

func (u *unpacker) hasMore() bool { return u.at < len(u.packed) }

func (u *unpacker) readUint() (n uint64) {
	for at, shift := u.at, 0; at < len(u.packed); at, shift = at+1, shift+7 {
		b := u.packed[at]
		if n |= uint64(b&0x7f) << (shift & 63); b < 0x80 {
			u.at = at + 1
			return n
		}
	}
	panic(&state.Fault{Err: errPackedShort})
}

func (u *unpacker) readInt() int64 {
	n := u.readUint()
	return int64(n>>1) ^ -int64(n&1)
}

func (u *unpacker) readFixed(size uint64) string {
	if size > uint64(len(u.packed)-u.at) {
		panic(&state.Fault{Err: errPackedShort})
	}
	u.at += int(size)
	return u.packed[u.at-int(size) : u.at]
}

func (u *unpacker) readString() string { return u.readFixed(u.readUint()) }

func (u *unpacker) readID() uint32 { return binary.BigEndian.Uint32([]byte(u.readFixed(4))) }

func (u *unpacker) readTime(base state.Time) state.Time {
	if at := uint(u.at); at < uint(len(u.packed)) && u.packed[at] == 0 {
		u.at++
		return base
	}
	n := u.readInt()
	t := base + state.Time(n>>1)*state.Second
	if n&1 != 0 {
		t += state.Time(u.readInt())
	}
	return t
}
