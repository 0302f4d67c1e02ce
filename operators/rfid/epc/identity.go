package epc

import (
	"encoding/binary"
	"encoding/hex"
	"strconv"
	"strings"

	"anabranch.dev/operators/event"
)

// Identity is what counting needs to know of a code.
type Identity struct {
	// Key is the same for every notation, and is its own key. It has no filter value, so the
	// key of a case reads as an item.
	Key       string
	GTIN      string // only of a sale item
	Container bool   // an SSCC, or an SGTIN whose filter value says that it is not a sale item
}

// Identify never fails, since tags need not follow the standard: the key of any other code is
// the code itself, in upper case if it is hexadecimal.
func Identify(s string) Identity {
	if id, ok := identifySaleItem(s); ok {
		return id
	}
	c, err := Parse(s)
	if err != nil {
		if _, ok := parseHex(s); ok {
			s = strings.ToUpper(s)
		}
		return Identity{Key: s}
	}
	return c.identify()
}

// IdentifyLegacy is [Identify] for the codes that [ParseLegacy] accepts.
func IdentifyLegacy(s string) (id Identity, ok bool) {
	if id, ok := identifySaleItem(s); ok {
		return id, true
	}
	c, err := ParseLegacy(s)
	if err != nil {
		return Identity{}, false
	}
	return c.identify(), true
}

func (c *Code) identify() Identity {
	key := c.Key()
	if c.IsItem() {
		return Identity{Key: key, GTIN: cutGTIN(key)}
	}
	return Identity{Key: key, Container: c.Kind == "sgtin" || c.Kind == "sscc"}
}

// identifySaleItem is a shortcut with one allocation for nearly all reads: sale items in
// hexadecimal SGTIN-96, or as a pure identity with a numeric serial number.
func identifySaleItem(s string) (Identity, bool) {
	if parts, ok := strings.CutPrefix(s, "urn:epc:id:sgtin:"); ok {
		return identifyPureSGTIN(parts)
	}
	return identifySGTIN96(s)
}

// identifyPureSGTIN takes the company prefix, the item reference and the serial number, with dots.
func identifyPureSGTIN(s string) (Identity, bool) {
	const secondDot = gtinDigits // after all digits but the check digit, and a dot
	dot := strings.IndexByte(s, '.')
	if dot <= 12-partitions || dot > 12 || len(s) <= secondDot || s[secondDot] != '.' {
		return Identity{}, false
	}
	prefix, item, serial := s[:dot], s[dot+1:secondDot], s[secondDot+1:]
	if !isDigits(prefix) || !isDigits(item) || !isDigits(serial) || len(serial) > keySGTIN.maxSerial {
		return Identity{}, false
	}
	key := append(append(append(append(make([]byte, 0, 48), "(01)"...), item[0]), prefix...), item[1:]...)
	key = append(key, '0'+event.CheckDigit(key[len("(01)"):]))
	text := string(append(append(key, "(21)"...), serial...))
	return Identity{Key: text, GTIN: cutGTIN(text)}, true
}

// identifySGTIN96 reads the commonest code with a few shifts, instead of field by field through its [scheme].
// The partition says how company prefix and item share their bits.
//
//	header 0x30 (8 bits) | filter (3) | partition (3) | company prefix and item (44) | serial number (38)
func identifySGTIN96(s string) (Identity, bool) {
	var raw [12]byte
	if len(s) != 2*len(raw) || s[:2] != "30" {
		return Identity{}, false
	}
	_, err := hex.Decode(raw[:], []byte(s))
	filter, partition := raw[1]>>5, int(raw[1]>>2&7)
	if err != nil || filter > FilterSaleItem || partition >= partitions {
		return Identity{}, false
	}
	both, itemBits := binary.BigEndian.Uint64(raw[:])>>6&(1<<44-1), itemTable.bits[partition]
	prefix, item := both>>itemBits, both&(1<<itemBits-1)
	serial := binary.BigEndian.Uint64(raw[4:]) & (1<<38 - 1)

	key := append(make([]byte, 0, 40), "(01)00000000000000(21)"...)
	gtin, itemAt := key[len("(01)"):][:gtinDigits], 13-partition
	indicator := putDigits(gtin[itemAt:13], item)
	if putDigits(gtin[1:itemAt], prefix) > 0 || putDigits(gtin[:1], indicator) > 0 {
		return Identity{}, false
	}
	gtin[13] += event.CheckDigit(gtin[:13])
	text := string(strconv.AppendUint(key, serial, 10))
	return Identity{Key: text, GTIN: cutGTIN(text)}, true
}

// putDigits fills digits with the last digits of v, and returns the part that did not fit.
func putDigits(digits []byte, v uint64) uint64 {
	for i := len(digits) - 1; i >= 0; i-- {
		digits[i], v = '0'+byte(v%10), v/10
	}
	return v
}

// SplitSGTIN returns the code of a sale item with a valid GTIN of 14 digits. It assumes a company
// prefix of seven digits: any length gives the same key.
func SplitSGTIN(gtin, serial string) Code {
	return Code{Kind: "sgtin", Filter: FilterSaleItem, Parts: []string{gtin[1:8], gtin[:1] + gtin[8:13], serial}}
}

// EncodeSGTIN96 returns a sale item's tag in hexadecimal digits.
func EncodeSGTIN96(gtin string, serial uint64) (string, error) {
	digits := strconv.FormatUint(serial, 10)
	c, err := keySGTIN.parseValues(gtin, digits)
	if err != nil {
		return "", err
	}
	c = SplitSGTIN(c.GTIN(), digits)
	c.Tag = "sgtin-96"
	s := c.shortestScheme()
	if s == nil {
		return "", invalidf("%s: a part is out of its range", c.Tag)
	}
	return s.encodeBits(c.Filter, c.Parts).formatHex(), nil
}
