package wire

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Field holds the rules of one field of an input event. Those of a list apply to its items too.
type Field struct {
	Name string // on the wire
	eventtag.Tags
	Members    []*Field               // of a struct, or of the structs in a list
	Vocabulary *vocabulary.Vocabulary // of a field with the rule words

	// The field is declared as GoName, of Type, in the struct Owner.
	GoName      string
	Type, Owner reflect.Type

	// The decoder finds members by slotOf their names. Of two in one slot, it has to search for one.
	slots         *[slotCount]*Field
	requiredSlots uint64
}

// Member returns the member of a name, or nil.
func (f *Field) Member(name string) *Field {
	for _, m := range f.Members {
		if m.Name == name {
			return m
		}
	}
	return nil
}

const slotCount = 64

func slotOf(name string) uint {
	return (uint(len(name))*7 + uint(name[0])*3 + uint(name[len(name)-1])) % slotCount
}

// indexMembers fills the slots of a field and of all within it.
func (f *Field) indexMembers() {
	if f.slots != nil {
		return
	}
	f.slots = new([slotCount]*Field)
	for _, m := range f.Members {
		f.slots[slotOf(m.Name)] = m
		if m.Has(eventtag.Required) {
			f.requiredSlots |= 1 << slotOf(m.Name)
		}
		m.indexMembers()
	}
}

// MaxBytes returns the size limit of a string.
func (f *Field) MaxBytes() int {
	if f.Has(eventtag.Key) {
		return state.MaxKeyBytes
	}
	return MaxStringBytes
}

// IsLenient reports whether an invalid string is dropped instead of rejecting the event.
func (f *Field) IsLenient() bool {
	return f.Class == eventtag.URL || f.Class == eventtag.Query || f.Class == eventtag.Dropped ||
		f.Class == eventtag.Timezone
}

// requireMember makes a member required in this place only, and reports whether there is one.
func (f *Field) requireMember(name string) bool { return f.addMemberRule(name, eventtag.Required) }

// addMemberRule gives a member a rule in this place only, and reports whether there is one.
func (f *Field) addMemberRule(name string, rule eventtag.Rule) bool {
	i := slices.Index(f.Members, f.Member(name))
	if i < 0 {
		return false
	}
	m := *f.Members[i]
	if m.Kind&eventtag.List != 0 && rule == eventtag.Required {
		m.MinItems = max(m.MinItems, 1)
	} else {
		m.Rules |= rule
	}
	f.Members = slices.Clone(f.Members)
	f.Members[i] = &m
	return true
}

// fieldDeriver reads the tags of a struct and of the structs within it.
type fieldDeriver struct {
	members map[reflect.Type][]*Field // of the structs begun, so that a type may hold itself
	faults  []error
}

func (d *fieldDeriver) deriveMembers(t reflect.Type) []*Field {
	if members, begun := d.members[t]; begun {
		return members
	}
	var members, guests []*Field
	for sf := range t.Fields() {
		f := &Field{Name: eventtag.Name(sf.Tag), GoName: sf.Name, Type: sf.Type, Owner: t}
		if strings.Contains(sf.Tag.Get("wire"), ".") {
			guests = append(guests, f)
		} else if slices.ContainsFunc(members, func(m *Field) bool { return m.Name == f.Name }) {
			d.faults = append(d.faults, fmt.Errorf("%s: field %s: another field has the name %q", t, f.GoName, f.Name))
		} else if f.Name != "" {
			members = append(members, f)
		}
	}
	d.members[t] = members
	for _, f := range slices.Concat(members, guests) {
		if err := d.deriveField(f); err != nil {
			d.faults = append(d.faults, fmt.Errorf("%s: field %s: %w", t, f.GoName, err))
		}
	}
	return members
}

