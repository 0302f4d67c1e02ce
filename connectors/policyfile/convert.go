package policyfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

const (
	// maxExpandedBytes bounds the work on one text, in which aliases can multiply a few lines. Each node counts as its
	// text plus nodeBytes.
	maxExpandedBytes = 4 << 20
	nodeBytes        = 32
	// maxMergeDepth stops a mapping that merges itself.
	maxMergeDepth = 16
	// maxFaults bounds each of a file's lists of faults.
	maxFaults = 100
)

var (
	timeType    = reflect.TypeFor[state.Time]()
	decimalType = reflect.TypeFor[state.Decimal]()
	stringType  = reflect.TypeFor[string]()

	envelopeTypes = map[string]reflect.Type{"id": stringType, "source": stringType, "type": stringType, "time": timeType}
)

// IsAssigned reports whether the cluster sets a top-level field. A policy that was read from a node has such fields,
// and can be published again with them. [Read] drops them.
func IsAssigned(field string) bool {
	return slices.Contains([]string{"version", "published", "hold_out_periods", event.FieldVerifiedAuthor}, field)
}

// converter turns nodes into values for JSON, by the types of their fields. A value of the wrong kind is passed on for
// the decoder to reject, unless this package can give a better message.
type converter struct {
	file   *File
	budget int // what is left of maxExpandedBytes
	// fieldTypes caches listFieldTypes, which would otherwise run for each item of a list.
	fieldTypes map[reflect.Type]map[string]reflect.Type
}

// listFieldTypes returns the fields of a struct by their names in a document.
func (c *converter) listFieldTypes(t reflect.Type) map[string]reflect.Type {
	if types, ok := c.fieldTypes[t]; ok {
		return types
	}
	types := map[string]reflect.Type{}
	c.fieldTypes[t] = types
	for field := range t.Fields() {
		if name := eventtag.Name(field.Tag); name != "" && name != event.FieldVerifiedAuthor {
			types[name] = field.Type
		}
	}
	return types
}

func addFault(faults *[]Fault, line int, format string, args ...any) {
	if len(*faults) < maxFaults {
		*faults = append(*faults, Fault{line, fmt.Sprintf(format, args...)})
	}
}

// visitNode follows an alias, and charges the node to the budget.
func (c *converter) visitNode(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	c.budget -= nodeBytes + len(n.Value)
	return n
}

func (c *converter) convertValue(path string, n *yaml.Node, t reflect.Type) any {
	n = c.visitNode(n)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case c.budget < 0 || isNull(n):
		return nil
	case n.Kind == yaml.MappingNode && t.Kind() == reflect.Struct:
		return c.convertObject(path+".", n, c.listFieldTypes(t))
	case n.Kind == yaml.MappingNode:
		return map[string]any{}
	case n.Kind == yaml.SequenceNode && t.Kind() == reflect.Slice:
		return c.convertList(path, n, t.Elem())
	case n.Kind == yaml.SequenceNode:
		return []any{}
	}
	value, err := convertScalar(n, t, strings.HasSuffix(path, durationSuffix))
	if err != nil {
		addFault(&c.file.Invalid, c.file.lines[path], "%s: %.40q %v", path, n.Value, err)
	}
	return value
}

func (c *converter) convertList(path string, n *yaml.Node, t reflect.Type) []any {
	items := []any{}
	// One item too many is enough for the decoder to reject the list.
	for i := 0; i < min(len(n.Content), wire.MaxItems+1) && c.budget >= 0; i++ {
		itemPath := path + "[" + strconv.Itoa(i) + "]"
		c.file.lines[itemPath] = n.Content[i].Line
		items = append(items, c.convertValue(itemPath, n.Content[i], t))
	}
	return items
}

// convertObject converts a mapping. prefix is its path with a final dot, or "" for the whole document.
func (c *converter) convertObject(prefix string, n *yaml.Node, types map[string]reflect.Type) map[string]any {
	fields := map[string]any{}
	for _, m := range c.listMembers(prefix, n, 0) {
		name, t := m.key.Value, types[m.key.Value]
		if prefix == "" && t == nil {
			t = envelopeTypes[name]
		}
		_, isOverridden := fields[name]
		switch {
		case isOverridden, prefix == "" && IsAssigned(name):
		case t != nil:
			c.file.lines[prefix+name] = m.key.Line
			fields[name] = c.convertValue(prefix+name, m.value, t)
		case len(c.file.Unknown) < maxFaults:
			addFault(&c.file.Unknown, m.key.Line, "%s%.100s is unknown; the valid fields are %s",
				prefix, name, strings.Join(slices.Sorted(maps.Keys(types)), ", "))
		}
	}
	return fields
}

