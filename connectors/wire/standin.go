package wire

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"anabranch.dev/connectors/wire/document"
)

// isStandIn reports whether a value is what a platform or a cashier writes in place of a withheld identifier of
// a type in lower case. Release 0.4.0 took these for identifiers, so something may be stored under them.
func isStandIn(typ, value string) bool {
	if value = strings.TrimSpace(value); isLeftByProgram(value) {
		return true
	}
	switch typ {
	case "email":
		if local, domain, ok := strings.Cut(respellContact(typ, value, ""), "@"); ok {
			return isStandInAddress(local, domain)
		}
		return isRemark(value) || isMasked(value)
	case "phone":
		return isRemark(value) || isMasked(value) || isCrossedOut(dropCarrierMark(value), "xx") ||
			isTruncatedPhone(value) || isDummyPhone(value) || isDummyWithExtension(value)
	case "card", "loyalty", "payment_token":
		return isRedaction(value) || isMasked(value) || isCrossedOut(value, "xxxx") || isDummyCard(value)
	case "device":
		return isRedaction(value) || isMasked(value) || isCommonDeviceID(value)
	}
	return isRedaction(value) || isMasked(value)
}

// isLeftByProgram recognises a missing id, a template's unfilled variable, and what a log scrubber writes.
func isLeftByProgram(value string) bool {
	const leastCrosses = 4
	if len(value) < 2 {
		return false
	}
	switch last := value[len(value)-1]; value[0] {
	case '-':
		return value == "-1"
	case '$', '#', '%':
		return value[1] == '{' && last == '}'
	case '{':
		return last == '}' && (value[1] == '{' || !hasDigit(value)) // a UUID may be in single braces
	case '[', '<':
		return (last == ']' || last == '>') && !hasDigit(value) && remarks[document.FoldName(value)]
	case 'x', 'X':
		return len(value) >= leastCrosses && strings.Trim(value, "xX- ") == ""
	}
	return false
}

// minTokenSymbols is the number of letters and digits from which a value is a token, whatever else it contains.
// Some variants of base64 pad with asterisks.
const minTokenSymbols = 20

func countRunes(value string, matches func(rune) bool) (count int) {
	for _, r := range value {
		if matches(r) {
			count++
		}
	}
	return count
}

// dropCarrierMark removes the 0xx that stands for the caller's carrier before a Brazilian area code.
func dropCarrierMark(number string) string {
	const mark = "0xx"
	rest := strings.TrimPrefix(number, "(")
	if len(rest) > len(mark) && strings.EqualFold(rest[:len(mark)], mark) && countRunes(rest, unicode.IsDigit) > 10 {
		return rest[len(mark):]
	}
	return number
}

// isCommonDeviceID recognises the ids that many devices report.
func isCommonDeviceID(value string) bool {
	const (
		withheldMAC     = "02:00:00:00:00:00" // from iOS and Android
		sharedAndroidID = "9774d56d682e549c"  // from a fault in Android 2.2
	)
	isMaxUUID := len(value) >= uuidDigits && strings.Trim(value, "fF-{}") == ""
	return value == withheldMAC || strings.EqualFold(value, sharedAndroidID) || isMaxUUID
}

// These sets hold words as [document.FoldName] writes them.
var (
	redactions = newWordSet("invalidrequest|anonymized|anonymised|withheld|unavailable|deleteduser|deletedcustomer|" +
		"redactedforprivacy|redactedemail|emailredacted|piiredacted|notloggedin|loggedout|notsignedin|signedout|" +
		"anonymoususer|guestuser|unknownuser|guestcheckout|walkincustomer|nocard")
	// These could be user names, but are neither addresses nor numbers.
	remarks = newWordSet("hidden|masked|removed|erased|private|restricted|invalid|refused|declined|noemail|nophone|" +
		"filtered|scrubbed|unlisted|notprovided|notavailable|nonumber|placeholder|dummy|test|x|xx|xxx")
)

