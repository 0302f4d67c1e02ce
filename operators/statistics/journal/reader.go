package journal

import (
	"encoding/binary"

	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// Reader unpacks a page. Its texts are parts of the page, so clone those that you keep.
// It panics if the page is damaged.
type Reader struct {
	Entry Entry

	page              string
	linesAt, linesEnd int // of the entry
	wanted            Texts
	lines             []Line
}

// Texts is a set of the texts that a line has of its product.
type Texts uint16

// The texts of a product.
const (
	TextSKU      Texts = hasSKU
	TextBrand    Texts = hasBrand
	TextCategory Texts = hasCategory
	TextStyle    Texts = hasStyle

	AllTexts = TextSKU | TextBrand | TextCategory | TextStyle
)

// NewReader returns a reader that may leave a product's other texts empty. Call [Reader.Reset] next.
//
// If none is wanted, it may also join neighbouring lines that differ only in their products and numbers.
// Most entries then have a single line. It has the sums of their numbers, except for those that a parcel's lines repeat.
func NewReader(wanted Texts) *Reader { return &Reader{wanted: wanted} }

// Reset moves the reader before the first entry of a [Page.Packed].
func (r *Reader) Reset(packed string) { r.page, r.linesAt, r.linesEnd = packed, 0, 0 }

// NextEntry moves to the next entry, whether or not the lines of this one were read. It returns false at the end.
func (r *Reader) NextEntry() bool {
	page, at, e := r.page, r.linesEnd, &r.Entry
	if at >= len(page) {
		return false
	}
	headBytes, at := packing.UintAt(page, at)
	if headBytes > 0 {
		e.Day, at = packing.IntAt(page, at)
		e.Origin, at = packing.StringAt(page, at)
		e.Channel, at = packing.StringAt(page, at)
		e.Currency, at = packing.StringAt(page, at)
	}
	bodyBytes, at := packing.UintAt(page, at)
	r.linesEnd = at + int(bodyBytes)

	e.Area = 0
	if page[at] == areaFollows {
		e.Area = Area(binary.LittleEndian.Uint32([]byte(page[at+1 : at+5])))
		at += 5
	}
	first := page[at]
	at++
	if e.Kind == Returned { // the entry before
		e.Reason, e.ReturnChannel = "", ""
	}
	e.Kind, e.Marks, e.Serial = Kind(first&kindMask), Marks(first&^hasSerial>>marksShift), 0
	if first&hasSerial != 0 {
		e.Serial, at = packing.UintAt(page, at)
	}
	if e.Kind == Returned {
		e.Reason, at = packing.StringAt(page, at)
		e.ReturnChannel, at = packing.StringAt(page, at)
	}
	r.linesAt = at
	return true
}

// ReadLines unpacks the lines of the entry. The next call overwrites them.
func (r *Reader) ReadLines() []Line {
	packed, count := r.page[:r.linesEnd], 0
	for at := r.linesAt; at < len(packed); count++ {
		if count == len(r.lines) {
			r.lines = append(r.lines, Line{})
		}
		l := &r.lines[count]
		*l = Line{}
		l.Day = r.Entry.Day
		if packed[at]&isPlain == 0 {
			at = readFullLine(l, packed, at)
			continue
		}
		if packed[at]&hasLastLocation != 0 {
			l.Location = r.lines[count-1].Location
		}
		at = r.readPlainLine(l, packed, at)
	}
	return r.lines[:count]
}

// The functions below take a position and return the next, which the compiler keeps in a register.

func (r *Reader) readPlainLine(l *Line, packed string, at int) (next int) {
	h := plainHeader(readWord(packed, at))
	l.Units = int64(h.readByte(unitsByte))
	l.Amount, at = readPlainAmount(packed, at+plainHeaderBytes, h.amountLength())
	if length := h.readByte(discountLengthByte); length > 0 {
		l.Discount, at = readPlainAmount(packed, at, length)
	}
	skuAt := at + h.readByte(locationLengthByte)
	brandAt := skuAt + h.readByte(skuLengthByte)
	categoryAt := brandAt + h.readByte(brandLengthByte)
	styleAt := categoryAt + h.readByte(categoryLengthByte)
	next = styleAt + h.readByte(styleLengthByte)
	if h&hasLastLocation == 0 {
		l.Location = packed[at:skuAt]
	}
	if r.wanted == 0 {
		return r.joinAlikeLines(l, packed, next)
	}
	if r.wanted&TextSKU != 0 {
		l.SKU = packed[skuAt:brandAt]
	}
	if r.wanted&TextBrand != 0 {
		l.Brand = packed[brandAt:categoryAt]
	}
	if r.wanted&TextCategory != 0 {
		l.Category = packed[categoryAt:styleAt]
	}
	if r.wanted&TextStyle != 0 {
		l.Style = packed[styleAt:next]
	}
	return next
}

// joinAlikeLines adds to a plain line the plain ones of its location that follow it, as long as no sum wraps.
func (r *Reader) joinAlikeLines(l *Line, packed string, next int) int {
	const isAlike = isPlain | hasLastLocation
	for next < len(packed) && packed[next]&isAlike == isAlike {
		h := plainHeader(readWord(packed, next))
		amount, at := readPlainAmount(packed, next+plainHeaderBytes, h.amountLength())
		discount, at := readPlainAmount(packed, at, h.readByte(discountLengthByte))
		switch r.Entry.Kind {
		case Promised: // each line repeats the verdict on its parcel
		case Decided, Rejected: // each line repeats the cost of its parcel, if that has one
			l.Units += int64(h.readByte(unitsByte))
		default:
			if !l.Amount.CanAdd(amount) || !l.Discount.CanAdd(discount) {
				return next
			}
			l.Units += int64(h.readByte(unitsByte))
			l.Amount += amount
			l.Discount += discount
		}
		next = at + h.readByte(skuLengthByte) + h.readByte(brandLengthByte) + h.readByte(categoryLengthByte) + h.readByte(styleLengthByte)
	}
	return next
}

// readPlainAmount reads the word that ends with the amount, since a header precedes it but nothing need follow.
func readPlainAmount(packed string, at, length int) (state.Decimal, int) {
	return state.Decimal(readWord(packed, at+length-8) >> uint(64-8*length)), at + length
}

// readWord reads eight bytes, the lowest first. The compiler makes one load of it.
func readWord(packed string, at int) uint64 {
	return binary.LittleEndian.Uint64([]byte(packed[at : at+8]))
}

// readFullLine takes a line that has only the day of its entry.
func readFullLine(l *Line, packed string, at int) (next int) {
	fields := uint16(packed[at])<<8 | uint16(packed[at+1])
	l.IsUnserved, l.HadFailed, l.IsAnonymous = fields&isUnserved != 0, fields&hadFailed != 0, fields&isAnonymous != 0
	l.Units, at = packing.IntAt(packed, at+2)
	if fields&hasLocation != 0 {
		l.Location, at = packing.StringAt(packed, at)
	}
	if fields&hasSKU != 0 {
		l.SKU, at = packing.StringAt(packed, at)
	}
	if fields&hasBrand != 0 {
		l.Brand, at = packing.StringAt(packed, at)
	}
	if fields&hasCategory != 0 {
		l.Category, at = packing.StringAt(packed, at)
	}
	if fields&hasStyle != 0 {
		l.Style, at = packing.StringAt(packed, at)
	}
	var amount, daysLater, discount int64
	if fields&hasAmount != 0 {
		amount, at = packing.IntAt(packed, at)
	}
	if fields&hasDay != 0 {
		daysLater, at = packing.IntAt(packed, at)
	}
	if fields&hasDiscount != 0 {
		discount, at = packing.IntAt(packed, at)
	}
	if fields&hasUnmet != 0 {
		l.Unmet, at = packing.IntAt(packed, at)
	}
	l.Amount, l.Day, l.Discount = state.Decimal(amount), l.Day+daysLater, state.Decimal(discount)
	return at
}
