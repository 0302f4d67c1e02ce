// Package eventtag parses the privacy and rules tags on the fields of input events. It is the one
// place that defines their words: internal/visitgen checks source code with it, and connectors/wire
// derives the decoder's rules with it. docs/reference/declaring-events.md explains the words.
package eventtag

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Kind is a field's type, as far as it decides which words apply. Kinds combine into sets.
type Kind uint16

// The kinds of fields.
const (
	String Kind = 1 << iota
	Strings
	Integer
	Decimal
	Identifiers // []event.Identifier
	Lines       // []event.Line
	Structs     // any other list of structs
	Other       // a bool, a time, bytes or a struct

	Text = String | Strings
	List = Strings | Identifiers | Lines | Structs
)

// Class is a privacy class: what the decoder keeps of a value.
type Class uint8

// The privacy classes.
const (
	Unclassified Class = iota
	Kept               // the name of a thing of the business
	Shown              // kept, and dead letters may show it
	Remark             // free text that staff write about the business; kept
	Reason             // should be a code but attracts free text about people, which is dropped
	Query              // a search; kept unless it could be a person's address or number
	URL                // cut at its query or fragment, and dropped if the rest does not look like a code
	Pseudonym          // replaced by a keyed hash, so that equal values still match
	Description        // describes a person; replaced by keyed hashes that let similar values match
	Dropped            // never stored
	Timezone           // replaced by the zone's IANA name, and dropped if it names no zone
)

// Rule is a set of rules.
type Rule uint32

// The rules.
const (
	Required   Rule = 1 << iota
	ID              // part of the id of reference data, whose Kafka key is type/id
	Key             // a name that rows are stored under, and therefore shorter
	Exact           // taken as it is spelled
	Channel         // a channel class
	Currency        // ISO 4217
	GTIN            // a GS1 number with its check digit
	EPC             // an RFID tag in any notation
	Beacon          // a beacon's name, or a part of it
	Quantity        // a number of units, above 0
	Zero            // a quantity, or a line's, may be 0
	Signed          // may be below 0
	Negative        // must be below 0
	UnitPrice       // counts towards the amount of its line
	Priced          // each line needs its unit price
	Mangled         // identifiers may be what a spreadsheet makes of a long number
	Discounts       // a line's unit price may be below 0
	Till            // a line's quantity may be below 0, and a discount needs no SKU
	Refund          // the quantities of all lines may have a minus sign, which is dropped
	Lower           // put into lower case
	Words           // matched with the words of [Tags.VocabularyName]
	Unmeasured      // a negative signal strength may also be 0 or 127, which mean unknown

	formats = Exact | Channel | Currency | GTIN | EPC | Beacon | Lower | Words
)

// word is the name of a class or rule, with the kinds that it applies to.
type word struct {
	name  string
	kinds Kind
}

// classes is indexed by Class.
var classes = []word{
	{}, {"kept", Text}, {"shown", String | Integer | Decimal}, {"remark", Text}, {"reason", Text}, {"query", Text}, {"url", Text},
	{"pseudonym", Text | Identifiers}, {"description", String}, {"dropped", Text}, {"timezone", String},
}

// rules is indexed by the bit of a Rule.
var rules = []word{
	{"required", ^Kind(0)}, {"id", String | Integer}, {"key", Text}, {"exact", Text},
	{"channel", Text}, {"currency", Text}, {"gtin", Text}, {"epc", Text}, {"beacon", Text},
	{"quantity", Integer}, {"zero", Integer | Lines}, {"signed", Integer | Decimal}, {"negative", Decimal}, {"unit_price", Decimal},
	{"priced", Lines}, {"mangled", Identifiers}, {"discounts", Lines}, {"till", Lines}, {"refund", Lines},
	{"lower", Text}, {"words", Text}, {"unmeasured", Decimal},
}

func (c Class) String() string { return classes[c].name }

// Tags is what the tags of one field say.
type Tags struct {
	Kind  Kind
	Class Class
	// Rules never holds Required for a list, which has MinItems instead.
	Rules    Rule
	MinItems int
	// PseudonymType is hashed with the value: only pseudonyms of one type match.
	PseudonymType string
	// VocabularyName is a key of event.Vocabularies.
	VocabularyName string
}

// Has reports whether the field has any of some rules.
func (t *Tags) Has(r Rule) bool { return t.Rules&r != 0 }

// IsRequired reports whether every event without the field is refused. That is not so for the SKU of a till's line.
func (t *Tags) IsRequired() bool { return t.Rules&(Required|Till) == Required || t.MinItems > 0 }

