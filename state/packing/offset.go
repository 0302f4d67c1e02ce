package packing

import "encoding/binary"

// These functions take an offset and return the next, which the compiler keeps in a register, unlike that of a
// [Reader]. They must stay small enough to be inlined. If the bytes end early, a bounds check panics, which fails an
// operator's call.

// UintAt reads a uvarint. It returns early for a number of one byte, as most are.
func UintAt[B string | []byte](packed B, at int) (n uint64, next int) {
	n = uint64(packed[at])
	if n < 0x80 {
		return n, at + 1
	}
	for unit := uint64(0x80); packed[at] >= 0x80; unit <<= 7 {
		at++
		n += (uint64(packed[at]) - 1) * unit // the 1 takes back the high bit of the byte before
	}
	return n, at + 1
}

// IntAt reads a varint.
func IntAt[B string | []byte](packed B, at int) (int64, int) {
	n, at := UintAt(packed, at)
	return int64((n >> 1) ^ -(n & 1)), at
}

// StringAt reads what [AppendString] wrote. The result shares the memory of packed.
func StringAt(packed string, at int) (string, int) {
	length, at := UintAt(packed, at)
	return packed[at : at+int(length)], at + int(length)
}

// SkipNumber returns the end of a varint or uvarint without decoding it.
func SkipNumber(packed string, at int) int {
	for packed[at] >= 0x80 {
		at++
	}
	return at + 1
}

// HasNumber reports whether packed begins with a whole varint or uvarint that fits into 64 bits. A caller that must
// not panic checks this first.
func HasNumber(packed []byte) bool {
	for i, b := range packed {
		if i == binary.MaxVarintLen64-1 {
			return b <= 1 // only one bit is left
		}
		if b < 0x80 {
			return true
		}
	}
	return false
}
