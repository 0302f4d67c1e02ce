package rfid

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// ErrInvalidEPC is wrapped by every complaint about a code.
var ErrInvalidEPC = errors.New("epc")

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrInvalidEPC, fmt.Sprintf(format, args...))
}

// Filter values of goods: what a tag is on.
const (
	FilterOther    = 0 // not said
	FilterSaleItem = 1
)

// EPC is what a tag says.
//
// All schemes of the standard's version 1 are known, and SGTIN+ of version 2. A code
// that is accepted comes out as it came in, in whichever form; what is not canonical is
// refused, so that one thing has one code.
type EPC struct {
	Kind   string   // sgtin, sscc, grai …; sgtin+ of version 2
	Tag    string   // how it is written, such as sgtin-96; empty for a pure identity
	Filter int      // 0 for a pure identity
	Parts  []string // of the pure identity; of an sgtin+: GTIN and serial number
}

// ParseEPC reads a code: hexadecimal digits, a tag URI or a pure identity URI.
func ParseEPC(s string) (EPC, error) {
	if rest, ok := strings.CutPrefix(s, "urn:epc:id:"); ok {
		return parsePure(rest)
	}
	if rest, ok := strings.CutPrefix(s, "urn:epc:tag:"); ok {
		return parseTag(rest)
	}
	b, ok := ofHex(s)
	if !ok {
		return EPC{}, invalid("neither hexadecimal digits nor a URI of a code")
	}
	header := b.take(8)
	if header == plusHeader {
		return readPlus(b)
	}
	sch := find(func(s *scheme) bool { return s.header == header })
	if sch == nil {
		return EPC{}, invalid("header %02X is none of a code", header)
	}
	return sch.read(b)
}

// fields lists a scheme's parts for a company prefix in a partition.
func (s *scheme) fields(partition int) []field {
	all := make([]field, 0, 5) // the most that a scheme has, so that they stay on the stack
	if x := s.split; x != nil {
		all = append(all, field{padded, prefixBits[partition], 12 - partition}, field{x.form, x.bits[partition], x.digits + partition})
	}
	return append(all, s.tail...)
}

// parts is how many parts the pure identity has.
func (s *scheme) parts() (n int) {
	for _, f := range s.fields(0) {
		if f.form != zeros {
			n++
		}
	}
	return n
}

func (s *scheme) read(b *bits) (EPC, error) {
	c := EPC{Kind: s.pure, Tag: s.tag, Filter: int(b.take(s.filter))}
	partition := 0
	if s.split != nil {
		if partition = int(b.take(3)); partition >= partitions {
			return EPC{}, invalid("%s: partition %d", s.tag, partition)
		}
	}
	for i, f := range s.fields(partition) {
		part, ok := f.read(b)
		if !ok {
			return EPC{}, invalid("%s: field %d is out of its range", s.tag, i+1)
		}
		if f.form != zeros {
			c.Parts = append(c.Parts, part)
		}
	}
	if b.bad || !b.rest() {
		return EPC{}, invalid("%s: too short, or more than zeros behind", s.tag)
	}
	return c, nil
}

// write returns the bits of parts; nil if they can't be written so.
func (s *scheme) write(filter int, parts []string) *bits {
	b, partition := &bits{}, 0
	if filter < 0 || filter>>s.filter != 0 || len(parts) == 0 {
		return nil
	}
	b.put(s.header, 8)
	b.put(uint64(filter), s.filter)
	if s.split != nil {
		if partition = 12 - len(parts[0]); partition < 0 || partition >= partitions {
			return nil
		}
		b.put(uint64(partition), 3)
	}
	for _, f := range s.fields(partition) {
		part := ""
		if f.form != zeros {
			if len(parts) == 0 {
				return nil
			}
			part, parts = parts[0], parts[1:]
		}
		if !f.write(b, part) {
			return nil
		}
	}
	if len(parts) > 0 {
		return nil
	}
	return b
}

func parseTag(s string) (EPC, error) {
	name, rest, _ := strings.Cut(s, ":")
	sch := find(func(s *scheme) bool { return s.tag == name })
	if sch == nil {
		return EPC{}, invalid("no scheme of tags has this name")
	}
	parts, ok := split82(rest, sch.parts()+min(sch.filter, 1))
	c := EPC{Kind: sch.pure, Tag: sch.tag, Parts: parts}
	if ok && sch.filter > 0 {
		var err error
		c.Filter, err = strconv.Atoi(parts[0])
		ok = err == nil && parts[0] == strconv.Itoa(c.Filter)
		c.Parts = parts[1:]
	}
	if !ok || sch.write(c.Filter, c.Parts) == nil {
		return EPC{}, invalid("%s: a part is out of its range", name)
	}
	return c, nil
}

func parsePure(s string) (EPC, error) {
	kind, rest, _ := strings.Cut(s, ":")
	sch := find(func(s *scheme) bool { return s.pure == kind })
	if sch == nil {
		return EPC{}, invalid("no kind of identity has this name")
	}
	parts, ok := split82(rest, sch.parts())
	c := EPC{Kind: kind, Parts: parts}
	if !ok || c.scheme() == nil {
		return EPC{}, invalid("a pure identity that no tag can hold")
	}
	return c, nil
}

