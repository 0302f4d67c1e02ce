package wire

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file reads rows of a database that Debezium has captured: flattened, with fields such as
// __deleted, or in its envelope, and either inside Kafka Connect's schema and payload. It also
// reads tombstones, the records without a value that delete a row.
//
// Package debezium reads the same envelopes for topics with a mapping, and the two cannot stand in for
// each other. There the topic is known to hold changes, so every record is taken for one, any table may
// come, and Connect's encodings of decimals and dates are converted. Here a change is a guess about a
// record that is parsed already: its row must be one of our events as it stands, and whatever only
// resembles a change must keep the code that it is refused with.

// rowChange is what a record's headers and wrappers say about the row in it.
type rowChange struct {
	time      state.Time // of the change; 0 if unknown
	deleted   bool
	enveloped bool
	unwrapped bool // so that wrappers do not nest
}

// isChangeField reports whether a field of a flattened row is understood.
func isChangeField(name []byte) bool {
	switch string(name) {
	case "__deleted", "__op", "__source_ts_ms", "__ts_ms":
		return true
	}
	return false
}

// saysDeleted reports whether the value of __op or __deleted marks a deletion.
func saysDeleted(name, value string) bool {
	if name == "__op" {
		return strings.EqualFold(strings.Trim(value, `"`), "d") || strings.EqualFold(value, "delete")
	}
	return value != "" && !document.MeansNo(value)
}

func marksDeletion(d *document.Document, name []byte, n *document.Node) bool {
	switch string(name) {
	case "__deleted", "deleted":
		return n.Kind != document.KindArray && d.IsSet(n) // a list names other things
	case "__op":
		return saysDeleted("__op", string(d.ValueText(n)))
	}
	return false
}

// unwrapChange makes the row inside wrappers the document, and reports whether there was one. Of a
// wrapper without a row, it fails the event.
func (tx *txn) unwrapChange() bool {
	h, row := &tx.headers, tx.doc.LooseAt(0)
	if d := &tx.doc; !d.HasMember(0, "op") && !d.HasMember(0, "payload") || d.HasMember(0, "type") || h.change.unwrapped || isMessagePack(h.contentType) {
		return false
	}
	if payload := row.FindMember("payload"); payload.HasKind(document.KindObject) && tx.doc.Nodes[0].Size == 2 && hasSchema(&tx.doc) {
		row = payload
	}
	if op, origin := row.FindText("op"), row.FindMember("source"); len(op) == 1 && (origin.HasKind(document.KindObject) || row.FindMember("before", "after").IsPresent()) {
		if field := findDryRun(&tx.doc, row.Node()); field != "" {
			tx.in.failDryRun(field)
			return false
		}
		h.change.enveloped, h.change.deleted = true, op == "d"
		h.change.time, _ = ParseTime(cmp.Or(origin.FindText("ts_ms"), row.FindText("ts_ms")))
		if !h.overrides(h.time) && h.change.time > 0 {
			h.time = notation.AppendWall(nil, h.change.time)
		}
		if len(h.source) == 0 {
			h.source = []byte(cmp.Or(origin.FindText("name"), "debezium"))
		}
		side := map[string]string{"c": "after", "r": "after", "u": "after", "d": "before"}[op]
		if side == "" || !row.FindMember(side).HasKind(document.KindObject) {
			tx.in.beginVisit(nil, 0) // it is not the type that is missing
			tx.in.failWithHint(CodeMissingField, cmp.Or(side, "after"),
				"a change event must contain its row as an object; table truncation is not supported")
			return false
		}
		row = row.FindMember(side)
	}
	if row.Node() == 0 {
		return false
	}
	h.change.unwrapped = tx.doc.ParseJSON(tx.doc.SourceOf(row.Node()))
	tx.in.reset()
	if k := tx.kindOf(tx.uncheckedField("type", h.typ)); k != nil && k.id != nil && h.change.enveloped && len(h.id) == 0 {
		h.id = []byte("change") // decodeReference completes it
	}
	return true
}

// hasSchema reports whether the root has Kafka Connect's schema, which may be null.
func hasSchema(d *document.Document) bool {
	return d.HasName(&d.Nodes[1], "schema") || d.HasName(&d.Nodes[d.Nodes[1].Next], "schema")
}

