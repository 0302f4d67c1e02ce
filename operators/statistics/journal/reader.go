package journal

import "anabranch.dev/state"

// Reader unpacks a page. Its texts are parts of the page, so clone those that you keep.
// It panics if the page is damaged.
type Reader struct {
	Entry Entry
	Line  Line

	page, lines cursor
}

// NewReader returns a reader that stands before the first entry of a [Page.Packed].
func NewReader(packed string) *Reader { return &Reader{page: cursor{text: packed}} }

// NextEntry moves to the next entry, whether or not the lines of this one were read. It returns false at the end.
func (r *Reader) NextEntry() bool {
	if r.page.isAtEnd() {
		return false
	}
	e := &r.Entry
	if head := (cursor{text: r.page.takeText()}); !head.isAtEnd() {
		e.Day = head.takeNumber()
		e.Origin = head.takeText()
		e.Channel = head.takeText()
		e.Currency = head.takeText()
	}
	body := r.page.takeText()
	r.lines = cursor{text: body, at: 1}
	e.Kind, e.Marks = Kind(body[0]&kindMask), Marks(body[0]&^hasSerial>>marksShift)
	e.Serial, e.Reason, e.ReturnChannel = 0, "", ""
	if body[0]&hasSerial != 0 {
		e.Serial = r.lines.takeUnsigned()
	}
	if e.Kind == Returned {
		e.Reason = r.lines.takeText()
		e.ReturnChannel = r.lines.takeText()
	}
	return true
}

// NextLine moves to the next line of the entry. It returns false after the last.
func (r *Reader) NextLine() bool {
	c, l := &r.lines, &r.Line
	if c.isAtEnd() {
		return false
	}
	fields := c.takeFields()
	*l = Line{Day: r.Entry.Day, IsUnserved: fields&isUnserved != 0, HadFailed: fields&hadFailed != 0, IsAnonymous: fields&isAnonymous != 0}
	l.Units = c.takeNumber()
	if fields&hasLocation != 0 {
		l.Location = c.takeText()
	}
	if fields&hasSKU != 0 {
		l.SKU = c.takeText()
	}
	if fields&hasBrand != 0 {
		l.Brand = c.takeText()
	}
	if fields&hasCategory != 0 {
		l.Category = c.takeText()
	}
	if fields&hasStyle != 0 {
		l.Style = c.takeText()
	}
	if fields&hasAmount != 0 {
		l.Amount = state.Decimal(c.takeNumber())
	}
	if fields&hasDay != 0 {
		l.Day += c.takeNumber()
	}
	if fields&hasDiscount != 0 {
		l.Discount = state.Decimal(c.takeNumber())
	}
	if fields&hasUnmet != 0 {
		l.Unmet = c.takeNumber()
	}
	return true
}

// cursor reads varints from a string, which package binary can't.
type cursor struct {
	text string
	at   int
}

func (c *cursor) isAtEnd() bool { return c.at == len(c.text) }

func (c *cursor) takeUnsigned() (n uint64) {
	for at, shift := c.at, 0; ; shift += 7 {
		b := c.text[at]
		at++
		n |= uint64(b&0x7f) << (shift & 63)
		if b < 0x80 {
			c.at = at
			return n
		}
	}
}

func (c *cursor) takeFields() uint16 {
	c.at += 2
	return uint16(c.text[c.at-2])<<8 | uint16(c.text[c.at-1])
}

func (c *cursor) takeNumber() int64 {
	n := c.takeUnsigned()
	return int64(n>>1) ^ -int64(n&1)
}

func (c *cursor) takeText() string {
	length := int(c.takeUnsigned())
	c.at += length
	return c.text[c.at-length : c.at]
}
