package registry

import (
	"cmp"
	"encoding/binary"
	"errors"
	"strings"

	"github.com/twmb/avro"
)

var errNotAvro = errors.New("the record is not Avro of this schema")

// avroShape is as much of a schema as it takes to skip over a value. A record is skipped over
// before it is decoded, because the library allocates for the length that each array claims:
// with a recursive schema, one megabyte could claim gigabytes.
type avroShape struct {
	kind  string
	size  int64        // in bytes, of a kind that has only one
	inner []*avroShape // fields, branches, or the one type of the items
}

var avroSizes = map[string]int64{"boolean": 1, "float": 4, "double": 8}

// buildShape notes named types in named, under their full names.
func buildShape(node *avro.SchemaNode, namespace string, named map[string]*avroShape) *avroShape {
	s := &avroShape{kind: node.Type, size: avroSizes[node.Type]}
	addInner := func(n *avro.SchemaNode) { s.inner = append(s.inner, buildShape(n, namespace, named)) }
	switch node.Type {
	case "null", "boolean", "float", "double", "int", "long", "string", "bytes":
	case "array":
		addInner(node.Items)
	case "map":
		addInner(node.Values)
	case "union":
		for i := range node.Branches {
			addInner(&node.Branches[i])
		}
	case "record", "error", "enum", "fixed":
		name := qualifyName(node.Name, node.Namespace)
		namespace, s.size = name[:strings.LastIndexByte(name, '.')], int64(node.Size)
		if early := named[name]; early != nil { // it was used before it was defined
			*early, s = *s, early
		}
		named[name] = s
		for i := range node.Fields {
			addInner(&node.Fields[i].Type)
		}
	default:
		name := qualifyName(node.Type, namespace)
		if known := cmp.Or(named[name], named["."+node.Type]); known != nil {
			return known
		}
		named[name] = s
	}
	return s
}

func qualifyName(name, namespace string) string {
	if strings.Contains(name, ".") {
		return name
	}
	return namespace + "." + name
}

// avroSkipper checks that a record has all the values that it claims, and not too many.
// It reads Avro's binary encoding by hand, for the reason given at [avroShape]:
//
//	int, long, enum   a long, which is the zigzag varint that binary.Varint reads
//	string, bytes     length (long) | that many bytes
//	record, error     each field, in the schema's order
//	union             index of the branch, from 0 (long) | its value
//	array, map        any number of blocks | 0 (long)
//	any other kind    as many bytes as its shape's size, which is 0 for null
//
// A block is a count (long) and that many items, each after its key (string) in a map. A negative count stands
// for its absolute value, and the block's size in bytes (long) comes between it and the items.
type avroSkipper struct {
	rest   []byte
	values int
	err    error
}

func (k *avroSkipper) skipValue(s *avroShape, depth int) {
	if k.values++; k.err != nil || k.values > maxValues || depth > maxDepth {
		k.err = cmp.Or(k.err, errTooLarge)
		return
	}
	switch s.kind {
	case "int", "long", "enum":
		k.readLong()
	case "string", "bytes":
		k.skipBytes(k.readLong())
	case "record", "error":
		for _, field := range s.inner {
			k.skipValue(field, depth+1)
		}
	case "union":
		if i := k.readLong(); i >= 0 && i < int64(len(s.inner)) {
			k.skipValue(s.inner[i], depth)
		} else {
			k.err = errNotAvro
		}
	case "array", "map":
		k.skipBlocks(s, depth)
	default:
		k.skipBytes(s.size)
	}
}

func (k *avroSkipper) skipBlocks(s *avroShape, depth int) {
	for n := k.readLong(); n != 0 && k.err == nil; n = k.readLong() {
		if n < 0 { // the block's size in bytes follows
			n = -n
			k.readLong()
		}
		for ; n != 0 && k.err == nil; n-- {
			if s.kind == "map" {
				k.skipBytes(k.readLong())
			}
			k.skipValue(s.inner[0], depth+1)
		}
	}
}

func (k *avroSkipper) readLong() int64 {
	n, size := binary.Varint(k.rest)
	k.skipBytes(int64(cmp.Or(size, -1))) // a size of 0 means that the number is cut short
	return n
}

func (k *avroSkipper) skipBytes(n int64) {
	if n < 0 || n > int64(len(k.rest)) {
		k.err = cmp.Or(k.err, errNotAvro)
		return
	}
	k.rest = k.rest[n:]
}
