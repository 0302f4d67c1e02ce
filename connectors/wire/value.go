package wire

import "bytes"

// ValueKind is the type of a [Value].
type ValueKind uint8

// The kinds of values. As in events, null and the empty string are absent.
const (
	Absent ValueKind = iota
	Text
	Number
	Bool
	Object
	List
)

var valueKinds = [...]ValueKind{kindObject: Object, kindArray: List, kindString: Text, kindNumber: Number,
	kindTrue: Bool, kindFalse: Bool, kindNull: Absent, kindOpaque: Absent}

// Value is a part of a record that is not one of our events, or a scalar that was computed from one.
// The zero value is absent.
type Value struct {
	Kind ValueKind
	node uint32
	doc  *document
	text []byte // if doc is nil
}

// NewValue returns a scalar. A number or bool must be written as in JSON.
func NewValue(kind ValueKind, text []byte) Value {
	if len(text) == 0 {
		return Value{}
	}
	return Value{Kind: kind, text: text}
}

func (d *document) valueAt(i uint32) Value {
	if i == none || d.isEmpty(&d.nodes[i]) {
		return Value{}
	}
	return Value{Kind: valueKinds[d.nodes[i].kind], doc: d, node: i}
}

// Bytes returns a string without quotes and escapes, a number with all its digits, true or false,
// or an object or list as it was written.
func (v Value) Bytes() []byte {
	if v.doc == nil {
		return v.text
	}
	switch n := &v.doc.nodes[v.node]; n.kind {
	case kindTrue:
		return trueText
	case kindFalse:
		return falseText
	default:
		return v.doc.valueText(n)
	}
}

var trueText, falseText = []byte("true"), []byte("false")

// IsText reports whether a record has this string, written without escapes.
func (v Value) IsText(text string) bool {
	return v.doc != nil && v.Kind == Text && string(v.doc.src[v.doc.nodes[v.node].from:v.doc.nodes[v.node].to]) == text
}

// AppendQuoted appends a scalar as a JSON string.
func (v Value) AppendQuoted(b []byte) []byte {
	text := v.Bytes()
	for _, c := range text {
		if !plain[c] {
			return appendQuoted(b, string(text))
		}
	}
	return append(append(append(b, '"'), text...), '"')
}

// Len returns the number of an object's members or of a list's items.
func (v Value) Len() int {
	if v.doc == nil {
		return 0
	}
	return int(v.doc.nodes[v.node].size)
}

// Member returns an object's member. Of two with one name it returns the first.
func (v Value) Member(name string) Value {
	if v.Kind != Object {
		return Value{}
	}
	i, _ := v.doc.findMember(v.node, name)
	return v.doc.valueAt(i)
}

// All yields an object's members with their names, or a list's items, also those that are absent.
func (v Value) All(yield func(name []byte, child Value) bool) {
	for i, left := v.node+1, v.Len(); left > 0; i, left = v.doc.nodes[i].next, left-1 {
		if !yield(v.doc.appendName(nil, &v.doc.nodes[i]), v.doc.valueAt(i)) {
			return
		}
	}
}

// UnwrapSchema returns the payload of Kafka Connect's wrapper around a document, and any other value as it is.
func (v Value) UnwrapSchema() Value {
	if v.Kind == Object && v.node == 0 && v.Len() == 2 && v.doc.hasSchema() && v.doc.hasMember(0, "payload") {
		return v.Member("payload")
	}
	return v
}

// Parser parses the documents of one record after another, within the limits of events. Its zero value
// is ready for use. It is not safe for concurrent use.
type Parser struct {
	docs     []*document
	used     int
	embedded map[looseValue]Value // by the string that holds the document
}

// maxKeptDocuments bounds the documents whose memory a Parser uses again.
const maxKeptDocuments = 8

// Reset drops all references to the record. Its values must not be used afterwards.
func (p *Parser) Reset() {
	for _, d := range p.docs[:p.used] {
		if d.reset(nil); cap(d.nodes) > maxKeptNodes {
			*d = document{}
		}
	}
	p.used, p.embedded = 0, nil
}

func (p *Parser) takeDocument() *document {
	if p.used == maxKeptDocuments {
		return new(document)
	}
	if p.used == len(p.docs) {
		p.docs = append(p.docs, new(document))
	}
	p.used++
	return p.docs[p.used-1]
}

// ParseJSON parses a document. If it cannot, it returns the code of the fault.
func (p *Parser) ParseJSON(text []byte) (v Value, code string) {
	d := p.takeDocument()
	if !d.parseJSON(text) {
		return Value{}, d.code
	}
	return d.valueAt(0), ""
}

// ParseEmbedded returns the object or list that a string holds as JSON, and any other value as it is.
func (p *Parser) ParseEmbedded(v Value) (inner Value, code string) {
	if v.Kind != Text {
		return v, ""
	}
	place := looseValue{v.doc, v.node}
	if known, ok := p.embedded[place]; ok {
		return known, ""
	}
	inner = v
	if text := bytes.TrimSpace(v.Bytes()); hasPrefix(text, "{") || hasPrefix(text, "[") {
		inner, code = p.ParseJSON(text)
	}
	if v.doc != nil && code == "" {
		if p.embedded == nil {
			p.embedded = map[looseValue]Value{}
		}
		p.embedded[place] = inner
	}
	return inner, code
}
