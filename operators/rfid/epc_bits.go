package rfid

import (
	"fmt"
	mathbits "math/bits"
	"strconv"
	"strings"
)

// bits is a string of bits that is written at its end and read from its begin.
type bits struct {
	words      [maxHex/16 + 1]uint64 // the first bit is the highest
	size, read int
	bad        bool // read beyond the end
}

func (b *bits) put(v uint64, n int) {
	v <<= 64 - n
	word, used := b.size/64, b.size%64
	b.words[word] |= v >> used
	b.words[word+1] |= v << (64 - used)
	b.size += n
}

// peek returns n bits from a position on, with zeros beyond the end.
func (b *bits) peek(at, n int) uint64 {
	word, skip := at/64, at%64
	return (b.words[word]<<skip | b.words[word+1]>>(64-skip)) >> (64 - n)
}

func (b *bits) take(n int) uint64 {
	if b.read+n > b.size {
		b.bad = true
		return 0
	}
	b.read += n
	return b.peek(b.read-n, n)
}

// rest says whether only zeros are left.
func (b *bits) rest() bool {
	for at := b.read; at < b.size; at += 64 {
		if b.peek(at, 64) != 0 {
			return false
		}
	}
	return true
}

const hexDigits = "0123456789ABCDEF"

// hex writes the bits as hexadecimal digits, the last filled up with zeros.
func (b *bits) hex() string {
	var s strings.Builder
	for i := 0; i < b.size; i += 4 {
		s.WriteByte(hexDigits[b.peek(i, 4)])
	}
	return s.String()
}

// maxHex is the longest memory bank that a tag has for its code, in digits.
const maxHex = 128

func ofHex(s string) (*bits, bool) {
	if len(s) < 2 || len(s) > maxHex {
		return nil, false
	}
	b := &bits{}
	for i := range len(s) {
		c := s[i]
		if c >= 'a' && c <= 'f' {
			c -= 'a' - 'A'
		}
		v := strings.IndexByte(hexDigits, c)
		if v < 0 {
			return nil, false
		}
		b.put(uint64(v), 4)
	}
	return b, true
}

// SGTIN+ of version 2 holds a GTIN digit by digit and a serial number in the shortest
// of several encodings; what comes behind is the item's further data.
const (
	plus       = "sgtin+"
	plusHeader = 0xF7
	gtinDigits = 14
	maxSerial  = 20
)

// Encodings of a serial number; each has an alphabet, but for the first.
const (
	asNumber = iota
	asUpperHex
	asLowerHex
	asBase64
	asText
)

var alphabets = [...]struct {
	bits  int
	chars string
}{
	asUpperHex: {4, hexDigits},
	asLowerHex: {4, "0123456789abcdef"},
	asBase64:   {6, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"},
}

// numberBits is how many bits a number of so many digits takes.
var numberBits = [maxSerial + 1]int{0, 4, 7, 10, 14, 17, 20, 24, 27, 30, 34, 37, 40, 44, 47, 50, 54, 57, 60, 64, 67}

// ten19 splits a number of up to 20 digits into two that fit into 64 bits.
const ten19 = 10_000_000_000_000_000_000

func readPlus(b *bits) (EPC, error) {
	more := b.take(1) == 1
	c := EPC{Kind: plus, Tag: plus, Filter: int(b.take(3))}
	gtin := make([]byte, 0, gtinDigits)
	for range gtinDigits {
		gtin = append(gtin, '0'+byte(b.take(4)))
	}
	if b.bad || !isDigits(string(gtin)) || gtin[gtinDigits-1] != '0'+checkDigit(string(gtin[:gtinDigits-1])) {
		return EPC{}, invalid("%s: the GTIN's check digit is wrong", plus)
	}
	serial, ok := readSerial(b)
	if !ok || b.bad || !more && !b.rest() {
		return EPC{}, invalid("%s: the serial number is none", plus)
	}
	c.Parts = []string{string(gtin), serial}
	return c, nil
}

func readSerial(b *bits) (string, bool) {
	encoding, n := int(b.take(3)), int(b.take(5))
	if n == 0 || n > maxSerial {
		return "", false
	}
	var s strings.Builder
	switch encoding {
	case asNumber:
		high := b.take(max(0, numberBits[n]-64))
		first, rest := mathbits.Div64(high, b.take(min(64, numberBits[n])), ten19)
		if first > 0 {
			fmt.Fprintf(&s, "%d%019d", first, rest)
		} else {
			s.WriteString(strconv.FormatUint(rest, 10))
		}
	case asUpperHex, asLowerHex, asBase64:
		for range n {
			s.WriteByte(alphabets[encoding].chars[b.take(alphabets[encoding].bits)])
		}
	case asText:
		for range n {
			c := byte(b.take(7))
			if !isText7(c) {
				return "", false
			}
			s.WriteByte(c)
		}
	default:
		return "", false
	}
	return s.String(), s.Len() == n
}

// encodingOf is the shortest encoding of a serial number.
func encodingOf(serial string) int {
	if isDigits(serial) && (serial == "0" || serial[0] != '0') {
		return asNumber
	}
	for e := asUpperHex; e <= asBase64; e++ {
		if strings.Trim(serial, alphabets[e].chars) == "" {
			return e
		}
	}
	return asText
}

func (c *EPC) writePlus() *bits {
	b, serial := &bits{}, c.Parts[1]
	b.put(plusHeader, 8)
	b.put(uint64(c.Filter), 4) // no further data
	for i := range gtinDigits {
		b.put(uint64(c.Parts[0][i]-'0'), 4)
	}
	e := encodingOf(serial)
	b.put(uint64(e), 3)
	b.put(uint64(len(serial)), 5)
	switch e {
	case asNumber:
		cut := max(0, len(serial)-19)
		first, _ := strconv.ParseUint("0"+serial[:cut], 10, 64) // they are digits, and not too many
		rest, _ := strconv.ParseUint(serial[cut:], 10, 64)
		high, low := mathbits.Mul64(first, ten19)
		low, carry := mathbits.Add64(low, rest, 0)
		b.put(high+carry, max(0, numberBits[len(serial)]-64))
		b.put(low, min(64, numberBits[len(serial)]))
	case asText:
		for i := range len(serial) {
			b.put(uint64(serial[i]), 7)
		}
	default:
		for i := range len(serial) {
			b.put(uint64(strings.IndexByte(alphabets[e].chars, serial[i])), alphabets[e].bits)
		}
	}
	return b
}
