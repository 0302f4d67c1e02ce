package registry

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/connectors/debezium"
)

// jsonNode is a part of a JSON Schema. It is nil where the schema says nothing.
type jsonNode = map[string]any

// jsonSchema does not validate records: their producer has, and the event is checked anyway.
// Its content matters only if Kafka Connect wrote it, which names logical types in titles.
type jsonSchema struct{ root jsonNode }

var errInJSON = errors.New("the record cannot be converted using its JSON Schema")

func compileJSON(files []file) (decodeFunc, error) {
	text := []byte(files[0].text)
	var tree any
	if err := json.Unmarshal(text, &tree); err != nil {
		return nil, err
	}
	root, _ := tree.(jsonNode)
	s := jsonSchema{root}
	title, hasTitle := root["title"].(string)
	if !hasTitle {
		title, _ = s.resolveNode(root)["title"].(string)
	}
	if !bytes.Contains(text, []byte(`"connect.`)) {
		s.root = nil
	}
	return func(dst []byte, p payload) ([]byte, string, error) {
		if !json.Valid(p.body) {
			return nil, "", errors.New("the record is not JSON")
		}
		value, err := s.convertValue(bytes.TrimSpace(p.body), s.root, 0)
		if err != nil {
			return nil, "", fmt.Errorf("%w: %w", errInJSON, err)
		}
		return append(dst, value...), title, nil
	}, nil
}

// resolveNode follows references within the schema, and unwraps optional values.
func (s jsonSchema) resolveNode(tree any) jsonNode {
	node, _ := tree.(jsonNode)
	for range maxDepth { // References may form a circle.
		ref, _ := node["$ref"].(string)
		branches, _ := node["oneOf"].([]any)
		switch {
		case ref == "#" || strings.HasPrefix(ref, "#/"):
			node = s.root
			for name := range strings.SplitSeq(ref, "/") {
				if name != "#" {
					node, _ = node[name].(jsonNode)
				}
			}
		case len(branches) == 2 && isNullType(branches[0]):
			node, _ = branches[1].(jsonNode)
		case len(branches) == 2 && isNullType(branches[1]):
			node, _ = branches[0].(jsonNode)
		default:
			return node
		}
	}
	return nil
}

func isNullType(tree any) bool {
	node, _ := tree.(jsonNode)
	return node["type"] == "null"
}

// convertValue converts the times and decimals in a valid value.
func (s jsonSchema) convertValue(value []byte, tree any, depth int) ([]byte, error) {
	node := s.resolveNode(tree)
	title, _ := node["title"].(string)
	switch {
	case depth > maxDepth:
		return nil, errTooLarge
	case node == nil:
		return value, nil
	case value[0] == '{' && title == debezium.VariableScaleDecimal:
		return debezium.AppendVariableDecimal(nil, value)
	case value[0] == '{':
		return s.convertObject(value, node, depth)
	case value[0] == '[':
		return s.convertList(value, node, depth)
	case value[0] == '"' && title == debezium.Decimal:
		return convertDecimal(value, node)
	case value[0] == '"' && title == debezium.ISODate:
		return bytes.Replace(value, []byte(`Z"`), []byte(`"`), 1), nil
	}
	if t, ok := debezium.FindTimeType(title); ok {
		if n, err := strconv.ParseInt(string(value), 10, 64); err == nil {
			return t.AppendJSON(nil, n), nil
		}
	}
	return value, nil
}

func (s jsonSchema) convertObject(value []byte, node jsonNode, depth int) ([]byte, error) {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(value, &fields); err != nil {
		return nil, errTooLarge // It is valid, so nothing else can be wrong.
	}
	properties, _ := node["properties"].(jsonNode)
	out := []byte{'{'}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		inner, isDeclared := properties[name]
		if !isDeclared {
			inner = node["additionalProperties"] // the values of a map
		}
		converted, err := s.convertValue(fields[name], inner, depth+1)
		if err != nil {
			return nil, err
		}
		out = append(appendName(out, name), converted...)
		if len(out) > maxJSONBytes {
			return nil, errTooLarge
		}
	}
	return append(out, '}'), nil
}

func (s jsonSchema) convertList(value []byte, node jsonNode, depth int) ([]byte, error) {
	var items []json.RawMessage
	if err := json.Unmarshal(value, &items); err != nil {
		return nil, errTooLarge
	}
	out, inner := []byte{'['}, s.resolveNode(node["items"])
	for _, item := range items {
		converted, err := s.convertValue(item, inner, depth+1)
		if err != nil {
			return nil, err
		}
		out = append(appendComma(out), converted...)
		if len(out) > maxJSONBytes {
			return nil, errTooLarge
		}
	}
	return append(out, ']'), nil
}

// convertDecimal reads a string in base64, which Connect writes unless its decimal.format is NUMERIC.
func convertDecimal(value []byte, node jsonNode) ([]byte, error) {
	var encoded string
	if json.Unmarshal(value, &encoded) != nil || strings.Contains(encoded, ".") { // It is in digits already.
		return value, nil
	}
	parameters, _ := node["connect.parameters"].(jsonNode)
	scale, err := strconv.Atoi(fmt.Sprint(parameters["scale"]))
	if err != nil {
		return nil, errors.New("the schema of a decimal has no scale")
	}
	return debezium.AppendDecimal(nil, []byte(encoded), scale)
}