// decodeReference is decodePayload for reference data, which a change may delete.
func (tx *txn) decodeReference(k *kind) operators.Event {
	change, row := tx.headers.change, tx.doc.LooseAt(tx.root)
	for _, name := range [...]string{"__deleted", "__op"} {
		if i, _ := tx.doc.FindMember(tx.root, name); i != document.None && marksDeletion(&tx.doc, []byte(name), &tx.doc.Nodes[i]) {
			change.deleted = true
		}
	}
	if change.deleted && tx.in.code == "" {
		// Nobody will look at the other fields of a deleted row.
		if field := findDryRun(&tx.doc, tx.root); field != "" {
			tx.in.failDryRun(field)
			return tx.decodePayload(k)
		}
		// The row has the time of its last update, which may be older than a version that came another way.
		flattened, _ := ParseTime(row.FindText("__source_ts_ms", "__ts_ms"))
		tx.event.Time = max(tx.event.Time, change.time, flattened)
		tx.reduceToDeletion(k, row)
	}
	e := tx.decodePayload(k)
	if e.Reject == nil && (change.deleted || change.enveloped) { // a row keeps its id, so its changes would be duplicates
		e.ID += "/" + hex.EncodeToString(tx.in.privacy.hashRecord(tx.raw.Value)[:8])
	}
	return e
}

// reduceToDeletion replaces the document with the deletion of a row. Databases leave zeros or nothing
// in the columns that are no key.
func (tx *txn) reduceToDeletion(k *kind, row document.Loose) {
	var t document.Builder
	t.BeginObject("")
	t.AddString("id", tx.shownField("id", tx.headers.id)) // for a reject
	t.AddString("source", tx.shownField("source", tx.headers.source))
	t.AddString("type", k.name)
	for _, field := range k.id {
		if v := row.FindMember(field.Name); v.HasKind(document.KindNumber) {
			t.AddNumber(field.Name, v.AsText())
		} else {
			t.CopyText(field.Name, v)
		}
	}
	t.AddNumber("deleted", "true")
	t.EndContainer('}')
	tx.doc.ParseJSON(t.Text)
	tx.root = 0
}

// decodeDeletion decodes a record without a value: its key, type/id, says which
// reference data is deleted.
func (tx *txn) decodeDeletion() operators.Event {
	if hasPrefix(tx.raw.Key, "{") {
		return tx.decodeKeyedDeletion()
	}
	name, rest, _ := bytes.Cut(tx.raw.Key, []byte{'/'})
	k := tx.kindOf(name)
	if k == nil || k.id == nil || !utf8.Valid(rest) {
		return tx.rejectRecord(CodeNoValue)
	}
	body := []byte(`{"deleted":true`)
	for i, field := range k.id {
		part := rest
		if i+1 < len(k.id) { // the last ones are numbers, dates or closed lists and hold no slash
			cut := len(rest)
			for range k.id[i+1:] {
				cut = max(0, bytes.LastIndexByte(rest[:cut], '/'))
			}
			part, rest = rest[:cut], bytes.TrimPrefix(rest[cut:], []byte{'/'})
		}
		body = append(append(append(body, `,"`...), field.Name...), `":`...)
		if _, ok, _ := notation.ParseInteger(part); ok && field.Kind == eventtag.Integer {
			body = append(body, part...)
		} else {
			body = document.AppendQuoted(body, string(part))
		}
	}
	if !tx.doc.ParseJSON(append(body, '}')) {
		return tx.rejectRecord(tx.doc.Code)
	}
	return tx.decodeTombstone(k, tx.raw.Key)
}

// decodeKeyedDeletion decodes a tombstone whose key is a row's primary key in JSON. The type must
// be in it or in a header: an SKU alone may be the key of any table.
func (tx *txn) decodeKeyedDeletion() operators.Event {
	if tx.doc.ParseJSON(tx.raw.Key) {
		tx.root = 0
		tx.unwrapChange()
		if k := tx.kindOf(tx.uncheckedField("type", tx.headers.typ)); k != nil && k.id != nil {
			tx.reduceToDeletion(k, tx.doc.LooseAt(0))
			return tx.decodeTombstone(k, fmt.Appendf(nil, "%s/%.8x", k.name, tx.in.privacy.hashRecord(tx.raw.Key)))
		}
	}
	tx.root = document.None
	tx.doc.Reset(nil)
	tx.in.beginVisit(nil, document.None)
	return tx.rejectRecord(tx.withHint(CodeNoValue,
		"a tombstone with a JSON key must specify a master data type, in the key or in the ce_type header"))
}

// decodeTombstone decodes the deletion that the document now holds. It has no envelope; its id is
// made of key and offset, so that the same record always gives the same event.
func (tx *txn) decodeTombstone(k *kind, key []byte) operators.Event {
	tx.event = operators.Event{
		Offset: tx.raw.Offset, Type: k.name, Trace: tx.headers.trace, Time: tx.raw.Time,
		Source: "kafka/" + tx.topic,
		ID:     "delete/" + string(key) + "@" + strconv.FormatInt(tx.raw.Offset, 10),
	}
	if tx.headers.time != nil || tx.raw.Time <= 0 {
		tx.event.Time = tx.envelopeTime()
	}
	tx.root = 0
	return tx.decodePayload(k)
}
