package registry

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"

	"anabranch.dev/connectors/debezium"
)

// Limits of a decoded record. A few bytes of Avro or Protobuf can stand for very many values.
const (
	maxValues    = 1 << 18
	maxJSONBytes = 4 << 20
	maxDepth     = 64
)

var errTooLarge = errors.New("the record is too large or too deeply nested once it is decoded")

// compileJSON does not validate records: their producer has, and the event is checked anyway.
// The schema matters only if Kafka Connect wrote it, which names logical types in titles.
func compileJSON(files []file) (decodeFunc, error) {
	text := []byte(files[0].text)
	var schema any
	if err := json.Unmarshal(text, &schema); err != nil {
		return nil, err
	}
	if !bytes.Contains(text, []byte(`"connect.`)) {
		schema = nil
	}
	return func(dst, body []byte) ([]byte, error) {
		if !json.Valid(body) {
			return nil, errors.New("the record is not JSON")
		}
		return appendConnectJSON(dst, bytes.TrimSpace(body), schema, 0)
	}, nil
}

// appendConnectJSON converts the times in a value and in its properties. Connect writes decimals as numbers here.
func appendConnectJSON(dst, value []byte, schema any, depth int) (_ []byte, err error) {
	s, _ := schema.(map[string]any)
	if depth > maxDepth {
		return nil, errTooLarge
	}
	if branches, _ := s["oneOf"].([]any); len(branches) == 2 { // an optional value
		if first, _ := branches[0].(map[string]any); first["type"] == "null" {
			s, _ = branches[1].(map[string]any)
		}
	}
	title, _ := s["title"].(string)
	if t, ok := debezium.FindTimeType(title); ok {
		if n, err := strconv.ParseInt(string(value), 10, 64); err == nil {
			return t.AppendJSON(dst, n), nil
		}
	}
	properties, _ := s["properties"].(map[string]any)
	var fields map[string]json.RawMessage
	if properties == nil || json.Unmarshal(value, &fields) != nil {
		return append(dst, value...), nil
	}
	for name, v := range fields {
		if fields[name], err = appendConnectJSON(nil, v, properties[name], depth+1); err != nil {
			return nil, err
		}
	}
	value, err = json.Marshal(fields)
	return append(dst, value...), err
}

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
