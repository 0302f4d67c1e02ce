package operators

import "strings"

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
	const hex = "0123456789abcdef"
	for i := range 16 {
		b = append(b, hex[n>>(60-4*i)&15])
	}
	return b
}
