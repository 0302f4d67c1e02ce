package tagreport

import (
	"bytes"
	"cmp"
	"strings"
	"unicode/utf8"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/state"
)

// origin is the reader, session and zone that the reads of one event share.
type origin [3]string

var originFields = origin{"reader", "session", "zone"}

// sentOrigin is an origin before it is checked. It points into the record.
type sentOrigin [3][]byte

// readHeaderOrigin returns what a record's headers say of the origin of its reads.
func readHeaderOrigin(headers []connectors.Header) (names sentOrigin) {
	for i := range headers {
		switch h := &headers[i]; strings.ToLower(h.Key) {
		case "reader", "reader-id", "reader_id", "x-reader-id":
			names[0] = h.Value
		case "session":
			names[1] = h.Value
		case "zone":
			names[2] = h.Value
		}
	}
	return names
}

// readOrigin returns a read's origin as it was sent.
func (r *valueReader) readOrigin(fields *reportFields) (names sentOrigin) {
	names = r.headerOrigin
	for k, m := range [...]meaning{meansReader, meansSession, meansZone} {
		if fields[m] != 0 {
			names[k] = r.readText(fields[m], originFields[k])
		}
	}
	if fields[meansPlace] != 0 && hasPrefix(names[0], "app-rfid-llrp-inventory") { // EdgeX's service speaks for all readers
		if reader, _ := r.readPlace(fields); reader != nil {
			names[0] = reader
		}
	}
	if len(names[0]) == 0 {
		names[0] = r.record.Key()
	}
	if len(names[0]) == 0 {
		names[0] = r.readText(fields[meansAddress], "reader")
	}
	if len(names[0]) == 0 {
		names[0], _ = r.readPlace(fields)
	}
	for k, name := range names {
		names[k] = name[:min(len(name), wire.MaxStringBytes)] // still too long, but cheap for each read
	}
	return names
}

// checkOrigin returns an origin as events name it.
func (r *valueReader) checkOrigin(names sentOrigin) (o origin) {
	for k, name := range names {
		tooLong := len(name) > state.MaxKeyBytes
		if !r.record.KeepsKeys() {
			name = notation.NormalizeName(name)
		}
		if tooLong || !utf8.Valid(name) || notation.HasControl(name) {
			r.failField(wire.CodeStringInvalid, originFields[k])
		}
		o[k] = string(name)
	}
	if o[0] == "" {
		r.failWithHint(wire.CodeMissingField, "reader",
			"specify the reader in the body, the 'reader' header, the record's key or ?reader=")
	}
	return o
}

// readAntenna returns the number of a read's antenna, which is 1 if nothing names it. A member that
// might have named it, but has no such number, is told as ignored.
func (r *valueReader) readAntenna(fields *reportFields) int64 {
	if i := fields[meansAntenna]; i != 0 {
		n, ok := parseAntenna(r.findOptionalText(i))
		if ok && n >= 0 && n <= wire.MaxInteger {
			return n
		}
		r.dropAntenna(fields)
		return 1
	}
	if reader, antenna := r.readPlace(fields); reader != nil && bytes.Equal(reader, r.readOrigin(fields)[0]) {
		return antenna
	}
	if i := fields[meansPort]; i != 0 {
		if n, ok := parseAntenna(r.doc.ValueText(&r.doc.Nodes[i])); ok && n >= 0 && n <= maxAntennaPort {
			return n
		}
	}
	if i := cmp.Or(fields[meansPort], fields[meansPlace]); i != 0 {
		r.record.TellUnknown(wire.TypeTagsRead, wire.ShownName(cmp.Or(string(r.doc.AppendName(nil, &r.doc.Nodes[i])), "antenna")))
	}
	return 1
}

// dropAntenna drops an unreadable antenna of a handheld, whose session or zone says where the tag is. It fails any
// other read, because another antenna may have another zone or role.
func (r *valueReader) dropAntenna(fields *reportFields) {
	i := fields[meansAntenna]
	if names := r.readOrigin(fields); len(names[1]) > 0 || len(names[2]) > 0 {
		r.dropValue(i, valueAntenna)
		return
	}
	r.readText(i, "antenna") // a wrong type or length is the more exact fault
	r.failField(wire.CodeIntegerInvalid, "antenna")
}

func parseAntenna(text []byte) (int64, bool) {
	if len(text) > 3 && (bytes.EqualFold(text[:3], []byte("ant")) || bytes.EqualFold(text[:4], []byte("port"))) { // as in ANT2 or "Antenna 2"
		text = bytes.TrimLeft(text, "antenpor ANTENPOR_-#")
	}
	n, ok, _ := notation.ParseInteger(text)
	return n, ok
}

// maxAntennaPort tells an antenna's port from the network's.
const maxAntennaPort = 64

// readPlace splits a location as EdgeX names it: reader, underscore and antenna. Any other gives nil.
func (r *valueReader) readPlace(fields *reportFields) (reader []byte, antenna int64) {
	n := &r.doc.Nodes[fields[meansPlace]]
	if n.Kind != document.KindString || n.To-n.From > wire.MaxStringBytes {
		return nil, 0
	}
	text := r.doc.ValueText(n)
	cut := bytes.LastIndexByte(text, '_')
	if antenna, ok, _ := notation.ParseInteger(text[cut+1:]); ok && cut > 0 && antenna >= 0 && antenna <= wire.MaxInteger {
		return text[:cut], antenna
	}
	return nil, 0
}
