package document

import (
	"bytes"
	"encoding/binary"
	"math"
	"strconv"
	"unicode/utf8"

	"github.com/vmihailenco/msgpack/v5/msgpcode"
)

// ParseMessagePack is ParseJSON for MessagePack, with the same limits and nodes. Member names must be
// strings. Numbers stay packed until read.
//
// Lengths are checked against src before anything is allocated; a general decoder would allocate
// what they announce.
func (d *Document) ParseMessagePack(src []byte) bool {
	d.Reset(src)
	if len(src) > MaxRecordBytes {
		d.failAt(CodeTooLarge, MaxRecordBytes)
	} else if i := d.scanPacked(0, 1, 1, false); i >= 0 && i != len(src) {
		d.failAt(CodeMalformedMessagePack, i)
	}
	return d.Code == ""
}

// packedFormat describes a MessagePack type code. Every value is laid out as follows, and any part but
// the code may be missing:
//
//	code (1 byte) | length (1, 2 or 4 bytes, big-endian) | an extension's type (1 byte) | content
//
// The length counts the content's bytes, an array's items or a map's pairs. Small values have it in their
// code. One table of the 256 codes spares the scanner a branch for each family of them.
type packedFormat struct {
	kind   Kind
	known  bool  // false: invalid code
	length uint8 // bytes of a length that follow the code
	size   uint8 // without them, the length itself: bytes, items or members
	extra  uint8 // bytes that follow the length and are not counted in it
}

// forms holds the form of each code.
var forms = func() (t [256]packedFormat) {
	for c := range t {
		switch code := byte(c); {
		case msgpcode.IsFixedNum(code):
			t[c] = packedFormat{kind: KindNumber, known: true}
		case msgpcode.IsFixedMap(code):
			t[c] = packedFormat{kind: KindObject, known: true, size: code & msgpcode.FixedMapMask}
		case msgpcode.IsFixedArray(code):
			t[c] = packedFormat{kind: KindArray, known: true, size: code & msgpcode.FixedArrayMask}
		case msgpcode.IsFixedString(code):
			t[c] = packedFormat{kind: KindString, known: true, size: code & msgpcode.FixedStrMask}
		}
	}
	t[msgpcode.Nil] = packedFormat{kind: KindNull, known: true}
	t[msgpcode.True] = packedFormat{kind: KindTrue, known: true}
	t[msgpcode.False] = packedFormat{kind: KindFalse, known: true}
	t[msgpcode.Float] = packedFormat{kind: KindNumber, known: true, size: 4}
	t[msgpcode.Double] = packedFormat{kind: KindNumber, known: true, size: 8}
	for i := range byte(4) { // of 1, 2, 4 and 8 bytes
		t[msgpcode.Uint8+i] = packedFormat{kind: KindNumber, known: true, size: 1 << i}
		t[msgpcode.Int8+i] = packedFormat{kind: KindNumber, known: true, size: 1 << i}
	}
	for i := range byte(5) { // of 1, 2, 4, 8 and 16 bytes
		t[msgpcode.FixExt1+i] = packedFormat{kind: KindOpaque, known: true, size: 1 << i, extra: 1}
	}
	for i := range byte(3) { // with a length of 1, 2 and 4 bytes
		t[msgpcode.Str8+i] = packedFormat{kind: KindString, known: true, length: 1 << i}
		t[msgpcode.Bin8+i] = packedFormat{kind: KindOpaque, known: true, length: 1 << i}
		t[msgpcode.Ext8+i] = packedFormat{kind: KindOpaque, known: true, length: 1 << i, extra: 1}
	}
	for i := range byte(2) { // with a length of 2 and 4 bytes
		t[msgpcode.Array16+i] = packedFormat{kind: KindArray, known: true, length: 2 << i}
		t[msgpcode.Map16+i] = packedFormat{kind: KindObject, known: true, length: 2 << i}
	}
	return t
}()

