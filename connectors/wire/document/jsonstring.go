package document

import (
	"encoding/binary"
	"encoding/hex"
	"math/bits"
	"unicode/utf16"
	"unicode/utf8"
)

// scanString scans a string whose opening quote lies before i and returns the place
// after its closing quote.
func (d *Document) scanString(src []byte, i int) (end int, escaped bool) {
	for i < len(src) {
		if i+8 <= len(src) {
			found := specialBytes(binary.LittleEndian.Uint64(src[i : i+8]))
			if found == 0 {
				i += 8
				continue
			}
			i += bits.TrailingZeros64(found) / 8
		}
		switch c := src[i]; {
		case c == '"':
			return i + 1, escaped
		case c < 0x20:
			return d.failAt(CodeMalformedJSON, i), false
		case c != '\\':
			i++
		default:
			if i, escaped = d.scanEscape(i), true; i < 0 {
				return -1, false
			}
		}
	}
	return d.failAt(CodeMalformedJSON, i), false
}

// plain marks the bytes of ASCII that stand for themselves inside a JSON string.
var plain = func() (t [256]bool) {
	for c := range t {
		t[c] = c >= 0x20 && c < utf8.RuneSelf && c != '"' && c != '\\'
	}
	return t
}()

// lowBits and highBits have one bit in each of eight bytes.
const lowBits, highBits = 0x0101010101010101, 0x8080808080808080

// specialBytes sets the high bit of the first of eight bytes that is a control character,
// a quote or a backslash, and of none before it (Warren, Hacker's Delight, §6-1).
func specialBytes(w uint64) uint64 {
	return ((w - 0x20*lowBits) | ((w ^ '"'*lowBits) - lowBits) | ((w ^ '\\'*lowBits) - lowBits)) &^ w & highBits
}

// scanEscape checks the escape sequence at i. Half of a surrogate pair is no
// character and is refused, as bytes that are not UTF-8 are.
func (d *Document) scanEscape(i int) int {
	if i+1 >= len(d.Source) {
		return d.failAt(CodeMalformedJSON, i)
	}
	switch d.Source[i+1] {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		return i + 2
	case 'u':
		r, ok := hex4(d.Source, i+2)
		switch {
		case !ok:
			return d.failAt(CodeMalformedJSON, i)
		case !utf16.IsSurrogate(r):
			return i + 6
		}
		if i+7 < len(d.Source) && d.Source[i+6] == '\\' && d.Source[i+7] == 'u' {
			low, ok := hex4(d.Source, i+8)
			if ok && utf16.DecodeRune(r, low) != utf8.RuneError {
				return i + 12
			}
		}
		return d.failAt(CodeInvalidUTF8, i)
	}
	return d.failAt(CodeMalformedJSON, i)
}

func hex4(src []byte, i int) (rune, bool) {
	if i+4 > len(src) {
		return 0, false
	}
	var b [2]byte
	_, err := hex.Decode(b[:], src[i:i+4])
	return rune(b[0])<<8 | rune(b[1]), err == nil
}

// AppendUnescaped appends the string that checked JSON text stands for.
func AppendUnescaped(b, text []byte) []byte {
	for i := 0; i < len(text); i++ {
		if text[i] != '\\' {
			b = append(b, text[i])
			continue
		}
		i++
		switch c := text[i]; c {
		case 'b':
			b = append(b, '\b')
		case 'f':
			b = append(b, '\f')
		case 'n':
			b = append(b, '\n')
		case 'r':
			b = append(b, '\r')
		case 't':
			b = append(b, '\t')
		case 'u':
			r, _ := hex4(text, i+1)
			i += 4
			if utf16.IsSurrogate(r) {
				low, _ := hex4(text, i+3)
				r = utf16.DecodeRune(r, low)
				i += 6
			}
			b = utf8.AppendRune(b, r)
		default: // ", \ and /
			b = append(b, c)
		}
	}
	return b
}

// AppendQuoted appends s as a JSON string. s must be valid UTF-8.
func AppendQuoted(b []byte, s string) []byte {
	b = append(b, '"')
	from := 0
	for i := 0; i < len(s); i++ {
		c := s[i]
		if plain[c] || c >= utf8.RuneSelf {
			continue
		}
		b = append(b, s[from:i]...)
		from = i + 1
		switch c {
		case '"', '\\':
			b = append(b, '\\', c)
		case '\n':
			b = append(b, '\\', 'n')
		case '\t':
			b = append(b, '\\', 't')
		case '\r':
			b = append(b, '\\', 'r')
		default:
			b = hex.AppendEncode(append(b, `\u00`...), []byte{c})
		}
	}
	return append(append(b, s[from:]...), '"')
}

// AppendQuotedBytes is [AppendQuoted] for bytes. It converts them only if they need an escape or are not ASCII.
func AppendQuotedBytes(b, text []byte) []byte {
	for _, c := range text {
		if !plain[c] {
			return AppendQuoted(b, string(text))
		}
	}
	return append(append(append(b, '"'), text...), '"')
}

// IsPlain reports whether s is ASCII and needs no escape.
func IsPlain(s string) bool {
	if len(s) < 8 {
		for i := range len(s) {
			if !plain[s[i]] {
				return false
			}
		}
		return true
	}
	var found uint64
	for i := 0; i < len(s); i += 8 {
		w := binary.LittleEndian.Uint64([]byte(s[min(i, len(s)-8):][:8]))
		found |= specialBytes(w) | w&highBits
	}
	return found == 0
}
