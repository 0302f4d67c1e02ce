package wire

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/nyaruka/phonenumbers"
	"golang.org/x/net/idna"
	"golang.org/x/text/unicode/norm"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/internal/lib/stabletext"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators/event"
)

// normaliseIdentifier gives the one spelling of an identifier that all its spellings
// share.
//
//   - phone: E.164 (ITU-T), numbers without a country code taken from region;
//     reviseIdentifier adds the extension
//   - email: lower case, the domain in its ASCII form (IDNA 2008)
//   - any other: NFC, as typed, without white space around it
//
// What does not parse as what its type says, such as a phone number that came
// already hashed, is kept in lower case.
func normaliseIdentifier(typ, value, region string) string {
	value = strings.TrimSpace(norm.NFC.String(value))
	switch typ {
	case "phone":
		if len(value) > maxPhoneBytes {
			break
		}
		if e164, ok := canonicalPhone(value); ok {
			return e164
		}
		if n, err := phonenumbers.Parse(value, region); err == nil {
			return phonenumbers.Format(n, phonenumbers.E164)
		}
	case "email":
		return normaliseEmail(lowerNFC(value))
	default:
		return value
	}
	return lowerNFC(value)
}

// nationalSpellings lists the usual ways to type a normalised number without a "+" in a
// region, if any. A spelling that means another number there is left out: it is somebody else's.
func nationalSpellings(e164, region string) (spellings []string) {
	if len(e164) > maxPhoneBytes {
		return nil
	}
	n, err := phonenumbers.Parse(e164, "")
	if err != nil { // it was kept as typed, with a region or without
		return nil
	}
	national := phonenumbers.Format(n, phonenumbers.NATIONAL)
	international := strings.TrimPrefix(phonenumbers.Format(n, phonenumbers.INTERNATIONAL), "+")
	country, local, _ := strings.Cut(international, " ")
	whole := country + " " + phonenumbers.GetNationalSignificantNumber(n)
	spellings = []string{national}
	for _, form := range []string{national, local, international, whole, "00" + international, "00" + whole} {
		groups := strings.FieldsFunc(form, func(r rune) bool { return !unicode.IsDigit(r) })
		for _, separator := range []string{"", " ", "-", "."} {
			spellings = append(spellings, strings.Join(groups, separator))
		}
	}
	return slices.DeleteFunc(spellings, func(s string) bool {
		return normaliseIdentifier("phone", respellContact("phone", s, region), region) != e164
	})
}

// lowerNFC is the lower case of value, composed again: Y̊ has no single character,
// ẙ has.
func lowerNFC(value string) string { return norm.NFC.String(stabletext.ToLower(value)) }

// maxPhoneBytes bounds what is tried as a phone number: the expressions behind
// it are slow on long text, and no number has more than 15 digits.
const maxPhoneBytes = 64

func normaliseEmail(address string) string {
	at := strings.LastIndexByte(address, '@')
	if at < 0 {
		return address
	}
	domain, err := idna.Lookup.ToASCII(strings.TrimRight(address[at+1:], "."))
	if err != nil {
		return address
	}
	return address[:at+1] + domain
}

// isMeaningful reports whether a value has a letter or a digit other than 0, unlike "-" or "000-0000".
func isMeaningful(value string) bool {
	return strings.ContainsFunc(value, func(r rune) bool {
		return unicode.IsLetter(r) || unicode.IsDigit(r) && r != '0' && r != '０'
	})
}

// appendType appends the name of an identifier's type in lower case. It has 1
// to 32 letters, digits, - and _, and begins with a letter.
func appendType(b, text []byte) ([]byte, bool) {
	text = bytes.TrimSpace(text)
	if len(text) == 0 || len(text) > 32 {
		return b, false
	}
	for i, c := range text {
		switch {
		case c >= 'A' && c <= 'Z':
			c += 'a' - 'A'
		case c >= 'a' && c <= 'z':
		case i > 0 && (c >= '0' && c <= '9' || c == '_' || c == '-'):
		default:
			return b, false
		}
		b = append(b, c)
	}
	return b, true
}

// isMisspeltType reports whether a type in lower case is a known one but for a hyphen, as "e-mail" is. It stays a type of
// its own, because the pseudonyms that are stored under it depend on its spelling.
func isMisspeltType(typ []byte) bool {
	return slices.Contains(typ, '-') && vocabulary.Index(event.IdentifierTypes, string(typ)) >= 0
}

