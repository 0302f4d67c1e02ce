package registry

import (
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"strconv"
)

// Limits of a decoded record. A few bytes of Avro or Protobuf can stand for very many values.
const (
	maxValues    = 1 << 18
	maxJSONBytes = 4 << 20
	maxDepth     = 64
)

var errTooLarge = errors.New("the record is too large or too deeply nested once it is decoded")

// appendScalar appends a value that has no logical type.
func appendScalar(dst []byte, value any) []byte {
	switch v := value.(type) {
	case nil:
		return append(dst, "null"...)
	case string:
		return appendString(dst, v)
	case []byte:
		return append(base64.StdEncoding.AppendEncode(append(dst, '"'), v), '"')
	case float32:
		return appendFloat(dst, float64(v), 32)
	case float64:
		return appendFloat(dst, v, 64)
	default: // a boolean or an integer
		return fmt.Append(dst, v)
	}
}

func appendFloat(dst []byte, f float64, bits int) []byte {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return appendString(dst, fmt.Sprint(f))
	}
	if size := math.Abs(f); size >= 1e21 || size < 1e-9 {
		return strconv.AppendFloat(dst, f, 'g', -1, bits)
	}
	return strconv.AppendFloat(dst, f, 'f', -1, bits)
}

// appendString keeps invalid UTF-8 for the reader of the JSON to refuse. Replacing it could make two ids equal.
func appendString(dst []byte, s string) []byte {
	dst = append(dst, '"')
	for _, c := range []byte(s) {
		switch {
		case c == '"' || c == '\\':
			dst = append(dst, '\\', c)
		case c < ' ':
			dst = fmt.Appendf(dst, `\u%04x`, c)
		default:
			dst = append(dst, c)
		}
	}
	return append(dst, '"')
}

// appendComma appends a comma, except at the beginning of an object or array.
func appendComma(dst []byte) []byte {
	if last := dst[len(dst)-1]; last == '{' || last == '[' {
		return dst
	}
	return append(dst, ',')
}

func appendName(dst []byte, name string) []byte {
	return append(appendString(appendComma(dst), name), ':')
}
