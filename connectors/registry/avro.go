package registry

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/avro"

	"anabranch.dev/connectors/debezium"
)

var errNotAvro = errors.New("the record does not match this Avro schema")

// avroReader turns one record into JSON.
//
// The simple way is to have the library decode it. But the library allocates for the length that each array
// claims, so with a recursive schema one megabyte could claim gigabytes. And it tells a value's logical type
// only to a callback, with which the time to parse a schema grows with the square of its fields. So Avro's
// binary encoding is read by hand:
//
//	null              nothing
//	boolean           one byte, which is 1 for true
//	int, long, enum   a long, which is the zigzag varint that binary.Varint reads
//	float, double     4 or 8 bytes of IEEE 754, little endian
//	string, bytes     length (long) | that many bytes
//	fixed             as many bytes as its shape's size
//	record, error     each field, in the schema's order
//	union             index of the branch, from 0 (long) | its value
//	array, map        any number of blocks | 0 (long)
//
// A block is a count (long) and that many items, each after its key (string) in a map. A negative count stands
// for its absolute value, and the block's size in bytes (long) comes between it and the items.
type avroReader struct {
	rest   []byte
	json   []byte
	limit  int // of len(json)
	values int
	joined int   // bytes of all objects so far; see maxJoinedBytes
	err    error // the first

	members []member // of the objects that are being read, the innermost last
	scratch []byte
}

// maxJoinedBytes bounds the work of a record. Its length alone does not, since a map's repeated keys are written and then dropped.
// A byte counts once for each object that it is in.
const maxJoinedBytes = 8 * maxJSONBytes

// member is a field or a map's entry, with the place of its value in avroReader.json.
type member struct {
	name     string
	from, to int
}

func appendAvro(dst, body []byte, root *avroShape) ([]byte, error) {
	r := avroReader{rest: body, json: dst, limit: len(dst) + maxJSONBytes}
	r.convertValue(root, 0)
	if len(r.rest) > 0 {
		r.setError(errNotAvro)
	}
	return r.json, r.err
}

func (r *avroReader) setError(err error) { r.err = cmp.Or(r.err, err) }

func (r *avroReader) convertValue(s *avroShape, depth int) {
	r.values++
	if r.values > maxValues || depth > maxDepth {
		r.setError(errTooLarge)
	}
	if r.err != nil {
		return
	}
	switch s.kind {
	case "record", "error", "map":
		r.convertObject(s, depth)
	case "array":
		r.json = append(r.json, '[')
		r.readBlocks(func() {
			r.json = appendComma(r.json)
			r.convertValue(s.inner[0], depth+1)
		})
		r.json = append(r.json, ']')
	case "union":
		if i, ok := r.readIndex(len(s.inner)); ok {
			r.convertValue(s.inner[i], depth)
		}
	default:
		r.convertScalar(s)
	}
	if len(r.json) > r.limit {
		r.setError(errTooLarge)
	}
}

func (r *avroReader) convertScalar(s *avroShape) {
	switch s.kind {
	case "null":
		r.json = append(r.json, "null"...)
	case "boolean":
		r.json = strconv.AppendBool(r.json, r.readLittleEndian(1) == 1)
	case "int":
		r.json = appendAvroNumber(r.json, r.readInt(), s.logical)
	case "long":
		r.json = appendAvroNumber(r.json, r.readLong(), s.logical)
	case "float":
		r.json = appendFloat(r.json, float64(math.Float32frombits(uint32(r.readLittleEndian(4)))), 32)
	case "double":
		r.json = appendFloat(r.json, math.Float64frombits(r.readLittleEndian(8)), 64)
	case "string":
		r.json = appendAvroString(r.json, string(r.readBytes(r.readLong())), s.logical)
	case "enum":
		if i, ok := r.readIndex(len(s.names)); ok {
			r.json = appendAvroString(r.json, s.names[i], s.logical)
		}
	case "bytes":
		r.setJSONOrError(appendAvroBytes(r.json, r.readBytes(r.readLong()), s))
	case "fixed":
		r.setJSONOrError(appendAvroBytes(r.json, r.readBytes(s.size), s))
	}
}

func (r *avroReader) setJSONOrError(json []byte, err error) {
	r.setError(err)
	if err == nil {
		r.json = json
	}
}

