package tagjson

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"sync"

	"anabranch.dev/internal/lib/eventtag"
)

// fieldsByType caches the results of ListFields.
var fieldsByType sync.Map

// ListFields returns the fields of a struct that appear in JSON, each with its JSON name as Name. A field without a tag
// has its Go name in lower case, as all of the API's names are. The result must not be changed.
func ListFields(t reflect.Type) []reflect.StructField {
	if fields, ok := fieldsByType.Load(t); ok {
		return fields.([]reflect.StructField)
	}
	all := reflect.VisibleFields(t)
	hasOwnTags := slices.ContainsFunc(all, func(f reflect.StructField) bool {
		return len(f.Index) == 1 && eventtag.Name(f.Tag) != ""
	})
	var fields []reflect.StructField
	for _, f := range all {
		name := eventtag.Name(f.Tag)
		if name == "" && !hasOwnTags {
			name, _, _ = strings.Cut(f.Tag.Get("json"), ",")
			if !f.Anonymous {
				name = cmp.Or(name, strings.ToLower(f.Name))
			}
		}
		if f.IsExported() && name != "" && name != "-" {
			f.Name = name
			fields = append(fields, f)
		}
	}
	fieldsByType.Store(t, fields)
	return fields
}
