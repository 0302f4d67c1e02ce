package debezium

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"hash/crc32"
	"strconv"
	"sync/atomic"
)

// schema is a schema of Kafka Connect, as its JsonConverter writes it beside each payload.
type schema struct {
	Name, Field   string
	Parameters    struct{ Scale json.Number }
	Fields        []*schema
	Items, Values *schema

	byField map[string]*schema
	text    string // of a cached schema
}

// Limits of a payload in plain JSON.
const (
	maxDepth     = 32
	maxJSONBytes = 4 << 20
)

// removeSchema turns a value into plain JSON, with the help of its schema if it has one. Null becomes nil.
func removeSchema(value []byte) (plain []byte, err error) {
	s := noSchema
	if o := splitObject(value); len(o) == 2 && o.has("schema") && o.has("payload") {
		if text := o.get("schema"); text == nil {
			value = o.get("payload")
		} else if isObject(text) {
			if s, err = parseSchema(text); err != nil {
				return nil, err
			}
			value = o.get("payload")
		}
	}
	if len(value) == 0 || string(value) == "null" {
		return nil, nil
	}
	if s == noSchema && !bytes.Contains(value, []byte(`"scale"`)) {
		return value, nil
	}
	return s.appendPlain(make([]byte, 0, len(value)+64), value, 0)
}

var noSchema = new(schema)

// recentSchemas saves parsing the schema that every record of a table repeats.
var recentSchemas [256]atomic.Pointer[schema]

const maxCachedSchemaBytes = 32 << 10

func parseSchema(text []byte) (*schema, error) {
	slot := &recentSchemas[uint8(crc32.ChecksumIEEE(text))]
	if s := slot.Load(); s != nil && s.text == string(text) {
		return s, nil
	}
	s := new(schema)
	if json.Unmarshal(text, s) != nil { // its error may quote the record
		return nil, errors.New("the schema field is not a Kafka Connect schema")
	}
	s.indexFields()
	if len(text) <= maxCachedSchemaBytes {
		s.text = string(text)
		slot.Store(s)
	}
	return s, nil
}

func (s *schema) indexFields() {
	if s == nil {
		return
	}
	s.Items.indexFields()
	s.Values.indexFields()
	s.byField = map[string]*schema{}
	for _, f := range s.Fields {
		if f != nil {
			f.indexFields()
			s.byField[f.Field] = f
		}
	}
	s.Fields = nil
}

func (s *schema) appendPlain(dst, value []byte, depth int) (_ []byte, err error) {
	if depth > maxDepth || len(dst) > maxJSONBytes {
		return nil, errors.New("the payload is too large or too deeply nested")
	}
	if value[0] != '{' && value[0] != '[' {
		return s.appendScalar(dst, value)
	}
	// A decimal of variable scale can be told by its shape, even without a schema.
	if s == noSchema || s.Name == VariableScaleDecimal {
		if out, err := AppendVariableDecimal(dst, value); err == nil || s != noSchema {
			return out, err
		}
	}
	dst = append(dst, value[0])
	start := len(dst)
	for name, v := range listMembers(value) {
		if len(dst) > start {
			dst = append(dst, ',')
		}
		inner := s.Items
		if isObject(value) {
			dst, inner = appendName(dst, name), cmp.Or(s.byField[string(name)], s.Values)
		}
		if dst, err = cmp.Or(inner, noSchema).appendPlain(dst, v, depth+1); err != nil {
			return nil, err
		}
	}
	return append(dst, value[len(value)-1]), nil
}

func (s *schema) appendScalar(dst, value []byte) ([]byte, error) {
	if value[0] == '"' {
		switch s.Name {
		case Decimal:
			scale, err := strconv.Atoi(string(s.Parameters.Scale))
			if err != nil {
				return nil, errors.New("the schema of a decimal has no scale")
			}
			return AppendDecimal(dst, []byte(readText(value)), scale)
		case ISODate:
			return append(dst, bytes.Replace(value, []byte(`Z"`), []byte(`"`), 1)...), nil
		}
	} else if t, ok := FindTimeType(s.Name); ok {
		if n, err := strconv.ParseInt(string(value), 10, 64); err == nil {
			return t.AppendJSON(dst, n), nil
		}
	}
	return append(dst, value...), nil
}
