package codec

import (
	"encoding/binary"
	"math"
)

// big reads an unsigned number of n bytes in big-endian order.
func (d *decoder) big(n int) uint64 {
	if rest := d.b[d.pos:]; len(rest) >= 8 {
		d.pos += n
		return binary.BigEndian.Uint64(rest) >> ((64 - 8*n) & 63)
	}
	if len(d.b)-d.pos < n {
		d.fail("cut short")
		return 0
	}
	var x uint64
	for _, c := range d.b[d.pos : d.pos+n] {
		x = x<<8 | uint64(c)
	}
	d.pos += n
	return x
}

// shortest reads an unsigned number of n bytes that would not fit a shorter
// form, the largest of which holds most.
func (d *decoder) shortest(n int, most uint64) uint64 {
	x := d.big(n)
	if x <= most {
		d.fail("number or length not in its shortest form")
	}
	return x
}

// unsigned reads the rest of an unsigned number after its code.
func (d *decoder) unsigned(code byte) uint64 {
	form := code - codeUint8
	if form > codeUint64-codeUint8 {
		d.refuse(code, "a number")
		return 0
	}
	n := d.big(1 << form)
	if n < leastUnsigned[form] {
		d.fail("number not in its shortest form")
	}
	return n
}

// leastUnsigned are the smallest numbers that take 1, 2, 4 and 8 bytes after their code.
var leastUnsigned = [4]uint64{1 << 7, 1 << 8, 1 << 16, 1 << 32}

// negative reads the rest of a negative number after its code.
func (d *decoder) negative(code byte) int64 {
	var n, least int64
	switch code {
	case codeInt8:
		n, least = int64(int8(d.big(1))), -32
	case codeInt16:
		n, least = int64(int16(d.big(2))), math.MinInt8
	case codeInt32:
		n, least = int64(int32(d.big(4))), math.MinInt16
	default:
		n, least = int64(d.big(8)), math.MinInt32
	}
	if n >= least {
		d.fail("number not in its shortest form")
	}
	return n
}

func (d *decoder) arrayLen(code byte) int {
	var n uint64
	switch {
	case code&^15 == codeFixedArray:
		n = uint64(code & 15)
	case code == codeArray16:
		n = d.shortest(2, 15)
	case code == codeArray32:
		n = d.shortest(4, math.MaxUint16)
	default:
		d.refuse(code, "an array")
	}
	if n > uint64(len(d.b)-d.pos) { // each value takes at least a byte
		d.fail("array of %d values in %d bytes", n, len(d.b)-d.pos)
		return 0
	}
	return int(n)
}

// skip passes the next n bytes, if they are there.
func (d *decoder) skip(n uint64) bool {
	if n > uint64(len(d.b)-d.pos) {
		d.fail("%d bytes announced, %d left", n, len(d.b)-d.pos)
	}
	if d.err != nil {
		return false
	}
	d.pos += int(n)
	return true
}
