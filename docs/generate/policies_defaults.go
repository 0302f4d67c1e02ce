package main

import (
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"anabranch.dev/connectors/policyfile"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/state"
)

// findValue follows a name such as "worth.seen" from the value of an object. A field within a list or
// within an absent object has no value.
func findValue(object *wire.Field, value reflect.Value, name string) reflect.Value {
	for part := range strings.SplitSeq(name, ".") {
		object = object.Member(part)
		value = reflect.Indirect(value)
		if object == nil || !value.IsValid() {
			return reflect.Value{}
		}
		value = value.FieldByName(object.GoName)
	}
	return value
}

// describeDefault returns the cell of a table that shows a field's default.
func describeDefault(f *wire.Field, value reflect.Value) string {
	switch {
	case !value.IsValid():
		return ""
	case len(f.Members) > 0 && value.Kind() == reflect.Slice:
		return fmt.Sprintf("%d entries, which `anabranch policy get` shows", value.Len())
	case len(f.Members) > 0:
		return ""
	case value.Type() == reflect.TypeFor[state.Time]() && !value.IsZero():
		return fmt.Sprintf("`%d` (%s)", value.Int(), formatDuration(state.Time(value.Int())))
	}
	return formatCodeWords(formatValue(f, value))
}

// plainWord matches the texts of the built-in policies that need no quotes in YAML.
var plainWord = regexp.MustCompile(`^[a-z][a-z_.]*$`)

// formatValue returns a value as a user writes it, in YAML on one line. An object leaves out its empty fields.
func formatValue(f *wire.Field, value reflect.Value) string {
	var parts []string
	switch value.Kind() {
	case reflect.Pointer:
		return formatValue(f, value.Elem())
	case reflect.Slice:
		for i := range value.Len() {
			parts = append(parts, formatValue(f, value.Index(i)))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case reflect.Struct:
		for _, m := range f.Members {
			if member := value.FieldByName(m.GoName); !member.IsZero() {
				parts = append(parts, m.Name+": "+formatValue(m, member))
			}
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	switch v := value.Interface().(type) {
	case state.Time:
		return policyfile.FormatDuration(v)
	case state.Decimal:
		return strconv.Quote(v.String())
	case string:
		if !plainWord.MatchString(v) {
			return strconv.Quote(v)
		}
	}
	return fmt.Sprint(value.Interface())
}
