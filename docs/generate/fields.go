package main

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/state"
)

// privacyTitle heads the column of privacy classes.
const privacyTitle = "[Privacy](/docs/reference/declaring-events.md#privacy-classes)"

// walkFields visits the members of the last field of a path, and those within them if visit says so.
func walkFields(path []*wire.Field, prefix string, visit func(f *wire.Field, name string) bool) {
	for _, f := range path[len(path)-1].Members {
		name := prefix + f.Name
		if !visit(f, name) || f.Kind == eventtag.Identifiers || slices.Contains(path, f) {
			continue
		}
		if f.Kind&eventtag.List != 0 {
			name += "[]"
		}
		walkFields(append(path, f), name+".", visit)
	}
}

// describeRequirement says whether an input event must have a field.
func describeRequirement(f *wire.Field) string {
	switch {
	case f.MinItems > 1:
		return fmt.Sprint("at least ", f.MinItems)
	case f.IsRequired():
		return "yes"
	}
	return ""
}

// describeOutputType returns a field's type, with the ways in which a record may lack its value.
func describeOutputType(f *wire.Field) string {
	text := describeType(f)
	if f.Type.Kind() == reflect.Pointer && f.Type.Elem().Kind() != reflect.Slice {
		text += " or null"
	}
	declared, ok := f.Owner.FieldByName(f.GoName)
	if ok && declared.Tag.Get("rare") == "true" {
		text += ", optional"
	}
	return text
}

// outputMembers holds the fields of the output structs that were begun, so that a type may hold itself.
type outputMembers map[reflect.Type][]*wire.Field

// deriveMembers returns the fields of an output struct in the form that wire gives to those of an input.
// Wire itself refuses these structs, because their strings have no privacy classes.
func (o outputMembers) deriveMembers(t reflect.Type) []*wire.Field {
	if members, begun := o[t]; begun {
		return members
	}
	var members []*wire.Field
	for declared := range t.Fields() {
		if name := eventtag.Name(declared.Tag); name != "" {
			members = append(members, &wire.Field{Name: name, GoName: declared.Name, Type: declared.Type, Owner: t})
		}
	}
	o[t] = members
	for _, f := range members {
		kind, item := classifyOutputType(f.Type)
		f.Kind = kind
		if item.Kind() == reflect.Struct {
			f.Members = o.deriveMembers(item)
		}
	}
	return members
}

// classifyOutputType returns the kind of a field's type, and the type behind its pointer or list.
func classifyOutputType(t reflect.Type) (kind eventtag.Kind, item reflect.Type) {
	switch {
	case t.Kind() == reflect.Pointer:
		return classifyOutputType(t.Elem())
	case t.Kind() == reflect.Slice:
		kind, item = classifyOutputType(t.Elem())
		if kind == eventtag.String {
			return eventtag.Strings, item
		} else if item.Kind() == reflect.Struct {
			return eventtag.Structs, item
		}
	case t.Kind() == reflect.String:
		return eventtag.String, t
	case t == reflect.TypeFor[state.Decimal]():
		return eventtag.Decimal, t
	case t != reflect.TypeFor[state.Time]() && (t.Kind() == reflect.Int64 || t.Kind() == reflect.Uint64):
		return eventtag.Integer, t
	}
	return eventtag.Other, t
}

// describeWords lists a field's vocabulary, and says what becomes of other values unless they are refused.
func describeWords(f *wire.Field) string {
	name := "word"
	if f.Kind == eventtag.Strings {
		name = "list of words"
	}
	text := fmt.Sprintf("[%s](/docs/reference/topics/formats.md#words): `%s`", name, strings.Join(f.Vocabulary.Words, "`, `"))
	switch f.Vocabulary.Others {
	case vocabulary.Reported:
		return text + "; other values cause a warning"
	case vocabulary.Kept:
		return text + ", or your own"
	}
	return text
}

// describeType names a field's type in the words of docs/reference/topics/formats.md.
func describeType(f *wire.Field) string {
	switch {
	case f.Vocabulary != nil:
		return describeWords(f)
	case f.Kind == eventtag.String && f.Has(eventtag.Channel):
		return "channel"
	case f.Kind == eventtag.String && f.Has(eventtag.Currency):
		return "currency"
	case f.Kind == eventtag.String:
		return "string"
	case f.Kind == eventtag.Strings && f.Has(eventtag.Channel):
		return "list of channels"
	case f.Kind == eventtag.Strings && f.Has(eventtag.Currency):
		return "list of currencies"
	case f.Kind == eventtag.Strings:
		return "list of strings"
	case f.Kind == eventtag.Identifiers:
		return "[identifiers](/docs/reference/topics/identifiers.md)"
	case f.Kind&eventtag.List != 0:
		return "list of objects"
	case f.Has(eventtag.Quantity):
		return "quantity"
	case f.Kind == eventtag.Integer:
		return "integer"
	case f.Kind == eventtag.Decimal:
		return "decimal"
	case f.Type == reflect.TypeFor[state.Time]() && strings.HasSuffix(f.Name, "_us"):
		return "duration"
	case f.Type == reflect.TypeFor[state.Time]():
		return "time"
	case f.Type.Kind() == reflect.Bool:
		return "bool"
	case f.Type.Kind() == reflect.Slice:
		return "hex digits"
	}
	return "object"
}
