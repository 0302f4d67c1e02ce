package retail_test

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/topology/retail"
)

// The branches of a generated method must do what its plain list of fields does.
func TestGeneratedAgreesWithVisitor(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	c, plain := codec.Unshared(codec.New()), codec.New()
	var bound state.SizeBound
	for _, typ := range storedTypes(t) {
		newValue := func() state.Visitable { return reflect.New(typ).Interface().(state.Visitable) }
		for round := range 4 * core.Level {
			level, v := uint8(1+round%core.Level), newValue()
			v.Visit(&rowFiller{random: random, level: level})
			got, err := c.Append(nil, level, v)
			want, wantErr := plain.Append(nil, level, fieldByField{v})
			if !bytes.Equal(got, want) || err != nil || wantErr != nil {
				t.Fatalf("Append(%s, level %d) = %x, %v; want %x, %v", typ, level, got, err, want, wantErr)
			}
			if n, want := bound.Measure(level, v), bound.Measure(level, fieldByField{v}); n != want || n < len(got) {
				t.Fatalf("Measure(%s, level %d) = %d; want %d, and at least %d", typ, level, n, want, len(got))
			}
			for try := range 10 {
				b := slices.Clone(got)
				if try > 0 {
					b = damage(random, b)
				}
				read, want, input := newValue(), newValue(), slices.Clone(b)
				err, wantErr := c.Decode(input, read), plain.Decode(b, fieldByField{want})
				clear(input) // nothing may point into it
				if (err == nil) != (wantErr == nil) || err == nil && !reflect.DeepEqual(read, want) || try == 0 && err != nil {
					t.Fatalf("Decode(%x) = %+v, %v; want %+v, %v", b, read, err, want, wantErr)
				}
			}
		}
	}
}

// storedTypes returns the types of the log, of all tables, ports and queries, and those within them.
func storedTypes(t *testing.T) (types []reflect.Type) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	values := []state.Visitable{&core.Entry{}}
	for _, table := range core.Tables(plan) {
		values = append(values, table.New())
	}
	for _, stage := range plan.Stages {
		for _, in := range stage.Decl.Ins {
			values = append(values, in.New())
		}
		for _, out := range stage.Decl.Outs {
			values = append(values, out.New())
		}
		for _, query := range stage.Decl.Queries {
			values = append(values, query.NewQuestion(), query.NewAnswer())
		}
	}
	seen := map[reflect.Type]bool{}
	var add func(reflect.Type)
	add = func(typ reflect.Type) {
		for typ.Kind() == reflect.Pointer || typ.Kind() == reflect.Slice {
			typ = typ.Elem()
		}
		if seen[typ] || typ.Kind() != reflect.Struct {
			return
		}
		seen[typ] = true
		tagged := false
		for f := range typ.Fields() {
			tagged = tagged || f.Tag.Get("v") != ""
			add(f.Type)
		}
		if tagged {
			types = append(types, typ)
		}
	}
	for _, v := range values {
		add(reflect.TypeOf(v))
	}
	if len(types) < 300 {
		t.Fatalf("found %d generated types; want hundreds", len(types))
	}
	return types
}

// damage changes, inserts or removes a byte, or cuts the end off.
func damage(random *rand.Rand, b []byte) []byte {
	at := random.IntN(len(b))
	switch random.IntN(5) {
	case 0:
		return b[:at]
	case 1:
		return slices.Delete(b, at, at+1)
	case 2:
		return slices.Insert(b, at, byte(random.Uint32()))
	case 3:
		b[at] += byte(2*random.IntN(2) - 1)
	default:
		b[at] = byte(random.Uint32())
	}
	return b
}

// fieldByField hides the visitor's type from a value.
type fieldByField struct{ value state.Visitable }

func (f fieldByField) Visit(v state.Visitor) { f.value.Visit(hiddenVisitor{v}) }

type hiddenVisitor struct{ state.Visitor }

func (h hiddenVisitor) VisitsRare(set bool) bool { return state.VisitsRare(h.Visitor, set) }

func (h hiddenVisitor) Nested(name string, value state.Visitable, raw *[]byte) {
	if value != nil {
		value = fieldByField{value}
	}
	h.Visitor.Nested(name, value, raw)
}

// rowFiller is a visitor that sets all fields at random, with numbers and lengths of every form.
type rowFiller struct {
	random *rand.Rand
	level  uint8
	depth  int
}

func (f *rowFiller) VisitsRare(bool) bool { return f.random.IntN(2) == 0 }

func (f *rowFiller) drawBytes() []byte {
	b := make([]byte, []int{0, 0, 1, 5, 9, 20, 31, 32, 255, 256}[f.random.IntN(10)])
	for i := range b {
		b[i] = byte(f.random.Uint32())
	}
	return b
}

func (f *rowFiller) Level() uint8                                  { return f.level }
func (f *rowFiller) Int(_ string, p *int64)                        { *p = int64(f.random.Uint64()) >> f.random.IntN(70) }
func (f *rowFiller) Uint(_ string, p *uint64)                      { *p = f.random.Uint64() >> f.random.IntN(70) }
func (f *rowFiller) Bool(_ string, p *bool)                        { *p = f.random.IntN(2) == 0 }
func (f *rowFiller) String(_ string, p *string)                    { *p = string(f.drawBytes()) }
func (f *rowFiller) Bytes(_ string, p *[]byte)                     { *p = f.drawBytes() }
func (f *rowFiller) Time(_ string, p *state.Time)                  { f.Int("", (*int64)(p)) }
func (f *rowFiller) Decimal(_ string, p *state.Decimal)            { f.Int("", (*int64)(p)) }
func (f *rowFiller) Nested(_ string, _ state.Visitable, p *[]byte) { *p = f.drawBytes() }
func (f *rowFiller) BeginStruct(string)                            { f.depth++ }
func (f *rowFiller) EndStruct()                                    { f.depth-- }
func (f *rowFiller) EndOptional()                                  { f.depth-- }
func (f *rowFiller) EndList()                                      {}

func (f *rowFiller) BeginOptional(string, bool) bool {
	if f.depth > 5 || f.random.IntN(2) == 0 {
		return false
	}
	f.depth++
	return true
}

func (f *rowFiller) BeginList(string, int) int {
	if f.depth == 0 && f.random.IntN(10) == 0 {
		return 16
	}
	return f.random.IntN(max(1, 4-f.depth))
}
