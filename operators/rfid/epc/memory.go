package epc

import (
	"encoding/base64"
	"encoding/hex"
	"strconv"
	"strings"
)

const (
	wordDigits  = 4  // a tag's memory has words of 16 bits
	usualDigits = 24 // of the shortest codes, which nearly all tags have
)

// IsPlain reports whether [Read] would return hexadecimal digits as they are, if that can be told
// from their length and beginning. It spares nearly all reads the parser.
func IsPlain(digits []byte) bool {
	if len(digits) != usualDigits { // an SGTIN-198, unless the first or second word is like a PC word
		return len(digits) == 52 && string(digits[:2]) == "36" && digits[2] < '6' && string(digits[2:4]) != "00" && string(digits[6:8]) != "00"
	}
	switch string(digits[:2]) {
	case "30":
		return digits[2] < '6' // no reserved filter value
	case "01", "80", "AA", "F7", "f7", "FB", "fb", "Fb", "fB": // perhaps an element string, base64, or such a value
		return false
	}
	return true
}

// hexDecoration is what programs put before and between hexadecimal digits.
var hexDecoration = strings.NewReplacer("0x", "", "0X", "", " ", "", "-", "", ":", "")

func isHex(text string) bool {
	for i := range len(text) {
		if c := text[i]; c-'0' > 9 && (c|0x20)-'a' > 5 {
			return false
		}
	}
	return text != ""
}

// readDigits reads hexadecimal digits, which may also be a barcode's. They need not be an EPC: customers
// wear other shops' tags.
func readDigits(digits string) Reading {
	if r, ok := readBarcode(digits); ok {
		return r
	}
	code := cutMemory(digits)
	if c, err := Parse(code); err == nil {
		return c.describe(code)
	}
	code = strings.ToUpper(code)
	return Reading{Key: code, Text: code, Own: true}
}

// readBarcode tells a GTIN or an element string from a tag's memory that happens to read as one. A check
// digit speaks for the first; the length of whole words and a company prefix of zeros speak against it.
func readBarcode(digits string) (Reading, bool) {
	if n := len(digits); n >= usualDigits && n%wordDigits == 0 && digits[:2] != "01" && digits[:4] != keyGRAI.ai &&
		(n == usualDigits || digits[0] != '1') { // a date may come first
		return Reading{}, false
	}
	r, err := readElements(digits)
	if err != nil {
		return Reading{}, false
	}
	if r.Class {
		r.Text = digits
	}
	if r.GTIN != "" {
		return r, len(digits) <= gtinDigits || !strings.HasPrefix(r.GTIN[1:], "00000000") // a GTIN-8 has five
	}
	ai, value, _ := strings.Cut(r.Key[1:], ")")
	return r, ai != keyGIAI.ai && !strings.HasPrefix(value[1:], "000000") // a GIAI has no check digit
}

// cutMemory returns the code among what a reader reports with it: the protocol control (PC) word before
// it, the whole memory bank that begins with a CRC and that word, or the chip's id behind it. In words of 16 bits:
//
//	memory    CRC | PC | up to two more control words | code
//	PC word   count of the words behind it (5 bits) | has user memory (1) | has more control words (1) | 1 bit | attributes (8)
func cutMemory(digits string) string {
	if len(digits) <= usualDigits {
		return digits
	}
	_, err := Parse(digits)
	// A CRC can look like a PC word, so a bank with the right one comes first, and one with another last.
	for turn, at := range [...]int{wordDigits, 0, wordDigits} {
		pc, _ := strconv.ParseUint(digits[at:at+wordDigits], 16, 16)
		from := at + wordDigits
		to := from + int(pc>>11)*wordDigits
		checked := turn == 0
		if to-from < usualDigits || to > len(digits) || checked && !hasCRC(digits[:to]) {
			continue
		}
		// A long or padded code can look like a PC word and a code, but seldom with a CRC or without attribute bits.
		// So can a shop's own number in ASCII, whose characters would be attribute bits that tags hardly have.
		if !checked && (pc&0xFF >= ' ' || err == nil && (at > 0 || pc&0xFF != 0)) {
			continue
		}
		if code := cutExtendedPC(digits[from:to], pc); code != "" {
			return code
		}
		if err != nil && (checked || at == 0 && to == len(digits) && pc&^0x0400 == 0x3000) { // a shop's own code
			return digits[from:]
		}
	}
	if chip := len(digits) - usualDigits; err != nil && chip >= usualDigits && strings.EqualFold(digits[chip:chip+2], "E2") {
		if _, err := Parse(digits[:chip]); err == nil {
			return digits[:chip]
		}
	}
	return digits
}

// cutExtendedPC returns the code in the words that a PC word counts, or "". Up to two more control words
// precede it if the PC word says so.
func cutExtendedPC(words string, pc uint64) string {
	const extended = 0x0200
	for skip := 0; skip == 0 || pc&extended != 0 && skip <= 2*wordDigits; skip += wordDigits {
		if _, err := Parse(words[skip:]); err == nil {
			return words[skip:]
		}
	}
	return ""
}

// hasCRC reports whether the first word is the CRC-16 of the others (EPC Gen2, annex F).
func hasCRC(digits string) bool {
	b, _ := hex.DecodeString(digits)
	crc := uint16(0xFFFF)
	for _, octet := range b[2:] {
		crc ^= uint16(octet) << 8
		for range 8 {
			crc = crc<<1 ^ crc>>15*0x1021
		}
	}
	return ^crc == uint16(b[0])<<8|uint16(b[1])
}

// DecodeBase64 returns the hexadecimal digits of a tag's memory in base64 or base64url, or "".
func DecodeBase64(text string) string {
	encoding := base64.RawURLEncoding
	if strings.ContainsAny(text, "+/") {
		encoding = base64.RawStdEncoding
	}
	b, err := encoding.DecodeString(strings.TrimRight(text, "="))
	switch {
	case err != nil || len(b)%2 != 0 || len(b) > maxHex/2:
		return ""
	case len(b) >= usualDigits && isHex(string(b)): // the digits were encoded, not the bits
		return string(b)
	}
	return strings.ToUpper(hex.EncodeToString(b))
}

// guessBase64 is [DecodeBase64] for a sender that does not say what it sends. Labels and mistyped
// hexadecimal decode too, but have letters of one case, and no run of A, which stands for zeros.
func guessBase64(text string) string {
	digits := DecodeBase64(text)
	switch mixed := text != strings.ToUpper(text) && text != strings.ToLower(text); {
	case strings.HasSuffix(text, "=") && len(text)%4 == 0:
		return digits
	case len(digits) < usualDigits:
		return ""
	case mixed, strings.Contains(text, "AAAA"), len(digits) < len(text):
		return digits
	}
	if c, err := Parse(digits); err == nil && (c.Kind == "sgtin" || strings.Contains(text, "AA")) {
		return digits
	}
	return ""
}

// isSmallBase64 recognises 96 bits that are mostly zeros, whose base64 may consist of hexadecimal digits.
func isSmallBase64(text string) bool { return len(text) == 16 && strings.HasPrefix(text, "AAAAAAAAAA") }
