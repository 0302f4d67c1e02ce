package wire

import (
	"reflect"
	"regexp"
	"slices"

	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/state"
)

// Redact returns what a dead letter may show of an event or of a message between stages. The result has the
// message's fields and is only for writing. A value is replaced by [Hidden] unless its tags allow it:
//
//   - A string of the class kept or shown stays if it looks like a code.
//   - A pseudonym is cut to six digits.
//   - A number of the class shown, and a quantity, stay.
//   - Other numbers and times stay only in an input event that has no field for personal data.
//
// Bools and empty values always stay.
func Redact(message state.Visitable) state.Visitable {
	r := redacted{message: message, root: undeclared}
	if t := reflect.Indirect(reflect.ValueOf(message)).Type(); t.Kind() == reflect.Struct {
		d := fieldDeriver{members: map[reflect.Type][]*Field{}} // a field with faulty tags gets no class
		r.root = &Field{Members: d.deriveMembers(t)}
		r.isImpersonal = listMarkers(t) != nil && len(d.faults) == 0 && !d.hasPersonalField()
	}
	return r
}

// hasPersonalField reports whether a derived struct takes identifiers or other personal data.
func (d *fieldDeriver) hasPersonalField() bool {
	isPersonal := func(f *Field) bool {
		return f.Class == eventtag.Pseudonym || f.Class == eventtag.Description || f.Class == eventtag.Dropped
	}
	for _, members := range d.members {
		if slices.ContainsFunc(members, isPersonal) {
			return true
		}
	}
	return false
}

// addressFields lead to a person's home, so they are hidden whatever their class.
var addressFields = []string{"lat", "lon", "tracking_number"}

var pseudonymValue = regexp.MustCompile(`^[0-9a-f]{32}$`)

type redacted struct {
	message      state.Visitable
	root         *Field
	isImpersonal bool
}

// Visit implements [state.Visitable].
func (r redacted) Visit(v state.Visitor) {
	r.message.Visit(&redactor{out: v, open: []*Field{r.root}, isImpersonal: r.isImpersonal})
}

// redactor passes on the values that may be shown. It does not embed out, so that a new kind of value
// can't pass unchecked.
type redactor struct {
	out          state.Visitor
	open         []*Field // the enclosing structs and lists, the innermost last
	isImpersonal bool
}

// findField returns the rules of a member of the innermost struct. An item, which has no name, has those of its list.
func (r *redactor) findField(name string) *Field {
	outer := r.open[len(r.open)-1]
	if name == "" {
		return outer
	}
	if f := outer.Member(name); f != nil && !slices.Contains(addressFields, name) {
		return f
	}
	return undeclared
}

func (r *redactor) showsNumber(name string) bool {
	f := r.findField(name)
	return f.Class == eventtag.Shown || f.Has(eventtag.Quantity) || r.isImpersonal && f != undeclared
}

func (r *redactor) hideValue(name string) { r.out.String(name, new(Hidden)) }

func (r *redactor) Level() uint8 { return r.out.Level() }

func (r *redactor) VisitsRare(set bool) bool { return set }

func (r *redactor) Bool(name string, p *bool) { r.out.Bool(name, p) }

func (r *redactor) String(name string, p *string) {
	switch class := r.findField(name).Class; {
	case *p == "":
		r.out.String(name, p)
	case class == eventtag.Kept, class == eventtag.Shown:
		r.out.String(name, new(ShownCode([]byte(ShownKey(*p)))))
	case class == eventtag.Pseudonym && pseudonymValue.MatchString(*p):
		r.out.String(name, new((*p)[:6]))
	default:
		r.hideValue(name)
	}
}

func (r *redactor) Int(name string, p *int64) { redactNumber(r, name, p, r.out.Int) }

func (r *redactor) Uint(name string, p *uint64) { redactNumber(r, name, p, r.out.Uint) }

func (r *redactor) Time(name string, p *state.Time) { redactNumber(r, name, p, r.out.Time) }

func (r *redactor) Decimal(name string, p *state.Decimal) { redactNumber(r, name, p, r.out.Decimal) }

func redactNumber[N ~int64 | ~uint64](r *redactor, name string, p *N, write func(string, *N)) {
	if *p == 0 || r.showsNumber(name) {
		write(name, p)
	} else {
		r.hideValue(name)
	}
}

func (r *redactor) Bytes(name string, p *[]byte) {
	if len(*p) == 0 {
		r.out.Bytes(name, p)
	} else {
		r.hideValue(name)
	}
}

func (r *redactor) Nested(name string, value state.Visitable, raw *[]byte) {
	if value == nil && len(*raw) == 0 {
		r.out.Nested(name, nil, raw)
	} else {
		r.hideValue(name)
	}
}

func (r *redactor) enterField(name string) { r.open = append(r.open, r.findField(name)) }

func (r *redactor) leaveField() { r.open = r.open[:len(r.open)-1] }

func (r *redactor) BeginStruct(name string) {
	r.enterField(name)
	r.out.BeginStruct(name)
}

func (r *redactor) EndStruct() {
	r.leaveField()
	r.out.EndStruct()
}

func (r *redactor) BeginOptional(name string, present bool) bool {
	if present {
		r.enterField(name)
	}
	return r.out.BeginOptional(name, present)
}

func (r *redactor) EndOptional() {
	r.leaveField()
	r.out.EndOptional()
}

func (r *redactor) BeginList(name string, n int) int {
	r.enterField(name)
	return r.out.BeginList(name, n)
}

func (r *redactor) EndList() {
	r.leaveField()
	r.out.EndList()
}
