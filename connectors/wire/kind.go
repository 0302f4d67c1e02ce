package wire

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// kind holds the decoding rules of one input event type.
type kind struct {
	name string
	make func() state.Visitable
	// root has the event's fields as its members. It is nil for a type that is not marked with
	// operators.Input, to which codes and verbatim apply instead: see [Type].
	root     *Field
	shown    *shownRules
	codes    []string
	verbatim bool
	// id is set for reference data: the fields that make up the id in its Kafka key, type/id.
	id []*Field
	// unwraps is false for a type that may have the fields of a change's wrappers as its own.
	unwraps bool
}

// kindsByName holds the event types of operators/event, which every Decoder knows.
var kindsByName = func() map[string]*kind {
	kinds := map[string]*kind{}
	for _, newEvent := range event.Inputs {
		for _, marker := range listMarkers(reflect.TypeOf(newEvent()).Elem()) {
			name := marker.Get("type")
			k, err := deriveKind(name, newEvent, marker)
			if err == nil && kinds[name] != nil {
				err = fmt.Errorf("event type %s: both %T and %T are tagged with this event type, "+
					"but only one struct may be", name, newEvent(), kinds[name].make())
			}
			if err != nil {
				panic(err) // the tags are compiled in, so no test passes with this fault
			}
			kinds[name] = k
		}
	}
	return kinds
}()

// listMarkers returns the tags of a struct's operators.Input fields, one for each of its event types.
func listMarkers(t reflect.Type) (markers []reflect.StructTag) {
	for i := 0; t.Kind() == reflect.Struct && i < t.NumField() && t.Field(i).Type == reflect.TypeFor[operators.Input](); i++ {
		markers = append(markers, t.Field(i).Tag)
	}
	return markers
}

// findMarkedKind returns the rules of a struct that a plan takes under a name, or nil if the
// struct's tags do not apply.
func findMarkedKind(name string, newEvent func() state.Visitable) (*kind, error) {
	t := reflect.Indirect(reflect.ValueOf(newEvent())).Type()
	if k := kindsByName[name]; k != nil && k.root.Type == t {
		return k, nil
	}
	markers := listMarkers(t)
	// Topologies took the shipped structs under names of their own before there were tags.
	if len(markers) == 0 || t.Field(0).PkgPath == reflect.TypeFor[event.Line]().PkgPath() {
		return nil, nil
	}
	i := slices.IndexFunc(markers, func(m reflect.StructTag) bool { return m.Get("type") == name })
	if i < 0 {
		return nil, fmt.Errorf("event type %s: %s is marked as %q: use that event type as the port's name, "+
			"or add an operators.Input field that is tagged with the port's event type",
			name, t, markers[0].Get("type"))
	}
	return deriveKind(name, newEvent, markers[i])
}

// deriveKind derives the rules of an event type from the tags of its struct.
func deriveKind(name string, newEvent func() state.Visitable, marker reflect.StructTag) (*kind, error) {
	t := reflect.TypeOf(newEvent()).Elem()
	d := fieldDeriver{members: map[reflect.Type][]*Field{}}
	k := &kind{name: name, make: newEvent, root: &Field{Type: t, Members: d.deriveMembers(t)}}
	for name := range strings.FieldsSeq(strings.ReplaceAll(marker.Get("requires"), ",", " ")) {
		if !k.root.requireMember(name) {
			d.faults = append(d.faults, fmt.Errorf("%s: the requires tag lists %q, which is not a field of the struct",
				t, name))
		}
	}
	for _, f := range k.root.Members {
		if f.Has(eventtag.ID) {
			k.id = append(k.id, f)
		}
		if slices.Contains(envelopeNames, f.Name) {
			d.faults = append(d.faults, fmt.Errorf("%s: field %s: the name %q is reserved for the event envelope",
				t, f.GoName, f.Name))
		}
	}
	k.shown = newShownRules(k.root)
	k.unwraps = k.root.Member("payload") == nil && k.root.Member("op") == nil
	if k.id != nil && k.root.Member("deleted") == nil {
		d.faults = append(d.faults, fmt.Errorf(`%s: a master data type (a type with the rule id) needs a bool `+
			`named "deleted"`, t))
	}
	if err := errors.Join(d.faults...); err != nil {
		return nil, fmt.Errorf("event type %s: %w", name, err)
	}
	k.root.indexMembers()
	return k, nil
}

// AddInputs makes the decoder take those inputs of a plan that are marked with operators.Input, in
// whatever package. It returns what is wrong with their tags. Call it before the first Decode.
func (d *Decoder) AddInputs(p *topology.Plan) error {
	d.plan = p
	for _, in := range p.Inputs {
		k, err := findMarkedKind(in.Type, in.Port.New)
		if err != nil {
			return err
		}
		if k != nil && k != kindsByName[in.Type] {
			d.custom[in.Type] = k
		}
	}
	return nil
}

// kindOf finds an event type by the bytes of its name, or nil.
func (tx *txn) kindOf(name []byte) *kind {
	if k := tx.lastKind; k != nil && k.name == string(name) { // a record asks up to three times, and the next is often alike
		return k
	}
	if tx.lastKind = tx.decoder.custom[string(name)]; tx.lastKind == nil {
		tx.lastKind = kindsByName[string(name)]
	}
	return tx.lastKind
}

// Types lists the event types that a Decoder knows without a plan, sorted.
func Types() []string { return slices.Sorted(maps.Keys(kindsByName)) }

// FindShippedFields returns the fields of an event type that [Types] lists, or nil. They must not be changed.
func FindShippedFields(eventType string) []*Field {
	if k := kindsByName[eventType]; k != nil {
		return k.root.Members
	}
	return nil
}

// Shape exports the decoding rules of an event type, for the generators of schemas and docs.
type Shape struct {
	Type string
	New  func() state.Visitable
	// Root has the event's fields as its members. It must not be changed.
	Root *Field
}

// Shapes lists the shapes of all types that a Decoder knows after [Decoder.AddInputs], sorted by type.
func Shapes(p *topology.Plan) ([]Shape, error) {
	d := Decoder{custom: maps.Clone(kindsByName)}
	if err := d.AddInputs(p); err != nil {
		return nil, err
	}
	var shapes []Shape
	for _, name := range slices.Sorted(maps.Keys(d.custom)) {
		shapes = append(shapes, Shape{name, d.custom[name].make, d.custom[name].root})
	}
	return shapes, nil
}

// ShapeOf returns the shape of an input, or nil if it is not marked with operators.Input.
func ShapeOf(in *topology.Input) (*Shape, error) {
	k, err := findMarkedKind(in.Type, in.Port.New)
	if k == nil {
		return nil, err
	}
	return &Shape{k.name, k.make, k.root}, nil
}
