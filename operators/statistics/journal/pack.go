package journal

import "encoding/binary"

// A page is a sequence of entries. Numbers are varints, and a text is its length and its bytes.
//
//	entry   head, body; each as a text. An empty head stands for that of the entry before
//	head    day, origin, channel, currency
//	body    kind | marks<<3 | hasSerial, [serial], [reason, return channel: of a return], line…
//	line    fields, units, and those of the following that fields has a bit for:
//	        location, SKU, brand, category, style, amount, day less that of the head, discount, unmet

// Bits of a line's fields. The common ones come first, so that most lines need one byte for them.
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

func bitIf(holds bool, bit uint64) uint64 {
	if holds {
		return bit
	}
	return 0
}

// appendLine takes the day of the line's entry.
func appendLine(b []byte, l *Line, day int64) []byte {
	if l.SKU == "" && l.Location != "" && l.Day == day && !l.IsUnserved && l.Discount == 0 {
		return appendParcel(b, l)
	}
	fields := bitIf(l.Location != "", hasLocation) | bitIf(l.SKU != "", hasSKU) | bitIf(l.Brand != "", hasBrand) |
		bitIf(l.Category != "", hasCategory) | bitIf(l.Style != "", hasStyle) | bitIf(l.Amount != 0, hasAmount) |
		bitIf(l.IsUnserved, isUnserved) | bitIf(l.Day != day, hasDay) | bitIf(l.Discount != 0, hasDiscount) |
		bitIf(l.Unmet != 0, hasUnmet) | bitIf(l.HadFailed, hadFailed) | bitIf(l.IsAnonymous, isAnonymous)
	b = binary.AppendUvarint(b, fields)
	b = binary.AppendVarint(b, l.Units)
	if fields&hasLocation != 0 {
		b = appendText(b, l.Location)
	}
	if fields&hasSKU != 0 {
		b = appendText(b, l.SKU)
	}
	if fields&hasBrand != 0 {
		b = appendText(b, l.Brand)
	}
	if fields&hasCategory != 0 {
		b = appendText(b, l.Category)
	}
	if fields&hasStyle != 0 {
		b = appendText(b, l.Style)
	}
	if fields&hasAmount != 0 {
		b = binary.AppendVarint(b, int64(l.Amount))
	}
	if fields&hasDay != 0 {
		b = binary.AppendVarint(b, l.Day-day)
	}
	if fields&hasDiscount != 0 {
		b = binary.AppendVarint(b, int64(l.Discount))
	}
	if fields&hasUnmet != 0 {
		b = binary.AppendVarint(b, l.Unmet)
	}
	return b
}

// appendParcel is [appendLine] for served goods without an SKU, as most lines about fulfilment are.
func appendParcel(b []byte, l *Line) []byte {
	b = append(b, byte(hasLocation|bitIf(l.Brand != "", hasBrand)|bitIf(l.Amount != 0, hasAmount)))
	b = appendText(binary.AppendVarint(b, l.Units), l.Location)
	if l.Brand != "" {
		b = appendText(b, l.Brand)
	}
	if l.Amount != 0 {
		b = binary.AppendVarint(b, int64(l.Amount))
	}
	return b
}
