package profile

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// The simple way to store a partial is as a tagged struct, like any other row. But it changes with every
// fact, so it is packed by hand. That takes a third of the codec's work, and the result is one string,
// in which the collector has no pointers to follow.
//
// All packed forms are made of these elements, without tags or padding:
//
//	number  below 248   1 byte: the number                          5    05
//	        any other   1 byte: 247 + n, then its n low bytes       300  f9 2c 01
//	length  below 248   1 byte: the length
//	        any other   1 byte: 248, then 3 bytes                   300  f8 2c 01 00
//	text    a length, then so many bytes                            "ab" 02 61 62
//	list    a length, then so many entries
//
// Several bytes are little-endian. A number is taken as unsigned, so a negative one has n = 8. Unlike a
// varint, a number tells its size in its first byte, so it is written and read as one word, without a loop.
//
// An unpacker reads only what a packer has written, and checks nothing: bytes that end early cause a panic.

// longNumber is the first value that takes more than a byte. It is a multiple of 8, so that the low three bits
// of a long number's first byte are n − 1.
const longNumber = 248

// packer is the bytes packed so far.
type packer []byte

// addNumbers writes all eight bytes of a long number, and then advances past those that count. The next number
// overwrites the others.
func (b packer) addNumbers(numbers ...int64) packer {
	at := len(b)
	b = slices.Grow(b, 9*len(numbers))
	b = b[:cap(b)]
	for _, n := range numbers {
		if uint64(n) < longNumber {
			b[at] = byte(n)
			at++
			continue
		}
		size, to := (bits.Len64(uint64(n))+7)>>3, b[at:at+9]
		to[0] = byte(longNumber - 1 + size)
		binary.LittleEndian.PutUint64(to[1:], uint64(n))
		at += 1 + size
	}
	return b[:at]
}

func (b packer) addLength(n int) packer {
	if n < longNumber {
		return append(b, byte(n))
	}
	return append(b, longNumber, byte(n), byte(n>>8), byte(n>>16))
}

func (b packer) addText(s string) packer {
	if s == "" { // most are, and this is inlined
		return append(b, 0)
	}
	return addSomeText(b, s)
}

// addSomeText is kept out of line, so that addText stays small enough to be inlined.
//
//go:noinline
func addSomeText(b packer, s string) packer { return append(b.addLength(len(s)), s...) }

// unpacker reads packed bytes. The texts that it returns share their memory.
type unpacker struct {
	packed string
	at     int
}

func (u *unpacker) hasMore() bool { return u.at < len(u.packed) }

// readNumbers loads eight bytes for a long number and masks those that follow it, unless the bytes end before.
func (u *unpacker) readNumbers(into []int64) {
	packed, at := u.packed, u.at
	for i := range into {
		first := packed[at]
		at++
		if first < longNumber {
			into[i] = int64(first)
			continue
		}
		end := at + int(first&7) + 1
		if at+8 <= len(packed) {
			into[i] = int64(binary.LittleEndian.Uint64([]byte(packed[at:at+8])) & lowBytes[first&7])
		} else {
			into[i] = readLastNumber(packed[at:end])
		}
		at = end
	}
	u.at = at
}

// lowBytes masks one to eight bytes. A shift would need a register that the loop uses.
var lowBytes = [8]uint64{1<<8 - 1, 1<<16 - 1, 1<<24 - 1, 1<<32 - 1, 1<<40 - 1, 1<<48 - 1, 1<<56 - 1, 1<<64 - 1}

func readLastNumber(packed string) (n int64) {
	for i := len(packed) - 1; i >= 0; i-- {
		n = n<<8 | int64(packed[i])
	}
	return n
}

func (u *unpacker) readLength() int {
	n := int(u.packed[u.at])
	u.at++
	if n == longNumber {
		n = int(u.packed[u.at]) | int(u.packed[u.at+1])<<8 | int(u.packed[u.at+2])<<16
		u.at += 3
	}
	return n
}

func (u *unpacker) readText() string {
	n := u.readLength()
	u.at += n
	return u.packed[u.at-n : u.at]
}

// readList returns a list of the length that follows, in the memory of an old one. Its entries
// must be overwritten.
func readList[T any](u *unpacker, old []T) []T {
	n := u.readLength()
	if n > cap(old) {
		return make([]T, n, n+n/2)
	}
	return old[:n]
}
