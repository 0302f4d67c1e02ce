package main

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/eventtag"
	"anabranch.dev/state"
)

const (
	inputTableHead = "| Field | Type | Required | [Privacy](/docs/reference/declaring-events.md#privacy-classes) | Meaning |\n" +
		"|---|---|---|---|---|\n"
	outputTableHead = "| Field | Type | Meaning |\n|---|---|---|\n"
)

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

// formatEventTable returns the table of an event's fields. Its error names every field without a comment.
func (c comments) formatEventTable(e *eventType) (string, error) {
	table, formatCells := outputTableHead, formatOutputCells
	if e.input {
		table, formatCells = inputTableHead, formatInputCells
	}
	var faults []error
	walkFields([]*wire.Field{e.root}, "", func(f *wire.Field, name string) bool {
		meaning := strings.TrimSuffix(c[commentKey(f.Owner, f.GoName)], ".")
		if meaning == "" {
			faults = append(faults, fmt.Errorf("%s: field %s has no description: add a comment to %s.%s", e.name, name, f.Owner, f.GoName))
		}
		row := fmt.Sprintf("| `%s` | %s | %s |\n", name, formatCells(f), strings.ReplaceAll(meaning, "|", `\|`))
		table += strings.ReplaceAll(row, "  ", " ")
		return !e.publishesPolicy()
	})
	return table, errors.Join(faults...)
}

// formatInputCells returns a field's type, whether it is required, and its privacy class.
func formatInputCells(f *wire.Field) string {
	required := ""
	if f.MinItems > 1 {
		required = fmt.Sprint("at least ", f.MinItems)
	} else if f.IsRequired() {
		required = "yes"
	}
	return fmt.Sprintf("%s | %s | %s", describeType(f), required, f.Class)
}

// formatOutputCells returns a field's type, with the ways in which a record may lack its value.
func formatOutputCells(f *wire.Field) string {
	text := describeType(f)
	if f.Type.Kind() == reflect.Pointer {
		text += " or null"
	}
	if declared, _ := f.Owner.FieldByName(f.GoName); declared.Tag.Get("rare") == "true" {
		text += ", optional"
	}
	return text
}

// outputMembers holds the fields of the output structs that were begun, so that a type may hold itself.
type outputMembers map[reflect.Type][]*wire.Field

// deriveMembers returns the fields of an output struct in the form that wire gives to those of an input.
// Wire itself refuses these structs, because their strings have no privacy classes.
func (known outputMembers) deriveMembers(t reflect.Type) []*wire.Field {
	if members, begun := known[t]; begun {
		return members
	}
	var members []*wire.Field
	for declared := range t.Fields() {
		if name := eventtag.Name(declared.Tag); name != "" {
			members = append(members, &wire.Field{Name: name, GoName: declared.Name, Type: declared.Type, Owner: t})
		}
	}
	known[t] = members
	for _, f := range members {
		kind, item := classifyOutputType(f.Type)
		f.Kind = kind
		if item.Kind() == reflect.Struct {
			f.Members = known.deriveMembers(item)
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

// describeType names a field's type in the words of docs/reference/topics/formats.md.
func describeType(f *wire.Field) string {
	text := "string"
	if f.Has(eventtag.Channel) {
		text = "channel"
	} else if f.Has(eventtag.Currency) {
		text = "currency"
	}
	switch {
	case f.Kind == eventtag.String:
		return text
	case f.Kind == eventtag.Strings:
		return "list, each a " + text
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
