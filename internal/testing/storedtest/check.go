// Package storedtest checks that this build, and later ones with more fields, can read
// and rewrite the files of a release.
package storedtest

import (
	"bytes"
	"os"
	"reflect"
	"testing"

	"anabranch.dev/internal/lib/stored"
)

// CheckReleased checks a format against a release's file and returns the decoded value.
func CheckReleased[T any](t *testing.T, f *stored.Format, file string) T {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var v T
	if later, err := f.Read(text, &v); err != nil || len(later) > 0 {
		t.Fatalf("%s: %v, not known: %v; want it read whole", file, err, later)
	}
	released, err := stored.ParseObject(text)
	if err != nil {
		t.Fatal(err)
	}
	again := mustWrite(t, f, v, nil)
	if bytes.Equal(released.Get(f.VersionMember), again.Get(f.VersionMember)) && !bytes.Equal(again.MarshalCompact(), released.MarshalCompact()) {
		t.Errorf("%s is written on as\n%s\nwant what the release wrote, who must be able to read it again:\n%s", file, again.MarshalCompact(), released.MarshalCompact())
	}
	next := reflect.New(oneMoreField(reflect.TypeFor[T]())).Interface()
	if _, err := f.Read(text, next); err != nil {
		t.Errorf("%s, read by a build with one more field: %v", file, err)
	}
	added := mustWrite(t, f, v, stored.Object{{Name: "added_later", Value: []byte(`{"by":"another build"}`)}})
	later, err := f.Read(added.MarshalCompact(), &v)
	if err != nil || len(later) != 1 {
		t.Errorf("%s with a field of a later build: %v, not known: %v; want it read, and the field kept", file, err, later)
	}
	if kept := mustWrite(t, f, v, later); !bytes.Equal(kept.MarshalCompact(), added.MarshalCompact()) {
		t.Errorf("%s with a field of a later build is written on as\n%s\nwant\n%s", file, kept.MarshalCompact(), added.MarshalCompact())
	}
	for version := f.First; version < f.Version; version++ {
		if f.Migrations[version] == nil {
			t.Errorf("%s: nothing brings version %d up to %d", file, version, version+1)
		}
	}
	return v
}

func mustWrite(t *testing.T, f *stored.Format, v any, later stored.Object) stored.Object {
	t.Helper()
	o, err := f.Write(v, later)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// oneMoreField returns the struct type as a later build might have it.
func oneMoreField(t reflect.Type) reflect.Type {
	fields := []reflect.StructField{{Name: "AddedLater", Type: reflect.TypeFor[[]int](), Tag: `json:"added_later"`}}
	for i := range t.NumField() {
		if field := t.Field(i); field.IsExported() {
			fields = append(fields, field)
		}
	}
	return reflect.StructOf(fields)
}
