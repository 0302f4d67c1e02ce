package wire

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Type is an event type of a custom topology. It is decoded by the same rules as the shipped
// types.
type Type struct {
	Name string
	New  func() state.Visitable
	// Codes are the string fields to keep as given. Others are dropped as possibly personal, unless a
	// shipped type classifies their name.
	Codes []string
	// Verbatim lifts those rules: every field is kept as sent, and numbers may be negative. Nothing
	// becomes a pseudonym. It has no effect on a shipped type.
	Verbatim bool
}

// DroppedFields names the string fields that a Decoder leaves out, sorted.
func (t *Type) DroppedFields() []string {
	if t.Verbatim {
		return nil
	}
	return slices.DeleteFunc(stringFields(t.New()), func(name string) bool {
		return classOf(name) != classUnknown || slices.Contains(t.Codes, name)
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
	if n.depth++; n.depth > maxTypeDepth || classOf(name) == classIdentifiers {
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

// AddType registers a type, replacing a different shipped one of the same name. Call it before the
// first Decode.
func (d *Decoder) AddType(t Type) {
	if d.inputs == nil {
		d.inputs = map[string]bool{}
	}
	d.inputs[t.Name] = true
	d.typeHint = fmt.Sprintf("this topology takes %.400s", strings.Join(slices.Sorted(maps.Keys(d.inputs)), ", "))
	if _, ok := t.New().(*event.TagsRead); ok && t.Name == tagsReadType {
		d.takesReports = true
		return
	}
	if k := kindsByName[t.Name]; k != nil && reflect.TypeOf(k.make()) == reflect.TypeOf(t.New()) {
		return
	}
	if d.custom == nil {
		d.custom = map[string]*kind{}
	}
	d.custom[t.Name] = &kind{name: t.Name, make: t.New, quantity: anyQuantity, codes: t.Codes, verbatim: t.Verbatim}
}

// kindOf finds an event type by the bytes of its name, or nil.
func (tx *txn) kindOf(name []byte) *kind {
	if k := tx.lastKind; k != nil && k.name == string(name) { // a record asks up to three times, and the next is often alike
		return k
	}
	if tx.lastKind = tx.decoder.custom[string(name)]; tx.lastKind == nil {
		tx.lastKind = kindOf(name)
	}
	return tx.lastKind
}
