package epcis

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
)

// nextAlternative finds a comma that begins another identifier. Elsewhere it may be part of one.
var nextAlternative = regexp.MustCompile(`(?i),\s*(urn:|https?://|ni:|geo:|\(\d)`)

// splitAlternatives cuts at bars, as the standard says, and at commas, as many clients write lists.
func splitAlternatives(f *field, values []string) (wanted []string) {
	for text := range strings.SplitSeq(nextAlternative.ReplaceAllString(strings.Join(values, "|"), "|$1"), "|") {
		parts := []string{text}
		if f.vocabulary != "" || f.name == "type" || f.name == "action" || f.form == formURI && !strings.ContainsAny(text, ":(") {
			parts = strings.Split(text, ",")
		}
		for _, part := range parts {
			if part = strings.TrimSpace(part); part != "" {
				wanted = append(wanted, part)
			}
		}
	}
	return wanted
}

var (
	// openPattern is an EPC pattern that leaves more than the serial number open.
	openPattern = regexp.MustCompile(`^urn:epc:id(?:pat)?:([a-z]+):((?:\d+\.)*)\*(?:\.\*)*$`)
	// halfURN is an EPC URI without its beginning.
	halfURN = regexp.MustCompile(`(?i)^(?:epc|id|idpat|sgtin|sscc|sgln|lgtin|gtin|gln):`)
	// wildcards are what other languages have for patterns and ranges.
	wildcards  = regexp.MustCompile(`[^.:]\*|\*[^.]|\[\d+-\d+\]`)
	gs1Pattern = regexp.MustCompile(`(?i)^(?:urn:epc:(?:id:([a-z]+):)?|https?://id\.gs1\.org/|https?://.*/(?:01|00|414)/\d{8})`)
)

// checkIdentifier returns why a value that was read as an identifier names nothing, or "".
func checkIdentifier(value string) string {
	const fault = "has a value that is not a code in a known notation, an EPC pattern or a URI"
	switch m := gs1Pattern.FindStringSubmatch(value); {
	case !event.IsURI(value), strings.ContainsAny(value, ` "`), halfURN.MatchString(value):
		return fault
	case m == nil, strings.HasPrefix(value, "urn:epc:raw:") && readCode(codeField, value) != "":
		return ""
	case m[1] != "" && slices.Contains([]string{"gid", "usdod", "adi", "bic", "imovn"}, m[1]) && !strings.Contains(value, "*"):
		return ""
	case !strings.HasPrefix(value, resolver) || !linkPattern.MatchString(value):
		return fault
	}
	if m := checkedKey.FindStringSubmatch(value); m != nil && event.AppendCheckDigit(m[1]) != m[1]+m[2] {
		return "has a code with a wrong check digit"
	}
	return ""
}

var checkedKey = regexp.MustCompile(`^https://id\.gs1\.org/(?:0[01]|41[47])/(\d+)(\d)`)

// matchPattern tests identifiers against one, a class or an EPC pattern. value is what text was read as.
func matchPattern(text, value string) (test func(string) bool, fault string) {
	m := openPattern.FindStringSubmatch(text)
	if m == nil || strings.HasPrefix(value, resolver+"01/") {
		isGS1 := strings.HasPrefix(value, resolver)
		return func(uri string) bool { return uri == value || isGS1 && strings.HasPrefix(uri, value+"/") }, checkIdentifier(value)
	}
	name, fixed := m[1], m[2]
	if class := canonicaliseURI("urn:epc:idpat:" + name + ":" + fixed + "*"); strings.HasPrefix(class, resolver) { // only the serial number is open
		return func(uri string) bool { return strings.HasPrefix(uri, class) }, ""
	}
	s, known := schemes[name]
	company := strings.TrimSuffix(fixed, ".")
	if known && company != "" && (len(company) < 6 || len(company) > 12 || strings.Contains(company, ".")) ||
		!known && checkIdentifier("urn:epc:id:"+name+":") != "" {
		return nil, "has a pattern whose scheme or company prefix is not valid"
	}
	return func(uri string) bool {
		key, ok := strings.CutPrefix(uri, resolver+s.path)
		if !known || !ok || key == "" {
			return uri == text || strings.HasPrefix(uri, "urn:epc:id:"+name+":"+fixed)
		}
		if s.indicator {
			key = key[1:]
		}
		return strings.HasPrefix(key, company)
	}, ""
}

// matchTyped makes the condition of a parameter such as EQ_bizTransaction_po.
func matchTyped(list *field, kind string, wanted []string) (condition func(*Event) bool, doubt string) {
	var values []string
	for _, text := range wanted {
		values = append(values, standard.readTyped(text))
		if gs1Pattern.MatchString(text) {
			doubt = cmp.Or(doubt, checkIdentifier(standard.readTyped(text)))
		}
		if mayBeFreeText(list.findMember(list.item), text) {
			values = append(values, standard.readTyped(standard.concealTransaction(text)))
		} else if len(text) == 13 && event.GLNKey(text) != "" { // of a place or a party
			values = append(values, resolver+"414/"+text, resolver+"417/"+text)
		}
	}
	kinds := list.findMember("type")
	kind = standard.readValue(kinds, kind)
	if _, unknown := kinds.findTerm(kind); unknown || kind == "" {
		doubt = "ends in a type that " + unknownTerm
	}
	return func(e *Event) bool {
		return slices.ContainsFunc(listOf(e.fields[list.name]), func(item any) bool {
			return e.readValue(kinds, textOf(memberOf(item, "type"))) == kind && slices.Contains(values, e.readTyped(textOf(memberOf(item, list.item))))
		})
	}, doubt
}

// readTyped reads a transaction, source or destination. Bare digits there are no code.
func (e *Event) readTyped(text string) string {
	if strings.ContainsAny(text, ":(") {
		return e.readValue(codeField, text)
	}
	return e.canonicaliseValue(extensionField, text)
}