// nationalPrefixes maps calling codes to what the library may strip or rewrite at the
// beginning of their national numbers, nil for nothing.
var nationalPrefixes = sync.OnceValue(func() map[string]*regexp.Regexp {
	all, err := phonenumbers.MetadataCollection()
	if err != nil {
		panic(err) // it is compiled in, and the library has read it at its start
	}
	prefixes := map[string]*regexp.Regexp{}
	for _, m := range all.GetMetadata() {
		code := int(m.GetCountryCode())
		if m.GetId() != phonenumbers.GetRegionCodeForCountryCode(code) {
			continue // it shares the code of another region, whose rules count
		}
		var prefix *regexp.Regexp
		if pattern := m.GetNationalPrefixForParsing(); pattern != "" {
			prefix = regexp.MustCompile("^(?:" + pattern + ")")
		}
		prefixes[strconv.Itoa(code)] = prefix
	}
	return prefixes
})

// canonicalPhone is the fast path for numbers that are E.164 apart from blanks and dashes. Parsing
// gives the same in any region, at many times the cost of a whole event.
func canonicalPhone(value string) (string, bool) {
	number := make([]byte, 0, maxPhoneBytes)
	for i, c := range []byte(value) {
		switch {
		case i == 0 && c == '+', i > 0 && c >= '0' && c <= '9':
			number = append(number, c)
		case i == 0, c != ' ' && c != '-':
			return "", false
		}
	}
	if digits := len(number) - 1; digits < 7 || digits > 15 {
		return "", false
	}
	e164 := string(number)
	for end := 2; end <= 4; end++ {
		if prefix, ok := nationalPrefixes()[e164[1:end]]; ok {
			return e164, e164[end] != '0' && (prefix == nil || !prefix.MatchString(e164[end:]))
		}
	}
	return "", false
}

// respellContact rewrites a phone number or an e-mail address that normaliseIdentifier alone would not
// recognise. It is a separate step because release 0.1.0 lacked it: leaving it out gives the
// pseudonym that was stored then.
func respellContact(typ, value, region string) string {
	switch typ {
	case "phone":
		return addMissingPlus(dropInvisible(value), region)
	case "email":
		return dropDisplayName(dropInvisible(value))
	}
	return value
}

func dropInvisible(value string) string {
	if document.IsPlain(value) {
		return strings.TrimSpace(value)
	}
	return strings.TrimSpace(strings.Join(strings.FieldsFunc(value, notation.IsInvisible), ""))
}

// dropDisplayName returns the address of one mailbox. Package net/mail would refuse the unquoted
// commas of "Surname, Name <…>".
func dropDisplayName(value string) string {
	if !strings.ContainsAny(value, `<(:"'`) {
		return value
	}
	if m := mailbox.FindStringSubmatch(value); m != nil {
		return strings.Join(m[1:], "")
	}
	return value
}

var mailbox = regexp.MustCompile(strings.ReplaceAll(
	`(?i)^(?:(?:"[^<>]*"\s*|[^<>@]*|[^<>,;]*)<\s*(?:mailto:)?ADDRESS\s*>|mailto:ADDRESS(?:\?.*)?|ADDRESS\s*\([^()]*\)|"ADDRESS"|'ADDRESS')$`,
	"ADDRESS", `([^\s<>@",:]+@[^\s<>@",()?]+)`))

// minInternationalDigits is the least length of a number that is taken to begin with its country
// code without saying so. Most national numbers are shorter.
const minInternationalDigits = 11

// longMobileRegions have mobile numbers of that length, Germany once the leading zero is lost.
var longMobileRegions = []string{"CN", "BR", "DE"}

// addMissingPlus returns a number that begins with 00 or a bare country code in international form,
// unless it could be a national one.
func addMissingPlus(value, region string) string {
	if len(value) < minInternationalDigits || len(value) > maxPhoneBytes || value[0] == '+' {
		return value
	}
	m := dialled.FindStringSubmatch(norm.NFKC.String(value))
	if m == nil {
		return value
	}
	digits, explicit := strings.CutPrefix(phonenumbers.NormalizeDigitsOnly(m[1]), "00")
	doubtful := !explicit && len(digits) == minInternationalDigits
	if !explicit && len(digits) < minInternationalDigits || strings.HasPrefix(digits, "0") || doubtful && region == "CN" && digits[0] == '1' {
		return value
	}
	if n, err := phonenumbers.Parse(m[1], region); err == nil && phonenumbers.IsValidNumber(n) {
		return m[1]
	}
	n, err := phonenumbers.Parse("+"+digits, "")
	if err != nil || phonenumbers.IsPossibleNumberWithReason(n) != phonenumbers.IS_POSSIBLE {
		return value
	}
	if doubtful && region == "" && slices.ContainsFunc(longMobileRegions, func(region string) bool {
		n, err := phonenumbers.Parse(digits, region)
		return err == nil && phonenumbers.GetNumberType(n) == phonenumbers.MOBILE
	}) {
		return value
	}
	return "+" + digits
}

// dialled matches digits with punctuation. Spreadsheets add the apostrophe and the ".0".
var dialled = regexp.MustCompile(`^(?:tel:|')?([\d ()./\p{Pd}]+?)(?:\.0)?$`)
