package registry

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"anabranch.dev/connectors/debezium"
)

// appendProtobuf also returns the full name of the payload's message.
func appendProtobuf(dst []byte, p payload, f protoreflect.FileDescriptor) (_ []byte, name string, err error) {
	var chosen protoreflect.MessageDescriptor
	switch {
	case p.isByName:
		chosen, err = findMessageByName(f, string(p.selector))
	case p.isInHeader:
		chosen, _, err = findMessageByIndexes(f, p.selector)
	default:
		chosen, p.body, err = findMessageByIndexes(f, p.body)
	}
	if err != nil {
		return nil, "", err
	}
	m := dynamicpb.NewMessage(chosen)
	if (proto.UnmarshalOptions{DiscardUnknown: true, RecursionLimit: maxDepth}).Unmarshal(p.body, m) != nil {
		return nil, "", fmt.Errorf("the record does not match the Protobuf message %s", chosen.FullName())
	}
	w := protoWriter{json: dst, limit: len(dst) + maxJSONBytes}
	w.writeMessage(m)
	return w.json, string(chosen.FullName()), w.err
}

// findMessageByIndexes reads the indexes that lead to a message of the file, and returns what follows them.
func findMessageByIndexes(f protoreflect.FileDescriptor, b []byte) (chosen protoreflect.MessageDescriptor, rest []byte, err error) {
	indexes, rest, err := new(sr.ConfluentHeader).DecodeIndex(b, maxDepth)
	if err != nil {
		return nil, nil, errors.New("the record has no message indexes")
	}
	choices := f.Messages()
	for _, index := range indexes {
		if index < 0 || index >= choices.Len() || choices.Get(index).IsMapEntry() {
			return nil, nil, errors.New("the record's indexes match no message of this schema")
		}
		chosen = choices.Get(index)
		choices = chosen.Messages()
	}
	return chosen, rest, nil
}

// findMessageByName needs no name if the file has only one message.
func findMessageByName(f protoreflect.FileDescriptor, name string) (protoreflect.MessageDescriptor, error) {
	if name == "" && f.Messages().Len() == 1 {
		return f.Messages().Get(0), nil
	}
	if m := f.Messages().ByName(protoreflect.Name(strings.TrimPrefix(name, string(f.Package())+"."))); m != nil {
		return m, nil
	}
	return nil, errors.New("the header apicurio.protobuf.type matches no message of this schema")
}

// protoWriter differs from protojson in that 64-bit numbers, decimals and dates become plain values.
type protoWriter struct {
	json  []byte
	limit int   // of len(json)
	err   error // the first
}

func (w *protoWriter) writeMessage(m protoreflect.Message) {
	if w.writeKnownType(m) {
		return
	}
	w.json = append(w.json, '{')
	fields := m.Descriptor().Fields()
	w.limit -= fields.Len() // absent fields take time too
	for i := range fields.Len() {
		// Without presence, a zero is not sent, but it is a value: a count of 0 must arrive.
		if f := fields.Get(i); !f.HasPresence() || m.Has(f) || f.HasDefault() && f.ContainingOneof() == nil {
			w.json = appendName(w.json, string(f.Name()))
			w.writeField(f, m.Get(f))
		}
	}
	w.json = append(w.json, '}')
}

func (w *protoWriter) writeField(f protoreflect.FieldDescriptor, v protoreflect.Value) {
	switch {
	case f.IsList():
		w.json = append(w.json, '[')
		for i := range v.List().Len() {
			w.json = appendComma(w.json)
			w.writeValue(f, v.List().Get(i))
		}
		w.json = append(w.json, ']')
	case f.IsMap():
		entries := map[string]protoreflect.Value{}
		for key, value := range v.Map().Range {
			entries[key.String()] = value
		}
		w.json = append(w.json, '{')
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			w.json = appendName(w.json, key)
			w.writeValue(f.MapValue(), entries[key])
		}
		w.json = append(w.json, '}')
	default:
		w.writeValue(f, v)
	}
}

func (w *protoWriter) writeValue(f protoreflect.FieldDescriptor, v protoreflect.Value) {
	switch {
	case w.err != nil:
	case len(w.json) > w.limit:
		w.err = errTooLarge
	case f.Message() != nil:
		w.writeMessage(v.Message())
	case f.Enum() != nil && f.Enum().Values().ByNumber(v.Enum()) != nil:
		w.json = appendString(w.json, string(f.Enum().Values().ByNumber(v.Enum()).Name()))
	default:
		w.json = appendScalar(w.json, v.Interface())
	}
}

// writeKnownType reports false for an ordinary message.
func (w *protoWriter) writeKnownType(m protoreflect.Message) bool {
	const google = "google.protobuf."
	fields := m.Descriptor().Fields()
	get := func(n protoreflect.FieldNumber) protoreflect.Value { return m.Get(fields.ByNumber(n)) }
	switch m.Descriptor().FullName() {
	case google + "Timestamp":
		w.json = debezium.AppendTime(w.json, get(1).Int(), get(2).Int(), time.RFC3339Nano)
	case google + "Duration":
		w.json = append(appendWithNanos(append(w.json, '"'), get(1).Int(), get(2).Int()), 's', '"')
	case google + "BoolValue", google + "StringValue", google + "BytesValue", google + "FloatValue", google + "DoubleValue",
		google + "Int32Value", google + "Int64Value", google + "UInt32Value", google + "UInt64Value", google + "Struct", google + "ListValue":
		w.writeField(fields.ByNumber(1), get(1))
	case google + "Value":
		if f := m.WhichOneof(m.Descriptor().Oneofs().Get(0)); f != nil && f.Enum() == nil {
			w.writeValue(f, m.Get(f))
		} else {
			w.json = append(w.json, "null"...)
		}
	case "confluent.type.Decimal":
		w.json, w.err = debezium.AppendUnscaled(w.json, get(1).Bytes(), int(get(3).Int()))
	case "google.type.Decimal":
		w.json = appendString(w.json, cmp.Or(get(1).String(), "0"))
	case "google.type.Date":
		w.json = fmt.Appendf(w.json, `"%04d-%02d-%02d"`, get(1).Int(), get(2).Int(), get(3).Int())
	case "google.type.TimeOfDay":
		fraction := time.Unix(0, get(4).Int()).Format(".999999999")
		w.json = fmt.Appendf(w.json, `"%02d:%02d:%02d%s"`, get(1).Int(), get(2).Int(), get(3).Int(), fraction)
	case "google.type.Money":
		units, nanos := get(2).Int(), get(3).Int()
		w.json = fmt.Appendf(w.json, `{"currency_code":%s,"units":%d,"nanos":%d,"amount":%s}`,
			appendString(nil, get(1).String()), units, nanos, appendWithNanos(nil, units, nanos))
	default:
		return false
	}
	return true
}

// appendWithNanos appends units + nanos / 10^9 without trailing zeros.
func appendWithNanos(dst []byte, units, nanos int64) []byte {
	sum := big.NewRat(nanos, 1e9)
	digits := []byte(sum.Add(sum, big.NewRat(units, 1)).FloatString(9))
	return append(dst, bytes.TrimSuffix(bytes.TrimRight(digits, "0"), []byte("."))...)
}