// These sets hold mailboxes in lower case. A space stands for a dot, hyphen or underscore, and n.one is not "none".
var (
	// These identify nobody in any domain.
	standInMailboxes = newPhraseSet("deleted|deleted user|deleted customer|redacted|removed|anonymized|anonymised|" +
		"anonymous|guest|unknown|none|null|undefined|n/a|no email|no e mail|no mail|not provided|not available|" +
		"declined|refused|placeholder|dummy|xxx|xxxx|xxxxx|withheld|hidden|masked|invalid|erased|gdpr deleted|" +
		"walk in customer|keine email|keine mail|sin email|sin correo")
	// These identify nobody in a domain for examples, such as example.com.
	sampleMailboxes = newWordSet("test|user|customer|email|example|nobody")
	// These names of domains are what a till makes up.
	storeDomains = newWordSet("store|shop|pos|customer|walkin|example")
	// These identify nobody if both the mailbox and the domain's name are among them, as in no@email.com.
	standInHalves = newWordSet("no|na|none|null|keine|test|email|noemail|nomail|guest|x|xx")
)

// newPhraseSet has each phrase with and without its spaces.
func newPhraseSet(phrases string) map[string]bool {
	return newWordSet(phrases + "|" + strings.ReplaceAll(phrases, " ", ""))
}

func hasDigit(value string) bool {
	for i := len(value) - 1; i >= 0; i-- {
		if value[i] >= '0' && value[i] <= '9' {
			return true
		}
	}
	return false
}

func isRedaction(value string) bool { return !hasDigit(value) && redactions[document.FoldName(value)] }

// isRemark reports whether a contact field holds words, such as "Invalid Request" or "已隐藏".
func isRemark(value string) bool {
	if strings.ContainsFunc(value, unicode.IsDigit) {
		return false
	}
	return isProse(value) || remarks[document.FoldName(value)] || isRedaction(value)
}

func isProse(value string) bool {
	return strings.ContainsFunc(value, func(r rune) bool { return r == ' ' || r > unicode.MaxASCII })
}

// isMasked needs two mask characters in a row, because a single asterisk or bullet may be a separator.
func isMasked(value string) bool {
	if document.IsPlain(value) && strings.IndexByte(value, '*') < 0 {
		return false
	}
	for _, mask := range [...]string{"**", "＊＊", "••", "●●", "××", "…"} {
		if strings.Contains(value, mask) {
			return countRunes(value, unicode.IsLetter)+countRunes(value, unicode.IsDigit) < minTokenSymbols
		}
	}
	return false
}

// isCrossedOut reports whether a number has a run of x or # in place of digits. A value with other letters may be
// a random token.
func isCrossedOut(value, run string) bool {
	crosses, hasRun := 0, false
	for _, c := range []byte(value) {
		switch lower := c | ' '; {
		case lower == 'x', c == '#':
			crosses++
			hasRun = hasRun || crosses == len(run)
		case lower >= 'a' && lower <= 'z':
			return false
		default:
			crosses = 0
		}
	}
	return hasRun
}

// isTruncatedPhone reports whether a value has only a part of a number, such as "138????8000" or "ending in 1234".
func isTruncatedPhone(value string) bool {
	const nationalDigits, lastDigits = 10, 4
	first, _ := utf8.DecodeRuneInString(value)
	switch {
	case strings.Contains(value, "??"), strings.Contains(value, "？？"), strings.Contains(value, "..."):
		return countRunes(value, unicode.IsDigit) < nationalDigits // a wrong encoding puts these beside whole numbers
	case first == '*':
		return countRunes(value, unicode.IsDigit) <= lastDigits
	case unicode.IsLetter(first):
		return isProse(value) && countRunes(value, unicode.IsDigit) <= lastDigits
	}
	return false
}

// isDummyPhone recognises what people type into a required field: a country code alone, one digit repeated, or the
// digits in order.
func isDummyPhone(value string) bool {
	const nationalDigits, mostDigits, leastDigits, leastTyped = 10, 15, 7, 4
	digits := make([]byte, 0, mostDigits)
	for _, c := range []byte(value) {
		if c < '0' || c > '9' {
			continue
		}
		if len(digits) == mostDigits {
			return false
		}
		digits = append(digits, c)
	}
	number := string(digits)
	national, isInternational := cutCountryCode(number, strings.HasPrefix(value, "+"))
	switch {
	case isInternational && strings.Trim(national, "0") == "":
		return !strings.ContainsFunc(value, unicode.IsLetter)
	case len(number) < leastDigits:
		return len(number) >= leastTyped && len(number) == len(value) &&
			(isRepeated(number) || strings.HasPrefix("123456", number))
	}
	last := number[max(0, len(number)-nationalDigits):]
	isDummy := isPattern(national) || isInternational && isPattern(strings.TrimPrefix(national, "0")) ||
		len(number) <= nationalDigits+1 && isPattern(last) || len(number) <= nationalDigits+3 && isRepeated(last)
	return isDummy && countRunes(value, unicode.IsLetter) <= len("tel") // a hash has letters
}

