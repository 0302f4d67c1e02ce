package operators

import (
	"encoding/binary"
	"strings"
)

// RowKey joins parts into a row key. Different parts give different keys, and keys sort as their
// parts do. The key of the first parts is the prefix of exactly the rows that begin with them,
// because each part ends in a zero byte and one inside a part is escaped:
//
//	part, with 0x00 0xff for each 0x00 | 0x00 | next part ...
//
// So no part after the first may begin with 0xff, which no UTF-8 text does.
func RowKey(parts ...string) string {
	b := make([]byte, 0, RowKeyBytes)
	for _, p := range parts {
		b = AppendRowKey(b, p)
	}
	return string(b)
}

// SplitRowKey returns the parts of a [RowKey] of text, and last whatever follows them.
func SplitRowKey(key string) (parts []string) {
	for part := range strings.SplitSeq(key, "\x00") {
		if rest, escaped := strings.CutPrefix(part, "\xff"); escaped && len(parts) > 0 {
			parts[len(parts)-1] += "\x00" + rest
		} else {
			parts = append(parts, part)
		}
	}
	return parts
}

// RowKeyBytes is the size of a buffer that fits most row keys.
const RowKeyBytes = 96

// AppendRowKey appends one part of a [RowKey].
func AppendRowKey(b []byte, part string) []byte {
	if strings.IndexByte(part, 0) < 0 {
		return append(append(b, part...), 0)
	}
	for i := range len(part) {
		b = append(b, part[i])
		if part[i] == 0 {
			b = append(b, 0xff)
		}
	}
	return append(b, 0)
}

// RowNumber is n as 16 hex digits, for row keys that sort by number.
func RowNumber(n uint64) string { return string(AppendRowNumber(make([]byte, 0, 16), n)) }

// AppendRowNumber appends a [RowNumber].
func AppendRowNumber(b []byte, n uint64) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, spellHex(n>>32)), spellHex(n&(1<<32-1)))
}

// spellHex returns the eight hex digits of 32 bits, one in each byte. It makes all at once, which saves most rows a loop.
func spellHex(n uint64) uint64 {
	const ones = 0x0101010101010101
	n = (n | n<<16) & 0x0000ffff0000ffff
	n = (n | n<<8) & 0x00ff00ff00ff00ff
	n = (n | n<<4) & (0x0f * ones)
	letters := (n + 6*ones) >> 4 & ones // 1 in each byte that is above 9
	return n + '0'*ones + letters*('a'-'0'-10)
}
