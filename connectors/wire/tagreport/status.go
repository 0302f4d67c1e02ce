package tagreport

import (
	"bytes"
	"regexp"

	"anabranch.dev/connectors/epcis"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/operators/rfid/epc"
)

// Readers also report that a tag has left, and talk about themselves. Neither is a read.

var goneWord = regexp.MustCompile(`^(inventory|event|ev|tag|item|zone|field|is|has|on|\W)*(depart(ed|ure)?|lost|left|leav(e|ing)|gone|` +
	`remov(ed?|al)|exit(ed)?|absent|missing|(not|nolonger)(visible|present|seen)|invisible|out(of(field|range|view|zone))?|` +
	`timed?out|agedout|expired?|disappear(ed)?)(event|zone|field|tag)?$`)

// saysGone reports whether a flag, the kind of an event or the state of its tag says that the tag has left.
func (d report) saysGone(n *document.Node, m meaning) bool {
	switch {
	case m == meansPresent:
		return !d.IsSet(n)
	case m == meansGone: // perhaps a time; but a list or a greater number is about other tags
		text := d.ValueText(n)
		_, isTime := notation.ParseTime(text)
		return n.Kind == document.KindTrue || string(text) == "1" || bytes.EqualFold(text, []byte("true")) || isTime && len(text) >= 10
	case n.Kind != document.KindString || n.To-n.From > document.MaxEscapedName:
		return false
	}
	switch word := d.Source[n.From:n.To]; string(word) {
	case "tagInventory", "SIMPLE", "INVENTORY", "PORTAL", "CONVEYOR", "CUSTOM": // every read of Impinj and Zebra has one
		return false
	default:
		return goneWord.Match(appendFolded(nil, word))
	}
}

// isStatus reports whether an object without a tag says that it is a reader's message about itself.
func (d report) isStatus(object uint32, fields *reportFields) bool {
	if fields[meansStatus] != 0 || fields[meansKind] == 0 || fields[meansReads] != 0 {
		return fields[meansStatus] != 0
	}
	switch kind := d.ValueText(&d.Nodes[fields[meansKind]]); string(kind) {
	case "heartbeat", "HEARTBEAT", "keepalive", "KEEPALIVE", "barcode", "BARCODE", "gpi", "GPI", "gpo", "GPO", "inventoryStatus":
		return true
	}
	return d.HasMember(object, "component") && d.HasMember(object, "eventNum") // Zebra's management events
}

// statusWord is part of a folded name or kind in a message that is not about tags.
var statusWord = regexp.MustCompile(`heartbeat|alive|^ping$|health|uptime|status|barcode|symbology|battery|temperature|^gp[io]|trigger|` +
	`connect|notification|alert|warning|error|exception|overflow|firmware|(inventory|scan|read|spec)(start|stop|end)`)

// lacksTags reports whether a reader's message of unknown shape can be ignored. Tags under an unknown
// name and events must not be: so it has no code and no event's type, and either speaks of the reader's
// status, has an empty list of reads, or has no text but the reader's name, the time and the like.
func (d report) lacksTags(i uint32) bool {
	status, text := false, false
	for j := i + 1; j < d.Nodes[i].Next; j++ {
		n := &d.Nodes[j]
		name := d.RawName(n)
		name = appendFolded(nil, name[:min(len(name), wire.MaxStringBytes)])
		m, scalar := d.lookUpName(n).meaning, n.Kind == document.KindString && n.From < n.To || n.Kind == document.KindNumber
		switch {
		case bytes.Contains(name, []byte("barcode")): // which may hold a code, but was not read from a tag
			status, j = true, n.Next-1
		case scalar && m == meansTag, notation.IsHex(name) && isTagCode(name), n.Kind == document.KindString && isTagCode(d.ValueText(n)):
			return false
		case n.Kind == document.KindString && (epcis.IsType(string(d.ValueText(n))) || m == meansKind && isEventType(d.ValueText(n))):
			return false
		case n.Kind == document.KindString && m >= meansKind:
			status = status || statusWord.Match(appendFolded(nil, d.ValueText(n)))
		case statusWord.Match(name), n.Size == 0 && (m == meansReads && !scalar || m == meansTag && n.Kind == document.KindArray):
			status = true
		case n.Kind == document.KindString && scalar && (m == meansNothing || m == meansWrapper):
			status, text = status || isHeartbeat(d.ValueText(n)), true
		case scalar && len(name) == 0, m == meansTag, m == meansDBm, m == meansSession, m == meansPlace: // of a damaged read or event
			text = true
		}
	}
	return status || !text && (i == 0 || d.Nodes[i].Size > 0)
}

func isHeartbeat(word []byte) bool {
	return bytes.EqualFold(word, []byte("heartbeat")) || bytes.EqualFold(word, []byte("keepalive"))
}

// isTagCode reports whether text is a code of GS1's, or has the digits of a usual tag.
func isTagCode(text []byte) bool {
	if len(text) < 16 || len(text) > wire.MaxTagBytes {
		return false
	}
	r, err := epc.Read(string(text))
	return err == nil && !r.Class && (!r.Own || len(text) == 24 && notation.IsHex(text))
}
