// Package stabletext changes the case of text by the rules of Unicode 15.0, whichever version Go has.
//
// Pseudonyms, hashes and row keys that released builds stored must keep matching their text. Later versions of Unicode
// add characters, and give some old letters a new partner in the other case.
package stabletext

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/rangetable"
)

var assigned = rangetable.Assigned("15.0.0")

// IsAssigned reports whether Unicode 15.0 has a character.
func IsAssigned(r rune) bool { return r < utf8.RuneSelf || unicode.Is(assigned, r) }

// ToLower is [strings.ToLower] of Unicode 15.0.
func ToLower(text string) string {
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf {
			return strings.Map(lowerRune, text)
		}
	}
	return strings.ToLower(text)
}

// lowerRune relies on Unicode's guarantee that two existing characters never become, or cease to be, a case pair.
func lowerRune(r rune) rune {
	if lower := unicode.ToLower(r); lower != r && IsAssigned(r) && IsAssigned(lower) {
		return lower
	}
	return r
}
