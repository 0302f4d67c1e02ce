package codec

import (
	"fmt"
	"math"

	"anabranch.dev/state"
)

// Decoder is the visitor that fills a value from MessagePack. A generated Visit method recognises
// it and reads its fields through [Decoder.Fields]. After its first error it reads nothing more
// and leaves all fields unchanged.
type Decoder struct {
	r     FieldReader
	level uint8
	left  int // values not yet read in the open array
	depth int
	outer [maxDepth]int // left of each enclosing array
}

// decode reads all of b into v.
func (d *Decoder) decode(b []byte, v state.Visitable) error {
	d.r.b, d.r.pos, d.r.err, d.r.textEnd, d.r.nestedEnd, d.depth = b, 0, nil, 0, 0, 0
	d.openValue()
	if d.r.err == nil {
		v.Visit(d)
	}
	d.closeArray()
	d.r.b, d.r.text, d.r.nested = nil, "", nil
	if d.r.err == nil && d.r.pos != len(b) {
		return fmt.Errorf("%w: %d bytes left over", ErrCorrupt, len(b)-d.r.pos)
	}
	return d.r.err
}

// Fields begins the next n fields of the open struct. The caller reads exactly so many.
func (d *Decoder) Fields(n int) *FieldReader {
	if d.left -= n; d.left < 0 {
		d.rejectFieldCount()
	}
	return &d.r
}

// rejectFieldCount records the error for an array that has not the fields of its level.
func (d *Decoder) rejectFieldCount() {
	if d.left < 0 {
		d.r.fail("too few fields for level %d", d.level)
	} else {
		d.r.fail("%d more fields than level %d has", d.left, d.level)
	}
}

// openValue reads the beginning of a whole value: its header and level.
func (d *Decoder) openValue() {
	d.left = 1
	if !d.openArray() {
		return
	}
	var level uint64
	if d.Fields(1).Uint(&level); level > math.MaxUint8 {
		d.r.fail("level %d", level)
	}
	d.level = uint8(level)
}

// openArray enters an array.
func (d *Decoder) openArray() bool {
	r := d.Fields(1)
	code := r.nextCode()
	n := int(code ^ codeFixedArray)
	if n > 15 || n > len(r.b)-r.pos {
		n = r.readArrayLen(code)
	}
	if d.depth == maxDepth {
		r.fail("nested too deep")
	}
	if r.err != nil {
		return false
	}
	d.outer[d.depth] = d.left
	d.depth++
	d.left = n
	return true
}

// closeArray leaves an array, all values of which must have been read.
func (d *Decoder) closeArray() {
	if d.left != 0 {
		d.rejectFieldCount()
	} else if d.r.err == nil {
		d.depth--
		d.left = d.outer[d.depth]
	}
}

// Level implements [state.Visitor], as do the methods below.
func (d *Decoder) Level() uint8 { return d.level }

// VisitsRare implements [state.RareVisitor]: they were written if the open struct has more values.
func (d *Decoder) VisitsRare(bool) bool { return d.left > 0 }

// WideDecimal implements [state.WideDecoder].
func (d *Decoder) WideDecimal(_ string, p *state.WideDecimal) { d.Fields(1).WideDecimal(p) }

func (d *Decoder) Int(_ string, p *int64)                          { d.Fields(1).Int(p) }
func (d *Decoder) Uint(_ string, p *uint64)                        { d.Fields(1).Uint(p) }
func (d *Decoder) Bool(_ string, p *bool)                          { d.Fields(1).Bool(p) }
func (d *Decoder) String(_ string, p *string)                      { d.Fields(1).String(p) }
func (d *Decoder) Bytes(_ string, p *[]byte)                       { d.Fields(1).Bytes(p) }
func (d *Decoder) Time(_ string, p *state.Time)                    { d.Fields(1).Int((*int64)(p)) }
func (d *Decoder) Decimal(_ string, p *state.Decimal)              { d.Fields(1).Int((*int64)(p)) }
func (d *Decoder) Nested(_ string, _ state.Visitable, raw *[]byte) { d.Fields(1).Nested(raw) }
func (d *Decoder) BeginStruct(string)                              { d.openArray() }
func (d *Decoder) EndStruct()                                      { d.closeArray() }
func (d *Decoder) EndOptional()                                    { d.closeArray() }
func (d *Decoder) EndList()                                        { d.closeArray() }

func (d *Decoder) BeginOptional(string, bool) bool {
	if r := &d.r; d.left > 0 && r.pos < len(r.b) && r.b[r.pos] == codeNil {
		d.left--
		r.pos++
		return false
	}
	return d.openArray()
}

func (d *Decoder) BeginList(string, int) int {
	if !d.openArray() {
		return 0
	}
	return d.left
}
