package wire

import (
	"bytes"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// rejectRecord makes the event that stands for a record that can't be applied. Its
// envelope holds only what looks like a code.
func (tx *txn) rejectRecord(code string) operators.Event {
	why := &operators.Reject{Code: code, Hash: tx.in.privacy.hashRecord(tx.raw.Value), Fields: make([]operators.Field, 0, 16)}
	event := operators.Event{Offset: tx.raw.Offset, Trace: tx.headers.trace, Reject: why}
	if tx.in.field != "" {
		why.Fields = append(why.Fields, operators.Field{Name: FieldAtFault, Value: tx.in.field})
	}
	if tx.doc.Code != "" {
		why.Fields = append(why.Fields, operators.Field{Name: FaultAt, Value: strconv.Itoa(tx.doc.At)})
	}
	if tx.in.hint != "" {
		why.Fields = append(why.Fields, operators.Field{Name: FieldHint, Value: tx.in.hint})
	}
	event.Type = tx.event.Type
	if name := tx.uncheckedField("type", tx.headers.typ); event.Type == "" && (looksLikeCode(name, 64) || LooksLikeName(name)) {
		event.Type = string(name)
	}
	event.Source = tx.shownField("source", tx.headers.source)
	event.ID = tx.shownField("id", tx.headers.id)
	event.Time, _ = notation.ParseTime(tx.uncheckedField("time", tx.headers.time))
	for _, f := range [...]operators.Field{{Name: "type", Value: event.Type}, {Name: "source", Value: event.Source}, {Name: "id", Value: event.ID}} {
		if f.Value != "" {
			why.Fields = append(why.Fields, f)
		}
	}
	if tx.root != document.None && tx.doc.Nodes[tx.root].Size <= MaxItems {
		why.Fields = appendShown(&tx.doc, why.Fields, tx.root, tx.findShownRules(event.Type))
	}
	return event
}

// findShownRules returns what dead letters show of a record that claims a type.
func (tx *txn) findShownRules(eventType string) *shownRules {
	if k := tx.kindOf([]byte(eventType)); k != nil && k.shown != nil {
		return k.shown
	}
	return usualShownRules
}

// LooksLikeName reports whether a text can be a programmer's name for an event: words in any
// script, without an address or a long number.
func LooksLikeName(text []byte) bool {
	return len(text) > 0 && len(text) <= 64 && looksLikeQuery(text) && !bytes.ContainsFunc(text, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(" -_.:/", r)
	})
}

// describeSubject names the vendor's event, the beacon or the tag that a reject's fields are about.
func describeSubject(said map[string]string) string {
	for _, name := range []string{FieldSentName, "beacon", "epc"} {
		if value := said[name]; value != "" && value != Hidden && name != said[FieldAtFault] {
			return " (" + name + " " + strconv.Quote(value) + ")"
		}
	}
	return ""
}

// appendBeacon appends the beacon of a ping or of reference data, spelled as in the latter.
func appendBeacon(fields []operators.Field, beacon document.Loose) []operators.Field {
	name := beacon.AsText()
	for _, part := range []string{"uuid", "major", "minor", "namespace", "instance"} {
		name = path.Join(name, beacon.FindText(part))
	}
	if name == "" {
		return fields
	}
	return append(fields, operators.Field{Name: "beacon", Value: ShownCode([]byte(name))})
}

// shownField returns an envelope field if it looks like a code.
func (tx *txn) shownField(name string, header []byte) string {
	if b := tx.uncheckedField(name, header); looksLikeCode(b, 64) {
		return string(b)
	}
	return ""
}

// uncheckedField returns an envelope field without validation.
func (tx *txn) uncheckedField(name string, header []byte) []byte {
	if tx.root == document.None || tx.headers.overrides(header) {
		return header
	}
	if i, _ := tx.doc.FindMember(0, name); i != document.None && tx.doc.Nodes[i].Kind == document.KindString {
		return tx.doc.ValueText(&tx.doc.Nodes[i])
	}
	return header
}

// ShownFields returns what a dead letter may show of an event: the fields that
// shown.go selects, in the order of the type, and of these only values that look
// like codes and numbers. Fields of lines are called "lines[0].sku" and so on,
// and "lines" is their number.
func ShownFields(v state.Visitable) []operators.Field {
	rules := findShownRules(v)
	s := fieldCollector{rules: rules, shown: rules.fields}
	v.Visit(&s)
	return s.fields
}

// fieldCollector is the visitor behind Fields.
type fieldCollector struct {
	fields []operators.Field
	rules  *shownRules
	shown  []shownField // fields shown at this place; nil: none
	prefix string
	depth  int // containers around the current fields
	line   int // lines begun
	inList bool
}

var _ state.Visitor = (*fieldCollector)(nil)

func (s *fieldCollector) addField(name, value string) {
	if slices.ContainsFunc(s.shown, func(f shownField) bool { return f.name == name }) && value != "" {
		s.fields = append(s.fields, operators.Field{Name: s.prefix + name, Value: value})
	}
}