// Name returns a field's name on the wire, or "" if it has none. A struct whose Visit method is
// written by hand has the tag wire instead of v.
func Name(tag reflect.StructTag) string {
	if tag.Get("until") != "" { // documents are read and written at the highest level
		return ""
	}
	if name := tag.Get("v"); name != "" {
		return name
	}
	return tag.Get("wire")
}

// Parse reads and checks the tags of a field.
func Parse(tag reflect.StructTag, kind Kind) (Tags, error) {
	t := Tags{Kind: kind}
	if err := t.parseClass(tag.Get("privacy"), Name(tag)); err != nil {
		return t, err
	}
	for text := range strings.FieldsFuncSeq(tag.Get("rules"), func(r rune) bool { return r == ',' || r == ' ' }) {
		if err := t.parseRule(text); err != nil {
			return t, err
		}
	}
	switch format := t.Rules & formats; {
	case format&(format-1) != 0:
		return t, errors.New("the rules exact, channel, currency, gtin, epc, beacon, lower and words exclude each other")
	case t.Has(Words) && t.VocabularyName == "":
		return t, errors.New("the rule words needs the name of a vocabulary, as in words=location_kind")
	case t.Class == Reason && !t.Has(^(Required | Lower)): // a code stays a code in lower case
	case kind&Text != 0 && t.Has(^Required) && t.Class != Kept && t.Class != Shown:
		return t, fmt.Errorf("a string of the privacy class %s accepts only the rule 'required'", t.Class)
	case t.Has(Zero) && !t.Has(Quantity) && kind != Lines:
		return t, errors.New("the rule zero needs the rule quantity: other numbers may be 0 anyway")
	case t.Has(Unmeasured) && !t.Has(Negative):
		return t, errors.New("the rule unmeasured needs the rule negative: other decimals may be 0 or 127 anyway")
	}
	if t.Has(ID) {
		t.Rules |= Required
	}
	if kind&List != 0 && t.Has(Required) {
		t.Rules, t.MinItems = t.Rules&^Required, max(t.MinItems, 1)
	}
	return t, nil
}

// pseudonymType matches the types of identifiers, as the decoder spells them.
var pseudonymType = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,31}$`)

func (t *Tags) parseClass(text, field string) error {
	if t.Kind == Identifiers && text == "" {
		text = Pseudonym.String()
	}
	if text == "" {
		if t.Kind&Text != 0 {
			return fmt.Errorf(`a string needs a privacy class: add the tag privacy:"…" with one of %s`, listWords(classes, t.Kind))
		}
		return nil
	}
	name, typ, typed := strings.Cut(text, "=")
	i, err := findWord(classes, "privacy class", name, t.Kind)
	if err != nil {
		return err
	}
	if t.Class = Class(i); t.Class == Pseudonym && t.Kind != Identifiers {
		if t.PseudonymType = field; typed {
			t.PseudonymType = typ
		}
		if t.PseudonymType == "phone" || t.PseudonymType == "email" {
			return errors.New("phone numbers and email addresses need their spelling normalised: take them as []event.Identifier")
		}
		if !pseudonymType.MatchString(t.PseudonymType) {
			return fmt.Errorf("%q can't be the type of a pseudonym: write pseudonym=TYPE, with a lower-case word of up to 32 characters", t.PseudonymType)
		}
	} else if typed {
		return fmt.Errorf("privacy class %q: only the pseudonym of a string takes a type", text)
	}
	return nil
}

func (t *Tags) parseRule(text string) error {
	if number, ok := strings.CutPrefix(text, "min="); ok {
		n, err := strconv.Atoi(number)
		if err != nil || n < 1 || t.Kind&List == 0 {
			return fmt.Errorf("rule %q: min sets the minimum length of a list, and must be at least 1", text)
		}
		t.MinItems = n
		return nil
	}
	if name, ok := strings.CutPrefix(text, "words="); ok {
		text, t.VocabularyName = "words", name
	}
	i, err := findWord(rules, "rule", text, t.Kind)
	if err == nil {
		t.Rules |= 1 << i
	}
	return err
}

// findWord returns the index of a word that applies to a kind.
func findWord(words []word, what, name string, kind Kind) (int, error) {
	i := slices.IndexFunc(words, func(w word) bool { return w.name == name })
	switch {
	case i < 0:
		return 0, fmt.Errorf("unknown %s %q: this field takes %s", what, name, listWords(words, kind))
	case words[i].kinds&kind == 0:
		return 0, fmt.Errorf("the %s %q does not fit the field's type, which takes %s", what, name, listWords(words, kind))
	}
	return i, nil
}

func listWords(words []word, kind Kind) string {
	var names []string
	for _, w := range words {
		if w.kinds&kind != 0 {
			names = append(names, w.name)
		}
	}
	if names == nil {
		return "none"
	}
	return strings.Join(names, ", ")
}
