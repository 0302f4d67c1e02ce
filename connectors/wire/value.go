package wire

import (
	"bytes"

	"anabranch.dev/connectors/wire/document"
)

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

var valueKinds = [...]ValueKind{document.KindObject: Object, document.KindArray: List, document.KindString: Text, document.KindNumber: Number,
	document.KindTrue: Bool, document.KindFalse: Bool, document.KindNull: Absent, document.KindOpaque: Absent}

// Value is a part of a record that is not one of our events, or a scalar that was computed from one.
// The zero value is absent.
type Value struct {
	Kind ValueKind
	node uint32
	doc  *document.Document
	text []byte // if doc is nil
}

// NewValue returns a scalar. A number or bool must be written as in JSON.
func NewValue(kind ValueKind, text []byte) Value {
	if len(text) == 0 {
		return Value{}
	}
	return Value{Kind: kind, text: text}
}

func valueAt(d *document.Document, i uint32) Value {
	if i == document.None || d.IsEmpty(&d.Nodes[i]) {
		return Value{}
	}
	return Value{Kind: valueKinds[d.Nodes[i].Kind], doc: d, node: i}
}

// Bytes returns a string without quotes and escapes, a number with all its digits, true or false,
// or an object or list as it was written.
func (v Value) Bytes() []byte {
	if v.doc == nil {
		return v.text
	}
	switch n := &v.doc.Nodes[v.node]; n.Kind {
	case document.KindTrue:
		return trueText
	case document.KindFalse:
		return falseText
	default:
		return v.doc.ValueText(n)
	}
}

var trueText, falseText = []byte("true"), []byte("false")

// IsText reports whether a record has this string, written without escapes.
func (v Value) IsText(text string) bool {
	return v.doc != nil && v.Kind == Text && string(v.doc.Source[v.doc.Nodes[v.node].From:v.doc.Nodes[v.node].To]) == text
}

// IsWrittenWithEnd reports whether a record has a string that ends in these bytes, before its escapes are read.
func (v Value) IsWrittenWithEnd(end string) bool {
	return v.doc != nil && v.Kind == Text && bytes.HasSuffix(v.doc.Source[v.doc.Nodes[v.node].From:v.doc.Nodes[v.node].To], []byte(end))
}

// AppendQuoted appends a scalar as a JSON string.
func (v Value) AppendQuoted(b []byte) []byte { return document.AppendQuotedBytes(b, v.Bytes()) }

// Len returns the number of an object's members or of a list's items.
func (v Value) Len() int {
	if v.doc == nil {
		return 0
	}
	return int(v.doc.Nodes[v.node].Size)
}

// Member returns an object's member. Of two with one name it returns the first.
func (v Value) Member(name string) Value {
	if v.Kind != Object {
		return Value{}
	}
	i, _ := v.doc.FindMember(v.node, name)
	return valueAt(v.doc, i)
}

// All yields an object's members with their names, or a list's items, also those that are absent.
func (v Value) All(yield func(name []byte, child Value) bool) {
	for i, left := v.node+1, v.Len(); left > 0; i, left = v.doc.Nodes[i].Next, left-1 {
		if !yield(v.doc.AppendName(nil, &v.doc.Nodes[i]), valueAt(v.doc, i)) {
			return
		}
	}
}

// UnwrapSchema returns the payload of Kafka Connect's wrapper around a document, and any other value as it is.
func (v Value) UnwrapSchema() Value {
	if v.Kind == Object && v.node == 0 && v.Len() == 2 && hasSchema(v.doc) && v.doc.HasMember(0, "payload") {
		return v.Member("payload")
	}
	return v
}

// Parser parses the documents of one record after another, within the limits of events. Its zero value
// is ready for use. It is not safe for concurrent use.
type Parser struct {
	docs     []*document.Document
	used     int
	embedded map[document.Loose]Value // by the string that holds the document
}

// maxKeptDocuments bounds the documents whose memory a Parser uses again.
const maxKeptDocuments = 8

// Reset drops all references to the record. Its values must not be used afterwards.
func (p *Parser) Reset() {
	for _, d := range p.docs[:p.used] {
		d.Reset(nil)
		if d.IsOversized() {
			*d = document.Document{}
		}
	}
	p.used, p.embedded = 0, nil
}

func (p *Parser) takeDocument() *document.Document {
	if p.used == maxKeptDocuments {
		return new(document.Document)
	}
	if p.used == len(p.docs) {
		p.docs = append(p.docs, new(document.Document))
	}
	p.used++
	return p.docs[p.used-1]
}

// ParseJSON parses a document. If it cannot, it returns the code of the fault.
func (p *Parser) ParseJSON(text []byte) (v Value, code string) {
	d := p.takeDocument()
	if !d.ParseJSON(text) {
		return Value{}, d.Code
	}
	return valueAt(d, 0), ""
}

// ParseEmbedded returns the object or list that a string holds as JSON, and any other value as it is.
func (p *Parser) ParseEmbedded(v Value) (inner Value, code string) {
	if v.Kind != Text {
		return v, ""
	}
	place := v.doc.LooseAt(v.node)
	if known, ok := p.embedded[place]; ok {
		return known, ""
	}
	inner = v
	if text := bytes.TrimSpace(v.Bytes()); hasPrefix(text, "{") || hasPrefix(text, "[") {
		inner, code = p.ParseJSON(text)
	}
	if v.doc != nil && code == "" {
		if p.embedded == nil {
			p.embedded = map[document.Loose]Value{}
		}
		p.embedded[place] = inner
	}
	return inner, code
}
