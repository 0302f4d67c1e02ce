package codec

import (
	"encoding/binary"
	"math"

	"anabranch.dev/state"
)

// The codes of MessagePack. The library's are variables, which the compiler can't fold.
const (
	codeFixedArray, codeArray16, codeArray32      = 0x90, 0xdc, 0xdd
	codeFixedStr, codeStr8, codeStr16, codeStr32  = 0xa0, 0xd9, 0xda, 0xdb
	codeNil, codeFalse, codeTrue                  = 0xc0, 0xc2, 0xc3
	codeBin8, codeBin16, codeBin32                = 0xc4, 0xc5, 0xc6
	codeUint8, codeUint16, codeUint32, codeUint64 = 0xcc, 0xcd, 0xce, 0xcf
	codeInt8, codeInt16, codeInt32, codeInt64     = 0xd0, 0xd1, 0xd2, 0xd3
)

// FieldWriter is an [Encoder]'s buffer between [Encoder.Fields] and [Encoder.End]. Each method
// appends one field. The buffer is passed by value so that it stays in registers, and the
// methods for zero and small values are just short enough to be inlined.
type FieldWriter []byte

// Int appends a number, a time or a decimal.
func (w FieldWriter) Int(n int64) FieldWriter {
	if uint64(n) <= math.MaxInt8 {
		return append(w, byte(n))
	}
	return appendInt(w, n)
}

// WideDecimal appends a decimal, or the text of a number that is too large for one.
func (w FieldWriter) WideDecimal(n state.WideDecimal) FieldWriter {
	if d, fits := n.Narrow(); fits {
		return w.Int(int64(d))
	}
	return w.String(n.String())
}

// Uint appends an unsigned number.
func (w FieldWriter) Uint(n uint64) FieldWriter {
	if n <= math.MaxInt8 {
		return append(w, byte(n))
	}
	return appendUint(w, n)
}

// Bool appends a bool.
func (w FieldWriter) Bool(set bool) FieldWriter {
	code := byte(codeFalse)
	if set {
		code = codeTrue
	}
	return append(w, code)
}

// String appends a string.
func (w FieldWriter) String(s string) FieldWriter {
	if s == "" {
		return append(w, codeFixedStr)
	}
	return appendString(w, s)
}

// Bytes appends a byte string.
func (w FieldWriter) Bytes(b []byte) FieldWriter { return append(appendBytesLen(w, len(b)), b...) }

// Strings appends a list of strings.
func (w FieldWriter) Strings(e *Encoder, list []string) FieldWriter {
	e.mayNest()
	w = appendArrayLen(w, len(list))
	for _, s := range list {
		w = appendString(w, s)
	}
	return w
}

// Struct appends a nested value.
func (w FieldWriter) Struct(e *Encoder, v state.Visitable) FieldWriter {
	if !e.mayNest() {
		return w
	}
	start, outer := len(w), e.count
	e.b, e.count = append(w, 0), 0
	e.depth++
	v.Visit(e)
	e.depth--
	n := e.count
	e.count = outer
	return e.b.setArrayLen(start, n)
}

// Optional appends a nested value that may be absent.
func (w FieldWriter) Optional(e *Encoder, present bool, v state.Visitable) FieldWriter {
	if present {
		return w.Struct(e, v)
	}
	return append(w, codeNil)
}

// Structs appends a list of n nested values.
func (w FieldWriter) Structs(e *Encoder, n int, item func(int) state.Visitable) FieldWriter {
	if e.mayNest(); n == 0 {
		return append(w, codeFixedArray)
	}
	w = appendArrayLen(w, n)
	e.depth++
	for i := range n {
		w = w.Struct(e, item(i))
	}
	e.depth--
	return w
}

// Nested appends a byte string that holds value, or raw if value is nil.
func (w FieldWriter) Nested(e *Encoder, value state.Visitable, raw []byte) FieldWriter {
	if value == nil {
		return w.Bytes(raw)
	}
	start := len(w)
	w = append(w, codeBin8, 0).appendValue(e, value)
	n := len(w) - start - 2
	if n <= math.MaxUint8 {
		w[start+1] = byte(n)
		return w
	}
	return w.replaceHeader(start, 2, appendBytesLen(make([]byte, 0, 5), n))
}

// appendValue appends a whole value: [level, fields ...].
func (w FieldWriter) appendValue(e *Encoder, v state.Visitable) FieldWriter {
	if !e.mayNest() {
		return w
	}
	start, outer := len(w), e.count
	e.b, e.count = append(w, 0).Uint(uint64(e.level)), 1
	e.depth++
	v.Visit(e)
	e.depth--
	n := e.count
	e.count = outer
	return e.b.setArrayLen(start, n)
}

// setArrayLen writes an array's header where one byte was reserved, which most need.
func (w FieldWriter) setArrayLen(start, n int) FieldWriter {
	if n >= 16 {
		return w.setLongArrayLen(start, n)
	}
	w[start] = codeFixedArray | byte(n)
	return w
}

