package epc

import (
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"anabranch.dev/operators/event"
)

// Code is a decoded Electronic Product Code.
type Code struct {
	Kind   string   // sgtin, sscc, grai …
	Tag    string   // the encoding, such as sgtin-96 or sgtin+; empty if the notation names none
	Filter int      // 0 if the notation has none
	Parts  []string // of the pure identity; nil if the length of the company prefix is unknown

	elements string // instead of Parts
}

// ErrInvalid is wrapped by every error of [Parse].
var ErrInvalid = errors.New("epc")

func invalidf(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrInvalid, fmt.Sprintf(format, args...))
}

// Filter values, which say what a tag is attached to.
const (
	FilterOther    = 0 // unspecified
	FilterSaleItem = 1
)

// Parse reads a code: hexadecimal digits, a tag URI, a pure identity URI, an element string
// with parentheses or a Digital Link URI.
func Parse(s string) (Code, error) {
	if strings.HasPrefix(s, "(") {
		return parseElements(s)
	}
	if path, ok := cutLinkPath(s); ok {
		return parseLink(path)
	}
	return parseEPC(s, false)
}

// ParseLegacy accepts only what the levels below feature.TagPresence do: the schemes of version 1, and SGTIN+
// unless its serial number is in URN Code 40 or a number with leading zeros.
func ParseLegacy(s string) (Code, error) { return parseEPC(s, true) }

func parseEPC(s string, legacy bool) (Code, error) {
	if rest, ok := strings.CutPrefix(s, "urn:epc:id:"); ok {
		return parsePure(rest)
	}
	if rest, ok := strings.CutPrefix(s, "urn:epc:tag:"); ok {
		return parseTag(rest)
	}
	b, ok := parseHex(s)
	if !ok {
		return Code{}, invalidf("neither hexadecimal digits nor a URI of a code")
	}
	header := b.readBits(8)
	if plus, ok := plusSchemes[header]; ok && (!legacy || plus.tag == sgtinPlus) {
		return plus.decodeBits(b, legacy)
	}
	sch := findScheme(func(s *scheme) bool { return s.header == header })
	if sch == nil {
		return Code{}, invalidf("header %02X is none of a code", header)
	}
	return sch.decodeBits(b)
}

// fieldsFor returns the scheme's fields for a partition value.
func (s *scheme) fieldsFor(partition int) []field {
	all := make([]field, 0, 5) // the most that a scheme has, so that they stay on the stack
	if x := s.partitions; x != nil {
		all = append(all, field{padded, prefixBits[partition], 12 - partition}, field{x.form, x.bits[partition], x.digits + partition})
	}
	return append(all, s.tail...)
}

// countParts returns the number of parts of the pure identity.
func (s *scheme) countParts() (n int) {
	for _, f := range s.fieldsFor(0) {
		if f.form != zeros {
			n++
		}
	}
	return n
}

func (s *scheme) decodeBits(b *bits) (Code, error) {
	c := Code{Kind: s.pure, Tag: s.tag, Filter: int(b.readBits(s.filter))}
	partition := 0
	if s.partitions != nil {
		if partition = int(b.readBits(3)); partition >= partitions {
			return Code{}, invalidf("%s: partition %d", s.tag, partition)
		}
	}
	for i, f := range s.fieldsFor(partition) {
		part, ok := f.decodePart(b)
		if !ok {
			return Code{}, invalidf("%s: field %d is out of its range", s.tag, i+1)
		}
		if f.form != zeros {
			c.Parts = append(c.Parts, part)
		}
	}
	if b.overrun || !b.restIsZero() {
		return Code{}, invalidf("%s: too short, or more than zeros behind", s.tag)
	}
	return c, nil
}

// encodeBits returns nil if the parts do not fit the scheme.
func (s *scheme) encodeBits(filter int, parts []string) *bits {
	b, partition := &bits{}, 0
	if filter < 0 || filter>>s.filter != 0 || len(parts) == 0 {
		return nil
	}
	b.writeBits(s.header, 8)
	b.writeBits(uint64(filter), s.filter)
	if s.partitions != nil {
		if partition = 12 - len(parts[0]); partition < 0 || partition >= partitions {
			return nil
		}
		b.writeBits(uint64(partition), 3)
	}
	for _, f := range s.fieldsFor(partition) {
		part := ""
		if f.form != zeros {
			if len(parts) == 0 {
				return nil
			}
			part, parts = parts[0], parts[1:]
		}
		if !f.encodePart(b, part) {
			return nil
		}
	}
	if len(parts) > 0 {
		return nil
	}
	return b
}

func parseTag(s string) (Code, error) {
	name, rest, _ := strings.Cut(s, ":")
	sch := findScheme(func(s *scheme) bool { return s.tag == name })
	if sch == nil {
		return Code{}, invalidf("no scheme of tags has this name")
	}
	parts, ok := splitEscaped(rest, sch.countParts()+min(sch.filter, 1))
	c := Code{Kind: sch.pure, Tag: sch.tag, Parts: parts}
	if ok && sch.filter > 0 {
		var err error
		c.Filter, err = strconv.Atoi(parts[0])
		ok = err == nil && parts[0] == strconv.Itoa(c.Filter)
		c.Parts = parts[1:]
	}
	if !ok || sch.encodeBits(c.Filter, c.Parts) == nil {
		return Code{}, invalidf("%s: a part is out of its range", name)
	}
	return c, nil
}

