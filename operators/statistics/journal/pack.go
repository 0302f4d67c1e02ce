package journal

import "encoding/binary"

// A page is a sequence of entries. Numbers are varints, and a text is its length and its bytes.
//
//	entry   head, body; each as a text. An empty head stands for that of the entry before
//	head    day, origin, channel, currency
//	body    kind | marks<<3 | hasSerial, [serial], [reason, return channel: of a return], line…
//	line    fields in two bytes, units, and those of the following that fields has a bit for:
//	        location, SKU, brand, category, style, amount, day less that of the head, discount, unmet

// Bits of a line's fields.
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

// appendLine takes the day of the line's entry.
func appendLine(b []byte, l *Line, day int64) []byte {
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
