package fulfilmentorder

import (
	"reflect"
	"testing"

	"anabranch.dev/operators/event"
)

// A field that the hash misses would change without a record.
func TestHashCoversEveryField(t *testing.T) {
	f := &event.FulfilmentOrder{Lines: []event.FulfilmentLine{{Bundle: &event.Bundle{}}},
		Hold:      &event.FulfilmentHold{VerifiedAuthor: &event.VerifiedAuthor{}},
		Deadlines: []event.FulfilmentDeadline{{}}, Destination: &event.Destination{}}
	var changeFields func(path string, v reflect.Value)
	changeFields = func(path string, v reflect.Value) {
		before := hashContent(f)
		switch v.Kind() {
		case reflect.Pointer:
			changeFields(path, v.Elem())
		case reflect.Slice:
			changeFields(path, v.Index(0))
		case reflect.Struct:
			for i := range v.NumField() {
				changeFields(path+"."+v.Type().Field(i).Name, v.Field(i))
			}
		case reflect.String:
			v.SetString("changed")
		default:
			v.SetInt(7)
		}
		if isKey := path == ".Order" || path == ".Location"; !isKey && hashContent(f) == before {
			t.Errorf("hashContent ignores %s", path)
		}
	}
	changeFields("", reflect.ValueOf(f))
}
