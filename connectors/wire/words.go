package wire

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"

	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators/event"
)

// readWord sets a field that has a vocabulary. It respells a value only if the field refuses other words. Elsewhere the
// sender's spelling may stand in policies, in stored rows and in the programs that read it back.
func (r *reader) readWord(name string, f *Field, value []byte, p *string) {
	i := vocabulary.Index(f.Vocabulary.Words, string(value))
	if i >= 0 && f.Vocabulary.Others == vocabulary.Refused {
		*p = f.Vocabulary.Words[i]
		return
	}
	if i < 0 && f.Vocabulary.Others == vocabulary.Reported && len(value) > 0 {
		if isHonoured := r.isWithdrawal(r.frame.node) && event.IsWildcard(string(value)); !isHonoured {
			r.noteUnknownWord(name, value)
		}
	}
	r.setString(p, value)
}

// noteUnknownWord has a value told with the event's unknown fields, as in "purpose=newsletter".
func (r *reader) noteUnknownWord(name string, value []byte) {
	path := itemNumber.ReplaceAllLiteralString(r.fieldPath(name), "[]")
	r.unknownWords = AddUnknownName(r.unknownWords, path+"="+ShownName(string(value)))
}

var itemNumber = regexp.MustCompile(`\[\d+\]`)

// ExplainUnknown turns one of the unknown fields that are told of an event into a sentence. isWord reports that the
// field is known, but its value is not.
func ExplainUnknown(eventType, told string) (sentence string, isWord bool) {
	name, value, isWord := strings.Cut(told, "=")
	root := Field{Members: FindShippedFields(eventType)}
	// See leaveOutUnusable. Of a reader's report, only members with a known meaning are told.
	if !isWord && (root.Member(name) != nil || eventType == TypeTagsRead) {
		return fmt.Sprintf("the field %s of %s has an unusable value and is ignored; "+
			"see the event reference for valid values", name, eventType), false
	}
	if !isWord {
		return fmt.Sprintf("%s has no field %s, so the field is ignored", eventType, told), false
	}
	if strings.HasSuffix(name, "[].value") {
		return fmt.Sprintf("the identifier %q is a placeholder; it is used only if it is the sole identifier, "+
			"and only for data that an earlier release stored under it", value), true
	}
	known := "the known values"
	if f := root.Member(name); f != nil && f.Vocabulary != nil {
		known = strings.Join(f.Vocabulary.Words, ", ")
	}
	return fmt.Sprintf("%s %q is not one of %s; the value is stored, but has no built-in meaning", name, value, known), true
}

// CheckWord returns what a field wants instead of a value that its vocabulary would refuse, or "".
func (f *Field) CheckWord(value string) (want string) {
	var words []string
	switch {
	case f.Has(eventtag.Currency) && !isCurrency(respellCurrency([]byte(value))):
		return "a currency such as EUR"
	case f.Has(eventtag.Channel):
		words = event.ChannelClasses
	case f.Vocabulary != nil && f.Vocabulary.Others == vocabulary.Refused && value != "":
		words = f.Vocabulary.Words
	}
	if words != nil && vocabulary.Index(words, value) < 0 {
		return "one of " + strings.Join(words, ", ")
	}
	return ""
}

func respellCurrency(value []byte) []byte { return bytes.ToUpper(bytes.TrimSpace(value)) }

func respellLower(value []byte) []byte { return bytes.ToLower(bytes.TrimSpace(value)) }