func (s *fieldCollector) Level() uint8 { return math.MaxUint8 }

func (s *fieldCollector) Int(name string, p *int64) { s.addField(name, strconv.FormatInt(*p, 10)) }

func (s *fieldCollector) Uint(name string, p *uint64) { s.addField(name, strconv.FormatUint(*p, 10)) }

func (s *fieldCollector) String(name string, p *string) {
	if i := slices.IndexFunc(s.shown, func(f shownField) bool { return f.name == name }); i >= 0 && *p != "" {
		s.addField(name, s.shown[i].showText([]byte(*p)))
	}
}

func (s *fieldCollector) Decimal(name string, p *state.Decimal) { s.addField(name, p.String()) }

func (s *fieldCollector) Bool(string, *bool)                      {}
func (s *fieldCollector) Bytes(string, *[]byte)                   {}
func (s *fieldCollector) Time(string, *state.Time)                {}
func (s *fieldCollector) Nested(string, state.Visitable, *[]byte) {}

func (s *fieldCollector) BeginStruct(string) {
	s.depth++
	s.shown = nil
	if s.depth == 2 && s.inList && s.line < maxShownLines {
		s.shown, s.prefix = shownLineFields, "lines["+strconv.Itoa(s.line)+"]."
	}
	s.line++
}

func (s *fieldCollector) EndStruct() { s.endContainer() }

func (s *fieldCollector) BeginOptional(_ string, present bool) bool {
	if present {
		s.depth++
		s.shown = nil
	}
	return present
}

func (s *fieldCollector) EndOptional() { s.endContainer() }

func (s *fieldCollector) BeginList(name string, n int) int {
	s.depth++
	s.shown = nil
	if s.depth == 1 && name == "lines" && s.rules.lines {
		s.inList, s.line = true, 0
		if n > 0 {
			s.fields = append(s.fields, operators.Field{Name: name, Value: strconv.Itoa(n)})
		}
	}
	return n
}

func (s *fieldCollector) EndList() { s.endContainer() }

func (s *fieldCollector) endContainer() {
	s.depth--
	s.shown, s.prefix = nil, ""
	if s.depth == 0 {
		s.shown, s.inList = s.rules.fields, false
	}
}

// appendShown appends what a dead letter may show of the object at a node, by
// the same rules as Fields.
func appendShown(d *document.Document, fields []operators.Field, object uint32, rules *shownRules) []operators.Field {
	fields = appendMembers(d, fields, object, "", rules.fields)
	if rules.beacon {
		fields = appendBeacon(fields, d.LooseAt(object).FindMember("beacon"))
	}
	i, _ := d.FindMember(object, "lines")
	if i == document.None || d.Nodes[i].Kind != document.KindArray || !rules.lines {
		return fields
	}
	size := int(d.Nodes[i].Size)
	fields = append(fields, operators.Field{Name: "lines", Value: strconv.Itoa(size)})
	i++
	for k := range min(size, maxShownLines) {
		if d.Nodes[i].Kind == document.KindObject {
			fields = appendMembers(d, fields, i, "lines["+strconv.Itoa(k)+"].", shownLineFields)
		}
		i = d.Nodes[i].Next
	}
	return fields
}

func appendMembers(d *document.Document, fields []operators.Field, object uint32, prefix string, shown []shownField) []operators.Field {
	for _, f := range shown {
		i, _ := d.FindMember(object, f.name)
		if i == document.None {
			continue
		}
		value := Hidden
		if n := &d.Nodes[i]; n.Kind == document.KindString || n.Kind == document.KindNumber && f.numeric {
			value = f.showText(d.ValueText(n))
		}
		fields = append(fields, operators.Field{Name: prefix + f.name, Value: value})
	}
	return fields
}

// FieldHint names the reject field that says what the sender probably did. Hints are fixed texts
// and never quote the record.
const FieldHint = "hint"

// failWithHint is failField with a hint, which may be empty.
func (r *reader) failWithHint(code, field, hint string) {
	if r.code == "" {
		r.failField(code, field)
		r.hint = hint
	}
}

// withHint notes the hint for a fault of the whole record and returns its code.
func (tx *txn) withHint(code, hint string) string {
	tx.in.hint = hint
	return code
}

func gtinHint(text []byte) string {
	if len(text) < 12 && isGTIN(append(bytes.Repeat([]byte{'0'}, 12-len(text)), text...)) {
		return "leading zeros seem to be lost"
	}
	return ""
}

// syntaxHint explains why a document could not be parsed.
func syntaxHint(d *document.Document) string {
	switch {
	case d.Code == CodeInvalidUTF8 && d.Source[d.At] != '\\':
		return "convert Windows-1252, Latin-1 and other encodings to UTF-8"
	case d.Code == CodeMalformedJSON && d.At >= 2 && d.At < len(d.Source):
		return notation.NumberHint(d.Source[d.At-2 : d.At+1])
	}
	return ""
}
