package contract

import (
	"fmt"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

// KnownValuesExtension lists the values that an output field can have in this release. It takes the place of
// enum, from which generators make a type that rejects the values of later releases.
const KnownValuesExtension = "x-extensible-enum"

// OpenEnum turns the enum of an output field, or of its items, into known values.
func OpenEnum(field *huma.Schema) {
	s := findValueSchema(field)
	if len(s.Enum) == 0 {
		return
	}
	var values []string
	for _, value := range s.Enum {
		values = append(values, fmt.Sprint(value))
	}
	s.Enum = nil
	stateKnownValues(field, values)
}

// stateKnownValues also puts the values into the description, because most generators ignore the extension.
func stateKnownValues(field *huma.Schema, values []string) {
	s := findValueSchema(field)
	if s.Extensions == nil {
		s.Extensions = map[string]any{}
	}
	s.Extensions[KnownValuesExtension] = values
	if field.Description != "" {
		field.Description = strings.TrimSuffix(field.Description, ".") + ". "
	}
	field.Description += "Known values: `" + strings.Join(values, "`, `") + "`. Later releases may add values."
}

// findValueSchema returns the schema of a list's items, or else the field's own.
func findValueSchema(field *huma.Schema) *huma.Schema {
	if field.Items != nil {
		return field.Items
	}
	return field
}
