package policyfile

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Format returns a policy's name and settings as YAML, with units in its durations.
func Format(p *event.PolicyPublished) ([]byte, error) {
	root := &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{newPlain("name"), newText(p.Name)}}
	for field, value := range reflect.ValueOf(*p).Fields() {
		if name := eventtag.Name(field.Tag); name == p.Name && value.Kind() == reflect.Pointer && !value.IsNil() {
			root.Content = append(root.Content, newPlain(name), formatValue(name, value))
		}
	}
	return yaml.Dump(root, yaml.WithIndent(2), yaml.WithCompactSeqIndent(false), yaml.WithLineWidth(-1))
}

func formatValue(name string, v reflect.Value) *yaml.Node {
	v = reflect.Indirect(v)
	switch {
	case v.Kind() == reflect.Struct:
		return formatStruct(v)
	case v.Kind() == reflect.Slice:
		return formatList(name, v)
	case v.Kind() == reflect.String:
		return newText(v.String())
	case v.Type() == timeType && strings.HasSuffix(name, durationSuffix):
		return newPlain(FormatDuration(state.Time(v.Int())))
	}
	return newPlain(fmt.Sprint(v.Interface()))
}

// formatStruct omits the fields that the API's responses omit.
func formatStruct(v reflect.Value) *yaml.Node {
	n := &yaml.Node{Kind: yaml.MappingNode}
	for field, value := range v.Fields() {
		name := eventtag.Name(field.Tag)
		isEmpty := value.IsZero() || value.Kind() == reflect.Slice && value.Len() == 0
		isOptional := value.Kind() == reflect.Pointer || field.Tag.Get("rare") != ""
		if name != "" && !(isEmpty && isOptional) {
			n.Content = append(n.Content, newPlain(name), formatValue(name, value))
		}
	}
	return n
}

// maxInlineBytes is the most text in a list that is written on one line.
const maxInlineBytes = 50

func formatList(name string, v reflect.Value) *yaml.Node {
	n, size := &yaml.Node{Kind: yaml.SequenceNode}, 0
	for i := range v.Len() {
		item := formatValue(name, v.Index(i))
		n.Content = append(n.Content, item)
		size += len(item.Value) + len(", ")
	}
	if v.Type().Elem().Kind() != reflect.Struct && size <= maxInlineBytes {
		n.Style = yaml.FlowStyle
	}
	return n
}

func newPlain(value string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: value} }

// olderBooleans are booleans in YAML 1.1, which other tools may apply to a copied draft.
var olderBooleans = []string{"y", "yes", "n", "no", "on", "off"}

// newText quotes what a reader might not take for a text, such as 08:00. The encoder quotes what its syntax requires.
func newText(text string) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
	first, _ := utf8.DecodeRuneInString(text)
	isInvisible := func(r rune) bool { return !unicode.IsPrint(r) }
	if !unicode.IsLetter(first) || slices.Contains(olderBooleans, strings.ToLower(text)) ||
		strings.ContainsFunc(text, isInvisible) {
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}
