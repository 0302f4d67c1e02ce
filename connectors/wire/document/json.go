package document

import "unicode/utf8"

// ParseJSON validates src and builds its nodes. It returns false, with Code and At set, unless src is
// exactly one JSON value within the limits.
func (d *Document) ParseJSON(src []byte) bool {
	d.Reset(src)
	switch {
	case len(src) > MaxRecordBytes && !d.Large:
		d.failAt(CodeTooLarge, MaxRecordBytes)
	case !utf8.Valid(src):
		d.failAt(CodeInvalidUTF8, firstInvalid(src))
	default:
		if i, _ := d.scanValues(0, 1, 0); i >= 0 && i != len(src) {
			d.failAt(CodeMalformedJSON, i)
		}
	}
	return d.Code == ""
}

func firstInvalid(src []byte) int {
	for i := 0; i < len(src); {
		r, n := utf8.DecodeRune(src[i:])
		if r == utf8.RuneError && n == 1 {
			return i
		}
		i += n
	}
	return len(src)
}

// SkipSpace skips white space and returns what follows, 0 at the end, and its place.
func SkipSpace(src []byte, i int) (byte, int) {
	for ; uint(i) < uint(len(src)); i++ {
		if c := src[i]; c > ' ' || c != ' ' && c != '\n' && c != '\t' && c != '\r' {
			return c, i
		}
	}
	return 0, i
}

// scanValues scans a container's contents from i through its closing bracket or, if closing is 0, the
// top-level value. It returns the end and the number of values. MaxDepth bounds the recursion.
func (d *Document) scanValues(i, depth int, closing byte) (end int, count uint32) {
	src := d.Source
	c, i := SkipSpace(src, i)
	if c == closing && closing != 0 {
		return i + 1, 0
	}
	for {
		var nameFrom, nameTo int
		var nameEscaped bool
		if closing == '}' {
			if c != '"' {
				return d.failAt(CodeMalformedJSON, i), 0
			}
			nameFrom = i + 1
			if i, nameEscaped = d.scanString(src, nameFrom); i < 0 {
				return -1, 0
			}
			nameTo = i - 1
			if c, i = SkipSpace(src, i); c != ':' {
				return d.failAt(CodeMalformedJSON, i), 0
			}
			c, i = SkipSpace(src, i+1)
		}
		self := len(d.Nodes)
		switch {
		case i == len(src):
			return d.failAt(CodeMalformedJSON, i), 0
		case self >= MaxValues && (!d.Large || self == maxLargeValues):
			return d.failAt(CodeTooManyValues, i), 0
		}
		n := d.addNode()
		n.nameFrom, n.nameTo, n.NameEscaped, n.Next = uint32(nameFrom), uint32(nameTo), nameEscaped, uint32(self+1)
		if c == '"' {
			n.Kind, n.From = KindString, uint32(i+1)
			i, n.encoded = d.scanString(src, i+1)
			n.To = uint32(i - 1)
		} else {
			i = d.scanUnquoted(self, c, i, depth)
		}
		if i < 0 {
			return -1, 0
		}
		count++
		switch c, i = SkipSpace(src, i); {
		case closing == 0:
			return i, count
		case c == closing:
			return i + 1, count
		case c != ',':
			return d.failAt(CodeMalformedJSON, i), 0
		}
		c, i = SkipSpace(src, i+1)
	}
}

// scanUnquoted scans a value other than a string, starting with c at i, into a node.
func (d *Document) scanUnquoted(self int, c byte, i, depth int) (end int) {
	kind, size := KindObject, uint32(0)
	switch c {
	case '{', '[':
		if depth > MaxDepth {
			return d.failAt(CodeTooDeep, i)
		}
		if c == '[' {
			kind = KindArray
		}
		end, size = d.scanValues(i+1, depth+1, c+2) // '}' and ']' follow two places after '{' and '['
	case 't':
		kind, end = KindTrue, d.scanLiteral(i, "true")
	case 'f':
		kind, end = KindFalse, d.scanLiteral(i, "false")
	case 'n':
		kind, end = KindNull, d.scanLiteral(i, "null")
	default:
		kind, end = KindNumber, d.scanNumber(i)
	}
	n := &d.Nodes[self]
	n.Kind, n.Size, n.From, n.To, n.Next = kind, size, uint32(i), uint32(end), uint32(len(d.Nodes))
	return end
}

func (d *Document) scanLiteral(i int, word string) int {
	end := i + len(word)
	if end > len(d.Source) || string(d.Source[i:end]) != word {
		return d.failAt(CodeMalformedJSON, i)
	}
	return end
}

// scanNumber scans a number as RFC 8259 §6 has it.
func (d *Document) scanNumber(i int) int {
	if i < len(d.Source) && d.Source[i] == '-' {
		i++
	}
	switch {
	case i >= len(d.Source) || d.Source[i] < '0' || d.Source[i] > '9':
		return d.failAt(CodeMalformedJSON, i)
	case d.Source[i] == '0':
		i++
	default:
		i = d.skipDigits(i)
	}
	if i < len(d.Source) && d.Source[i] == '.' {
		from := i + 1
		if i = d.skipDigits(from); i == from {
			return d.failAt(CodeMalformedJSON, i)
		}
	}
	if i < len(d.Source) && (d.Source[i] == 'e' || d.Source[i] == 'E') {
		i++
		if i < len(d.Source) && (d.Source[i] == '+' || d.Source[i] == '-') {
			i++
		}
		from := i
		if i = d.skipDigits(from); i == from {
			return d.failAt(CodeMalformedJSON, i)
		}
	}
	return i
}

func (d *Document) skipDigits(i int) int {
	for i < len(d.Source) && d.Source[i]-'0' <= 9 {
		i++
	}
	return i
}
