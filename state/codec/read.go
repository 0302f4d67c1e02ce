package codec

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"

	"anabranch.dev/state"
)

// FieldReader reads the fields that [Decoder.Fields] has counted, one with each method. After its
// first error it reads nothing more and leaves all fields unchanged.
type FieldReader struct {
	b   []byte // ends at pos after an error
	pos int
	err error

	// Neighbouring strings are parts of one copy of the input, so that they share an allocation;
	// nested values likewise. Each copy is of the bytes before its end.
	text               string
	nested             []byte
	textEnd, nestedEnd int

	lends bool // byte strings are parts of the input itself
}

// What a short string, and a short nested value, keep alive at most.
const (
	textWindowBytes   = 128
	nestedWindowBytes = 1024
)

// codeNone is the code that MessagePack never uses.
const codeNone = 0xc1

// Int reads a number, a time or a decimal.
func (r *FieldReader) Int(p *int64) *FieldReader {
	code := r.nextCode()
	n := int64(int8(code))
	if n >= -32 {
		*p = n
		return r
	}
	if code >= codeInt8 && code <= codeInt64 {
		n = r.readNegative(code)
	} else if n = int64(r.readUnsigned(code)); n < 0 {
		r.fail("number out of range")
	}
	if r.err == nil {
		*p = n
	}
	return r
}

// WideDecimal reads what [FieldWriter.WideDecimal] has appended.
func (r *FieldReader) WideDecimal(p *state.WideDecimal) *FieldReader {
	if r.pos == len(r.b) || r.b[r.pos]&^31 != codeFixedStr && r.b[r.pos] != codeStr8 {
		var n int64
		r.Int(&n)
		if r.err == nil {
			*p = state.Decimal(n).Widen()
		}
		return r
	}
	var text string
	r.String(&text)
	n, _ := state.ParseWideDecimal(text) // what is no number gives 0, which fits
	if _, fits := n.Narrow(); fits || n.String() != text {
		r.fail("wide decimal not in its shortest form")
		return r
	}
	*p = n
	return r
}

// Uint reads an unsigned number.
func (r *FieldReader) Uint(p *uint64) *FieldReader {
	if code := r.nextCode(); code <= math.MaxInt8 {
		*p = uint64(code)
	} else if n := r.readUnsigned(code); r.err == nil {
		*p = n
	}
	return r
}

// Bool reads a bool.
func (r *FieldReader) Bool(p *bool) *FieldReader {
	if code := r.nextCode(); code == codeTrue || code == codeFalse {
		*p = code == codeTrue
	} else {
		r.rejectCode(code, "a bool")
	}
	return r
}

// String reads a string.
func (r *FieldReader) String(p *string) *FieldReader {
	code := r.nextCode()
	n, left := int(code^codeFixedStr), r.textEnd-r.pos
	switch {
	case n == 0:
		*p = ""
	case n < 32 && n <= left: // most are short, and in the copy that was made for one before
		*p, r.pos = r.text[len(r.text)-left:][:n], r.pos+n
	default:
		r.readString(code, p)
	}
	return r
}

// readString reads the rest of a string after its code.
func (r *FieldReader) readString(code byte, p *string) {
	var n uint64
	switch {
	case code&^31 == codeFixedStr:
		n = uint64(code & 31)
	case code == codeStr8:
		n = r.readShortest(1, 31)
	case code == codeStr16:
		n = r.readShortest(2, math.MaxUint8)
	case code == codeStr32:
		n = r.readShortest(4, math.MaxUint16)
	default:
		r.rejectCode(code, "a string")
	}
	from := r.pos
	if n > uint64(len(r.b)-from) || r.err != nil {
		r.takeBytes(n) // fails
		return
	}
	r.pos += int(n)
	if r.pos > r.textEnd {
		r.textEnd = max(r.pos, min(from+textWindowBytes, len(r.b)))
		r.text = string(r.b[from:r.textEnd])
	}
	*p = r.text[len(r.text)-(r.textEnd-from):][:n]
}

// Bytes reads a byte string.
func (r *FieldReader) Bytes(p *[]byte) *FieldReader {
	switch b := r.readBytes(); {
	case len(b) > 0 && r.lends:
		*p = b[:len(b):len(b)]
	case len(b) > 0:
		*p = append(make([]byte, 0, len(b)), b...)
	case r.err == nil:
		*p = nil
	}
	return r
}

