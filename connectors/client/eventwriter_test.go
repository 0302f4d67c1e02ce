package client

import (
	"reflect"
	"testing"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators/event"
)

// visitSettings calls fn for each setting in v that is neither zero nor a string.
func visitSettings(path string, v reflect.Value, fn func(path string, v reflect.Value)) {
	if v.IsZero() || v.Kind() == reflect.String {
		return
	}
	if v.Kind() != reflect.Struct {
		fn(path, v)
		return
	}
	for i := range v.NumField() {
		visitSettings(path+"."+v.Type().Field(i).Name, v.Field(i), fn)
	}
}

func TestZeroInAPolicyDoesNotBecomeTheDefault(t *testing.T) {
	decoder := wire.NewKeylessDecoder()
	sent := &event.PolicyPublished{Name: "all"}
	sent.PresetSections(func(string) bool { return true })
	expectRoundTrip := func(path string) {
		text, err := Event{ID: "1", Source: "test", Time: time.Now(), Data: sent}.MarshalJSON()
		if err != nil {
			t.Fatal(err)
		}
		if got := decoder.Unmarshal("", text); !reflect.DeepEqual(got.Payload.Value, sent) {
			t.Fatalf("with %s zeroed, a node reads another policy (reject: %+v) from %s", path, got.Reject, text)
		}
	}
	expectRoundTrip("nothing")
	zeroed := 0
	for field, section := range reflect.ValueOf(sent).Elem().Fields() {
		if section.Kind() != reflect.Pointer || section.IsNil() {
			continue
		}
		visitSettings(field.Name, section.Elem(), func(path string, v reflect.Value) {
			v.SetZero() // it stays zero, so whole structs become zero too
			zeroed++
			expectRoundTrip(path)
		})
	}
	if zeroed == 0 {
		t.Error("found no default that is not zero")
	}
}
