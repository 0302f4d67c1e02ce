package codec

import (
	"fmt"
	"math"

	"anabranch.dev/state"
)

// decoder is a visitor that writes what it reads. After its first error it
// reads nothing more and leaves every field as it is.
type decoder struct {
	b     []byte
	pos   int
	level uint8
	err   error
	left  int // values not yet read in the open array
	depth int
	outer [maxDepth]int // left of the arrays around it

	// window is a copy of the bytes before windowEnd. Strings are parts of it, so
	// that neighbours share one allocation.
	window    string
	windowEnd int
}

// windowBytes bounds the memory that a short string keeps alive.
const windowBytes = 128

func (d *decoder) reset() {
	d.b, d.err, d.pos, d.left, d.depth = nil, nil, 0, 0, 0
	d.window, d.windowEnd = "", 0
}

func (d *decoder) fail(format string, args ...any) {
	d.left = 0
	if d.err == nil {
		d.err = fmt.Errorf("%w: byte %d: %s", ErrCorrupt, d.pos, fmt.Sprintf(format, args...))
	}
}

func (d *decoder) value(v state.Visitable) {
	d.openValue()
	if d.err == nil {
		v.Visit(d)
	}
	d.close()
}

// openValue reads the beginning of a whole value: its header and level.
func (d *decoder) openValue() {
	d.left = 1
	if !d.open() {
		return
	}
	var level uint64
	d.Uint("", &level)
	if level > math.MaxUint8 {
		d.fail("level %d", level)
	}
	d.level = uint8(level)
}

// open enters an array.
func (d *decoder) open() bool {
	n := d.arrayLen(d.next())
	if d.depth == maxDepth {
		d.fail("nested too deep")
	}
	if d.err != nil {
		return false
	}
	d.outer[d.depth] = d.left
	d.depth++
	d.left = n
	return true
}

// close leaves an array, all values of which must have been read.
func (d *decoder) close() {
	if d.err != nil {
		return
	}
	if d.left != 0 {
		d.fail("%d more fields than level %d has", d.left, d.level)
		return
	}
	d.depth--
	d.left = d.outer[d.depth]
}

// codeNone is the code that MessagePack never uses.
const codeNone = 0xc1

// next reads the code of the open array's next value, or codeNone if there is none.
func (d *decoder) next() byte {
	pos := d.pos
	if d.left == 0 || uint(pos) >= uint(len(d.b)) {
		return codeNone
	}
	d.left--
	d.pos++
	return d.b[pos]
}

// refuse fails for a code that does not begin what is wanted.
func (d *decoder) refuse(code byte, want string) {
	switch {
	case code == codeNone && d.left == 0:
		d.fail("too few fields for level %d", d.level)
	case code == codeNone && d.pos == len(d.b):
		d.fail("cut short")
	default:
		d.fail("code %#x is not %s", code, want)
	}
}

// Level implements [state.Visitor], as do the methods below.
func (d *decoder) Level() uint8 { return d.level }

func (d *decoder) Int(_ string, p *int64) {
	code := d.next()
	n := int64(int8(code))
	switch {
	case n >= -32:
	case code >= codeInt8 && code <= codeInt64:
		n = d.negative(code)
	default:
		if n = int64(d.unsigned(code)); n < 0 {
			d.fail("number out of range")
		}
	}
	if d.err == nil {
		*p = n
	}
}

func (d *decoder) Uint(_ string, p *uint64) {
	code := d.next()
	n := uint64(code)
	if code > math.MaxInt8 {
		n = d.unsigned(code)
	}
	if d.err == nil {
		*p = n
	}
}

func (d *decoder) Bool(_ string, p *bool) {
	if code := d.next(); code == codeTrue || code == codeFalse {
		*p = code == codeTrue
	} else {
		d.refuse(code, "a bool")
	}
}

func (d *decoder) String(_ string, p *string) {
	code := d.next()
	var n uint64
	switch {
	case code == codeFixedStr:
		*p = ""
		return
	case code&^31 == codeFixedStr:
		n = uint64(code & 31)
	case code == codeStr8:
		n = d.shortest(1, 31)
	case code == codeStr16:
		n = d.shortest(2, math.MaxUint8)
	case code == codeStr32:
		n = d.shortest(4, math.MaxUint16)
	default:
		d.refuse(code, "a string")
	}
	from := d.pos
	if !d.skip(n) {
		return
	}
	if d.pos > d.windowEnd {
		d.windowEnd = max(d.pos, min(from+windowBytes, len(d.b)))
		d.window = string(d.b[from:d.windowEnd])
	}
	*p = d.window[len(d.window)-(d.windowEnd-from):][:n]
}

func (d *decoder) Bytes(_ string, p *[]byte) {
	code := d.next()
	var n uint64
	switch code {
	case codeBin8:
		n = d.big(1)
	case codeBin16:
		n = d.shortest(2, math.MaxUint8)
	case codeBin32:
		n = d.shortest(4, math.MaxUint16)
	default:
		d.refuse(code, "a byte string")
	}
	from := d.pos
	if !d.skip(n) {
		return
	}
	*p = nil
	if n > 0 {
		*p = append(make([]byte, 0, n), d.b[from:d.pos]...)
	}
}

func (d *decoder) Time(_ string, p *state.Time) { d.Int("", (*int64)(p)) }

func (d *decoder) Decimal(_ string, p *state.Decimal) { d.Int("", (*int64)(p)) }

func (d *decoder) Nested(_ string, _ state.Visitable, raw *[]byte) { d.Bytes("", raw) }

func (d *decoder) BeginStruct(string) { d.open() }
func (d *decoder) EndStruct()         { d.close() }

func (d *decoder) BeginOptional(string, bool) bool {
	if d.left > 0 && d.pos < len(d.b) && d.b[d.pos] == codeNil {
		d.left--
		d.pos++
		return false
	}
	return d.open()
}

func (d *decoder) EndOptional() { d.close() }

func (d *decoder) BeginList(string, int) int {
	if !d.open() {
		return 0
	}
	return d.left
}

func (d *decoder) EndList() { d.close() }
