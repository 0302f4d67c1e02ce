package importfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/textfile"
)

// addDefaults writes the values of --set into each rule whose type has such a field, as its last alternative.
func addDefaults(spec object, defaults map[string]string, shapes []wire.Shape) error {
	rules, hasRules := spec["rules"].([]any)
	if !hasRules {
		rules = []any{spec}
	}
	for _, name := range slices.Sorted(maps.Keys(defaults)) {
		if name == "type" || defaults[name] == "" {
			continue
		}
		if !slices.ContainsFunc(shapes, func(s wire.Shape) bool { _, found := findField(&s, name); return found }) {
			return fmt.Errorf("--set %s: no event has such a field", name)
		}
		for _, rule := range listObjects(rules) {
			shape := findShape(shapes, fmt.Sprint(findEnvelopeKey(spec, rule, "type")))
			fields, _ := rule["fields"].(object)
			if shape == nil || fields == nil {
				continue
			}
			f, found := findField(shape, name)
			if !found {
				continue
			}
			if f == timeField {
				fields["time"] = findEnvelopeKey(spec, rule, "time")
			}
			if err := f.addDefault(fields, defaults[name]); err != nil {
				return fmt.Errorf("--set %s: the value %w", name, err)
			}
		}
	}
	return nil
}

// findEnvelopeKey returns a key that may stand among a rule's fields, in the rule, or beside all rules.
func findEnvelopeKey(spec, rule object, key string) any {
	for _, place := range listObjects([]any{rule["fields"], rule, spec}) {
		if place[key] != nil {
			return place[key]
		}
	}
	return nil
}

// listObjects returns an object, or those of a list. The compiler reports whatever else stands there.
func listObjects(spec any) (objects []object) {
	list, isList := spec.([]any)
	if !isList {
		list = []any{spec}
	}
	for _, item := range list {
		if o, ok := item.(object); ok {
			objects = append(objects, o)
		}
	}
	return objects
}

func (f field) addDefault(fields object, text string) error {
	if f.isIdentifier {
		return f.addDefaultIdentifier(fields, text)
	}
	if f.isOption {
		return errors.New("would give every product the same variant option; put the option in a column instead")
	}
	value, err := f.parseConstant(text)
	if err != nil {
		return err
	}
	holders := []object{fields}
	if f.within != "" {
		if fields[f.within] == nil && f.within != "lines" { // a default alone makes no line
			fields[f.within] = object{}
		}
		holders = listObjects(fields[f.within])
	}
	for _, holder := range holders {
		if inner, isLoop := holder["fields"].(object); isLoop {
			holder = inner
		}
		switch mapped := holder[f.name]; {
		case f.typ.Kind() == reflect.Slice:
			holder[f.name] = object{"each": []any{mapped, value}}
		case mapped == nil:
			holder[f.name] = value
		default:
			holder[f.name] = []any{mapped, value}
		}
	}
	return nil
}

func (f field) addDefaultIdentifier(fields object, value string) error {
	typ, hasType := f.name, true
	if typ == "" {
		typ, value, hasType = strings.Cut(value, ":")
	}
	if !hasType {
		return errors.New("has no identifier type; write TYPE:VALUE")
	}
	var items []any
	for _, item := range listObjects(fields[f.within]) {
		if _, isTypeInCell := item["type"].(object); isTypeInCell && f.name == "" {
			item["type"] = []any{item["type"], typ}
		} else if item["type"] != f.name {
			items = append(items, item)
			continue
		}
		item["value"] = []any{item["value"], escapeConstant(value)}
		return nil
	}
	fields[f.within] = append(items, object{"type": typ, "value": escapeConstant(value)})
	return nil
}

// parseConstant returns a flag's text as a mapping writes it for the field.
func (f field) parseConstant(text string) (any, error) {
	switch {
	case f.typ == stringType:
		return escapeConstant(text), nil
	case f.typ.Kind() == reflect.Bool:
		return parseTruth(text)
	case f.typ.Kind() == reflect.Slice:
		return string(splitList(text)), nil
	case f.typ == timeType && !strings.HasSuffix(f.name, "_us"):
		return text, nil
	}
	n, err := textfile.ParseNumber(text, '.')
	return json.Number(writePlaces(n)), err
}

func escapeConstant(text string) string {
	if strings.HasPrefix(text, "$") {
		return "$" + text
	}
	return text
}
