package journal

import "anabranch.dev/state"

// Reader unpacks a page. Its texts are parts of the page, so clone those that you keep.
// It panics if the page is damaged.
type Reader struct {
	Entry Entry

	page        string // what is left of it
	packedLines string // of the entry
	lines       []Line
}

// NewReader returns a reader that stands before the first entry of a [Page.Packed].
func NewReader(packed string) *Reader { return &Reader{page: packed} }

// Reset moves the reader before the first entry of another page, and keeps its memory.
func (r *Reader) Reset(packed string) { r.page = packed }

// NextEntry moves to the next entry, whether or not the lines of this one were read. It returns false at the end.
func (r *Reader) NextEntry() bool {
	if r.page == "" {
		return false
	}
	head, bodyAt := readText(r.page, 0)
	body, end := readText(r.page, bodyAt)
	r.page = r.page[end:]

	e, at := &r.Entry, 0
	if head != "" {
		e.Day, at = readNumber(head, at)
		e.Origin, at = readText(head, at)
		e.Channel, at = readText(head, at)
		e.Currency, _ = readText(head, at)
	}
	e.Kind, e.Marks = Kind(body[0]&kindMask), Marks(body[0]&^hasSerial>>marksShift)
	e.Serial, e.Reason, e.ReturnChannel = 0, "", ""
	at = 1
	if body[0]&hasSerial != 0 {
		e.Serial, at = readUnsigned(body, at)
	}
	if e.Kind == Returned {
		e.Reason, at = readText(body, at)
		e.ReturnChannel, at = readText(body, at)
	}
	r.packedLines = body[at:]
	return true
}

// ReadLines unpacks the lines of the entry. The next call overwrites them.
func (r *Reader) ReadLines() []Line {
	count := 0
	for at := 0; at < len(r.packedLines); count++ {
		if count == len(r.lines) {
			r.lines = append(r.lines, Line{})
		}
		at = readLine(&r.lines[count], r.packedLines, at, r.Entry.Day)
	}
	return r.lines[:count]
}

// The functions below take a position and return the next, which the compiler keeps in a register.
// Package binary can't read varints from a string.

// readLine takes the day of the line's entry.
func readLine(l *Line, packed string, at int, day int64) (next int) {
	fields := uint16(packed[at])<<8 | uint16(packed[at+1])
	*l = Line{}
	l.IsUnserved, l.HadFailed, l.IsAnonymous = fields&isUnserved != 0, fields&hadFailed != 0, fields&isAnonymous != 0
	l.Units, at = readNumber(packed, at+2)
	if fields&hasLocation != 0 {
		l.Location, at = readText(packed, at)
	}
	if fields&hasSKU != 0 {
		l.SKU, at = readText(packed, at)
	}
	if fields&hasBrand != 0 {
		l.Brand, at = readText(packed, at)
	}
	if fields&hasCategory != 0 {
		l.Category, at = readText(packed, at)
	}
	if fields&hasStyle != 0 {
		l.Style, at = readText(packed, at)
	}
	var amount, daysLater, discount int64
	if fields&hasAmount != 0 {
		amount, at = readNumber(packed, at)
	}
	if fields&hasDay != 0 {
		daysLater, at = readNumber(packed, at)
	}
	if fields&hasDiscount != 0 {
		discount, at = readNumber(packed, at)
	}
	if fields&hasUnmet != 0 {
		l.Unmet, at = readNumber(packed, at)
	}
	l.Amount, l.Day, l.Discount = state.Decimal(amount), day+daysLater, state.Decimal(discount)
	return at
}

// readUnsigned does not enter its loop for a number of one byte, as most are.
func readUnsigned(packed string, at int) (uint64, int) {
	n := uint64(packed[at])
	for shift := 7; packed[at] >= 0x80; shift += 7 {
		at++
		n += (uint64(packed[at]) - 1) << (shift & 63) // the 1 takes back the high bit of the byte before
	}
	return n, at + 1
}

// readNumber reads a varint in zigzag encoding.
func readNumber(packed string, at int) (int64, int) {
	n, at := readUnsigned(packed, at)
	return int64((n >> 1) ^ -(n & 1)), at
}

func readText(packed string, at int) (string, int) {
	length, at := readUnsigned(packed, at)
	return packed[at : at+int(length)], at + int(length)
}
