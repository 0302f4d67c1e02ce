package wire

import (
	"bytes"
	"reflect"
	"slices"
	"sync"
	"unicode"

	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// FieldAtFault is the name of the reject field that names the field at fault.
const FieldAtFault = "field"

// FaultAt names the reject field that holds the byte offset of a syntax error.
const FaultAt = "at"

// FieldSentName names the reject field that holds the sender's name of a translated event.
const FieldSentName = "event"

// Hidden replaces, in a dead letter, a value that looks like neither a code nor a number.
const Hidden = "(hidden)"

const maxShownLines = 16

// shownField is a field that dead letters show if its value looks like a code or, if numeric, like a number.
type shownField struct {
	name    string
	numeric bool
}

// listShown returns the outermost fields that dead letters show of a type: those of the class shown,
// and the usual ones that it does not declare, which point to a mistaken type.
func listShown(root *Field) (shown []shownField) {
	add := func(f *Field) {
		if s := (shownField{f.Name, f.Kind != eventtag.String}); f.Class == eventtag.Shown && !slices.Contains(shown, s) {
			shown = append(shown, s)
		}
	}
	for _, usual := range usualShownRules.fields { // dead letters have always had this order
		if f := root.Member(usual.name); f != nil {
			add(f)
		} else {
			shown = append(shown, usual)
		}
	}
	for _, f := range root.Members {
		add(f)
	}
	return shown
}

// shownRules says what dead letters show of one event type.
type shownRules struct {
	fields []shownField
	// A type may have fields named lines and beacon that are something else.
	lines, beacon bool
}

func newShownRules(root *Field) *shownRules {
	lines, beacon := root.Member("lines"), root.Member("beacon")
	return &shownRules{
		fields: listShown(root),
		lines:  lines == nil || lines.Kind == eventtag.Lines,
		beacon: beacon == nil || beacon.Class != eventtag.Shown && beacon.Has(eventtag.Beacon) || beacon.Type == reflect.TypeFor[event.BeaconSignal](),
	}
}

// shownByType caches the *shownRules of a reflect.Type.
var shownByType sync.Map

// findShownRules returns the rules for an event or for a message between stages.
func findShownRules(v state.Visitable) *shownRules {
	t := reflect.TypeOf(v)
	if rules, ok := shownByType.Load(t); ok {
		return rules.(*shownRules)
	}
	rules := usualShownRules
	if t.Kind() == reflect.Pointer && listMarkers(t.Elem()) != nil {
		d := fieldDeriver{members: map[reflect.Type][]*Field{}} // a field with faulty tags is not shown
		rules = newShownRules(&Field{Members: d.deriveMembers(t.Elem())})
	}
	shownByType.Store(t, rules)
	return rules
}

// showText returns what a dead letter shows of a field's text. A code has 1 to
// 64 letters, digits and - _ . : / #: nothing that an e-mail address or a name
// with its blank passes. A number has at most nine digits before its point,
// which is less than a phone number.
func (f shownField) showText(text []byte) string {
	if !f.numeric {
		return ShownCode(text)
	} else if !looksNumeric(text) {
		return Hidden
	}
	return string(text)
}

// ShownCode returns a text if it looks like a code, and otherwise [Hidden].
func ShownCode(text []byte) string {
	if !looksLikeCode(text, 64) {
		return Hidden
	}
	return string(text)
}

// maxQueryBytes bounds a kept search query; longer ones are likely prose.
const maxQueryBytes = 128

// looksLikeQuery reports whether a search names no person by address or number: it
// has no @ and fewer than seven digits.
func looksLikeQuery(text []byte) bool {
	digits := 0
	for _, r := range string(text) {
		if unicode.IsDigit(r) {
			digits++
		}
	}
	return len(text) <= maxQueryBytes && digits < 7 && !bytes.ContainsAny(text, "@＠")
}

// withoutQuery cuts a URL where its query or fragment begins.
func withoutQuery(url []byte) []byte {
	if i := bytes.IndexAny(url, "?#"); i >= 0 {
		return url[:i]
	}
	return url
}

func looksNumeric(text []byte) bool {
	_, ok := notation.ParsePlainDecimal(text, false)
	if !ok || len(text) > 17 {
		return false
	}
	whole, _, _ := bytes.Cut(bytes.TrimPrefix(text, []byte{'-'}), []byte{'.'})
	return len(whole) <= 9
}

func looksLikeCode(text []byte, longest int) bool {
	if len(text) == 0 || len(text) > longest {
		return false
	}
	for _, c := range text {
		switch {
		case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c >= '0' && c <= '9':
		case c == '-', c == '_', c == '.', c == ':', c == '/', c == '#':
		default:
			return false
		}
	}
	return true
}