func (d *fieldDeriver) deriveField(f *Field) error {
	sf, _ := f.Owner.FieldByName(f.GoName)
	kind, item := classifyType(f.Type)
	tags, err := eventtag.Parse(sf.Tag, kind)
	if err != nil {
		return err
	}
	f.Tags, f.Vocabulary = tags, event.Vocabularies[tags.VocabularyName]
	if f.Has(eventtag.Words) && f.Vocabulary == nil {
		return fmt.Errorf("there is no vocabulary %q in event.Vocabularies", tags.VocabularyName)
	}
	if item.Kind() == reflect.Struct {
		if f.Members = d.deriveMembers(item); f.Members == nil {
			return fmt.Errorf("%s has no tagged fields, so their privacy classes are unknown", item)
		}
	}
	if f.Has(eventtag.Priced) {
		f.requireMember("unit_price")
	}
	if f.Has(eventtag.Discounts) {
		f.addMemberRule("unit_price", eventtag.Signed)
	}
	if f.Has(eventtag.Refund) {
		f.addMemberRule("quantity", eventtag.Signed|eventtag.Refund)
	}
	if f.Has(eventtag.Zero) {
		f.addMemberRule("quantity", eventtag.Zero)
	}
	if f.Has(eventtag.Till) {
		f.addMemberRule("quantity", eventtag.Signed|eventtag.Zero)
		f.addMemberRule("sku", eventtag.Till)
	}
	siblings := Field{Members: d.members[f.Owner]}
	switch {
	case item == reflect.TypeFor[event.Identifier]() && kind != eventtag.Identifiers:
		return errors.New("a single event.Identifier would not be pseudonymized: use []event.Identifier")
	case f.Class == eventtag.Description && siblings.Member("field") == nil:
		return errors.New(`a field of the privacy class description needs a string named "field" in the same struct: ` +
			`use []event.DescribedField`)
	}
	// A Visit method that is written by hand may visit a field inside another, as in wire:"lines.epcs".
	if outer, name, inside := strings.Cut(sf.Tag.Get("wire"), "."); inside {
		host := siblings.Member(outer)
		if host == nil {
			return fmt.Errorf("the wire tag refers to the field %q, which is not a field of the struct", outer)
		}
		f.Name, host.Members = name, append(slices.Clip(host.Members), f)
	}
	return nil
}

// classifyType returns the kind of a field's type, and the type behind its pointer or list.
func classifyType(t reflect.Type) (kind eventtag.Kind, item reflect.Type) {
	switch t.Kind() {
	case reflect.Pointer:
		return classifyType(t.Elem())
	case reflect.Slice:
		switch kind, item = classifyType(t.Elem()); {
		case kind&eventtag.Text != 0:
			return eventtag.Strings, item
		case item == reflect.TypeFor[event.Identifier]():
			return eventtag.Identifiers, item
		case item == reflect.TypeFor[event.Line]():
			return eventtag.Lines, item
		case item.Kind() == reflect.Struct:
			return eventtag.Structs, item
		}
	case reflect.String:
		return eventtag.String, t
	case reflect.Int64, reflect.Uint64:
		if t == reflect.TypeFor[state.Decimal]() {
			return eventtag.Decimal, t
		} else if t != reflect.TypeFor[state.Time]() {
			return eventtag.Integer, t
		}
	}
	return eventtag.Other, t
}

// undeclared stands for a field that a Visit method names and no tag does. Such a string is not read.
var undeclared = &Field{slots: new([slotCount]*Field)}

// findRules returns the rules of a field of the current frame. An item, which has no name, has those of its list.
func (r *reader) findRules(name string) *Field {
	outer := r.frame.rules
	switch {
	case outer == nil:
		return r.findRulesByName(name)
	case name == "":
		return outer
	}
	if f := outer.slots[slotOf(name)]; f != nil && f.Name == name {
		return f
	}
	return cmp.Or(outer.Member(name), undeclared)
}

// findInnerRules returns the rules for the frame that a struct or list opens.
func (r *reader) findInnerRules(name string) *Field {
	if r.frame.rules == nil {
		return nil
	}
	return r.findRules(name)
}

// isRequired reports whether a field of the current frame must be there.
func (r *reader) isRequired(name string) bool {
	if r.frame.rules == nil {
		return r.frame.lines && slices.Contains(requiredInLine, name)
	}
	return name != "" && r.frame.rules.requiredSlots>>slotOf(name)&1 != 0 && r.frame.node != document.None && r.findRules(name).Has(eventtag.Required)
}
