package epcis

import (
	"net/url"
	"regexp"
	"strings"

	"anabranch.dev/operators/event"
)

const resolver = "https://id.gs1.org/"

// scheme says how an EPC URI becomes a GS1 Digital Link (Tag Data Standard 2.0 §7).
type scheme struct {
	path      string // before the key
	digits    int    // of company prefix and reference; 0: any text, and no check digit
	indicator bool   // the reference's first digit leads the key
	parts     int    // between dots; of more than two, the last is a serial number
	qualifier string // before the serial number
}

var schemes = map[string]scheme{
	"sgtin": {"01/", 13, true, 3, "/21/"},
	"lgtin": {"01/", 13, true, 3, "/10/"},
	"upui":  {"01/", 13, true, 3, "/235/"},
	"itip":  {"8006/", 13, true, 5, "/21/"},
	"sscc":  {"00/", 17, true, 2, ""},
	"sgln":  {"414/", 12, false, 3, "/254/"},
	"pgln":  {"417/", 12, false, 2, ""},
	"grai":  {"8003/0", 12, false, 3, ""},
	"gdti":  {"253/", 12, false, 3, ""},
	"sgcn":  {"255/", 12, false, 3, ""},
	"gsrn":  {"8018/", 17, false, 2, ""},
	"gsrnp": {"8017/", 17, false, 2, ""},
	"gsin":  {"402/", 16, false, 2, ""},
	"giai":  {"8004/", 0, false, 2, ""},
	"ginc":  {"401/", 0, false, 2, ""},
	"cpi":   {"8010/", 0, false, 3, "/8011/"},
}

var (
	epcPattern  = regexp.MustCompile(`^urn:epc:(id|idpat|class):([a-z]+):(\d{6,12}\.[^/]*)$`)
	linkPattern = regexp.MustCompile(`^https?://[^?#]+?/(01/(?:\d{8}|\d{12,14})|(?:00|8006|8017|8018)/\d{18}|41[47]/\d{13}|402/\d{17}|` +
		`(?:253|255|8003)/\d{13}[^/?#]*|(?:401|8004|8010)/\d{4}[^/?#]+)((?:/(?:10|21|22|235|254|8011|8019)/[^/?#]+)*)/?(?:[?#].*)?$`)
	linkEscapes = strings.NewReplacer("!", "%21", "(", "%28", ")", "%29", "*", "%2A", "+", "%2B", ",", "%2C", ":", "%3A")
	shortNames  = strings.NewReplacer("/gtin/", "/01/", "/itip/", "/8006/", "/cpid/", "/8010/", "/gln/", "/414/", "/glnx/", "/254/",
		"/party/", "/417/", "/gsrnp/", "/8017/", "/gsrn/", "/8018/", "/gcn/", "/255/", "/sscc/", "/00/", "/gdti/", "/253/",
		"/ginc/", "/401/", "/gsin/", "/402/", "/grai/", "/8003/", "/giai/", "/8004/", "/cpv/", "/22/", "/lot/", "/10/", "/ser/", "/21/")
)

// canonicaliseURI returns a GS1 identifier as its canonical Digital Link, and other URIs unchanged.
func canonicaliseURI(uri string) string {
	if m := epcPattern.FindStringSubmatch(uri); m != nil {
		if path := convertEPC(m[2], m[3], m[1] == "idpat"); path != "" {
			return resolver + linkEscapes.Replace(path)
		}
	} else if m := linkPattern.FindStringSubmatch(shortNames.Replace(uri)); m != nil {
		if gtin, ok := strings.CutPrefix(m[1], "01/"); ok {
			m[1] = "01/" + event.PadGTIN(gtin)
		}
		return resolver + linkEscapes.Replace(m[1]+pickQualifier(m[2]))
	}
	return uri
}

// convertEPC returns the path of a Digital Link, or "" if there is none.
func convertEPC(name, body string, isPattern bool) string {
	s, known := schemes[name]
	parts := strings.SplitN(body, ".", s.parts)
	if !known || len(parts) != s.parts || isPattern && parts[1] == "*" {
		return ""
	}
	key := parts[0] + parts[1]
	if s.digits > 0 {
		if len(key) != s.digits || strings.Trim(key, "0123456789") != "" {
			return ""
		}
		if s.indicator {
			key = parts[1][:1] + parts[0] + parts[1][1:]
		}
		key = event.AppendCheckDigit(key)
	}
	if s.parts == 2 {
		return s.path + key
	}
	key += strings.Join(parts[2:s.parts-1], "")
	switch serial := parts[s.parts-1]; {
	case serial == "":
		return ""
	case isPattern && serial == "*", name == "sgln" && serial == "0":
		return s.path + key
	default:
		return s.path + key + s.qualifier + serial
	}
}

// pickQualifier keeps the finest of a link's qualifiers.
func pickQualifier(path string) string {
	parts := strings.Split(path, "/")
	for _, wanted := range []string{"21", "235", "10", "254", "8011"} {
		for i := 1; i+1 < len(parts); i += 2 {
			if parts[i] == wanted {
				return "/" + wanted + "/" + parts[i+1]
			}
		}
	}
	return ""
}

var gtinPattern = regexp.MustCompile(`^01/(\d{14})(?:/|$)`)

// identifyObject names a canonical URI as tags are named: by its element string, if it has one.
func identifyObject(uri string) event.Object {
	path, ok := strings.CutPrefix(uri, resolver)
	if !ok || path == "" {
		return event.Object{Key: uri}
	}
	var o event.Object
	if m := gtinPattern.FindStringSubmatch(path); m != nil {
		o.GTIN = m[1]
	}
	for i, part := range strings.Split(path, "/") {
		if i%2 == 0 {
			part = "(" + part + ")"
		} else if plain, err := url.PathUnescape(part); err == nil && !strings.ContainsFunc(plain, func(r rune) bool { return r < ' ' || r > '~' }) {
			part = plain
		}
		o.Key += part
	}
	return o
}

var personPattern = regexp.MustCompile(`(?i)^(?:mailto|tel|urn:epc:id:gsrnp?):|/(?:801[78]|gsrnp?)/\d{18}|\w(?:@|%40)[\w-]+\.\w`)

// isPersonal reports whether a value names a person: by address, or by service relation number.
func isPersonal(text string) bool { return personPattern.MatchString(text) }
