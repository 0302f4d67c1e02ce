package wire

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/operators"
)

// The reader marks the nodes that it looks up. What is left of one of our own events is unknown:
// ignored and told, unless ignoring it would do what the sender wants to avoid.

// CountUnknownFields has count called with each field that is ignored in an event of a known type.
// count must be safe for concurrent use. Call it before the first Decode.
func (d *Decoder) CountUnknownFields(count func(eventType, field string)) { d.countUnknown = count }

// MaxUnknownNames bounds the names that are told of one event or request. [MoreNames] stands for the rest.
const (
	MaxUnknownNames = 32
	MoreNames       = "(more)"
)

// AddUnknownName adds a name to a list, once and within the bound.
func AddUnknownName(names []string, name string) []string {
	if len(names) >= MaxUnknownNames {
		name = MoreNames
	}
	if len(names) > MaxUnknownNames || slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}

// ShownName returns the name of a field or parameter, or [Hidden] if it may be a person's address or number.
func ShownName(name string) string {
	if len(name) == 0 || len(name) > 64 || !utf8.ValidString(name) || !looksLikeQuery([]byte(strings.TrimPrefix(name, "@"))) ||
		strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return Hidden
	}
	return name
}

// Members of an event's root that have a meaning even where the reader passes over them.
var (
	envelopeNames   = []string{"id", "source", "type", "time", "specversion"}
	cloudEventNames = slices.Concat(envelopeNames, []string{"data", "data_base64", "datacontenttype", "dataschema", "subject",
		"traceparent", "tracestate", "partitionkey"})
)

// collectUnknown notes what the reader has not seen in a container, or fails the event. path is the
// container's, and known are members to pass over. Items of a list share a path: lines[].colour.
func (tx *txn) collectUnknown(container uint32, path []byte, known []string) {
	d, isList := &tx.doc, tx.doc.Nodes[container].Kind == document.KindArray
	if isList {
		path = append(path, "[]"...)
	} else if len(path) > 0 {
		path = append(path, '.')
	}
	for i := container + 1; i < d.Nodes[container].Next; i = d.Nodes[i].Next {
		n := &d.Nodes[i]
		if n.Read && (n.Size == 0 || d.IsAllRead(i)) || d.IsEmpty(n) {
			continue
		}
		var short [document.MaxEscapedName]byte
		name := d.AppendName(short[:0], n)
		switch {
		case n.Read || isList:
			tx.collectUnknown(i, append(path, name...), nil)
		case slices.Contains(known, string(name)):
		case marksDeletion(d, name, n):
			tx.in.failField(CodeDeletion, string(path)+string(name))
		case isChangeField(name):
		default:
			tx.refuseDryRun(i, n.Next)
			if len(tx.unknown) <= MaxUnknownNames && !tx.isNoted(path, name) {
				tx.unknown = AddUnknownName(tx.unknown, tx.shownNames.joinName(path, name))
			}
		}
	}
}

// shownNames remembers the latest names of unknown fields, because a sender repeats them in every event. It has
// only what may be shown.
type shownNames [16]struct {
	joined    string
	pathBytes int
}

// joinName returns a path followed by the [ShownName] of a field.
func (s *shownNames) joinName(path, name []byte) string {
	if len(name) == 0 {
		return string(path) + Hidden
	}
	last := &s[(len(name)+int(name[0])+int(name[len(name)-1]))%len(s)]
	if last.pathBytes != len(path) || !isJoined(last.joined, path, name) {
		last.joined, last.pathBytes = string(path)+ShownName(string(name)), len(path)
	}
	return last.joined
}

func isJoined(s string, path, name []byte) bool {
	return len(s) == len(path)+len(name) && s[:len(path)] == string(path) && s[len(path):] == string(name)
}

// isNoted spares each further line of an order the making of a name.
func (tx *txn) isNoted(path, name []byte) bool {
	return slices.ContainsFunc(tx.unknown, func(s string) bool { return isJoined(s, path, name) })
}

// tellUnknown passes on the unknown words and fields of the event just decoded, unless it is refused.
func (tx *txn) tellUnknown() {
	// Words come first, so that no number of unknown fields hides one.
	fields := slices.Insert(tx.unknown, 0, tx.in.unknownWords...)
	tx.in.unknownWords = nil
	if tx.unknown = fields[:0]; tx.in.code != "" {
		return
	}
	for _, field := range fields {
		tx.tellField(tx.event.Type, field)
	}
}

func (tx *txn) tellField(eventType, field string) {
	if count := tx.decoder.countUnknown; count != nil {
		count(eventType, field)
	}
	if tell := tx.raw.OnUnknown; tell != nil {
		tell(field)
	}
}

// IsDryRun reports whether a field, header or parameter asks that nothing be changed. Every value but a
// clear no does, such as Kubernetes' dryRun=All, and so does none.
func IsDryRun(name, value string) bool { return isDryRunName(name) && !document.MeansNo(value) }

// isDryRunName takes dry_run and Google's validate_only in any case, with any separators, and behind
// the prefixes of flags and headers.
func isDryRunName[T string | []byte](name T) bool {
	var letters [32]byte
	if n := len(name); n < len("dryrun") || n > len(letters) || name[n-1]|' ' != 'n' && name[n-1]|' ' != 'y' {
		return false
	}
	folded := letters[:0]
	for i := range len(name) {
		if c := name[i]; !strings.ContainsRune("_-. ", rune(c)) {
			folded = append(folded, c|' ')
		}
	}
	for _, word := range [...]string{"dryrun", "validateonly"} {
		if at := len(folded) - len(word); at >= 0 && string(folded[at:]) == word {
			return slices.Contains(dryRunPrefixes, string(folded[:at]))
		}
	}
	return false
}

var dryRunPrefixes = []string{"", "is", "x", "ce", "anabranch", "xanabranch"}

// refuseDryRun fails the event if a node in a range asks for a dry run.
func (tx *txn) refuseDryRun(from, to uint32) {
	var short [document.MaxEscapedName]byte
	for i := from; i < to; i++ {
		n := &tx.doc.Nodes[i]
		if name := tx.doc.AppendName(short[:0], n); isDryRunName(name) && tx.doc.IsSet(n) && tx.in.code == "" {
			tx.in.failField(CodeDryRun, string(name))
		}
	}
}

// findDryRun returns the member of an object that asks for a dry run, or "". It is for objects whose other
// members are not looked at: a third party's document, or the envelope of a batch or a change.
func findDryRun(d *document.Document, object uint32) string {
	if d.Code != "" || d.Nodes[object].Kind != document.KindObject {
		return ""
	}
	for i := object + 1; i < d.Nodes[object].Next; i = d.Nodes[i].Next {
		if n := &d.Nodes[i]; isDryRunName(d.RawName(n)) && d.IsSet(n) {
			return string(d.RawName(n))
		}
	}
	return ""
}

// failDryRun records that a field asks for a dry run. The sender must learn of that, so it replaces any other fault.
func (r *reader) failDryRun(field string) { r.code, r.field, r.hint = CodeDryRun, field, "" }

// rejectDryRun makes the event that stands for a record in which a field asks for a dry run.
func (tx *txn) rejectDryRun(field string) operators.Event {
	tx.in.failDryRun(field)
	return tx.rejectRecord(CodeDryRun)
}
