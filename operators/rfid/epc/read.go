package epc

import (
	"cmp"
	"math/big"
	"net/url"
	"regexp"
	"strings"

	"anabranch.dev/operators/event"
)

// Reading is what a sender's text names.
type Reading struct {
	// Key is that of [Identify]. A class has "(01)" and its GTIN, then "(10)" and its lot if it has one.
	Key  string
	GTIN string // of an item, a case or a class
	// Text is a notation from which [Identify] gives the key, and which older feature levels read if
	// they can. A class has one only if it came as digits, which may also be a shop's own code.
	Text string

	Class bool // a product or a lot, not one object
	Own   bool // a label, or bits that no scheme explains
}

// Read reads a code in any notation that readers, scanners and EPCIS senders use. It is for
// connectors, which store its result: it may learn notations at any time, so operators never call it.
func Read(text string) (Reading, error) {
	text = strings.TrimSpace(text)
	if len(text) > 4 && strings.EqualFold(text[:4], "urn:") {
		return readURN(text)
	}
	if path, ok := cutLinkPath(trimSymbology(text)); ok {
		return readLink(path)
	}
	if isSmallBase64(text) {
		text = cmp.Or(DecodeBase64(text), text)
	}
	if isHex(text) {
		return readDigits(text), nil
	}
	r, err := readElements(text)
	if err == nil {
		return r, nil
	}
	if digits := hexDecoration.Replace(text); isHex(digits) {
		return readDigits(digits), nil
	}
	if digits := guessBase64(text); digits != "" {
		return readDigits(digits), nil
	}
	if len(text) <= maxLabelBytes && label.MatchString(text) {
		return Reading{Key: text, Text: text, Own: true}, nil
	}
	return Reading{}, err
}

// label matches a shop's own code such as TAG-17, but neither a word nor mistyped hexadecimal.
var label = regexp.MustCompile(`^([A-Za-z]+[-_]|[A-Fa-f]*[G-Zg-z][A-Za-z]*\d)[\w.-]*$`)

const maxLabelBytes = 64

// describe returns the reading of a code. text is a notation that [Parse] reads, or "".
func (c *Code) describe(text string) Reading {
	r := Reading{Key: c.Key(), GTIN: c.GTIN(), Text: text}
	// The reserved values mark no case or pallet, and 3 was a consumer's item up to version 1.3 of the standard.
	reserved := c.Kind == "sgtin" && (c.Filter == 3 || c.Filter == 5)
	switch {
	case reserved, text == "" && c.IsItem():
		item := SplitSGTIN(r.GTIN, r.Key[len("(01)(21)")+gtinDigits:])
		r.Text = item.PureURI()
	case text == "":
		r.Text = r.Key
	}
	return r
}

// readClass takes a GTIN of any length, and a lot or "".
func readClass(gtin, lot string) (Reading, error) {
	c, err := keySGTIN.parseValues(gtin, "0")
	if err != nil {
		return Reading{}, err
	}
	r := Reading{Key: "(01)" + c.GTIN(), GTIN: c.GTIN(), Class: true}
	if lot != "" {
		r.Key += "(10)" + lot
	}
	return r, nil
}

var (
	// controlFields are the attribute bits and the like that a tag URI or a raw URI may have.
	controlFields = regexp.MustCompile(`(\[[a-z0-9-]+=\w+\])+:`)
	// rawURI has the number of bits, perhaps an ISO application family, and the value.
	rawURI = regexp.MustCompile(`(?i)^urn:epc:raw:(\d{1,3})\.(?:x[0-9a-f]{2}\.)?(?:x([0-9a-f]+)|(\d{1,160}))$`)
	// classURI has the form, company prefix, item reference and the lot, serial number or star.
	classURI = regexp.MustCompile(`^urn:epc:(class:lgtin:|id(?:pat)?:sgtin:|pat:sgtin-\d+:[*\d]\.)(\d{6,12})\.(\d{1,7})\.(.+)$`)
)

// readURN reads the URIs of the Tag Data Standard: of identities, tags, raw bits, classes and patterns.
func readURN(uri string) (Reading, error) {
	if strings.Contains(uri, "[") {
		uri = controlFields.ReplaceAllString(uri, "")
	}
	parts := strings.SplitN(uri, ":", 5)
	if len(parts) < 5 {
		return readRaw(uri)
	}
	body := parts[4]
	uri = strings.ToLower(uri[:len(uri)-len(body)]) + body
	if strings.HasPrefix(uri, "urn:epc:class:sgtin:") { // not the standard's, but written by analogy with lots
		uri = "urn:epc:idpat:sgtin:" + strings.TrimSuffix(body, ".*") + ".*"
	}
	c, err := Parse(uri)
	if err == nil && !strings.HasSuffix(uri, ".*") {
		return c.describe(uri), nil
	}
	m := classURI.FindStringSubmatch(uri)
	if m == nil || len(m[2])+len(m[3]) != gtinDigits-1 {
		return c.describeUnless(err, uri)
	}
	gtin := event.AppendCheckDigit(m[3][:1] + m[2] + m[3][1:])
	switch last, escapeErr := url.PathUnescape(m[4]); {
	case escapeErr != nil:
		return Reading{}, invalidf("the URI has an invalid escape")
	case m[1] == "class:lgtin:":
		return readClass(gtin, last)
	case m[4] == "*":
		return readClass(gtin, "")
	default: // a pattern of one item, or escapes other than the standard's
		c, err = keySGTIN.makeCode(gtin, last)
		return c.describeUnless(err, "")
	}
}

func (c *Code) describeUnless(err error, text string) (Reading, error) {
	if err != nil {
		return Reading{}, err
	}
	return c.describe(text), nil
}

func readRaw(uri string) (Reading, error) {
	m := rawURI.FindStringSubmatch(uri)
	if m == nil {
		return Reading{}, invalidf("no URI of a code has this form")
	}
	if m[2] != "" {
		return readDigits(m[2]), nil
	}
	size, _ := new(big.Int).SetString(m[1], 10) // the pattern has checked both
	value, _ := new(big.Int).SetString(m[3], 10)
	bits := int(size.Int64())
	if bits == 0 || value.BitLen() > bits {
		return Reading{}, invalidf("the raw value does not fit its length")
	}
	digits := strings.ToUpper(value.Lsh(value, uint(-bits&3)).Text(16))
	return readDigits(strings.Repeat("0", (bits+3)/4-len(digits)) + digits), nil
}

// classLink has the GTIN and the lot at the end of a Digital Link's path.
var classLink = regexp.MustCompile(`(?i)(?:^|/)(?:01|gtin)/(\d+)(?:/(?:22|cpv)/[^/]+)?(?:/(?:10|lot)/([^/]+))?$`)

func readLink(path string) (Reading, error) {
	c, err := parseLink(path)
	if err != nil {
		if m := classLink.FindStringSubmatch(path); m != nil {
			if lot, err := url.PathUnescape(m[2]); err == nil {
				return readClass(m[1], lot)
			}
		}
	}
	return c.describeUnless(err, "")
}
