package wire

import (
	"cmp"
	"encoding/hex"
	"math"
	"strings"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/state"
)

// reader as a state.Visitor. Documents carry no feature level: every field that
// this build knows is read.
var _ state.Visitor = (*reader)(nil)

func (r *reader) Level() uint8 { return math.MaxUint8 }

func (r *reader) Int(name string, p *int64) {
	if text := r.readNumber(name); text != nil {
		*p = r.checkInteger(name, text)
	}
}

func (r *reader) Uint(name string, p *uint64) {
	if text := r.readNumber(name); text != nil {
		n := r.checkInteger(name, text)
		if n < 0 && r.frame.rules != nil {
			r.failField(CodeIntegerInvalid, name)
		}
		*p = uint64(n)
	}
}

// readNumber returns the text of a JSON number, or nil.
func (r *reader) readNumber(name string) []byte {
	i := r.findField(name)
	if i == document.None {
		return nil
	}
	n := &r.doc.Nodes[i]
	switch n.Kind {
	case document.KindNumber:
		return r.doc.ValueText(n)
	case document.KindString:
		r.failWithHint(CodeWrongType, name, cmp.Or(notation.NumberHint(r.doc.ValueText(n)), "write a whole number without quotes"))
	default:
		r.failField(CodeWrongType, name)
	}
	return nil
}

// dropSign reads the quantity of a line that is taken back. Lines with both signs would be an exchange, in which
// it is not clear which goods come back.
func (r *reader) dropSign(name string, quantity int64) int64 {
	if r.lines.lastRefunded*quantity < 0 {
		r.failField(CodeQuantityInvalid, name)
	}
	if quantity != 0 {
		r.lines.lastRefunded = quantity
	}
	return max(quantity, -quantity)
}

// checkInteger reads and checks a whole number.
func (r *reader) checkInteger(name string, text []byte) int64 {
	n, ok, over := notation.ParseInteger(text)
	f := r.findRules(name)
	if f.Has(eventtag.Quantity) {
		switch {
		case over || ok && (n > MaxQuantity || n < -MaxQuantity):
			r.failField(CodeQuantityAbsurd, name)
		case !ok, n < 0 && !f.Has(eventtag.Signed), n == 0 && !f.Has(eventtag.Zero):
			r.failField(CodeQuantityInvalid, name)
		case n == 0:
			r.lines.hasZero = true
		}
		r.lines.quantity = max(n, -n)
		if f.Has(eventtag.Refund) {
			return r.dropSign(name, n)
		}
		return n
	}
	switch {
	case !ok || n > MaxInteger || n < 0 && (n < -MaxInteger || !f.Has(eventtag.Signed)):
		r.failField(CodeIntegerInvalid, name)
	case r.frame.lines && name == "decimals":
		r.lines.decimals = n
	case r.frame.lines && name == "line":
		if n < 1 {
			r.failField(CodeLineInvalid, name)
		}
		r.lines.addNumber(n)
	}
	return n
}

func (r *reader) Bool(name string, p *bool) {
	i := r.findField(name)
	if i == document.None {
		return
	}
	switch r.doc.Nodes[i].Kind {
	case document.KindTrue:
		*p = true
	case document.KindFalse:
		*p = false
	default:
		r.failField(CodeWrongType, name)
	}
}

func (r *reader) Bytes(name string, p *[]byte) {
	text, ok := r.readString(name)
	if !ok {
		return
	}
	b, err := hex.DecodeString(string(text))
	if err != nil {
		r.failField(CodeStringInvalid, name)
	}
	*p = b
}

// maxDuration bounds fields that hold a length of time: a hundred years.
const maxDuration = 36_525 * state.Day

func (r *reader) Time(name string, p *state.Time) {
	if strings.HasSuffix(name, "_us") {
		if text := r.readNumber(name); text != nil {
			n, ok, _ := notation.ParseInteger(text)
			if !ok || n < 0 || state.Time(n) > maxDuration {
				r.failField(CodeIntegerInvalid, name)
			}
			*p = state.Time(n)
		}
		return
	}
	if t, given := r.readTime(name); given {
		*p = t
	}
}

func (r *reader) Decimal(name string, p *state.Decimal) {
	i := r.findField(name)
	if i == document.None {
		return
	}
	n := &r.doc.Nodes[i]
	if n.Kind != document.KindNumber && n.Kind != document.KindString {
		r.failField(CodeWrongType, name)
		return
	}
	limit, code := measuredLimit(name)
	text := r.doc.ValueText(n)
	d, ok := notation.ParseDecimal(text, true)
	if !ok && code == CodeSignalInvalid {
		d, ok = notation.ParseDisplayedSignal(text)
	}
	switch f := r.findRules(name); {
	case !ok:
		r.failWithHint(cmp.Or(code, CodeMoneyInvalid), name, notation.NumberHint(text))
	case d >= 0 && f.Has(eventtag.Negative) && !isUnmeasured(f, d), limit > 0 && (d > limit || d < -limit):
		r.failField(cmp.Or(code, CodeMoneyInvalid), name)
	case f.Has(eventtag.UnitPrice):
		if d < 0 && !f.Has(eventtag.Signed) {
			r.failField(CodePriceNotPositive, name)
		}
		r.lines.price = max(d, -d)
	case d < 0 && limit == 0 && (!f.Has(eventtag.Signed|eventtag.Negative) || f.Has(eventtag.Quantity)): // an untagged "quantity" is signed only if whole
		r.failField(CodeMoneyInvalid, name)
	}
	*p = d
}

