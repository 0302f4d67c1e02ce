package textfile

import (
	"errors"
	"regexp"
	"strings"
)

var (
	errExponent   = errors.New("has an exponent and may have lost digits; export the column as text")
	errErrorValue = errors.New("is a spreadsheet's error value")
	errGrouped    = errors.New("has thousands separators; export the column as text")

	scientific = regexp.MustCompile(`^\d([.,]\d+[eE]\+?|[eE]\+)\d+$`)
	// roundInR is how R writes a round number: exactly, and only if that is shorter. Tools that
	// round write a capital E or more digits.
	roundInR = regexp.MustCompile(`^\d(\.\d{0,3}[1-9])?e\+(0\d|1[01])$`)
)

// RemoveGuard removes what keeps a spreadsheet from taking a cell for a number or a formula: '007, ="007" or `007.
func RemoveGuard(text string) string {
	switch {
	case text == "":
	case text[0] == '=' && len(text) >= 3 && text[1] == '"' && text[len(text)-1] == '"':
		return strings.TrimSpace(strings.ReplaceAll(text[2:len(text)-1], `""`, `"`))
	case text[0] == '`' && !strings.Contains(text[1:], "`"), text[0] == '\'' && needsGuard(text[1:]):
		return strings.TrimSpace(text[1:])
	case strings.HasPrefix(text, "’0"), strings.HasPrefix(text, "‘0"): // an editor has curled the apostrophe
		return text[len("’"):]
	}
	return text
}

// needsGuard reports whether an apostrophe before text is a guard. It is none in 's-Hertogenbosch, '90s or 'a'.
func needsGuard(text string) bool {
	if text == "" || strings.IndexByte("=+-@\t", text[0]) >= 0 {
		return true
	}
	if number, rest := cutDigits(text); len(number) == 2 && strings.HasPrefix(rest, "s") || strings.HasSuffix(text, "'") {
		return false
	}
	word, _ := cutWord(text)
	isCode := strings.ContainsAny(text, digits) && !strings.Contains(text, " ")
	return word == "" || isCode && word != "s" && word != "t"
}

// ParseName reads an SKU, an order's number or a location. Points and blanks between digits belong to the name.
func ParseName(text string) (string, error) {
	bare := RemoveGuard(text)
	if bare == text && beginsWithDigit(text) && strings.ContainsAny(text, ",'\u202f") && isGrouped(text) {
		return "", errGrouped
	}
	return restoreKey(bare)
}

// ParseIdentifier reads a person's identifier, which a spreadsheet may have taken for a number: 17850.0 is 17850.
// Only a phone number has groups of digits.
func ParseIdentifier(text string, isPhone bool) (string, error) {
	bare := RemoveGuard(text)
	if number, rest := cutDigits(bare); number != "" {
		switch rest {
		case "", ".0", ".00", ",0", ",00":
			return number, nil
		}
	}
	if !isPhone && bare == text && isGrouped(text) {
		return "", errGrouped
	}
	return restoreKey(bare)
}

// isGrouped reports whether text can be a number with its digits in groups of three.
func isGrouped(text string) bool {
	_, text = cutAnyPrefix(text, "-", "+")
	whole, group, rest := cutGroups(text)
	if group == "" || strings.Count(whole, group)*(len(group)+3) != len(whole)-strings.Index(whole, group) {
		return false
	}
	mark, rest := cutAnyPrefix(rest, ".", ",")
	fraction, rest := cutDigits(rest)
	return rest == "" && mark != group && (mark == "") == (fraction == "")
}

// restoreKey refuses what a spreadsheet has destroyed, and writes out an exponent that has lost nothing.
func restoreKey(text string) (string, error) {
	switch {
	case text == "":
	case text == "#N/A", text[0] == '#' && strings.IndexByte("!?#", text[len(text)-1]) >= 0:
		return "", errErrorValue
	case len(text) > 3 && isDigit(text[0]) && !isDigit(text[1]) && strings.ContainsAny(text, "eE") && scientific.MatchString(text):
		n, err := ParseNumber(text, '.')
		if err != nil || !roundInR.MatchString(text) || len(text) >= len(n.Plain) {
			return "", errExponent
		}
		return n.Plain, nil
	}
	return text, nil
}
