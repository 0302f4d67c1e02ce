package tagreport

import (
	"bytes"
	"slices"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/analytics"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
)

// holdsReads reports whether a value comes from a reader.
func (d report) holdsReads(i uint32) bool {
	switch n := &d.Nodes[i]; n.Kind {
	case document.KindString:
		return n.To-n.From == 24 && notation.IsHex(d.ValueText(n)) || hasPrefix(d.ValueText(n), "urn:epc:")
	case document.KindArray:
		for item := i + 1; item < n.Next; item = d.Nodes[item].Next {
			if d.holdsReads(item) {
				return true
			}
		}
	case document.KindObject:
		if n.Size > wire.MaxItems { // too many for any event, and dear to look up
			return false
		}
		f := d.findReportFields(i)
		return f[meansTag] != 0 && !d.HasMember(i, "type") || // with a type, it is a misspelled event of ours
			f[meansReads] != 0 || d.isStatus(i, &f) ||
			f[meansWrapper] != 0 && !d.holdsEvents(f[meansWrapper]) && d.holdsReads(f[meansWrapper])
	}
	return false
}

// holdsEvents reports whether a list has an item of an event type.
func (d report) holdsEvents(list uint32) bool {
	for i := list + 1; d.Nodes[list].Kind == document.KindArray && i < d.Nodes[list].Next; i = d.Nodes[i].Next {
		for j := i + 1; d.Nodes[i].Kind == document.KindObject && j < d.Nodes[i].Next; j = d.Nodes[j].Next {
			if n := &d.Nodes[j]; d.HasName(n, "type") && isEventType(d.ValueText(n)) {
				return true
			}
		}
	}
	return false
}

// isEventType tells our types and Segment's from those of Zebra, such as SIMPLE.
func isEventType(name []byte) bool {
	return bytes.IndexByte(name, '.') >= 0 || eventTypes[string(name)]
}

var eventTypes = func() map[string]bool {
	all := map[string]bool{}
	for _, name := range slices.Concat(wire.Types(), analytics.ListSegmentCalls()) {
		all[name] = true
	}
	return all
}()

func hasPrefix(b []byte, prefix string) bool { return bytes.HasPrefix(b, []byte(prefix)) }
