package registry

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/twmb/avro"

	"anabranch.dev/connectors/debezium"
)

// avroDecoder has the library call convertValue for each value that it has read, the inner ones
// first. Only there is a union's branch known, and with it the logical type.
type avroDecoder struct {
	schema *avro.Schema
	shape  *avroShape

	mu   sync.Mutex // guards json
	json []byte     // of each value so far, of the record at hand
}

// span is the place of a value in avroDecoder.json.
type span struct{ from, to int }

// maxAvroBytes bounds avroDecoder.json, which repeats a value in each that encloses it.
const maxAvroBytes = 4 * maxJSONBytes

func compileAvro(files []file) (decodeFunc, error) {
	d := new(avroDecoder)
	// Some producers register a schema that both refers to types and spells them out.
	if d.parseFiles(files[len(files)-1:]) == nil {
		return d.appendJSON, nil
	}
	return d.appendJSON, d.parseFiles(files)
}

func (d *avroDecoder) parseFiles(files []file) error {
	var named avro.SchemaCache
	for _, f := range files {
		var tree any
		if err := json.Unmarshal([]byte(f.text), &tree); err != nil {
			return err
		}
		simplifySchema(tree)
		text, err := json.Marshal(tree)
		if err != nil {
			return err
		}
		if d.schema, err = named.Parse(string(text), avro.WithLaxNames(nil), avro.CustomType{Decode: d.convertValue}); err != nil {
			return err
		}
	}
	if d.shape = buildShape(d.schema.Root(), "", map[string]*avroShape{}); d.shape.kind == "bytes" {
		return errors.New("a schema of bytes does not say what they hold")
	}
	return nil
}

// Properties under which simplifySchema notes a logical type.
const logicalProperty, scaleProperty = "anabranch.type", "anabranch.scale"

// simplifySchema drops defaults, which reading does not need: registries hold many invalid
// ones. It also gives Avro's and Connect's logical types one form that the library leaves to us.
func simplifySchema(tree any) {
	switch node := tree.(type) {
	case []any:
		for _, inner := range node {
			simplifySchema(inner)
		}
	case map[string]any:
		if name, ok := node["logicalType"]; ok {
			scale, _ := node["scale"].(float64)
			node[logicalProperty], node[scaleProperty] = name, fmt.Sprint(scale)
		} else if name, ok := node["connect.name"]; ok {
			parameters, _ := node["connect.parameters"].(map[string]any)
			node[logicalProperty], node[scaleProperty] = name, parameters["scale"]
		}
		for _, key := range []string{"default", "logicalType", "scale", "precision", "aliases"} {
			delete(node, key)
		}
		for _, key := range []string{"type", "fields", "items", "values"} {
			simplifySchema(node[key])
		}
	}
}

func (d *avroDecoder) appendJSON(dst, body []byte) ([]byte, error) {
	skipper := avroSkipper{rest: body}
	if skipper.skipValue(d.shape, 0); skipper.err != nil || len(skipper.rest) > 0 {
		return nil, cmp.Or(skipper.err, errNotAvro)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.json = make([]byte, 0, 1024)
	defer func() { d.json = nil }()
	var value any
	_, err := d.schema.Decode(body, &value, avro.AliasInput())
	if errors.Is(err, errTooLarge) {
		return nil, errTooLarge
	}
	if err != nil { // the library's error may quote the record
		return nil, errNotAvro
	}
	return d.appendConverted(dst, value), nil
}

func (d *avroDecoder) appendConverted(dst []byte, value any) []byte {
	if s, ok := value.(span); ok {
		return append(dst, d.json[s.from:s.to]...)
	}
	return appendScalar(dst, value)
}

func (d *avroDecoder) convertValue(value any, node *avro.SchemaNode) (_ any, err error) {
	from := len(d.json)
	if d.json, err = d.appendValue(d.json, value, node); err != nil {
		return nil, err
	}
	if len(d.json) > maxAvroBytes || len(d.json)-from > maxJSONBytes {
		return nil, errTooLarge
	}
	return span{from, len(d.json)}, nil
}

func (d *avroDecoder) appendValue(dst []byte, value any, node *avro.SchemaNode) ([]byte, error) {
	logical, _ := node.Props[logicalProperty].(string)
	switch v := value.(type) {
	case int32:
		return appendAvroNumber(dst, int64(v), logical), nil
	case int64:
		return appendAvroNumber(dst, v, logical), nil
	case []byte:
		return appendAvroBytes(dst, v, logical, node)
	case string:
		if logical == debezium.ISODate {
			value = strings.TrimSuffix(v, "Z")
		}
	case []any:
		dst = append(dst, '[')
		for _, item := range v {
			dst = d.appendConverted(appendComma(dst), item)
		}
		return append(dst, ']'), nil
	case map[string]any:
		if logical == debezium.VariableScaleDecimal {
			return debezium.AppendVariableDecimal(dst, d.appendObject(nil, v))
		}
		return d.appendObject(dst, v), nil
	}
	return d.appendConverted(dst, value), nil
}

func (d *avroDecoder) appendObject(dst []byte, fields map[string]any) []byte {
	dst = append(dst, '{')
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		dst = d.appendConverted(appendName(dst, name), fields[name])
	}
	return append(dst, '}')
}

func appendAvroNumber(dst []byte, n int64, logical string) []byte {
	if t, ok := debezium.FindTimeType(logical); ok {
		return t.AppendJSON(dst, n)
	}
	return strconv.AppendInt(dst, n, 10)
}

func appendAvroBytes(dst, b []byte, logical string, node *avro.SchemaNode) ([]byte, error) {
	switch {
	case logical == "decimal" || logical == debezium.Decimal:
		text, _ := node.Props[scaleProperty].(string)
		scale, err := strconv.Atoi(text)
		if err != nil {
			return nil, err
		}
		return debezium.AppendUnscaled(dst, b, scale)
	case logical == "big-decimal":
		// The bytes hold Avro again. They are read by hand, as simplifySchema hides logical types from the library:
		//
		//	size (long) | unscaled number (size bytes, big endian, two's complement) | scale (int)
		//
		// Avro's long and int are the zigzag varints that binary.Varint reads.
		if size, n := binary.Varint(b); n > 0 && size >= 0 && size < int64(len(b)-n) {
			if scale, m := binary.Varint(b[n+int(size):]); m > 0 {
				return debezium.AppendUnscaled(dst, b[n:][:size], int(scale))
			}
		}
		return nil, errors.New("a big-decimal is cut short")
	case logical == "uuid" && len(b) == 16:
		return fmt.Appendf(dst, `"%x-%x-%x-%x-%x"`, b[:4], b[4:6], b[6:8], b[8:10], b[10:]), nil
	case logical == "duration" && len(b) == 12:
		d := avro.DurationFromBytes(b)
		return fmt.Appendf(dst, `{"months":%d,"days":%d,"milliseconds":%d}`, d.Months, d.Days, d.Milliseconds), nil
	}
	return appendScalar(dst, b), nil
}