// Nested reads the bytes of a nested value.
func (r *FieldReader) Nested(raw *[]byte) *FieldReader {
	n := len(r.readBytes())
	if n == 0 {
		if r.err == nil {
			*raw = nil
		}
		return r
	}
	from := r.pos - n
	if r.pos > r.nestedEnd {
		r.nestedEnd = r.pos
		if n <= nestedWindowBytes/4 { // a longer one has few neighbours to share with
			r.nestedEnd = min(from+nestedWindowBytes, len(r.b))
		}
		r.nested = bytes.Clone(r.b[from:r.nestedEnd])
	}
	*raw = r.nested[len(r.nested)-(r.nestedEnd-from):][:n:n]
	return r
}

// readBytes returns a byte string as a part of the input.
func (r *FieldReader) readBytes() []byte {
	var n uint64
	switch code := r.nextCode(); code {
	case codeBin8:
		n = r.readBigEndian(1)
	case codeBin16:
		n = r.readShortest(2, math.MaxUint8)
	case codeBin32:
		n = r.readShortest(4, math.MaxUint16)
	default:
		r.rejectCode(code, "a byte string")
	}
	return r.takeBytes(n)
}

func (r *FieldReader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("%w: byte %d: %s", ErrCorrupt, r.pos, fmt.Sprintf(format, args...))
		r.b = r.b[:r.pos]
	}
}

// nextCode reads the code of the next value, or codeNone if there is none.
func (r *FieldReader) nextCode() byte {
	pos := r.pos
	if uint(pos) >= uint(len(r.b)) {
		return codeNone
	}
	r.pos++
	return r.b[pos]
}

// rejectCode records the error for an unexpected code.
func (r *FieldReader) rejectCode(code byte, want string) {
	if code == codeNone && r.pos == len(r.b) {
		r.fail("cut short")
	} else {
		r.fail("code %#x is not %s", code, want)
	}
}

// readBigEndian reads an unsigned number of n bytes in big-endian order.
func (r *FieldReader) readBigEndian(n int) uint64 {
	if rest := r.b[r.pos:]; len(rest) >= 8 {
		r.pos += n
		return binary.BigEndian.Uint64(rest) >> ((64 - 8*n) & 63)
	}
	if len(r.b)-r.pos < n {
		r.fail("cut short")
		return 0
	}
	var x uint64
	for _, c := range r.b[r.pos : r.pos+n] {
		x = x<<8 | uint64(c)
	}
	r.pos += n
	return x
}

// readShortest reads an unsigned number of n bytes. It must exceed most, the largest value of the
// next shorter form.
func (r *FieldReader) readShortest(n int, most uint64) uint64 {
	x := r.readBigEndian(n)
	if x <= most {
		r.fail("number or length not in its shortest form")
	}
	return x
}

// readUnsigned reads the rest of an unsigned number after its code.
func (r *FieldReader) readUnsigned(code byte) uint64 {
	form := code - codeUint8
	if form > codeUint64-codeUint8 {
		r.rejectCode(code, "a number")
		return 0
	}
	n := r.readBigEndian(1 << form)
	if n < leastUnsigned[form] {
		r.fail("number not in its shortest form")
	}
	return n
}

// leastUnsigned are the smallest numbers that take 1, 2, 4 and 8 bytes after their code.
var leastUnsigned = [4]uint64{1 << 7, 1 << 8, 1 << 16, 1 << 32}

// readNegative reads the rest of a negative number after its code.
func (r *FieldReader) readNegative(code byte) int64 {
	var n, least int64
	switch code {
	case codeInt8:
		n, least = int64(int8(r.readBigEndian(1))), -32
	case codeInt16:
		n, least = int64(int16(r.readBigEndian(2))), math.MinInt8
	case codeInt32:
		n, least = int64(int32(r.readBigEndian(4))), math.MinInt16
	default:
		n, least = int64(r.readBigEndian(8)), math.MinInt32
	}
	if n >= least {
		r.fail("number not in its shortest form")
	}
	return n
}

func (r *FieldReader) readArrayLen(code byte) int {
	var n uint64
	switch {
	case code&^15 == codeFixedArray:
		n = uint64(code & 15)
	case code == codeArray16:
		n = r.readShortest(2, 15)
	case code == codeArray32:
		n = r.readShortest(4, math.MaxUint16)
	default:
		r.rejectCode(code, "an array")
	}
	if n > uint64(len(r.b)-r.pos) { // each value takes at least a byte
		r.fail("array of %d values in %d bytes", n, len(r.b)-r.pos)
		return 0
	}
	return int(n)
}

// takeBytes reads n bytes, or fails if fewer are left. They are a part of the input.
func (r *FieldReader) takeBytes(n uint64) []byte {
	rest := r.b[r.pos:]
	if n > uint64(len(rest)) {
		r.fail("%d bytes announced, %d left", n, len(rest))
		return nil
	}
	r.pos += int(n)
	return rest[:n]
}
