package retail_test

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

// recordFiller is a visitor that gives every field some value or none.
type recordFiller struct{ dice *rand.Rand }

func (f *recordFiller) Level() uint8 { return 255 }

// often is mostly true.
func (f *recordFiller) often() bool { return f.dice.IntN(4) > 0 }

func (f *recordFiller) Int(_ string, p *int64) {
	if f.often() {
		*p = f.dice.Int64() >> f.dice.IntN(63)
	}
}

func (f *recordFiller) Uint(_ string, p *uint64) { *p = f.dice.Uint64() >> (1 + f.dice.IntN(63)) }
func (f *recordFiller) Bool(_ string, p *bool)   { *p = f.often() }

func (f *recordFiller) String(name string, p *string) {
	if name == "name" { // of a dead letter's field: one of ours
		*p = "sku"
	} else if f.often() {
		*p = []string{"x", "ä\"\n€", strings.Repeat("y", 2000)}[f.dice.IntN(3)]
	}
}

func (f *recordFiller) Bytes(_ string, p *[]byte) { *p = []byte("\x00\xff\x10")[:f.dice.IntN(4)] }

func (f *recordFiller) Time(_ string, p *state.Time) {
	if f.often() {
		*p = state.Time(1 + f.dice.Int64N(1<<52))
	}
}

func (f *recordFiller) Decimal(name string, p *state.Decimal) {
	if *p = state.Decimal(f.dice.Int64N(1<<50) - 1<<49); name == "lat" || name == "lon" || strings.HasSuffix(name, "_dbm") {
		*p %= 90 * state.One
	}
}

func (f *recordFiller) Nested(string, state.Visitable, *[]byte) {}
func (f *recordFiller) BeginStruct(string)                      {}
func (f *recordFiller) EndStruct()                              {}
func (f *recordFiller) BeginOptional(string, bool) bool         { return f.often() }
func (f *recordFiller) EndOptional()                            {}
func (f *recordFiller) BeginList(string, int) int               { return f.dice.IntN(3) }
func (f *recordFiller) EndList()                                {}

// Whatever a record holds, what is written of it fits the schema of its type,
// which names every field that is written.
func TestRecordsFitTheirSchemas(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	encoder, err := wire.NewEncoder(wire.EncoderConfig{Cluster: "dev", Topics: retail.DefaultTopics(), Program: "dev"})
	if err != nil {
		t.Fatal(err)
	}
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	fill := &recordFiller{rand.New(rand.NewPCG(seed, 0))}
	for _, e := range contract.Outputs(plan) {
		schema := compileSchema(t, &e)
		payload := payloadOf(plan, e.Type)
		for range 200 {
			r := operators.Record{Type: e.Type, ID: "d-1", Key: "k", Number: 1, Time: 1}
			r.Payload.Value = payload()
			r.Payload.Value.Visit(fill)
			if fill.often() {
				r.Cause = operators.Cause{Topic: "sales", Partition: 1, Offset: 2}
			}
			text, err := encoder.Value(&r)
			if err != nil {
				t.Fatal(err)
			}
			v, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
			if err != nil {
				t.Fatal(err)
			}
			if err := schema.Validate(v); err != nil {
				t.Fatalf("%s: %v\n%s", e.Type, err, text)
			}
			for name := range v.(map[string]any) {
				if e.Schema.Properties[name] == nil {
					t.Fatalf("%s: the schema does not know the field %s", e.Type, name)
				}
			}
		}
	}
}

// payloadOf makes values of a type that goes out.
func payloadOf(p *topology.Plan, eventType string) func() state.Visitable {
	for _, s := range p.Sinks {
		if s.Port.Name == eventType {
			return s.Port.New
		}
	}
	return func() state.Visitable { return &operators.DeadLetter{} }
}

func compileSchema(t *testing.T, e *contract.Event) *jsonschema.Schema {
	t.Helper()
	text, err := e.Document()
	if err != nil {
		t.Fatal(err)
	}
	v, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	c.AssertFormat()
	if err := c.AddResource(e.Type, v); err != nil {
		t.Fatal(err)
	}
	schema, err := c.Compile(e.Type)
	if err != nil {
		t.Fatal(err)
	}
	return schema
}
