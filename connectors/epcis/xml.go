package epcis

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

var rootNames = append([]string{"EPCISDocument", "EPCISQueryDocument", "QueryResults"}, eventTypes...)

// IsXML reports whether text looks like EPCIS in XML.
func IsXML(text []byte) bool {
	return len(text) > 0 && text[0] != '{' && bytes.HasPrefix(bytes.TrimSpace(text), []byte("<")) &&
		slices.ContainsFunc(rootNames, func(name string) bool { return bytes.Contains(text, []byte(name)) })
}

// element is an XML element or attribute, named as in JSON-LD.
type element struct {
	name     string
	text     []byte
	children []*element
}

// namespaces gives each namespace of a document a new prefix. Its own would apply to values too,
// which in XML they don't.
type namespaces struct {
	context  object
	prefixes map[string]string // by namespace
}

// textMember holds the text of an extension that also has attributes.
const textMember = "#text"

// parseXML returns the JSON form of a document.
func parseXML(text []byte) (object, *Fault) {
	names := namespaces{object{}, map[string]string{}}
	root, fault := readElements(text, &names)
	if fault != nil {
		return nil, fault
	}
	doc := object{"@context": names.context}
	collectEvents(root, doc)
	return doc, nil
}

// readElements returns a nameless element that holds the document.
func readElements(text []byte, names *namespaces) (*element, *Fault) {
	d, isUTF8 := xml.NewDecoder(bytes.NewReader(text)), utf8.Valid(text)
	d.CharsetReader = func(label string, r io.Reader) (io.Reader, error) {
		switch {
		case isUTF8: // converted on its way, whatever it declares
			return r, nil
		case strings.EqualFold(label, "ISO-8859-1"), strings.EqualFold(label, "windows-1252"):
			isUTF8 = true
			return charmap.Windows1252.NewDecoder().Reader(r), nil
		}
		return nil, errors.ErrUnsupported
	}
	for open := []*element{{}}; len(open) <= maxDepth; {
		token, err := d.Token()
		if err == io.EOF {
			return open[0], nil
		} else if err != nil {
			line, _ := d.InputPos()
			return nil, &Fault{Reason: fmt.Sprintf("line %d is not well-formed XML in UTF-8 or Latin-1", line)}
		}
		switch top := open[len(open)-1]; token := token.(type) {
		case xml.StartElement:
			open = append(open, names.beginElement(token))
		case xml.CharData:
			top.text = append(top.text, token...)
		case xml.EndElement:
			open = open[:len(open)-1]
			if parent := open[len(open)-1]; top.name == "extension" || top.name == "baseExtension" { // how 1.2 wraps what 1.0 lacked
				parent.children = append(parent.children, top.children...)
			} else {
				parent.children = append(parent.children, top)
			}
		}
	}
	return nil, &Fault{Reason: "the XML is nested more than 32 levels deep"}
}

func (n *namespaces) beginElement(start xml.StartElement) *element {
	e := &element{name: n.compactName(start.Name)}
	for _, a := range start.Attr {
		if a.Name.Space != "xmlns" && a.Name.Local != "xmlns" && a.Name.Space != "http://www.w3.org/2001/XMLSchema-instance" {
			e.children = append(e.children, &element{name: n.compactName(a.Name), text: []byte(a.Value)})
		}
	}
	return e
}

func (n *namespaces) compactName(name xml.Name) string {
	if name.Space == "" || strings.HasPrefix(name.Space, "urn:epcglobal:epcis") {
		return name.Local
	}
	if n.prefixes[name.Space] == "" {
		prefix := fmt.Sprint("x", len(n.context))
		if name.Space == "urn:epcglobal:cbv:mda" {
			prefix = "cbvmda"
		}
		n.context[prefix], n.prefixes[name.Space] = name.Space, prefix
	}
	return n.prefixes[name.Space] + ":" + name.Local
}

// collectEvents adds events and sender to doc, under whatever envelopes they are.
func collectEvents(parent *element, doc object) {
	for _, e := range parent.children {
		switch local := e.name[strings.IndexByte(e.name, ':')+1:]; {
		case parent.name == "EventList", slices.Contains(eventTypes, e.name):
			fields := convertMembers(e, &eventField)
			fields["type"] = e.name
			doc["eventList"] = append(listOf(doc["eventList"]), fields)
		case local == "ignoreFields":
			for _, ignored := range e.children {
				doc[e.name] = append(listOf(doc[e.name]), ignored.name)
			}
		case e.name == "sender", local == "Identifier" && strings.HasSuffix(parent.name, "Sender"):
			doc["sender"] = string(e.text)
		default:
			if e.name == "EventList" && doc["eventList"] == nil {
				doc["eventList"] = []any{}
			}
			collectEvents(e, doc)
		}
	}
}

func convertMembers(parent *element, f *field) object {
	o := object{}
	for _, e := range parent.children {
		switch member := f.findMember(e.name); {
		case member.item != "":
			list := listOf(o[e.name])
			for _, item := range e.children {
				if strings.EqualFold(item.name, member.item) {
					list = append(list, convertElement(item, member))
				}
			}
			o[e.name] = list
		case o[e.name] != nil:
			o[e.name] = append(listOf(o[e.name]), convertElement(e, member))
		default:
			o[e.name] = convertElement(e, member)
		}
	}
	return o
}

func convertElement(e *element, f *field) any {
	text := string(bytes.TrimSpace(e.text))
	if len(e.children) == 0 && !f.isTypedList() {
		return text
	}
	o := convertMembers(e, f)
	if f.isTypedList() {
		o[f.item] = text
	} else if text != "" {
		o[textMember] = text
	}
	return o
}
