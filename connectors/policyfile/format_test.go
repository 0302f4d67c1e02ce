package policyfile_test

import (
	"encoding/json"
	"reflect"
	"testing"

	"anabranch.dev/connectors/policyfile"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// fill sets every field, and gives each list two items.
func fill(v reflect.Value, text string) {
	switch {
	case v.Type() == reflect.TypeFor[state.Time]():
		v.SetInt(90_061_001_001)
	case v.CanInt():
		v.SetInt(1_000_001)
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString(text)
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), text)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fill(v.Index(0), text)
		fill(v.Index(1), text)
	default:
		for _, field := range v.Fields() {
			fill(field, text)
		}
	}
}

// wantRoundTrip compares JSON, so that the decoder's limits do not restrict the values.
func wantRoundTrip(t *testing.T, p *event.PolicyPublished) {
	t.Helper()
	format := func(body []byte) string {
		f, err := policyfile.Read(body)
		if err != nil || len(f.Invalid)+len(f.Unknown) > 0 {
			t.Fatalf("Read(%s) = %+v, %v", body, f, err)
		}
		section, err := json.Marshal(f.Fields[p.Name])
		if err != nil {
			t.Fatal(err)
		}
		return string(section)
	}
	text, err := policyfile.Format(p)
	if err != nil {
		t.Fatal(err)
	}
	response, err := wire.MarshalJSON(p)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := format(text), format(response); got != want {
		t.Fatalf("Read(%s) = %s; want %s", text, got, want)
	}
}

func TestFormatKeepsEveryValue(t *testing.T) {
	texts := []string{"no", "On", "null", "true", "~", "007", "08:00", "1e3", "0x1F", "2026-01-01", "14d", "<<", "a: b",
		"a #b", "a, b]", "a ", " a", "*a", `it's "b"\`, "a\nb\n", "a\u2028b\u0085", "欢迎 🙂"}
	for field := range reflect.TypeFor[event.PolicyPublished]().Fields() {
		name := field.Tag.Get("v")
		if field.Type.Kind() != reflect.Pointer || name == event.FieldVerifiedAuthor {
			continue
		}
		for _, text := range texts {
			p := &event.PolicyPublished{Name: name}
			fill(reflect.ValueOf(p).Elem().FieldByName(field.Name), text)
			wantRoundTrip(t, p)
		}
	}
}

// Format and the API omit a rare field that is zero, so its default must be zero too.
func TestOmittedFieldsHaveNoDefault(t *testing.T) {
	var check func(v reflect.Value)
	check = func(v reflect.Value) {
		for field, value := range v.Fields() {
			isOmittable := field.Tag.Get("rare") != "" || value.Kind() == reflect.Pointer
			if isOmittable && !value.IsZero() {
				t.Errorf("%s.%s has the default %v, which would replace a zero", v.Type(), field.Name, value)
			}
			if value.Kind() == reflect.Struct {
				check(value)
			}
		}
	}
	var p event.PolicyPublished
	p.PresetSections(func(string) bool { return true })
	for _, section := range reflect.ValueOf(p).Fields() {
		if section.Kind() == reflect.Pointer && !section.IsNil() {
			check(section.Elem())
		}
	}
}
