package contract

import (
	_ "embed"
	"reflect"
	"strings"
	"sync"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/internal/lib/eventtag"
)

// commentLines has the Go comments of the types that the contracts show, since a program can't read its source.
// A line has a [CommentKey], the comment and the field's known values, separated by tabs. docs/generate writes it.
//
//go:embed comments_gen.txt
var commentLines string

// comment is what the source says about a struct or a field.
type comment struct {
	text   string
	values []string
}

var loadComments = sync.OnceValue(func() map[string]comment {
	comments := map[string]comment{}
	for line := range strings.Lines(commentLines) {
		key, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		text, values, _ := strings.Cut(rest, "\t")
		comments[key] = comment{text, strings.Fields(values)}
	}
	return comments
})

// CommentKey identifies the comment of a struct's field, or the struct's own if field is empty.
func CommentKey(t reflect.Type, field string) string {
	return t.PkgPath() + "." + t.Name() + "." + field
}

// DescribeFields adds descriptions and known values to the schema of a Go type. It follows no references.
// A field's doc tag comes before its comment, and is the only way to describe a type of another module.
func DescribeFields(s *huma.Schema, t reflect.Type) {
	if s == nil {
		return
	}
	for _, alternative := range s.AnyOf {
		DescribeFields(alternative, t)
	}
	switch t.Kind() {
	case reflect.Pointer:
		DescribeFields(s, t.Elem())
	case reflect.Slice:
		DescribeFields(s.Items, t.Elem())
	case reflect.Struct:
		for field := range t.Fields() {
			name := FieldName(field)
			if property := s.Properties[name]; property != nil {
				describeField(property, field, loadComments()[CommentKey(t, field.Name)])
				DescribeFields(property, field.Type)
			} else if field.Anonymous && name == "" {
				DescribeFields(s, field.Type)
			}
		}
	}
}

// FieldName returns the name that a field's tags give it in JSON, or "" if they give it none.
func FieldName(field reflect.StructField) string {
	name := eventtag.Name(field.Tag)
	if name == "" {
		name, _, _ = strings.Cut(field.Tag.Get("json"), ",")
	}
	if name == "-" {
		return ""
	}
	return name
}

func describeField(s *huma.Schema, field reflect.StructField, c comment) {
	text := field.Tag.Get("doc")
	if text == "" {
		text = c.text
	}
	switch {
	case s.Description == "":
		s.Description = text
	case text != "" && text != s.Description: // the schema states a unit or a notation
		s.Description = strings.TrimSuffix(text, ".") + " (" + s.Description + ")"
	}
	if len(c.values) > 0 {
		stateKnownValues(s, c.values)
	}
}

// describeEvent gives an event's schema the comment of its struct.
func describeEvent(s *huma.Schema, payload any) *huma.Schema {
	s.Description = loadComments()[CommentKey(reflect.TypeOf(payload).Elem(), "")].text
	return s
}
