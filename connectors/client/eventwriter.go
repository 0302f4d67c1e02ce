package client

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"anabranch.dev/internal/lib/tagjson"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// eventWriter is the visitor that writes an event as a sender would.
//
// Package wire's writer prints every field, but a node rejects some optional fields if they are 0, such as the quantity
// of stock.asked. Other fields are required even if they are 0, such as the quantity of stock.counted. So this writer
// omits a zero value unless the field's rules require it, or a node would put a default in its place.
type eventWriter struct {
	text   []byte
	scopes []scope // the open objects and lists, innermost last
	values int     // how many values that are not zero have been written
	err    error
}

// scope is an open object or list.
type scope struct {
	fields reflect.Type // the struct's type, or that of the list's items; nil if it is not known
	start  int          // the length of the text before the scope's name
	values int          // the writer's values at the start
	isKept bool         // even if all values in the scope are zero
	// isPreset says that a node gives the scope's omitted fields their defaults, which need not be zero.
	isPreset bool
}

var _ state.Visitor = (*eventWriter)(nil)

func newEventWriter(data reflect.Type) *eventWriter {
	return &eventWriter{text: []byte{'{'}, scopes: []scope{{fields: data}}}
}

// isPresetSection reports whether a field of a struct is a policy section that a node fills with defaults.
func isPresetSection(parent reflect.Type, name string) (isPreset bool) {
	if parent == reflect.TypeFor[event.PolicyPublished]() {
		new(event.PolicyPublished).PresetSections(func(section string) bool {
			isPreset = isPreset || section == name
			return false
		})
	}
	return isPreset
}

func (w *eventWriter) finish() ([]byte, error) {
	if w.err != nil {
		return nil, w.err
	}
	return append(w.text, '}'), nil
}

// findField returns a field of the open object, or the zero field.
func (w *eventWriter) findField(name string) reflect.StructField {
	if t := w.scopes[len(w.scopes)-1].fields; t != nil && t.Kind() == reflect.Struct {
		for _, f := range tagjson.ListFields(t) {
			if f.Name == name {
				return f
			}
		}
	}
	return reflect.StructField{}
}

// keepsZero reports whether a zero value must be written. The items of a list have no name.
func (w *eventWriter) keepsZero(name string) bool {
	rules := strings.Fields(strings.ReplaceAll(w.findField(name).Tag.Get("rules"), ",", " "))
	return name == "" || slices.ContainsFunc(rules, func(r string) bool {
		return r == "required" || r == "id" || r == "unit_price"
	})
}

func (w *eventWriter) writeMember(name, value string) {
	if last := w.text[len(w.text)-1]; last != '{' && last != '[' {
		w.text = append(w.text, ',')
	}
	if name != "" {
		w.text = append(strconv.AppendQuote(w.text, name), ':')
	}
	w.text = append(w.text, value...)
}

func (w *eventWriter) writeUnlessZero(name string, isZero bool, value string) {
	if !isZero {
		w.values++
	}
	if !isZero || w.keepsZero(name) {
		w.writeMember(name, value)
	}
}

// writeScalar writes a bool, a number or a duration. In a preset scope, even a zero counts as a value.
func (w *eventWriter) writeScalar(name string, isZero bool, value string) {
	w.writeUnlessZero(name, isZero && !w.scopes[len(w.scopes)-1].isPreset, value)
}

func (w *eventWriter) openScope(name, bracket string) {
	parent := w.scopes[len(w.scopes)-1]
	fields := parent.fields
	isPreset := bracket == "{" && (parent.isPreset || isPresetSection(fields, name)) // list items have no defaults
	if name != "" {
		fields = w.findField(name).Type
	}
	for fields != nil && (fields.Kind() == reflect.Pointer || fields.Kind() == reflect.Slice) {
		fields = fields.Elem()
	}
	w.scopes = append(w.scopes, scope{fields, len(w.text), w.values, w.keepsZero(name), isPreset})
	w.writeMember(name, bracket)
}

func (w *eventWriter) closeScope(bracket byte) {
	s := w.scopes[len(w.scopes)-1]
	w.scopes, w.text = w.scopes[:len(w.scopes)-1], append(w.text, bracket)
	if !s.isKept && s.values == w.values {
		w.text = w.text[:s.start]
	}
}

func (w *eventWriter) Level() uint8 { return math.MaxUint8 }

func (w *eventWriter) Int(name string, p *int64) {
	w.writeScalar(name, *p == 0, strconv.FormatInt(*p, 10))
}

func (w *eventWriter) Uint(name string, p *uint64) {
	w.writeScalar(name, *p == 0, strconv.FormatUint(*p, 10))
}

func (w *eventWriter) Bool(name string, p *bool) {
	w.writeScalar(name, !*p, strconv.FormatBool(*p))
}

func (w *eventWriter) Decimal(name string, p *state.Decimal) {
	w.writeScalar(name, *p == 0, `"`+p.String()+`"`)
}

func (w *eventWriter) String(name string, p *string) {
	if !utf8.ValidString(*p) { // encoding/json would replace the bytes, and so change a key
		w.err = cmp.Or(w.err, fmt.Errorf("%s is not valid UTF-8", cmp.Or(name, "an item of a list")))
	}
	quoted, err := json.Marshal(*p)
	w.err = cmp.Or(w.err, err)
	w.writeUnlessZero(name, *p == "", string(quoted))
}

func (w *eventWriter) Bytes(name string, p *[]byte) { w.String(name, new(hex.EncodeToString(*p))) }

func (w *eventWriter) Time(name string, p *state.Time) {
	if strings.HasSuffix(name, "_us") { // a duration
		w.Int(name, (*int64)(p))
	} else if *p != 0 {
		w.String(name, new(p.Wall().Format(time.RFC3339Nano)))
	}
}

// Nested writes nothing, because a node does not read such a field from an event.
func (w *eventWriter) Nested(string, state.Visitable, *[]byte) {}

func (w *eventWriter) BeginStruct(name string) { w.openScope(name, "{") }

func (w *eventWriter) EndStruct() { w.closeScope('}') }

func (w *eventWriter) BeginOptional(name string, present bool) bool {
	if present {
		w.BeginStruct(name)
		w.values++
	}
	return present
}

func (w *eventWriter) EndOptional() { w.EndStruct() }

func (w *eventWriter) BeginList(name string, n int) int {
	w.openScope(name, "[")
	w.values += n
	return n
}

func (w *eventWriter) EndList() { w.closeScope(']') }
