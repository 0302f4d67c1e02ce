package mention

import (
	"slices"
	"strings"

	"anabranch.dev/state"
)

// Finder reports whether a string, as a whole, is a name.
type Finder func(text string) bool

// FindInText reports whether a text is a name, or has one as a part. Keys such as "loyalty:NAME" have parts.
func (isName Finder) FindInText(text string) bool {
	parts := strings.FieldsFunc(text, func(r rune) bool { return r == ':' || r == '/' || r == '|' || r == 0 })
	_, untyped, _ := strings.Cut(text, ":") // a name may have separators itself
	if untyped != "" {
		parts = append(parts, untyped)
	}
	parts = append(parts, text)
	return slices.ContainsFunc(slices.Compact(parts), func(part string) bool { return part != "" && isName(part) })
}

// FindInValue is FindInText for each string that a value has at a feature level. The value may be nil.
func (isName Finder) FindInValue(value state.Visitable, level uint8) bool {
	v := &stringVisitor{isName: isName, level: level}
	if value != nil {
		value.Visit(v)
	}
	return v.found
}

type stringVisitor struct {
	isName Finder
	level  uint8
	found  bool
}

func (v *stringVisitor) Level() uint8 { return v.level }

func (v *stringVisitor) String(_ string, p *string) { v.found = v.found || v.isName.FindInText(*p) }

// Nested is left out, because it is a value on one replica and bytes on another.
func (v *stringVisitor) Nested(string, state.Visitable, *[]byte) {}

func (v *stringVisitor) BeginOptional(_ string, present bool) bool { return present }
func (v *stringVisitor) BeginList(_ string, n int) int             { return n }

func (v *stringVisitor) Int(string, *int64)             {}
func (v *stringVisitor) Uint(string, *uint64)           {}
func (v *stringVisitor) Bool(string, *bool)             {}
func (v *stringVisitor) Bytes(string, *[]byte)          {}
func (v *stringVisitor) Time(string, *state.Time)       {}
func (v *stringVisitor) Decimal(string, *state.Decimal) {}
func (v *stringVisitor) BeginStruct(string)             {}
func (v *stringVisitor) EndStruct()                     {}
func (v *stringVisitor) EndOptional()                   {}
func (v *stringVisitor) EndList()                       {}
