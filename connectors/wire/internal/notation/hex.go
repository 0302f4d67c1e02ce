package notation

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/operators/rfid/epc"
)

// RespellTag returns a tag as operators read it, or nil if it names no single object. A product's code
// in bare digits is returned too, since a tag may hold the same digits as a shop's own number.
func RespellTag(text []byte) (tag []byte, class bool) {
	if epc.IsPlain(text) && IsHex(text) {
		return text, false
	}
	r, err := epc.Read(string(text))
	if err != nil || r.Text == "" {
		return nil, r.Class
	}
	return []byte(r.Text), r.Class
}

// RespellBeacon writes the parts of a beacon's name: UUIDs with dashes, Eddystone's namespace and
// instance as bare digits. Letter case is left to the operators.
func RespellBeacon(name []byte) []byte {
	if first, rest, more := bytes.Cut(name, []byte{'/'}); more {
		return slices.Concat(RespellBeacon(first), []byte{'/'}, RespellBeacon(rest))
	}
	if len(name) <= 12 || len(name) == 36 && name[8] == '-' && name[23] == '-' {
		return name
	}
	switch d := bareHex(bytes.Trim(bytes.TrimPrefix(name, []byte("urn:uuid:")), "{}")); len(d) {
	case 32:
		return fmt.Appendf(nil, "%s-%s-%s-%s-%s", d[:8], d[8:12], d[12:16], d[16:20], d[20:])
	case 20, 12:
		return d
	}
	return name
}

// bareHex returns hexadecimal digits without 0x and separators, or nil for other text.
func bareHex(text []byte) []byte {
	if !IsHex(text) {
		text = []byte(hexDecoration.Replace(string(text)))
	}
	if !IsHex(text) {
		return nil
	}
	return text
}

var hexDecoration = strings.NewReplacer("0x", "", "0X", "", " ", "", "-", "", ":", "")

// eachByte repeats a byte in a word, to handle eight characters at once.
const eachByte = 0x0101010101010101

// IsHex reports whether text is one or more hexadecimal digits.
func IsHex(text []byte) bool {
	rest := text
	for ; len(rest) >= 8; rest = rest[8:] {
		// Adding 0x80 less a bound sets the high bit of each ASCII character that is at least that bound.
		w := binary.LittleEndian.Uint64(rest)
		lower := w | 0x20*eachByte
		digits := (w + (0x80-'0')*eachByte) &^ (w + (0x7F-'9')*eachByte)
		letters := (lower + (0x80-'a')*eachByte) &^ (lower + (0x7F-'f')*eachByte)
		if (digits|letters)&^w&(0x80*eachByte) != 0x80*eachByte {
			return false
		}
	}
	for _, c := range rest {
		if c-'0' > 9 && (c|0x20)-'a' > 5 {
			return false
		}
	}
	return len(text) > 0
}

// CapitalizeHex changes hexadecimal digits to capitals, in place.
//
// Of such digits only letters have bit 6 (0x40), and they are capitals without bit 5 (0x20). So bit 6, shifted
// down by one, is the bit to clear. That needs no branch, and works on eight digits at once.
func CapitalizeHex(digits []byte) {
	for ; len(digits) >= 8; digits = digits[8:] {
		w := binary.LittleEndian.Uint64(digits)
		binary.LittleEndian.PutUint64(digits, w&^(w&(0x40*eachByte)>>1))
	}
	for i, c := range digits {
		digits[i] = c &^ (c & 0x40 >> 1)
	}
}
