package contract

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/state"
)

// OutputSchema is the JSON Schema of a visitable as connectors/wire writes it: every field
// but the rare ones is always there.
func OutputSchema(v state.Visitable) *huma.Schema { return buildSchema(v, outputRules{}) }

func buildSchema(v state.Visitable, rules fieldRules) *huma.Schema {
	w := &walker{rules: rules, usual: map[*huma.Schema][]string{}}
	w.pushObject()
	v.Visit(w)
	s := w.popSchema()
	DescribeFields(s, reflect.TypeOf(v))
	return s
}

// fieldRules describes each kind of field, as input or as output. path names the enclosing fields.
type fieldRules interface {
	describeString(path []string, name string) *huma.Schema
	describeInteger(path []string, name string) *huma.Schema
	describeBool(path []string, name string) *huma.Schema
	describeBytes(path []string, name string) *huma.Schema
	describeTime(path []string, name string) *huma.Schema
	describeDecimal(path []string, name string) *huma.Schema
	// These complete the schema of a container.
	describeList(path []string, name string, l *huma.Schema) *huma.Schema
	describeObject(path []string, name string, o *huma.Schema) *huma.Schema
	describeOptional(path []string, name string, o *huma.Schema) *huma.Schema
}

// walker is the visitor that builds a schema. stack holds the open objects and lists, and path
// their names, "" for list items.
type walker struct {
	rules fieldRules
	stack []*huma.Schema
	path  []string
	usual map[*huma.Schema][]string // of an object with rare fields: the others
}

var _ state.Visitor = (*walker)(nil)

func (w *walker) pushObject() {
	w.stack = append(w.stack, newObject())
}

// popSchema ends the innermost object or list.
func (w *walker) popSchema() *huma.Schema {
	top := w.stack[len(w.stack)-1]
	w.stack = w.stack[:len(w.stack)-1]
	name, path := "", w.path
	if n := len(w.path); n > 0 {
		name, path = w.path[n-1], w.path[:n-1]
	}
	if top.Type == huma.TypeArray {
		return w.rules.describeList(path, name, top)
	}
	o := w.rules.describeObject(path, name, top)
	if usual, hasRare := w.usual[top]; hasRare {
		o.Required = slices.DeleteFunc(o.Required, func(field string) bool { return !slices.Contains(usual, field) })
	}
	return o
}

// addSchema puts a field into the innermost object or makes it the item of the
// innermost list.
func (w *walker) addSchema(name string, f *huma.Schema) {
	top := w.stack[len(w.stack)-1]
	if top.Type == huma.TypeArray {
		top.Items = f
		return
	}
	top.Properties[name] = f
}

func (w *walker) Level() uint8 { return 255 }

func (w *walker) VisitsRare(bool) bool {
	if top := w.stack[len(w.stack)-1]; w.usual[top] == nil {
		w.usual[top] = slices.Collect(maps.Keys(top.Properties))
	}
	return true
}

func (w *walker) Int(name string, _ *int64) { w.addSchema(name, w.rules.describeInteger(w.path, name)) }

func (w *walker) Uint(name string, _ *uint64) {
	s := w.rules.describeInteger(w.path, name)
	if s.Minimum == nil {
		s.Minimum = new(0.0)
	}
	w.addSchema(name, s)
}

func (w *walker) Bool(name string, _ *bool) { w.addSchema(name, w.rules.describeBool(w.path, name)) }
func (w *walker) String(name string, _ *string) {
	w.addSchema(name, w.rules.describeString(w.path, name))
}
func (w *walker) Bytes(name string, _ *[]byte) {
	w.addSchema(name, w.rules.describeBytes(w.path, name))
}
func (w *walker) Time(name string, _ *state.Time) {
	w.addSchema(name, w.rules.describeTime(w.path, name))
}
func (w *walker) Decimal(name string, _ *state.Decimal) {
	w.addSchema(name, w.rules.describeDecimal(w.path, name))
}
func (w *walker) BeginStruct(name string) { w.path = append(w.path, name); w.pushObject() }
func (w *walker) EndStruct()              { w.endField(w.popSchema()) }
func (w *walker) EndList()                { w.endField(w.popSchema()) }

// isRecursing reports whether a field is within itself for the second time. What is deeper is not described.
func (w *walker) isRecursing(name string) bool {
	return slices.Contains(w.path[slices.Index(w.path, name)+1:], name)
}

func (w *walker) BeginOptional(name string, _ bool) bool {
	if w.isRecursing(name) {
		return false
	}
	w.BeginStruct(name)
	return true
}

func (w *walker) EndOptional() {
	o := w.popSchema()
	at := len(w.path) - 1
	w.endField(w.rules.describeOptional(w.path[:at], w.path[at], o))
}

func (w *walker) endField(s *huma.Schema) {
	name := w.path[len(w.path)-1]
	w.path = w.path[:len(w.path)-1]
	w.addSchema(name, s)
}

// BeginList asks for one item, which describes all.
func (w *walker) BeginList(name string, _ int) int {
	items := 1
	if w.isRecursing(name) {
		items = 0
	}
	w.path = append(w.path, name)
	w.stack = append(w.stack, &huma.Schema{Type: huma.TypeArray})
	return items
}

// Nested values are of any type; one that was never decoded is hex digits.
func (w *walker) Nested(name string, _ state.Visitable, _ *[]byte) {
	w.addSchema(name, &huma.Schema{AnyOf: []*huma.Schema{
		{Type: huma.TypeObject, AdditionalProperties: true},
		{Type: huma.TypeString, Pattern: "^[0-9a-f]*$"}, {Type: "null"}}})
}

func isDuration(name string) bool { return strings.HasSuffix(name, "_us") }

func newObject() *huma.Schema {
	return &huma.Schema{Type: huma.TypeObject, Properties: map[string]*huma.Schema{}}
}

func addField(o *huma.Schema, name string, f *huma.Schema) {
	o.Properties[name] = f
	if !slices.Contains(o.Required, name) {
		o.Required = append(o.Required, name)
		slices.Sort(o.Required)
	}
}