// convertObject writes the values as they come, and then replaces them by the object.
func (r *avroReader) convertObject(s *avroShape, depth int) {
	start, outer := len(r.json), len(r.members)
	convertMember := func(name string, value *avroShape) {
		from := len(r.json)
		r.convertValue(value, depth+1)
		r.members = append(r.members, member{name, from, len(r.json)})
	}
	if s.kind == "map" {
		r.readBlocks(func() { convertMember(string(r.readBytes(r.readLong())), s.inner[0]) })
	} else {
		for i := 0; i < len(s.inner) && r.err == nil; i++ {
			convertMember(s.names[i], s.inner[i])
		}
	}
	r.joined += len(r.json) - start
	if r.joined > maxJoinedBytes {
		r.setError(errTooLarge)
	}
	if r.err != nil {
		return
	}
	r.joinMembers(start, r.members[outer:])
	r.members = r.members[:outer]
	if s.logical == debezium.VariableScaleDecimal {
		r.scratch = append(r.scratch[:0], r.json[start:]...)
		r.setJSONOrError(debezium.AppendVariableDecimal(r.json[:start], r.scratch))
	}
}

// joinMembers sorts by name, so that equal objects have equal texts. Of a map's equal keys the last one counts.
func (r *avroReader) joinMembers(start int, members []member) {
	slices.SortFunc(members, func(a, b member) int { return cmp.Or(strings.Compare(a.name, b.name), b.from-a.from) })
	members = slices.CompactFunc(members, func(a, b member) bool { return a.name == b.name })
	r.scratch = append(r.scratch[:0], r.json[start:]...)
	r.json = append(r.json[:start], '{')
	for _, m := range members {
		r.json = append(appendName(r.json, m.name), r.scratch[m.from-start:m.to-start]...)
	}
	r.json = append(r.json, '}')
}

func (r *avroReader) readBlocks(readItem func()) {
	for n := r.readLong(); n != 0 && r.err == nil; n = r.readLong() {
		if n < 0 { // the block's size in bytes follows
			n = -n
			r.readLong()
		}
		for ; n != 0 && r.err == nil; n-- {
			readItem()
		}
	}
}

func (r *avroReader) readIndex(choices int) (_ int64, ok bool) {
	i := r.readInt()
	if i < 0 || i >= int64(choices) {
		r.setError(errNotAvro)
	}
	return i, r.err == nil
}

func (r *avroReader) readInt() int64 {
	before := len(r.rest)
	n := r.readLong()
	if n != int64(int32(n)) || before-len(r.rest) > binary.MaxVarintLen32 {
		r.setError(errNotAvro)
	}
	return n
}

func (r *avroReader) readLong() int64 {
	n, size := binary.Varint(r.rest)
	r.readBytes(int64(cmp.Or(size, -1))) // a size of 0 means that the number is cut short
	return n
}

func (r *avroReader) readLittleEndian(size int64) uint64 {
	var b [8]byte
	copy(b[:], r.readBytes(size))
	return binary.LittleEndian.Uint64(b[:])
}

func (r *avroReader) readBytes(n int64) (b []byte) {
	if n < 0 || n > int64(len(r.rest)) {
		r.setError(errNotAvro)
		return nil
	}
	b, r.rest = r.rest[:n], r.rest[n:]
	return b
}

func appendAvroString(dst []byte, s, logical string) []byte {
	if logical == debezium.ISODate {
		s = strings.TrimSuffix(s, "Z")
	}
	return appendString(dst, s)
}

func appendAvroNumber(dst []byte, n int64, logical string) []byte {
	if t, ok := debezium.FindTimeType(logical); ok {
		return t.AppendJSON(dst, n)
	}
	return strconv.AppendInt(dst, n, 10)
}

func appendAvroBytes(dst, b []byte, s *avroShape) ([]byte, error) {
	switch logical := s.logical; {
	case logical == "decimal" || logical == debezium.Decimal:
		scale, err := strconv.Atoi(s.scale)
		if err != nil {
			return nil, errors.New("a decimal's scale is not an integer")
		}
		return debezium.AppendUnscaled(dst, b, scale)
	case logical == "big-decimal":
		// The bytes hold Avro again:
		//
		//	size (long) | unscaled number (size bytes, big endian, two's complement) | scale (int)
		if size, n := binary.Varint(b); n > 0 && size >= 0 && size < int64(len(b)-n) {
			if scale, m := binary.Varint(b[n+int(size):]); m > 0 {
				return debezium.AppendUnscaled(dst, b[n:][:size], int(scale))
			}
		}
		return nil, errors.New("a big-decimal is truncated")
	case logical == "uuid" && len(b) == 16:
		return fmt.Appendf(dst, `"%x-%x-%x-%x-%x"`, b[:4], b[4:6], b[6:8], b[8:10], b[10:]), nil
	case logical == "duration" && len(b) == 12:
		d := avro.DurationFromBytes(b)
		return fmt.Appendf(dst, `{"months":%d,"days":%d,"milliseconds":%d}`, d.Months, d.Days, d.Milliseconds), nil
	}
	return appendScalar(dst, b), nil
}
