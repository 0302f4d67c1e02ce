package wire

import (
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"anabranch.dev/connectors/wire/document"
)

// IsPlaceholder reports whether a value identifies nobody, on a node that blocks [DefaultBlocked].
func IsPlaceholder(value string) bool {
	value = strings.TrimSpace(value)
	return !isMeaningful(value) || isFiller(value) || defaultBlocker().isBlocked(value)
}

// IdentifiesNobody is [IsPlaceholder] for a value whose type is known, so it also recognises masked values.
func IdentifiesNobody(typ, value string) bool {
	return IsPlaceholder(value) || isStandIn(strings.ToLower(strings.TrimSpace(typ)), value)
}

var defaultBlocker = sync.OnceValue(func() *Pseudonymiser { return NewKeylessDecoder().privacy })

// maxFillerBytes is above the length of every filler with its brackets.
const maxFillerBytes = 24

// isFiller reports whether a trimmed value is what a database, a spreadsheet or a program writes into an
// empty cell. Release 0.3.0 took these for identifiers, so unlike blocked values they may have something
// stored under them.
func isFiller(value string) bool {
	if value == "" || len(value) > maxFillerBytes {
		return false
	}
	// Nearly every real identifier has a digit or an @, and leaves here.
	for i := len(value) - 1; i >= 0; i-- {
		if c := value[i]; c >= '1' && c <= '9' || c == '@' {
			return false
		}
	}
	var buffer [2 * maxFillerBytes]byte
	lower := buffer[:0]
	for _, r := range value {
		if r == '_' || r == '-' {
			r = ' '
		}
		lower = utf8.AppendRune(lower, unicode.ToLower(r))
	}
	word := strings.Trim(string(lower), ` ()[]<>{}"'*`)
	// Whether a bare "null" or "guest" is blocked is for the node's configuration to say.
	return fillers[word] || len(word) < len(lower) && bracketedFillers[word]
}

var (
	fillers = newWordSet(`false|true|falsch|wahr|faux|vrai|falso|onwaar|yes|no|\n|\\n|blank|blanks|empty|missing|` +
		`n.a.|n.a|n a|n\a|n/d|n/v|k.a.|tbd|not set|unset|not available|not applicable|not provided|not given|not specified|unspecified|` +
		`no value|no data|no email|no phone|no customer|redacted|deleted|object object|system.dbnull|dbnull|` +
		`#n/a|#na|#n/a n/a|#value!|#ref!|#name?|#num!|#null!|#div/0!|#error!|#error|#spill!|#calc!|` +
		`#nv|#wert!|#bezug!|#n/d|#n/b|#valeur!|#¡valor!|#¡ref!`)
	// Without brackets, some of these are people's names.
	bracketedFillers = newWordSet("null|nil|none|n/a|na|nan|nat|undefined|unknown|anonymous|guest|other|leer|vide|leeg|vuoto|en blanco|空白")
)

func newWordSet(words string) map[string]bool {
	set := map[string]bool{}
	for word := range strings.SplitSeq(words, "|") {
		set[word] = true
	}
	return set
}

// isFillerInDescription is isFiller for a name or an address. People are called True, No and Blank.
func isFillerInDescription(text string) bool {
	isOneWord := !strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) })
	return isFiller(text) && (!isOneWord || strings.EqualFold(text, "false"))
}

// admitFiller reports whether a filler or stand-in in the list at hand names what is stored under it.
// It does in a split, and in an erasure or withdrawal of nothing else. Beside a real identifier a filler is an
// empty cell, which would reach everybody who has shared it.
func (r *reader) admitFiller(value string) bool {
	listOwner := r.outer[len(r.outer)-2].node
	if r.kind.name != "subject.erased" && !r.isWithdrawal(listOwner) {
		return r.kind.name == "identity.split"
	}
	// Either way the person who has asked may not be reached, so the sender is told.
	r.noteUnknownWord("value", []byte(value))
	return r.listsOnlyPlaceholders()
}

// isWithdrawal reports whether the event with this payload is a withdrawal of consent.
func (r *reader) isWithdrawal(payload uint32) bool {
	if r.kind.name != "consent.changed" {
		return false
	}
	granted, _ := r.doc.FindMember(payload, "granted")
	return granted != document.None && r.doc.Nodes[granted].Kind == document.KindFalse
}

func (r *reader) listsOnlyPlaceholders() bool {
	list := valueAt(r.doc, r.outer[len(r.outer)-1].node)
	for _, item := range list.All {
		if item.Kind != Object {
			return false
		}
		value := item.Member("value")
		if value.Kind == Text && !IdentifiesNobody(string(item.Member("type").Bytes()), string(value.Bytes())) {
			return false
		}
	}
	return true
}