// scheme is how the code is written, as short as it can be if that is not said.
func (c *EPC) scheme() *scheme {
	return find(func(s *scheme) bool {
		return s.pure == c.Kind && (c.Tag == "" || c.Tag == s.tag) && s.write(c.Filter, c.Parts) != nil
	})
}

// Hex is the code as in a tag's memory.
// The standard's test vectors check reading by this way back, and by [EPC.URI].
func (c *EPC) Hex() string {
	if c.Kind == plus {
		return c.writePlus().hex()
	}
	return c.scheme().write(c.Filter, c.Parts).hex()
}

// URI is the tag URI; an sgtin+ has none.
func (c *EPC) URI() string {
	if c.Kind == plus {
		return ""
	}
	s := c.scheme()
	parts := c.Parts
	if s.filter > 0 {
		parts = append([]string{strconv.Itoa(c.Filter)}, parts...)
	}
	return "urn:epc:tag:" + s.tag + ":" + join82(parts)
}

// Pure is the pure identity URI; an sgtin+ has none, since it does not say how long the
// company prefix is.
func (c *EPC) Pure() string {
	if c.Kind == plus {
		return ""
	}
	return "urn:epc:id:" + c.Kind + ":" + join82(c.Parts)
}

// IsItem says whether it is a trade item as it is sold, and no case or pallet.
func (c *EPC) IsItem() bool {
	return (c.Kind == "sgtin" || c.Kind == plus) && (c.Filter == FilterOther || c.Filter == FilterSaleItem)
}

// escaped are characters that stand for something else in a URI.
const escaped = "\"%&/<>?#"

func join82(parts []string) string {
	var s strings.Builder
	for i, part := range parts {
		if i > 0 {
			s.WriteByte('.')
		}
		for j := range len(part) {
			if strings.IndexByte(escaped, part[j]) >= 0 {
				fmt.Fprintf(&s, "%%%02X", part[j])
			} else {
				s.WriteByte(part[j])
			}
		}
	}
	return s.String()
}

// split82 undoes join82. A serial number may hold dots, and is the last of n parts.
func split82(s string, n int) (parts []string, ok bool) {
	parts = strings.SplitN(s, ".", n)
	if !strings.ContainsAny(s, escaped) {
		return parts, true
	}
	for i, part := range parts {
		plain := make([]byte, 0, len(part))
		for j := 0; j < len(part); j++ {
			c := part[j]
			if c == '%' {
				if j+2 >= len(part) {
					return nil, false
				}
				v, err := strconv.ParseUint(part[j+1:j+3], 16, 8)
				if err != nil {
					return nil, false
				}
				c, j = byte(v), j+2
			}
			plain = append(plain, c)
		}
		parts[i] = string(plain)
	}
	return parts, join82(parts) == s
}

// Elements is what the tag names as a GS1 element string: the one form that tags of
// all versions have in common. It is empty for what is not GS1's.
func (c *EPC) Elements() string {
	p := c.Parts
	switch c.Kind {
	case plus:
		return "(01)" + p[0] + "(21)" + p[1]
	case "sgtin":
		return "(01)" + c.GTIN() + "(21)" + p[2]
	case "itip":
		return "(8006)" + c.GTIN() + p[2] + p[3] + "(21)" + p[4]
	case "sscc":
		return "(00)" + checked(p[1][:1]+p[0]+p[1][1:])
	case "sgln":
		if p[2] == "0" { // the place as a whole
			return "(414)" + checked(p[0]+p[1])
		}
		return "(414)" + checked(p[0]+p[1]) + "(254)" + p[2]
	case "grai":
		return "(8003)0" + checked(p[0]+p[1]) + p[2]
	case "giai":
		return "(8004)" + p[0] + p[1]
	case "gsrn":
		return "(8018)" + checked(p[0]+p[1])
	case "gsrnp":
		return "(8017)" + checked(p[0]+p[1])
	case "gdti":
		return "(253)" + checked(p[0]+p[1]) + p[2]
	case "cpi":
		return "(8010)" + p[0] + p[1] + "(8011)" + p[2]
	case "sgcn":
		return "(255)" + checked(p[0]+p[1]) + p[2]
	}
	return ""
}

// GTIN is the trade item's number with its 14 digits, or empty for what is none.
func (c *EPC) GTIN() string {
	switch c.Kind {
	case plus:
		return c.Parts[0]
	case "sgtin", "itip": // the indicator stands before the company prefix
		return checked(c.Parts[1][:1] + c.Parts[0] + c.Parts[1][1:])
	}
	return ""
}

// Key is a name of the thing that is the same in whatever form its code comes.
func (c *EPC) Key() string {
	if e := c.Elements(); e != "" {
		return e
	}
	return c.Pure()
}

// checked appends a check digit: the digits count three and one in turn, the last
// three, and the sum with the check digit is a multiple of ten.
func checked(digits string) string { return digits + string(rune('0'+checkDigit(digits))) }

func checkDigit(digits string) byte {
	sum := 0
	for i := range len(digits) {
		d := int(digits[i] - '0')
		if (len(digits)-i)%2 == 1 {
			d *= 3
		}
		sum += d
	}
	return byte((10 - sum%10) % 10)
}
