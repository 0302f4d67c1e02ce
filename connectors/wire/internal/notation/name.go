package notation

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// NormalizeName removes white space and invisible marks around a name, and composes its
// accents, which macOS writes as separate characters.
func NormalizeName(text []byte) []byte {
	if IsBareName(text) {
		return text
	}
	return norm.NFC.Bytes(bytes.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || IsInvisible(r) }))
}

// IsBareName reports whether a text is printable ASCII without blanks, which has one spelling.
func IsBareName(text []byte) bool {
	for _, c := range text {
		if c-'!' > '~'-'!' {
			return false
		}
	}
	return true
}

// IsInvisible reports whether r is a zero-width space, a mark of direction or the like.
func IsInvisible(r rune) bool { return r >= utf8.RuneSelf && unicode.Is(unicode.Cf, r) }

// HasControl looks for the control characters of ASCII and Latin-1.
func HasControl(b []byte) bool {
	for ; len(b) >= 8; b = b[8:] { // while all lie between 0x20 and 0x7e
		if w := binary.LittleEndian.Uint64(b); ((w-0x20*eachByte)|(w+eachByte))&(0x80*eachByte) != 0 {
			break
		}
	}
	for i, c := range b {
		if c < 0x20 || c == 0x7f || c == 0xc2 && i+1 < len(b) && b[i+1] < 0xa0 {
			return true
		}
	}
	return false
}

// ScientificHint explains text for which [IsScientific] holds.
const ScientificHint = "scientific notation such as 1E+05: a spreadsheet has dropped digits"

// IsScientific recognises what a spreadsheet makes of a long number, such as 4.00638E+12. Digits are
// lost, so different things would share a name. 1E5, without the plus, is an ordinary code.
func IsScientific(text []byte) bool {
	n := len(text)
	return n >= 4 && (text[n-2] == '+' || text[n-3] == '+' || text[n-4] == '+') && scientific.Match(text)
}

var scientific = regexp.MustCompile(`^\d([.,]\d+)?[eE]\+\d+$`)
