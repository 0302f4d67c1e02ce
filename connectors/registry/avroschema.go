package registry

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/avro"
)

func compileAvro(files []file) (decodeFunc, error) {
	// Some producers register a schema that both refers to types and spells them out.
	root, err := parseAvro(files[len(files)-1:])
	if err != nil && len(files) > 1 {
		root, err = parseAvro(files)
	}
	if err != nil {
		return nil, err
	}
	if root.kind == "bytes" {
		return nil, errors.New("a schema of type bytes is not supported, because it does not describe the record's fields")
	}
	return func(dst []byte, p payload) ([]byte, string, error) {
		out, err := appendAvro(dst, p.body, root)
		return out, root.findName(p.body), err
	}, nil
}

// findName returns the full name of a value's type. The schema of a topic with several types may be their union.
func (s *avroShape) findName(body []byte) string {
	if !s.isUnion {
		return s.fullName
	}
	if branch, n := binary.Varint(body); n > 0 && branch >= 0 && branch < int64(len(s.inner)) {
		return s.inner[branch].fullName
	}
	return ""
}

// parseAvro has the library check the files, and returns the shape of the last.
//
// The simple way is the library's SchemaCache, which takes one file after the other. But for each it parses
// again all that the file refers to, so a chain of references multiplies the work. The files are therefore
// parsed once, as the fields of one record. That has no namespace, so their names mean what they did.
func parseAvro(files []file) (*avroShape, error) {
	var size schemaSize
	var fields []any
	seen := map[string]bool{}
	for i, f := range files {
		text, err := simplifyFile(f.text, &size)
		if err != nil {
			return nil, err
		}
		// One file may be referred to by two names, but must define its types only once.
		if !seen[string(text)] || i == len(files)-1 {
			fields = append(fields, map[string]any{"name": fmt.Sprint("file", i), "type": text})
		}
		seen[string(text)] = true
	}
	text, err := json.Marshal(map[string]any{"type": "record", "name": "anabranch-files", "fields": fields})
	if err != nil {
		return nil, err
	}
	schema, err := avro.Parse(string(text), avro.WithLaxNames(nil))
	if err != nil {
		return nil, err
	}
	b := shapeBuilder{named: map[string]*avroShape{}}
	all := b.buildShape(schema.Root(), "")
	return all.inner[len(all.inner)-1], b.resolveReferences()
}

func simplifyFile(text string, size *schemaSize) (json.RawMessage, error) {
	if err := size.addJSON(text); err != nil {
		return nil, err
	}
	var tree any
	if err := json.Unmarshal([]byte(text), &tree); err != nil {
		return nil, err
	}
	if err := simplifySchema(tree); err != nil {
		return nil, err
	}
	return json.Marshal(tree)
}

// Properties under which simplifySchema notes a logical type.
const logicalProperty, scaleProperty = "anabranch.type", "anabranch.scale"

// contentKeys has, by kind of type, the key that says what it holds.
var contentKeys = map[string]string{"record": "fields", "error": "fields", "array": "items", "map": "values", "enum": "symbols", "fixed": "size"}

// simplifySchema drops all that reading does not need, such as defaults: registries hold many invalid
// ones. It also gives Avro's and Connect's logical types one form that the library leaves to us.
func simplifySchema(tree any) error {
	switch node := tree.(type) {
	case []any:
		for _, inner := range node {
			if err := simplifySchema(inner); err != nil {
				return err
			}
		}
	case map[string]any:
		logical, scale := findLogicalType(node)
		kind, _ := node["type"].(string)
		content, hasContent := contentKeys[kind]
		maps.DeleteFunc(node, func(key string, _ any) bool {
			return key != "type" && key != "name" && key != "namespace" && !(hasContent && key == content)
		})
		if logical != "" {
			node[logicalProperty], node[scaleProperty] = logical, scale
		}
		name, _ := node["name"].(string)
		namespace, _ := node["namespace"].(string)
		if hasContent && max(len(name), len(namespace)) > maxTypeNameBytes {
			return errNameTooLong
		}
		return cmp.Or(simplifySchema(node["type"]), simplifySchema(node[content]))
	}
	return nil
}

func findLogicalType(node map[string]any) (name, scale string) {
	if logical, ok := node["logicalType"]; ok {
		name, _ = logical.(string)
		digits, _ := node["scale"].(float64)
		return name, fmt.Sprint(digits)
	}
	name, _ = node["connect.name"].(string)
	parameters, _ := node["connect.parameters"].(map[string]any)
	scale, _ = parameters["scale"].(string)
	return name, scale
}

// avroShape is as much of a schema as it takes to read a value.
type avroShape struct {
	kind           string
	fullName       string // of a named type
	isUnion        bool
	logical, scale string
	size           int64        // of a fixed, in bytes
	names          []string     // of the fields, or an enum's symbols
	inner          []*avroShape // fields, branches, or the one type of the items
}

// shapeBuilder turns a schema that the library has accepted into shapes.
type shapeBuilder struct {
	named      map[string]*avroShape // by full name
	references []avroReference
}

// avroReference is a use of a named type. It is filled in last, since the type may not be complete before.
type avroReference struct {
	shape     *avroShape
	namespace string
	target    *avroShape // nil if it is used before it is defined
}

var avroPrimitives = []string{"null", "boolean", "float", "double", "int", "long", "string", "bytes"}

func (b *shapeBuilder) buildShape(node *avro.SchemaNode, namespace string) *avroShape {
	s := &avroShape{kind: node.Type}
	s.logical, _ = node.Props[logicalProperty].(string)
	s.scale, _ = node.Props[scaleProperty].(string)
	addInner := func(n *avro.SchemaNode) { s.inner = append(s.inner, b.buildShape(n, namespace)) }
	// A type may be named like a kind, so the kind alone does not tell a definition from a reference.
	switch {
	case slices.Contains(avroPrimitives, node.Type):
	case node.Items != nil || node.Values != nil:
		addInner(cmp.Or(node.Items, node.Values))
	case node.Branches != nil:
		s.isUnion = true
		for i := range node.Branches {
			addInner(&node.Branches[i])
		}
	case node.Name != "":
		name := qualifyName(node.Name, node.Namespace)
		namespace, b.named[name] = name[:strings.LastIndexByte(name, '.')], s
		s.fullName = strings.TrimPrefix(name, ".")
		s.size, s.names = int64(node.Size), node.Symbols
		for i := range node.Fields {
			s.names = append(s.names, node.Fields[i].Name)
			addInner(&node.Fields[i].Type)
		}
	default:
		b.references = append(b.references, avroReference{s, namespace, b.findNamed(node.Type, namespace)})
	}
	return s
}

func (b *shapeBuilder) findNamed(name, namespace string) *avroShape {
	return cmp.Or(b.named[qualifyName(name, namespace)], b.named[qualifyName(name, "")])
}

func (b *shapeBuilder) resolveReferences() error {
	for _, r := range b.references {
		use := *r.shape
		target := cmp.Or(r.target, b.findNamed(use.kind, r.namespace))
		if target == nil {
			return fmt.Errorf("the type %.100q is not defined", use.kind)
		}
		*r.shape = *target
		if use.logical != "" {
			r.shape.logical, r.shape.scale = use.logical, use.scale
		}
	}
	return nil
}

func qualifyName(name, namespace string) string {
	if strings.Contains(name, ".") {
		return name
	}
	return namespace + "." + name
}
