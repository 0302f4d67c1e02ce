package wire

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/nyaruka/phonenumbers"
	"golang.org/x/text/unicode/norm"
)

// A marketplace gives many buyers one relay number, and tells them apart by the extension.

// extensionMark precedes the extension in a normalised phone number, as in RFC 3966.
const extensionMark = ";ext="

var (
	labelledExtension = regexp.MustCompile(`(?i)^((?:tel:|')?[+\d ()./\p{Pd}]{6,}\d)[ ,;/(\[\p{Pd}]*` +
		`(?:ext(?:ension|n)?|x|p|w|pin|code|isub|poste|ramal|durchwahl|dw|[转轉]?分[机機][号號]?|[转轉]|内線|[#*,;~_])` +
		`[ .:=#,-]*(\d+)[#)\]]*$`)
	bareExtension = regexp.MustCompile(`^(.*\d) ?[ (\[\p{Pd}] ?(\d{3,6})[)\]]?$`)
)

// minExtendedDigits is the least length of a number with an unlabelled extension: ten digits and four.
const minExtendedDigits = 14

// splitExtension returns a phone number as typed and the digits of its extension, or two empty strings if it has none.
func splitExtension(typed, region string) (number, extension string) {
	if !mayHaveExtension(typed) {
		return "", ""
	}
	typed = norm.NFKC.String(dropInvisible(typed))
	if m := labelledExtension.FindStringSubmatch(typed); m != nil {
		return m[1], m[2]
	}
	// The library knows the labels of further languages.
	if n, err := phonenumbers.Parse(typed, region); err == nil && n.GetExtension() != "" {
		return phonenumbers.Format(n, phonenumbers.E164), phonenumbers.NormalizeDigitsOnly(n.GetExtension())
	}
	// Without a label, the last group is an extension only if the number can't include it. A German number can.
	m := bareExtension.FindStringSubmatch(typed)
	if m != nil && checkPhone(m[1], region, phonenumbers.IsValidNumber) &&
		!checkPhone(typed, region, phonenumbers.IsPossibleNumber) {
		return m[1], m[2]
	}
	return "", ""
}

// mayHaveExtension spares ordinary numbers, and those that came hashed, the regular expressions.
func mayHaveExtension(typed string) bool {
	if len(typed) > maxPhoneBytes {
		return false
	}
	digits, isGrouped := 0, false
	for _, c := range []byte(typed) {
		switch {
		case c >= '0' && c <= '9':
			digits++
		case c == ' ', c == '-', c == '(', c == ')', c == '.':
			isGrouped = true
		case c != '+' && !isHexLetter(c):
			return true
		}
	}
	return isGrouped && digits >= minExtendedDigits
}

// checkPhone reports whether a number parses and passes a test. Without a region it assumes China,
// whose marketplaces write extensions without a label.
func checkPhone(typed, region string, test func(*phonenumbers.PhoneNumber) bool) bool {
	n, err := phonenumbers.Parse(addMissingPlus(typed, region), cmp.Or(region, "CN"))
	return err == nil && test(n)
}

// losesExtension reports whether a former spelling is only the number of a current one, and so stands for strangers.
func losesExtension(former, current string) bool {
	number, extension, ok := strings.Cut(current, extensionMark)
	return ok && (former == number || !strings.HasSuffix(phonenumbers.NormalizeDigitsOnly(former), extension))
}
