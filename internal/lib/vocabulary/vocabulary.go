// Package vocabulary matches a value with the words that its field knows, regardless of case, blanks,
// hyphens and underscores. It is the one definition of that for decoders, requests and operators.
//
// Operators decide by [Equal], so a change to what it takes for equal needs a feature level.
package vocabulary

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Vocabulary is the words that have a meaning in a field.
type Vocabulary struct {
	Words  []string
	Others Treatment
}

// Treatment says what becomes of a value that is none of a vocabulary's words.
type Treatment uint8

// The treatments.
const (
	Refused  Treatment = iota // the operator that reads the field refuses the event, with a code of its own
	Reported                  // it is kept, and the sender is told that it means nothing here
	Kept                      // the field is meant for the sender's own words too
)

// Find returns the word that a value spells. Without one it returns the value and false.
func Find(words []string, value string) (word string, found bool) {
	if i := Index(words, value); i >= 0 {
		return words[i], true
	}
	return value, false
}

// Index returns the position of the word that a value spells, or -1. An exact match comes first.
func Index(words []string, value string) int {
	if i := slices.Index(words, value); i >= 0 {
		return i
	}
	return slices.IndexFunc(words, func(word string) bool { return Equal(word, value) })
}

// Equal reports whether two values spell the same word. It does not allocate.
func Equal(a, b string) bool {
	// Most words differ in their first letter.
	if a != "" && b != "" && a[0] != b[0] && isSmallLetter(a[0]) && isSmallLetter(b[0]) {
		return false
	}
	for a != b {
		var x, y rune
		x, a = cutLetter(a)
		y, b = cutLetter(b)
		if x != y {
			return false
		}
	}
	return true
}

func isSmallLetter(c byte) bool { return c >= 'a' && c <= 'z' }

// Fold returns what all values have in common that are [Equal] to this one.
func Fold(value string) string { return strings.Map(foldLetter, value) }

// noLetter stands for a character that does not count, and for the end of a value.
const noLetter = -1

// cutLetter returns the first character that counts, folded, and what follows it.
func cutLetter(value string) (letter rune, rest string) {
	for value != "" {
		r, size := utf8.DecodeRuneInString(value)
		value = value[size:]
		if letter = foldLetter(r); letter != noLetter {
			return letter, value
		}
	}
	return noLetter, ""
}

func foldLetter(r rune) rune {
	isDash := r == '-' || r >= '\u2010' && r <= '\u2015'
	isInvisible := r == '\u00ad' || r == '\u200b' || r == '\ufeff'
	if r == '_' || isDash || isInvisible || unicode.IsSpace(r) {
		return noLetter
	}
	return unicode.ToLower(r)
}
