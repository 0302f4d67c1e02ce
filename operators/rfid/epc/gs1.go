package epc

import (
	"net/url"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
)

// gs1Key says how an identifier is written with GS1's application identifiers (AIs), as in
// element strings, Digital Link URIs and tags of version 2.
type gs1Key struct {
	kind      string
	ai        string
	digits    int    // the last is a check digit
	serialAI  string // empty if the serial number follows the digits directly
	minSerial int
	maxSerial int
}

const (
	gtinDigits      = 14
	minPrefixDigits = 4
)

var (
	keySGTIN = &gs1Key{"sgtin", "01", gtinDigits, "21", 1, 20}
	keySSCC  = &gs1Key{"sscc", "00", 18, "", 0, 0}
	keySGLN  = &gs1Key{"sgln", "414", 13, "254", 0, 20}
	keyGRAI  = &gs1Key{"grai", "8003", 14, "", 1, 16}
	keyGIAI  = &gs1Key{"giai", "8004", 0, "", minPrefixDigits + 1, 30} // the serial number includes the company prefix
)

func findKey(ai string) *gs1Key {
	for _, k := range []*gs1Key{keySGTIN, keySSCC, keySGLN, keyGRAI, keyGIAI} {
		if k.ai == ai {
			return k
		}
	}
	return nil
}

func (k *gs1Key) makeCode(digits, serial string) (Code, error) {
	if n := k.digits; len(digits) != n || n > 0 && (!isDigits(digits) || digits[n-1] != '0'+event.CheckDigit(digits[:n-1])) {
		return Code{}, invalidf("%s: want %d digits that end in their check digit", k.kind, n)
	}
	if len(serial) < k.minSerial || len(serial) > k.maxSerial || slices.ContainsFunc([]byte(serial), func(c byte) bool { return !isText7(c) }) {
		return Code{}, invalidf("%s: want a serial number of %d to %d of GS1's characters", k.kind, k.minSerial, k.maxSerial)
	}
	switch {
	case k == keyGIAI && !isDigits(serial[:minPrefixDigits]), k == keyGRAI && digits[0] != '0':
		return Code{}, invalidf("%s: the company prefix is invalid", k.kind)
	case k == keySGLN && (serial == "" || serial == "0"): // the place as a whole
		serial = ""
	case k.serialAI != "":
		serial = "(" + k.serialAI + ")" + serial
	}
	return Code{Kind: k.kind, elements: "(" + k.ai + ")" + digits + serial}, nil
}

// parseValues takes the values of the key's AI and of its serial number's, if it has one.
func (k *gs1Key) parseValues(value, serial string) (Code, error) {
	switch n := len(value); {
	case k.serialAI == "" && n >= k.digits:
		value, serial = value[:k.digits], value[k.digits:]
	case k == keySGTIN && (n == 8 || n == 12 || n == 13):
		value = event.PadGTIN(value)
	}
	return k.makeCode(value, serial)
}

// parseElements reads an element string. The serial number must come last, since it may contain
// parentheses; a lot or date before it is skipped.
func parseElements(s string) (Code, error) {
	ai, value, _ := strings.Cut(s[1:], ")")
	k, serial := findKey(ai), ""
	if k == nil {
		return Code{}, invalidf("the element string begins with no known key")
	}
	if k.serialAI != "" {
		value, serial, _ = strings.Cut(value, "("+k.serialAI+")")
		value, _, _ = strings.Cut(value, "(")
	}
	return k.parseValues(strings.TrimSpace(value), strings.TrimSpace(serial))
}

// cutLinkPath returns the path of a web address. A Digital Link may have any host.
func cutLinkPath(s string) (path string, ok bool) {
	scheme, rest, ok := strings.Cut(s, "://")
	if !ok || !strings.EqualFold(scheme, "https") && !strings.EqualFold(scheme, "http") {
		return "", false
	}
	if i := strings.IndexAny(rest, "?#"); i >= 0 {
		rest = rest[:i]
	}
	_, path, _ = strings.Cut(rest, "/")
	return strings.TrimSuffix(path, "/"), true
}

// linkNames are the names that early versions of Digital Link allowed instead of AIs.
var linkNames = map[string]string{"gtin": "01", "ser": "21", "cpv": "22", "lot": "10", "sscc": "00", "gln": "414", "glnx": "254",
	"grai": "8003", "giai": "8004"}

// parseLink reads pairs of AI and value from the end of a path, since anything may precede them.
func parseLink(path string) (Code, error) {
	segments := strings.Split(path, "/")
	var serialAI, serial string
	for i := len(segments) - 2; i >= 0; i -= 2 {
		ai := segments[i]
		if named, ok := linkNames[strings.ToLower(ai)]; ok {
			ai = named
		}
		value, err := url.PathUnescape(segments[i+1])
		switch k := findKey(ai); {
		case err != nil:
			return Code{}, invalidf("the link has an invalid escape")
		case k != nil && (serialAI == "" || serialAI == k.serialAI):
			return k.parseValues(value, serial)
		case ai == "10" || ai == "22": // lot and variant are not part of the identity
		case serialAI == "" && ai != "":
			serialAI, serial = ai, value
		default:
			return Code{}, invalidf("the link has an unknown qualifier")
		}
	}
	return Code{}, invalidf("the link has no known key")
}