//go:noinline
func (w FieldWriter) setLongArrayLen(start, n int) FieldWriter {
	if n > math.MaxUint16 {
		return w.replaceHeader(start, 1, appendArrayLen(make([]byte, 0, 5), n))
	}
	w = append(w, 0, 0)
	copy(w[start+3:], w[start+1:])
	w[start], w[start+1], w[start+2] = codeArray16, byte(n>>8), byte(n)
	return w
}

// replaceHeader replaces the bytes reserved at start by a header that is longer.
func (w FieldWriter) replaceHeader(start, reserved int, header []byte) FieldWriter {
	rest := w[start+reserved:]
	w = append(w, header[reserved:]...) // grow; the content is overwritten
	copy(w[start+len(header):], rest)
	copy(w[start:], header)
	return w
}

func appendArrayLen(b []byte, n int) []byte {
	switch {
	case n < 16:
		return append(b, codeFixedArray|byte(n))
	case n <= math.MaxUint16:
		return append(b, codeArray16, byte(n>>8), byte(n))
	default:
		return binary.BigEndian.AppendUint32(append(b, codeArray32), uint32(n))
	}
}

func appendBytesLen(b []byte, n int) []byte {
	switch {
	case n <= math.MaxUint8:
		return append(b, codeBin8, byte(n))
	case n <= math.MaxUint16:
		return append(b, codeBin16, byte(n>>8), byte(n))
	default:
		return binary.BigEndian.AppendUint32(append(b, codeBin32), uint32(n))
	}
}

// appendString and appendUint would be inlined at every field of every type.
//
//go:noinline
func appendString(b FieldWriter, s string) FieldWriter {
	n, at := len(s), len(b)
	if n > 16 || n == 0 || cap(b)-at <= 16 {
		return appendAnyString(b, s)
	}
	// Most strings are short, and two overlapping moves cost less than a call.
	to := (*[17]byte)(b[at : at+17])
	switch to[0] = codeFixedStr | byte(n); {
	case n >= 8:
		binary.LittleEndian.PutUint64(to[1:], binary.LittleEndian.Uint64([]byte(s[:8])))
		binary.LittleEndian.PutUint64(to[n-7:], binary.LittleEndian.Uint64([]byte(s[n-8:])))
	case n >= 4:
		binary.LittleEndian.PutUint32(to[1:], binary.LittleEndian.Uint32([]byte(s[:4])))
		binary.LittleEndian.PutUint32(to[n-3:], binary.LittleEndian.Uint32([]byte(s[n-4:])))
	default:
		to[1], to[1+n/2], to[n] = s[0], s[n/2], s[n-1]
	}
	return b[:at+1+n]
}

//go:noinline
func appendAnyString(b FieldWriter, s string) FieldWriter {
	switch n := len(s); {
	case n < 32:
		b = append(b, codeFixedStr|byte(n))
	case n <= math.MaxUint8:
		b = append(b, codeStr8, byte(n))
	case n <= math.MaxUint16:
		b = append(b, codeStr16, byte(n>>8), byte(n))
	default:
		b = binary.BigEndian.AppendUint32(append(b, codeStr32), uint32(n))
	}
	return append(b, s...)
}

//go:noinline
func appendUint(b FieldWriter, n uint64) FieldWriter {
	switch {
	case n > math.MaxUint32:
		return binary.BigEndian.AppendUint64(append(b, codeUint64), n)
	case n > math.MaxUint16:
		return binary.BigEndian.AppendUint32(append(b, codeUint32), uint32(n))
	case n > math.MaxUint8:
		return append(b, codeUint16, byte(n>>8), byte(n))
	case n > math.MaxInt8:
		return append(b, codeUint8, byte(n))
	default:
		return append(b, byte(n))
	}
}

func appendInt(b FieldWriter, n int64) FieldWriter {
	switch {
	case n > math.MaxUint32:
		return binary.BigEndian.AppendUint64(append(b, codeUint64), uint64(n))
	case n > math.MaxUint16:
		return binary.BigEndian.AppendUint32(append(b, codeUint32), uint32(n))
	case n > math.MaxUint8:
		return append(b, codeUint16, byte(n>>8), byte(n))
	case n > math.MaxInt8:
		return append(b, codeUint8, byte(n))
	case n >= -32:
		return append(b, byte(n))
	case n >= math.MinInt8:
		return append(b, codeInt8, byte(n))
	case n >= math.MinInt16:
		return append(b, codeInt16, byte(n>>8), byte(n))
	case n >= math.MinInt32:
		return binary.BigEndian.AppendUint32(append(b, codeInt32), uint32(n))
	default:
		return binary.BigEndian.AppendUint64(append(b, codeInt64), uint64(n))
	}
}
