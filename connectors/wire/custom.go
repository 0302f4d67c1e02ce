package wire

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Type is an event type of a custom topology. If its struct is marked with operators.Input, it is
// decoded as its tags say, and Codes and Verbatim have no effect. Otherwise the names of its fields decide.
type Type struct {
	Name string
	New  func() state.Visitable
	// Codes are the string fields to keep as given. Others are dropped as possibly personal, unless
	// legacy.go classifies their name.
	Codes []string
	// Verbatim lifts those rules: every field is kept as sent, and numbers may be negative. Nothing
	// becomes a pseudonym.
	Verbatim bool
}

// DroppedFields names the string fields that a Decoder leaves out for want of a privacy class, sorted.
func (t *Type) DroppedFields() []string {
	if k, err := findMarkedKind(t.Name, t.New); k != nil || err != nil || t.Verbatim {
		return nil
	}
	return slices.DeleteFunc(stringFields(t.New()), func(name string) bool {
		return legacyRules[name].Class != eventtag.Unclassified || slices.Contains(t.Codes, name)
	})
}

// stringFields names the string fields that an event can hold, sorted; items of a list
// have its name.
func stringFields(v state.Visitable) []string {
	n := nameCollector{writer: writer{b: []byte{'{'}}, names: map[string]bool{}}
	v.Visit(&n)
	return slices.Sorted(maps.Keys(n.names))
}

// nameCollector is the visitor behind stringFields.
type nameCollector struct {
	writer
	lists []string // around the current field
	depth int      // of these and optional values
	names map[string]bool
}

// maxTypeDepth bounds the descent into recursive types.
const maxTypeDepth = 6

func (n *nameCollector) String(name string, _ *string) {
	if name == "" {
		name = n.lists[len(n.lists)-1]
	}
	n.names[name] = true
}

func (n *nameCollector) BeginList(name string, _ int) int {
	n.lists = append(n.lists, name)
	if n.depth++; n.depth > maxTypeDepth || legacyRules[name].Kind == eventtag.Identifiers {
		return 0
	}
	return 1
}

func (n *nameCollector) EndList() {
	n.lists = n.lists[:len(n.lists)-1]
	n.depth--
}

func (n *nameCollector) BeginOptional(string, bool) bool {
	if n.depth == maxTypeDepth {
		return false
	}
	n.depth++
	return true
}

func (n *nameCollector) EndOptional()                            { n.depth-- }
func (n *nameCollector) Nested(string, state.Visitable, *[]byte) {}

// AddType registers a type, replacing a different shipped one of the same name. It returns what is wrong
// with its tags. Call it before the first Decode.
func (d *Decoder) AddType(t Type) error {
	if d.inputs == nil {
		d.inputs = map[string]bool{}
	}
	d.inputs[t.Name] = true
	d.typeHint = fmt.Sprintf("this topology accepts %.400s", strings.Join(slices.Sorted(maps.Keys(d.inputs)), ", "))
	if _, ok := t.New().(*event.TagsRead); ok && t.Name == TypeTagsRead {
		d.takesReports = true
		return nil
	}
	k, err := findMarkedKind(t.Name, t.New)
	if err != nil {
		return err
	}
	if k == nil {
		k = &kind{name: t.Name, make: t.New, codes: t.Codes, verbatim: t.Verbatim}
	}
	if k != kindsByName[t.Name] {
		d.custom[t.Name] = k
	}
	return nil
}

// verbatimReader reads fields by their Go types, without what their names mean in retail.
type verbatimReader struct{ *reader }

// UnmarshalVerbatim reads a JSON object without an envelope, as [Type.Verbatim] does.
func UnmarshalVerbatim(text []byte, v state.Visitable) error {
	var doc document.Document
	if !doc.ParseJSON(text) || doc.Nodes[0].Kind != document.KindObject {
		return errors.New("not a JSON object")
	}
	r := &reader{doc: &doc}
	r.beginVisit(&kind{}, 0)
	if v.Visit(verbatimReader{r}); r.code != "" {
		_, why := ExplainReject(&operators.Reject{Code: r.code,
			Fields: []operators.Field{{Name: FieldAtFault, Value: r.field}, {Name: FieldHint, Value: r.hint}}})
		return errors.New(why)
	}
	r.flushStrings()
	return nil
}

func (r verbatimReader) String(name string, p *string) {
	if b, ok := r.readUnchecked(name); ok {
		r.setString(p, b)
	}
}

func (r verbatimReader) Int(name string, p *int64) { readWhole(r.reader, name, p, strconv.ParseInt) }

func (r verbatimReader) Uint(name string, p *uint64) { readWhole(r.reader, name, p, strconv.ParseUint) }

// readWhole takes the type's whole range, and spellings such as 2.0 and 1e3.
func readWhole[N int64 | uint64](r *reader, name string, p *N, parse func(string, int, int) (N, error)) {
	text := r.readNumber(name)
	if text == nil {
		return
	}
	if n, ok, _ := notation.ParseInteger(text); ok && (n < 0) == (N(n) < 0) {
		*p = N(n)
	} else if n, err := parse(string(text), 10, 64); err == nil {
		*p = n
	} else {
		r.failField(CodeIntegerInvalid, name)
	}
}

func (r verbatimReader) Decimal(name string, p *state.Decimal) {
	i := r.findField(name)
	if i == document.None {
		return
	}
	ok := false
	if n := &r.doc.Nodes[i]; n.Kind == document.KindNumber || n.Kind == document.KindString {
		*p, ok = notation.ParseDecimal(r.doc.ValueText(n), true)
	}
	if !ok {
		r.failWithHint(CodeWrongType, name, "write a number such as -12.5, with at most 12 digits before the point")
	}
}

func (r verbatimReader) BeginList(name string, _ int) int {
	f, size := frame{node: r.findField(name), name: name}, 0
	switch {
	case f.node == document.None:
	case r.doc.Nodes[f.node].Kind != document.KindArray:
		r.failField(CodeWrongType, name)
	case r.doc.Nodes[f.node].Size > MaxItems:
		r.failField(CodeTooManyItems, name)
	default:
		f.child, size = f.node+1, int(r.doc.Nodes[f.node].Size)
	}
	r.pushFrame(f)
	return size
}