type member struct{ key, value *yaml.Node }

// listMembers returns a mapping's own members, and then those that it merges with <<. Of two with one name, the first
// counts.
func (c *converter) listMembers(prefix string, n *yaml.Node, depth int) []member {
	var own, merged []member
	lines := map[string]int{}
	for i := 0; i+1 < len(n.Content) && c.budget >= 0; i += 2 {
		key, value := c.visitNode(n.Content[i]), n.Content[i+1]
		first, isRepeated := lines[key.Value]
		switch {
		case isRepeated:
			addFault(&c.file.Invalid, key.Line, "%s%.100s: is already set on line %d", prefix, key.Value, first)
			continue
		case key.Value == "<<" && key.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) == 0:
			merged = c.listMerged(prefix, value, depth+1)
		default:
			own = append(own, member{key, value})
		}
		lines[key.Value] = key.Line
	}
	return append(own, merged...)
}

func (c *converter) listMerged(prefix string, value *yaml.Node, depth int) (members []member) {
	n := c.visitNode(value)
	switch {
	case depth > maxMergeDepth:
		addFault(&c.file.Invalid, value.Line, "%s<<: merges are nested too deeply", prefix)
	case n.Kind == yaml.MappingNode:
		members = c.listMembers(prefix, n, depth)
	case n.Kind == yaml.SequenceNode:
		for i := 0; i < len(n.Content) && c.budget >= 0; i++ {
			members = append(members, c.listMerged(prefix, n.Content[i], depth+1)...)
		}
	default:
		addFault(&c.file.Invalid, value.Line, "%s<<: only mappings can be merged", prefix)
	}
	return members
}

// convertScalar returns an error that follows the quoted value in a sentence.
func convertScalar(n *yaml.Node, t reflect.Type, isDuration bool) (any, error) {
	tag := n.ShortTag()
	isNumber := tag == "!!int" || tag == "!!float"
	switch {
	case t.Kind() == reflect.Bool:
		if tag != "!!bool" {
			return nil, errors.New("is not a boolean; write true or false, without quotes")
		}
		return strings.EqualFold(n.Value, "true"), nil
	case t == timeType && isDuration:
		return convertDuration(n, isNumber)
	case t == timeType && tag == "!!timestamp":
		var at time.Time
		if err := n.Decode(&at); err != nil {
			return nil, errors.New("is not a time")
		}
		return at, nil
	case t == decimalType && isNumber: // as a string, it keeps all its digits in a browser too
		return convertNumber(n)
	case t.Kind() == reflect.Int64 && isNumber:
		number, err := convertNumber(n)
		return json.Number(number), err
	}
	return n.Value, nil
}

func convertDuration(n *yaml.Node, isNumber bool) (any, error) {
	if !isNumber {
		t, err := parseDuration(n.Value)
		return int64(t), err
	}
	number, err := convertNumber(n)
	if err != nil {
		return nil, err
	}
	// Every valid duration is below 2^53, and so is exact as a float.
	switch microseconds, _ := strconv.ParseFloat(number, 64); {
	case microseconds > float64(longestDuration):
		return nil, errors.New("is longer than 100 years")
	case microseconds < 0 || microseconds != math.Trunc(microseconds):
		return nil, errNoDuration
	default:
		return int64(microseconds), nil
	}
}

var (
	jsonNumber  = regexp.MustCompile(`^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?$`)
	octalNumber = regexp.MustCompile(`^[-+]?0[0_]*[1-7][0-7_]+$`)
)

// convertNumber returns a number in JSON's notation. It changes only those that are written in another, such as 1_000.
func convertNumber(n *yaml.Node) (string, error) {
	if jsonNumber.MatchString(n.Value) {
		return n.Value, nil
	}
	if octalNumber.MatchString(n.Value) {
		return "", errors.New("has a leading zero, which makes a number octal in YAML; remove the zero")
	}
	var number float64
	if err := n.Decode(&number); err != nil || math.IsInf(number, 0) || math.IsNaN(number) {
		return "", errors.New("is not a finite number")
	}
	return strconv.FormatFloat(number, 'f', -1, 64), nil
}
