package topology

import (
	"fmt"
	"math"
	"reflect"

	"anabranch.dev/state"
)

// CheckGenerated returns an [Invalid] if a Visit method lacks a tagged field. Such code compiles,
// but loses the field whenever the value is stored or sent.
func (p *Plan) CheckGenerated() error {
	var values []state.Visitable
	for _, t := range p.Tables() {
		values = append(values, t.New())
	}
	for _, s := range p.Stages {
		for _, in := range s.Decl.Ins {
			values = append(values, in.New())
		}
		for _, out := range s.Decl.Outs {
			values = append(values, out.New())
		}
		for _, q := range s.Decl.Queries {
			values = append(values, q.NewQuestion(), q.NewAnswer())
		}
	}
	var faults []string
	seen := map[reflect.Type]bool{}
	for _, v := range values {
		faults = append(faults, findUnvisited(reflect.TypeOf(v), seen)...)
	}
	if faults != nil {
		return &Invalid{Name: p.Name, Faults: faults}
	}
	return nil
}

// findUnvisited checks a type and those within it.
func findUnvisited(t reflect.Type, seen map[reflect.Type]bool) (faults []string) {
	if seen[t] {
		return nil
	}
	seen[t] = true
	if t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		return findUnvisited(t.Elem(), seen)
	}
	v, ok := reflect.New(t).Interface().(state.Visitable)
	if !ok || t.Kind() != reflect.Struct {
		return nil
	}
	visited := fieldNames{names: map[string]bool{}}
	for f := range t.Fields() {
		if f.Tag.Get("v") != "" { // a type without tags is handwritten, and may panic on its zero value
			for _, visited.level = range []uint8{0, math.MaxUint8} {
				v.Visit(&visited)
			}
			break
		}
	}
	for f := range t.Fields() {
		if name := f.Tag.Get("v"); name != "" && !visited.names[name] && (f.Tag.Get("since") == "" || f.Tag.Get("until") == "") {
			faults = append(faults, fmt.Sprintf("%s: its Visit method is missing the field %q; run go generate ./...",
				t, name))
		}
		faults = append(faults, findUnvisited(f.Type, seen)...)
	}
	return faults
}

// fieldNames is a visitor that notes the outermost fields.
type fieldNames struct {
	names map[string]bool
	depth int
	level uint8
}

func (f *fieldNames) noteName(name string) {
	if f.depth == 0 {
		f.names[name] = true
	}
}

func (f *fieldNames) Level() uint8                                     { return f.level }
func (f *fieldNames) Int(name string, _ *int64)                        { f.noteName(name) }
func (f *fieldNames) Uint(name string, _ *uint64)                      { f.noteName(name) }
func (f *fieldNames) Bool(name string, _ *bool)                        { f.noteName(name) }
func (f *fieldNames) String(name string, _ *string)                    { f.noteName(name) }
func (f *fieldNames) Bytes(name string, _ *[]byte)                     { f.noteName(name) }
func (f *fieldNames) Time(name string, _ *state.Time)                  { f.noteName(name) }
func (f *fieldNames) Decimal(name string, _ *state.Decimal)            { f.noteName(name) }
func (f *fieldNames) Nested(name string, _ state.Visitable, _ *[]byte) { f.noteName(name) }
func (f *fieldNames) BeginStruct(name string)                          { f.noteName(name); f.depth++ }
func (f *fieldNames) EndStruct()                                       { f.depth-- }
func (f *fieldNames) BeginOptional(name string, _ bool) bool           { f.noteName(name); return false }
func (f *fieldNames) EndOptional()                                     {}
func (f *fieldNames) BeginList(name string, n int) int                 { f.noteName(name); return n }
func (f *fieldNames) EndList()                                         {}