// scanPacked scans count values from i on, which stand depth containers deep, and returns
// where they end. Recursion is bounded by MaxDepth.
func (d *Document) scanPacked(i, count, depth int, named bool) int {
	src := d.Source
	for range count {
		var nameFrom, nameTo int
		if named {
			if nameFrom, nameTo = d.packedName(i); nameTo < 0 {
				return -1
			}
			i = nameTo
		}
		if i >= len(src) {
			return d.failAt(CodeMalformedMessagePack, i)
		}
		f, from, size := &forms[src[i]], i+1, 0
		if !f.known || f.length|f.size != 0 { // else the code is the whole value
			if _, from, size = d.scanHeader(i); from < 0 {
				return -1
			}
		}
		self := len(d.Nodes)
		if self == MaxValues {
			return d.failAt(CodeTooManyValues, i)
		}
		n, end := d.addNode(), from+size
		n.Kind, n.nameFrom, n.nameTo, n.From = f.kind, uint32(nameFrom), uint32(nameTo), uint32(from)
		switch f.kind {
		case KindObject, KindArray:
			if depth > MaxDepth {
				return d.failAt(CodeTooDeep, i)
			}
			n.Size = uint32(size)
			if size > 0 {
				end = d.scanPacked(from, size, depth+1, f.kind == KindObject)
				n = &d.Nodes[self] // they may have moved
			}
		case KindString:
			end = d.packedText(from, end)
		case KindNumber:
			n.From, n.encoded = uint32(i), true // with its code, by which appendPacked reads it
			if size > 0 && !isFinite(src[i:end]) {
				return d.failAt(CodeMalformedMessagePack, i)
			}
		}
		if end < 0 {
			return -1
		}
		n.To, n.Next, i = uint32(end), uint32(len(d.Nodes)), end
	}
	return i
}

// packedName scans a member's name; to is -1 if there is none.
func (d *Document) packedName(i int) (from, to int) {
	f, from, length := d.scanHeader(i)
	switch {
	case from < 0:
		return 0, -1
	case f.kind != KindString:
		return 0, d.failAt(CodeMalformedMessagePack, i)
	}
	return from, d.packedText(from, from+length)
}

// scanHeader reads the header of the value at i. Its content starts at from, which is -1 on a fault.
// Enough bytes remain: at least one per item and two per member.
func (d *Document) scanHeader(i int) (f *packedFormat, from, size int) {
	if i >= len(d.Source) {
		return nil, d.failAt(CodeMalformedMessagePack, i), 0
	}
	f = &forms[d.Source[i]]
	from = i + 1 + int(f.length)
	if !f.known || from+int(f.extra) > len(d.Source) {
		return nil, d.failAt(CodeMalformedMessagePack, i), 0
	}
	size = int(f.size)
	for _, c := range d.Source[i+1 : from] {
		size = size<<8 | int(c)
	}
	from += int(f.extra)
	needed := size
	if f.kind == KindObject {
		needed = 2 * size
	}
	if needed > len(d.Source)-from {
		return nil, d.failAt(CodeMalformedMessagePack, i), 0
	}
	return f, from, size
}

// packedText checks a string and returns where it ends.
func (d *Document) packedText(from, to int) int {
	if text := d.Source[from:to]; !utf8.Valid(text) {
		return d.failAt(CodeInvalidUTF8, from+firstInvalid(text))
	}
	return to
}

func isFinite(value []byte) bool {
	switch value[0] {
	case msgpcode.Float:
		return binary.BigEndian.Uint32(value[1:])>>23&0xff != 0xff
	case msgpcode.Double:
		return binary.BigEndian.Uint64(value[1:])>>52&0x7ff != 0x7ff
	}
	return true
}

// appendPacked appends a number as JSON text. A float becomes the shortest decimal that
// round-trips, with an exponent where JavaScript and Go use one.
func appendPacked(b, value []byte) []byte {
	code, rest := value[0], value[1:]
	switch {
	case msgpcode.IsFixedNum(code):
		return strconv.AppendInt(b, int64(int8(code)), 10)
	case code == msgpcode.Float:
		return appendFloat(b, float64(math.Float32frombits(binary.BigEndian.Uint32(rest))), 32)
	case code == msgpcode.Double:
		return appendFloat(b, math.Float64frombits(binary.BigEndian.Uint64(rest)), 64)
	}
	var n uint64
	for _, c := range rest {
		n = n<<8 | uint64(c)
	}
	if code < msgpcode.Int8 {
		return strconv.AppendUint(b, n, 10)
	}
	unused := 64 - 8*len(rest)
	return strconv.AppendInt(b, int64(n<<unused)>>unused, 10)
}

func appendFloat(b []byte, x float64, bits int) []byte {
	format := byte('f')
	if size := math.Abs(x); size >= 1e21 || size < 1e-6 && size != 0 {
		format = 'e'
	}
	from := len(b)
	b = strconv.AppendFloat(b, x, format, -1, bits)
	if format == 'f' && !bytes.Contains(b[from:], []byte{'.'}) {
		b = append(b, ".0"...)
	}
	return b
}
