package wire

import (
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/state"
)

// displayNameReader reads a location or an employee. Releases ignored their name, so senders have it in any form.
// A name that is not plain text stays unread, and so is reported as an unknown field.
//
// The operator checks the name's length, because during an upgrade the name is dropped and must not reject the record.
type displayNameReader struct{ *reader }

// readRecord reads a record whose field for the name is given.
func (r displayNameReader) readRecord(record state.Visitable, name *string) {
	record.Visit(r)
	if r.code != "" {
		return
	}
	i, twice := r.doc.FindMember(r.frame.node, "name")
	if i == document.None || twice {
		return
	}
	n := &r.doc.Nodes[i]
	switch {
	case r.doc.IsEmpty(n):
		n.Read = true
	case n.Kind == document.KindString || n.Kind == document.KindNumber:
		if text := notation.NormalizeName(r.doc.ValueText(n)); !notation.HasControl(text) {
			*name, n.Read = string(text), true
		}
	}
}

// String passes over the name.
func (r displayNameReader) String(name string, p *string) {
	if len(r.outer) > 0 || name != "name" {
		r.reader.String(name, p)
	}
}
