package stored

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
)

// Object is a JSON object that keeps the order and exact text of its members, apart from white space.
type Object []Member

// Member is a name and its value.
type Member struct {
	Name  string
	Value json.RawMessage
}

// ParseObject splits a JSON object into its members. It refuses duplicate names.
func ParseObject(text []byte) (Object, error) {
	d := json.NewDecoder(bytes.NewReader(text))
	if first, err := d.Token(); err != nil || first != json.Delim('{') {
		return nil, damagef("the file is not a JSON object")
	}
	var o Object
	for d.More() {
		name, err := d.Token()
		if err != nil {
			return nil, damagef("%w", err)
		}
		m := Member{Name: name.(string)} // the decoder guarantees a string
		if err := d.Decode(&m.Value); err != nil {
			return nil, damagef("%w", err)
		}
		var compact bytes.Buffer
		if err := json.Compact(&compact, m.Value); err != nil {
			return nil, damagef("%w", err)
		}
		m.Value = compact.Bytes()
		if o.Get(m.Name) != nil {
			return nil, damagef("%s appears twice", m.Name)
		}
		o = append(o, m)
	}
	if _, err := d.Token(); err != nil {
		return nil, damagef("%w", err)
	}
	if _, err := d.Token(); err != io.EOF {
		return nil, damagef("unexpected data follows the JSON object")
	}
	return o, nil
}

// Get returns a member's value, or nil. Names match case-insensitively, as in encoding/json.
func (o Object) Get(name string) json.RawMessage {
	if i := slices.IndexFunc(o, func(m Member) bool { return strings.EqualFold(m.Name, name) }); i >= 0 {
		return o[i].Value
	}
	return nil
}

// WithMember returns a copy with a member replaced or appended.
func (o Object) WithMember(name string, value json.RawMessage) Object {
	o = slices.Clone(o)
	if i := slices.IndexFunc(o, func(m Member) bool { return m.Name == name }); i >= 0 {
		o[i].Value = value
		return o
	}
	return append(o, Member{name, value})
}

// WithoutMember returns a copy without a member.
func (o Object) WithoutMember(name string) Object {
	return slices.DeleteFunc(slices.Clone(o), func(m Member) bool { return m.Name == name })
}

// MarshalCompact encodes the object on one line.
func (o Object) MarshalCompact() []byte {
	b := []byte{'{'}
	for i, m := range o {
		if i > 0 {
			b = append(b, ',')
		}
		name, err := json.Marshal(m.Name)
		if err != nil {
			panic(fmt.Sprintf("stored: name %q: %v", m.Name, err)) // a string: can't happen
		}
		b = append(append(append(b, name...), ':'), m.Value...)
	}
	return append(b, '}')
}

// MarshalIndent encodes the object with indentation and a final newline.
func (o Object) MarshalIndent() []byte {
	var b bytes.Buffer
	if err := json.Indent(&b, o.MarshalCompact(), "", "  "); err != nil {
		panic(fmt.Sprintf("stored: %v", err)) // every value was parsed or marshalled
	}
	return append(b.Bytes(), '\n')
}

// VerifyText returns an error unless text is exactly what [Object.MarshalIndent] writes.
func (o Object) VerifyText(text []byte) error {
	if !bytes.Equal(o.MarshalIndent(), text) {
		return damagef("the file was modified after it was written")
	}
	return nil
}

// splitKnown separates the members that a struct has fields for from the others.
func (o Object) splitKnown(t reflect.Type) (known, later Object) {
	names := map[string]bool{}
	for _, field := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		names[strings.ToLower(cmp.Or(name, field.Name))] = field.IsExported()
	}
	for _, m := range o {
		if names[strings.ToLower(m.Name)] {
			known = append(known, m)
		} else {
			later = append(later, m)
		}
	}
	return known, later
}