// UnavailableSignal is Bluetooth's value for a strength that could not be measured. iOS also reports 0.
const UnavailableSignal = 127

func isUnmeasured(f *Field, d state.Decimal) bool {
	return f.Has(eventtag.Unmeasured) && (d == 0 || d == UnavailableSignal*state.One)
}

// measuredLimit returns the limit and fault code of a measured decimal (degrees, dBm, logarithms),
// which is signed and written as a number. For other decimals the limit is 0.
func measuredLimit(name string) (limit state.Decimal, code string) {
	switch {
	case name == "lat":
		return 90 * state.One, CodePositionInvalid
	case name == "lon":
		return 180 * state.One, CodePositionInvalid
	case strings.HasSuffix(name, "_dbm"):
		return MaxSignal * state.One, CodeSignalInvalid
	case strings.HasSuffix(name, "_log2"):
		return matching.MaxWeight, CodeMoneyInvalid
	}
	return 0, ""
}

// MeasuredLimit reports whether a decimal is measured, not counted: degrees and dBm, which
// are written as numbers, rounded, and lie within ±limit.
func MeasuredLimit(field string) (limit float64, ok bool) {
	most, _ := measuredLimit(field)
	return float64(most) / float64(state.One), most > 0
}

// Nested values have no type of their own in a document and are not read.
func (r *reader) Nested(string, state.Visitable, *[]byte) {}

func (r *reader) BeginStruct(name string) {
	if name == "" && r.frame.people {
		f := frame{node: document.None, rules: r.frame.rules}
		if r.code == "" {
			f.person = &r.people[r.frame.item]
			f.node = f.person.node
			r.frame.item++
		}
		r.pushFrame(f)
		return
	}
	r.pushFrame(frame{node: r.findObject(name), name: name, rules: r.findInnerRules(name), lines: name == "" && r.frame.lines})
	r.lines.beginLine()
}

func (r *reader) EndStruct() {
	if r.frame.lines && r.code == "" && !r.lines.endLine() {
		r.failField(CodeAmountAbsurd, "")
	}
	r.popFrame()
}

// findObject finds a field that must be an object if it is there.
func (r *reader) findObject(name string) uint32 {
	i := r.findField(name)
	if i != document.None && r.doc.Nodes[i].Kind != document.KindObject {
		r.failField(CodeWrongType, name)
		return document.None
	}
	return i
}

func (r *reader) BeginOptional(name string, _ bool) bool {
	if name == event.FieldVerifiedAuthor { // no sender may choose it, whatever the transport
		r.skipField(name)
		return false
	}
	i := r.findObject(name)
	if i == document.None {
		return false
	}
	r.pushFrame(frame{node: i, name: name, rules: r.findInnerRules(name)})
	return true
}

// skipField ignores a field's value, without reporting the field as unknown.
func (r *reader) skipField(name string) {
	field := r.findField(name)
	if field == document.None {
		return
	}
	for i := field; i < r.doc.Nodes[field].Next; i++ {
		r.doc.Nodes[i].Read = true
	}
}

func (r *reader) EndOptional() { r.popFrame() }

func (r *reader) BeginList(name string, _ int) int {
	i := r.findField(name)
	rules := r.findRules(name)
	f := frame{node: document.None, name: name, lines: rules.Kind == eventtag.Lines}
	if r.frame.rules != nil {
		f.rules = rules
	}
	size := 0
	switch {
	case i == document.None:
	case r.doc.Nodes[i].Kind != document.KindArray:
		r.failField(CodeWrongType, name)
	default:
		f.node, f.child = i, i+1
		size = int(r.doc.Nodes[i].Size)
	}
	r.checkListSize(name, size, rules)
	r.pushFrame(f)
	if r.code == "" && rules.Kind == eventtag.Identifiers {
		size = r.readIdentifiers(size, rules.Has(eventtag.Mangled))
		r.frame.people = true
		if size < rules.MinItems {
			r.failField(CodeIdentifiersMissing, "")
		}
	}
	if r.code != "" {
		return 0
	}
	if r.frame.lines {
		r.lines.reset()
		size = r.linesToVisit(size)
	}
	return size
}

// linesToVisit stops after the first line with too few fields, which will be rejected. Otherwise
// thousands of empty lines would cost more than their bytes.
func (r *reader) linesToVisit(size int) int {
	i := r.frame.child
	for k := range size {
		n := &r.doc.Nodes[i]
		if n.Kind == document.KindObject && n.Size < uint32(len(requiredInLine)) {
			return k + 1
		}
		i = n.Next
	}
	return size
}

func (r *reader) checkListSize(name string, size int, f *Field) {
	switch isLines, isPeople := f.Kind == eventtag.Lines, f.Kind == eventtag.Identifiers; {
	case isLines && size < f.MinItems:
		r.failField(CodeLinesMissing, name)
	case !isPeople && size < f.MinItems: // identifiers are counted without the blocked ones
		r.failField(CodeMissingField, name)
	case isLines && size > MaxLines:
		r.failField(CodeTooManyLines, name)
	case !isLines && size > MaxItems, isPeople && size > MaxIdentifiers:
		r.failField(CodeTooManyItems, name)
	}
}

func (r *reader) EndList() {
	if r.frame.lines && r.code == "" {
		if at := r.lines.firstDuplicate(); at >= 0 {
			r.frame.item = at + 1
			r.failField(CodeLineDuplicate, "line")
		}
	}
	r.popFrame()
}