// isDummyWithExtension recognises a dummy number whose extension is a dummy too, as in "999-999-9999 ext. 0".
func isDummyWithExtension(value string) bool {
	if !strings.ContainsAny(value, "xX") {
		return false
	}
	number, extension := splitExtension(value, "")
	return extension != "" && isRepeated(extension) && isDummyPhone(number)
}

// isDummyCard recognises what a till records for a buyer without a card.
func isDummyCard(value string) bool {
	const leastNines = 8
	return strings.EqualFold(value, "cash") || strings.Trim(value, "9 -") == "" && strings.Count(value, "9") >= leastNines
}

// cutCountryCode returns the digits after the country code, or all of them if a number does not begin with one.
func cutCountryCode(digits string, hasPlus bool) (national string, ok bool) {
	rest, hasZeros := strings.CutPrefix(digits, "00")
	for end := 1; (hasPlus || hasZeros) && end <= min(3, len(rest)); end++ {
		if _, ok := nationalPrefixes()[rest[:end]]; ok {
			return rest[end:], true
		}
	}
	return digits, false
}

func isRepeated(digits string) bool { return strings.TrimLeft(digits, digits[:1]) == "" }

// isPattern needs more digits for a run that does not begin at 1, because 234 5678 is an ordinary local number.
func isPattern(digits string) bool {
	const shortRun, longRun = 7, 9
	if len(digits) < shortRun {
		return false
	}
	return isRepeated(digits) || strings.HasPrefix("1234567890", digits) ||
		len(digits) >= longRun && (strings.Contains("01234567890", digits) || strings.Contains("09876543210", digits))
}

// isStandInAddress lets a marketplace's relay address pass, since each buyer has their own.
func isStandInAddress(local, domain string) bool {
	domain = strings.TrimRight(domain, ".")
	switch {
	case strings.EqualFold(domain[strings.LastIndexByte(domain, '.')+1:], "invalid"), // RFC 2606
		local == "", strings.Contains(local, "*"), isMasked(local), isMasked(domain),
		strings.Contains(local, "...") && len(local) <= len("abc...yz"): // Japanese carriers have issued longer ones
		return true
	case hasDigit(local): // such as noreply+8f3a, which is one buyer's
		return false
	}
	// Letters beyond ASCII are garbled, but are in none of the words.
	letters := make([]byte, 0, 32)
	for _, c := range []byte(local) {
		if c == '.' || c == '-' || c == '_' {
			c = ' '
		}
		letters = append(letters, c|' ')
	}
	mailbox := strings.Trim(string(letters), " ")
	name, _, _ := strings.Cut(domain, ".")
	isWalkIn := mailbox == "walk in" || mailbox == "walkin" && storeDomains[document.FoldName(name)] // it is a surname too
	return isWalkIn || standInMailboxes[mailbox] || standInHalves[mailbox] && standInHalves[document.FoldName(name)] ||
		sampleMailboxes[mailbox] && strings.EqualFold(name, "example") ||
		isUnattended(mailbox) && !strings.Contains(local, "+")
}

// isUnattended takes a mailbox with spaces between its words. Bruno Reply's is not a no-reply mailbox.
func isUnattended(mailbox string) bool {
	if !strings.Contains(mailbox, "reply") {
		return false
	}
	for _, words := range [...]string{" no reply", " do not reply", " donot reply", " do notreply"} {
		if strings.HasPrefix(mailbox, words[1:]) || strings.HasSuffix(mailbox, words) {
			return true
		}
	}
	return strings.HasPrefix(mailbox, "noreply") || strings.HasSuffix(mailbox, " noreply") ||
		strings.Contains(mailbox, "donotreply") || strings.Contains(mailbox, " do not reply ")
}
