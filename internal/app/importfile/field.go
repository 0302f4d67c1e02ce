package importfile

import (
	"reflect"
	"slices"
	"strings"

	"anabranch.dev/connectors/mapping"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// field is the place in an event that a header or --set names.
type field struct {
	within       string // the field that holds this one, such as lines
	name         string
	typ          reflect.Type
	isIdentifier bool // name is its type, or empty for values of the form TYPE:VALUE
	isOption     bool // name is that of an option of a product's variant
	isOpen       bool // only the line of an open order has it
}

var (
	stringType      = reflect.TypeFor[string]()
	timeType        = reflect.TypeFor[state.Time]()
	identifiersType = reflect.TypeFor[[]event.Identifier]()
	wordBreaks      = strings.NewReplacer(" ", "", "\u00a0", "", "_", "", "-", "", ".", "")
	timeField       = field{name: "time", typ: timeType}
)

// foldName returns what the spellings of a column's name have in common.
func foldName(name string) string { return strings.ToLower(wordBreaks.Replace(name)) }

func isNamed(header, name string) bool { return foldName(header) == foldName(name) }

// findName prefers the same spelling. It returns -1 if there is no such name.
func findName(names []string, name string) int {
	if i := slices.Index(names, name); i >= 0 {
		return i
	}
	return slices.IndexFunc(names, func(other string) bool { return isNamed(other, name) })
}

func findShape(shapes []wire.Shape, eventType string) *wire.Shape {
	if i := slices.IndexFunc(shapes, func(s wire.Shape) bool { return s.Type == eventType }); i >= 0 {
		return &shapes[i]
	}
	return nil
}

// findField returns the field of an event that a header names.
func findField(shape *wire.Shape, header string) (_ field, found bool) {
	if isNamed(header, "time") || isNamed(header, "date") {
		return timeField, true
	}
	for _, f := range shape.Root.Members {
		if len(f.Members) == 0 && isNamed(header, f.Name) {
			return field{name: f.Name, typ: f.Type}, true
		}
	}
	for _, f := range shape.Root.Members {
		if f.Type == identifiersType {
			if typ, ok := findIdentifierType(header, f.Name); ok {
				return field{within: f.Name, name: typ, typ: stringType, isIdentifier: true}, true
			}
		}
		if option, ok := findOption(header); ok && f.Name == variantField {
			return field{within: f.Name, name: option, typ: stringType, isOption: true}, true
		}
		for _, m := range f.Members {
			if (f.Name == "lines" || f.Type.Kind() == reflect.Pointer) && (isNamed(header, m.Name) || isNamed(header, f.Name+m.Name)) {
				return field{within: f.Name, name: m.Name, typ: m.Type}, true
			}
		}
	}
	return findImportField(shape.Type, header)
}

const variantField = "variant"

// isNaming reports whether a field is a record's name or a product's style. Releases ignored such columns, so no
// fault in one may refuse a row or a file.
func isNaming(field string) bool { return field == "name" || field == "style" }

// usualOptions need no prefix in a header.
var usualOptions = []string{"size", "colour", "color"}

// findOption returns the option of a variant that a header such as size or variant.length names.
func findOption(header string) (option string, found bool) {
	if i := findName(usualOptions, header); i >= 0 {
		return usualOptions[i], true
	}
	list, option, _ := strings.Cut(header, ".")
	return option, isNamed(list, variantField) && option != ""
}

var unitHeaders = []string{mapping.FieldUnit, "uom", "unit of measure"}

// findImportField knows the fields that only files have.
func findImportField(eventType, header string) (_ field, found bool) {
	if findName(unitHeaders, header) >= 0 {
		if steps[eventType].phase == phaseTrade {
			return field{within: "lines", name: mapping.FieldUnit, typ: stringType}, true
		}
		return field{name: mapping.FieldUnit, typ: stringType}, eventType == TypeCount
	}
	if i := findName(mapping.OpenQuantities, header); i >= 0 {
		return field{within: "lines", name: mapping.OpenQuantities[i], typ: reflect.TypeFor[int64](), isOpen: true}, eventType == typeOrder
	}
	if i := findName(mapping.OpenPlaces, header); i >= 0 {
		return field{within: "lines", name: mapping.OpenPlaces[i], typ: stringType, isOpen: true}, eventType == typeOrder
	}
	return field{}, false
}

func findIdentifierType(header, field string) (typ string, found bool) {
	if i := findName(event.IdentifierTypes, header); i >= 0 {
		return event.IdentifierTypes[i], true
	}
	list, typ, _ := strings.Cut(strings.ToLower(header), ".")
	return typ, list == field || list == "customer"
}
