package debezium

import (
	"bytes"
	"encoding/json"
	"iter"
	"slices"
)

// This file takes apart JSON that json.Valid has accepted. Values stay as they were written,
// so numbers keep all their digits.

// member is a field of an object. Its name has no quotes, but keeps its escapes.
type member struct{ name, value []byte }

type object []member

func isObject(value []byte) bool { return len(value) > 0 && value[0] == '{' }

// splitObject returns nil for a value that is no object.
func splitObject(value []byte) (o object) {
	if isObject(value) {
		for name, v := range listMembers(value) {
			o = append(o, member{name, v})
		}
	}
	return o
}

func (o object) has(name string) bool {
	return slices.ContainsFunc(o, func(m member) bool { return string(m.name) == name })
}

// get returns nil for a field that is missing or null.
func (o object) get(name string) []byte {
	for _, m := range o {
		if string(m.name) == name && string(m.value) != "null" {
			return m.value
		}
	}
	return nil
}

func (o object) joinMembers() []byte {
	b := []byte{'{'}
	for i, m := range o {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(appendName(b, m.name), m.value...)
	}
	return append(b, '}')
}

func appendName(dst, name []byte) []byte { return append(append(append(dst, '"'), name...), '"', ':') }

// listMembers yields the fields of an object, or the items of an array with nil for their names.
func listMembers(b []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		var name []byte
		for i, start, depth := 0, 1, 0; i < len(b); i++ {
			switch b[i] {
			case '"':
				for i++; b[i] != '"'; i++ {
					if b[i] == '\\' {
						i++
					}
				}
			case '{', '[':
				depth++
			case ':':
				if depth == 1 {
					name = bytes.TrimSpace(b[start:i])
					name, start = name[1:len(name)-1], i+1
				}
			case ',', '}', ']':
				if depth == 1 {
					if value := bytes.TrimSpace(b[start:i]); len(value) > 0 && !yield(name, value) {
						return
					}
					start = i + 1
				}
				if b[i] != ',' {
					depth--
				}
			}
		}
	}
}

// readText returns what a string holds, and any other value as it is written.
func readText(value []byte) string {
	if len(value) == 0 || value[0] != '"' {
		return string(value)
	}
	if bytes.IndexByte(value, '\\') >= 0 {
		var s string
		if json.Unmarshal(value, &s) == nil {
			return s
		}
	}
	return string(value[1 : len(value)-1])
}

func quoteText(s string) []byte {
	b, _ := json.Marshal(s) // never fails for a string
	return b
}

func escapeName(s string) []byte {
	b := quoteText(s)
	return b[1 : len(b)-1]
}

// unquoteObject returns the object in a string, which is how the outbox router writes a
// payload. It returns any other value as it is.
func unquoteObject(value []byte) []byte {
	if len(value) > 0 && value[0] == '"' {
		if inner := bytes.TrimSpace([]byte(readText(value))); isObject(inner) && json.Valid(inner) {
			return inner
		}
	}
	return value
}

// readJSONOrText reads a key or a header, which have converters of their own.
func readJSONOrText(b []byte) ([]byte, error) {
	if len(b) > 0 && !json.Valid(b) {
		return quoteText(string(b)), nil
	}
	return removeSchema(bytes.TrimSpace(b))
}