func parsePure(s string) (Code, error) {
	kind, rest, _ := strings.Cut(s, ":")
	sch := findScheme(func(s *scheme) bool { return s.pure == kind })
	if sch == nil {
		return Code{}, invalidf("no kind of identity has this name")
	}
	parts, ok := splitEscaped(rest, sch.countParts())
	c := Code{Kind: kind, Parts: parts}
	if !ok || c.shortestScheme() == nil {
		return Code{}, invalidf("a pure identity that no tag can hold")
	}
	return c, nil
}

// shortestScheme returns the first scheme that can hold the code and matches Tag, if that is
// set.
func (c *Code) shortestScheme() *scheme {
	return findScheme(func(s *scheme) bool {
		return s.pure == c.Kind && (c.Tag == "" || c.Tag == s.tag) && s.encodeBits(c.Filter, c.Parts) != nil
	})
}

// PureURI returns the pure identity URI, or "" if the length of the company prefix is unknown.
func (c *Code) PureURI() string {
	if c.Parts == nil {
		return ""
	}
	return "urn:epc:id:" + c.Kind + ":" + joinEscaped(c.Parts)
}

// IsItem reports whether the code is of a sale item rather than a case or a pallet.
func (c *Code) IsItem() bool {
	return c.Kind == "sgtin" && (c.Filter == FilterOther || c.Filter == FilterSaleItem)
}

// escapedChars must be percent-encoded in a URI.
const escapedChars = "\"%&/<>?#"

func joinEscaped(parts []string) string {
	var s strings.Builder
	for i, part := range parts {
		if i > 0 {
			s.WriteByte('.')
		}
		for j := range len(part) {
			if strings.IndexByte(escapedChars, part[j]) >= 0 {
				fmt.Fprintf(&s, "%%%02X", part[j])
			} else {
				s.WriteByte(part[j])
			}
		}
	}
	return s.String()
}

// splitEscaped undoes joinEscaped. The last of the n parts, a serial number, may contain dots.
func splitEscaped(s string, n int) (parts []string, ok bool) {
	parts = strings.SplitN(s, ".", n)
	if !strings.ContainsAny(s, escapedChars) {
		return parts, true
	}
	for i, part := range parts {
		plain, err := url.PathUnescape(part)
		if err != nil {
			return nil, false
		}
		parts[i] = plain
	}
	return parts, joinEscaped(parts) == s
}

// ElementString returns the GS1 element string, the one form that all versions share. It is
// empty for schemes outside GS1.
func (c *Code) ElementString() string {
	p := c.Parts
	if p == nil {
		return c.elements
	}
	switch c.Kind {
	case "sgtin":
		return "(01)" + c.GTIN() + "(21)" + p[2]
	case "itip":
		return "(8006)" + c.GTIN() + p[2] + p[3] + "(21)" + p[4]
	case "sscc":
		return "(00)" + event.AppendCheckDigit(p[1][:1]+p[0]+p[1][1:])
	case "sgln":
		if p[2] == "0" { // the place as a whole
			return "(414)" + event.AppendCheckDigit(p[0]+p[1])
		}
		return "(414)" + event.AppendCheckDigit(p[0]+p[1]) + "(254)" + p[2]
	case "grai":
		return "(8003)0" + event.AppendCheckDigit(p[0]+p[1]) + p[2]
	case "giai":
		return "(8004)" + p[0] + p[1]
	case "gsrn":
		return "(8018)" + event.AppendCheckDigit(p[0]+p[1])
	case "gsrnp":
		return "(8017)" + event.AppendCheckDigit(p[0]+p[1])
	case "gdti":
		return "(253)" + event.AppendCheckDigit(p[0]+p[1]) + p[2]
	case "cpi":
		return "(8010)" + p[0] + p[1] + "(8011)" + p[2]
	case "sgcn":
		return "(255)" + event.AppendCheckDigit(p[0]+p[1]) + p[2]
	}
	return ""
}

// GTIN returns the 14-digit trade item number, or "".
func (c *Code) GTIN() string {
	switch {
	case c.Kind != "sgtin" && c.Kind != "itip":
		return ""
	case c.Parts == nil:
		return cutGTIN(c.elements)
	}
	return event.AppendCheckDigit(c.Parts[1][:1] + c.Parts[0] + c.Parts[1][1:]) // the indicator comes first
}

// cutGTIN returns the GTIN in the key of an SGTIN.
func cutGTIN(key string) string { return key[len("(01)"):][:gtinDigits] }

// Key identifies the object, whatever form its code came in.
func (c *Code) Key() string {
	if e := c.ElementString(); e != "" {
		return e
	}
	return c.PureURI()
}
