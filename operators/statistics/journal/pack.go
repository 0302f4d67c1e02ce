package journal

import (
	"encoding/binary"
	"math"
	"math/bits"
)

// A page is a sequence of entries. Numbers are varints, and a text is its length and its bytes.
//
//	entry   head, body; each as a text. An empty head stands for that of the entry before
//	head    day, origin, channel, currency
//	body    [area], kind | marks<<3 | hasSerial, [serial], [reason, return channel: of a return], line…
//	area    a zero byte, and an [Area] in four bytes, low byte first
//	line    a full line or a plain one
//	full    fields in two bytes, units, and those of the following that fields has a bit for:
//	        location, SKU, brand, category, style, amount, day less that of the head, discount, unmet
//	plain   a [plainHeader]; amount and discount, low byte first; location, SKU, brand, category, style
//
// A full line can hold anything, but each of its fields must be read to find the next. Nearly all lines are plain
// ones, which say in their first eight bytes where everything is. That halves the work of reading them.

// plainHeader has one byte each, from the lowest, for: its flags and the amount's length, the discount's length, the
// units, and the lengths of the five texts.
type plainHeader uint64

const (
	plainHeaderBytes = 8

	isPlain         = 1 << 7 // which no full line has in its first byte
	hasLastLocation = 1 << 6 // that of the line before, so its own is left out
)

// Positions in a [plainHeader].
const (
	discountLengthByte = 1 + iota
	unitsByte
	locationLengthByte
	skuLengthByte
	brandLengthByte
	categoryLengthByte
	styleLengthByte
)

func (h plainHeader) readByte(number int) int { return int(uint8(h >> (8 * number))) }
func (h plainHeader) amountLength() int       { return int(h & 0xf) }

// Bits of a full line's fields.
const (
	hasLocation = 1 << iota
	hasSKU
	hasBrand
	hasCategory
	hasStyle
	hasAmount
	isUnserved
	hasDay
	hasDiscount
	hasUnmet
	hadFailed
	isAnonymous
)

// The first byte of a body.
const (
	kindMask   = 1<<marksShift - 1
	marksShift = 3
	hasSerial  = 1 << 7

	areaFollows = 0 // no kind has this number
)

func appendText[T string | []byte](b []byte, text T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

func appendHead(b []byte, e *Entry, day int64) []byte {
	b = binary.AppendVarint(b, day)
	b = appendText(b, e.Origin)
	b = appendText(b, e.Channel)
	return appendText(b, e.Currency)
}

// beginBody appends what precedes the lines.
func beginBody(b []byte, e *Entry) []byte {
	if e.Area != 0 {
		b = binary.LittleEndian.AppendUint32(append(b, areaFollows), uint32(e.Area))
	}
	first := byte(e.Kind) | byte(e.Marks)<<marksShift
	if e.Serial == 0 {
		b = append(b, first)
	} else {
		b = binary.AppendUvarint(append(b, first|hasSerial), e.Serial)
	}
	if e.Kind == Returned {
		b = appendText(b, e.Reason)
		b = appendText(b, e.ReturnChannel)
	}
	return b
}

// appendLine takes the day of the line's entry, and the line before in that entry, which may be nil.
func appendLine(b []byte, l, before *Line, day int64) []byte {
	if l.IsUnserved || l.HadFailed || l.IsAnonymous || l.Unmet != 0 || l.Day != day {
		return appendFullLine(b, l, day)
	}
	if uint64(l.Units)|uint64(len(l.Location)|len(l.SKU)|len(l.Brand)|len(l.Category)|len(l.Style)) > math.MaxUint8 {
		return appendFullLine(b, l, day)
	}
	return appendPlainLine(b, l, before != nil && before.Location == l.Location)
}

func appendPlainLine(b []byte, l *Line, isAtLastLocation bool) []byte {
	flags, location := isPlain, l.Location
	if isAtLastLocation {
		flags, location = isPlain|hasLastLocation, ""
	}
	amountBytes, discountBytes := measureNumber(uint64(l.Amount)), measureNumber(uint64(l.Discount))
	b = append(b, byte(flags|amountBytes), byte(discountBytes), byte(l.Units),
		byte(len(location)), byte(len(l.SKU)), byte(len(l.Brand)), byte(len(l.Category)), byte(len(l.Style)))
	b = binary.LittleEndian.AppendUint64(b, uint64(l.Amount))[:len(b)+amountBytes]
	if discountBytes > 0 {
		b = binary.LittleEndian.AppendUint64(b, uint64(l.Discount))[:len(b)+discountBytes]
	}
	b = append(b, location...)
	if len(l.SKU)|len(l.Category)|len(l.Style) == 0 { // as in most entries about fulfilment, which this spares three calls
		return append(b, l.Brand...)
	}
	b = append(b, l.SKU...)
	b = append(b, l.Brand...)
	b = append(b, l.Category...)
	return append(b, l.Style...)
}

// measureNumber returns how many bytes a number has without its leading zeros.
func measureNumber(n uint64) int { return (bits.Len64(n) + 7) / 8 }

func appendFullLine(b []byte, l *Line, day int64) []byte {
	fieldsAt, fields := len(b), uint16(0)
	b = binary.AppendVarint(append(b, 0, 0), l.Units)
	if l.Location != "" {
		b, fields = appendText(b, l.Location), fields|hasLocation
	}
	if l.SKU != "" {
		b, fields = appendText(b, l.SKU), fields|hasSKU
	}
	if l.Brand != "" {
		b, fields = appendText(b, l.Brand), fields|hasBrand
	}
	if l.Category != "" {
		b, fields = appendText(b, l.Category), fields|hasCategory
	}
	if l.Style != "" {
		b, fields = appendText(b, l.Style), fields|hasStyle
	}
	if l.Amount != 0 {
		b, fields = binary.AppendVarint(b, int64(l.Amount)), fields|hasAmount
	}
	if l.Day != day {
		b, fields = binary.AppendVarint(b, l.Day-day), fields|hasDay
	}
	if l.Discount != 0 {
		b, fields = binary.AppendVarint(b, int64(l.Discount)), fields|hasDiscount
	}
	if l.Unmet != 0 {
		b, fields = binary.AppendVarint(b, l.Unmet), fields|hasUnmet
	}
	fields |= bitIf(l.IsUnserved, isUnserved) | bitIf(l.HadFailed, hadFailed) | bitIf(l.IsAnonymous, isAnonymous)
	binary.BigEndian.PutUint16(b[fieldsAt:], fields)
	return b
}

func bitIf(holds bool, bit uint16) uint16 {
	if holds {
		return bit
	}
	return 0
}
