package wire

import (
	"bytes"
	"encoding/base64"
	"strings"
	"unicode/utf8"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/state"
)

// envelopeField returns an envelope field: from the document, else from a header. In CloudEvents'
// binary mode the header comes first, because the document is only the payload.
func (tx *txn) envelopeField(name string, header []byte) []byte {
	if !tx.headers.overrides(header) {
		if b, ok := tx.in.readString(name); ok {
			return b
		}
	}
	if len(header) == 0 || !utf8.Valid(header) {
		if name != "id" {
			tx.in.failField(CodeMissingField, name)
		}
		return nil
	}
	tx.in.checkString(name, header)
	return header
}

// envelopeTime returns the event's time. A CloudEvent without one has its record's timestamp.
func (tx *txn) envelopeTime() state.Time {
	h := &tx.headers
	if !h.overrides(h.time) {
		if t, given := tx.in.readTime("time"); given {
			return t
		}
	}
	switch {
	case len(h.time) > 0:
		return tx.in.checkTime("time", h.time)
	case tx.raw.Time > 0 && (h.binary || len(h.typ) > 0 || isStructured(h.contentType) || tx.root == 0 && tx.doc.HasMember(0, "specversion")):
		return tx.raw.Time
	}
	tx.in.failField(CodeMissingField, "time")
	return 0
}

// isStructuredEvent reports whether the document is a CloudEvent with its payload inside, whether
// or not a header says so.
func (tx *txn) isStructuredEvent() bool {
	d := &tx.doc
	return isStructured(tx.headers.contentType) || d.HasMember(0, "specversion") && (d.HasMember(0, "data") || d.HasMember(0, "data_base64"))
}

// findData returns the payload of a structured CloudEvent whose envelope has been read. Libraries
// that are handed encoded JSON send it as a string or in base64; that becomes the document.
func (tx *txn) findData() uint32 {
	in, field := &tx.in, "data"
	if i := in.findField(field); i != document.None && tx.doc.Nodes[i].Kind == document.KindObject {
		return i
	}
	text, ok := in.readUnchecked(field)
	if !ok {
		field = "data_base64"
		if text, ok = in.readUnchecked(field); !ok {
			in.failField(CodeMissingField, "data")
			return 0
		}
		var err error
		text, err = base64.StdEncoding.AppendDecode(nil, text)
		ok = err == nil
	}
	var data document.Document
	if !ok || !data.ParseJSON(text) || data.Nodes[0].Kind != document.KindObject {
		in.failWithHint(CodeWrongType, field, "the field must contain a JSON object")
		return 0
	}
	h := &tx.headers // a reject finds the envelope here
	h.id, h.source, h.time, h.binary = tx.uncheckedField("id", h.id), tx.uncheckedField("source", h.source), tx.uncheckedField("time", h.time), true
	tx.doc = data
	return 0
}

// Header names of CloudEvents' Kafka binding in binary mode.
const (
	headerID          = "ce_id"
	headerSource      = "ce_source"
	headerType        = "ce_type"
	headerTime        = "ce_time"
	headerSpecVersion = "ce_specversion"
	headerContentType = "content-type"
)

// headers is what wire reads of a record's headers.
type headers struct {
	all                   []connectors.Header // for formats
	id, source, typ, time []byte
	contentType           string
	trace                 string
	binary                bool // the headers' envelope comes before the document's, as in a CloudEvent's binary mode
	dryRun                bool
	translated            bool // the document is made from another format
	change                rowChange
}

// read reads a record's headers.
func (h *headers) read(list []connectors.Header) {
	h.all = list
	hasTrace := false
	for i := range list {
		switch v, name := list[i].Value, respellHeader(list[i].Key); name {
		case headerSpecVersion:
			h.binary = len(v) > 0
		case headerID:
			h.id = v
		case headerSource:
			h.source = v
		case headerType:
			h.typ = v
		case headerTime:
			h.time = v
		case headerContentType:
			// Only the binding's own header can get a record refused: frameworks and HTTP clients
			// fill the others with defaults.
			if media := parseMediaType(v); list[i].Key == headerContentType || h.contentType == "" && (isMessagePack(media) || isStructured(media)) {
				h.contentType = media
			}
		case headerTrace, headerEventTrace:
			hasTrace = true
		case "__op", "__deleted":
			h.change.deleted = h.change.deleted || saysDeleted(name, string(v))
		default:
			h.dryRun = h.dryRun || isDryRunName(name) && !document.MeansNo(string(v))
		}
	}
	if hasTrace {
		h.trace = ReadTrace(list)
	}
	h.binary = h.binary && !isStructured(h.contentType)
	if hasPrefix(h.typ, `"`) { // Spring writes headers as JSON
		h.id, h.source, h.typ, h.time = bytes.Trim(h.id, `"`), bytes.Trim(h.source, `"`), bytes.Trim(h.typ, `"`), bytes.Trim(h.time, `"`)
	}
}

// overrides reports whether a header takes precedence over the document's field.
func (h *headers) overrides(header []byte) bool { return h.binary && len(header) > 0 }

// respellHeader maps the names of HTTP, which bridges pass on, to those of the Kafka binding.
func respellHeader(name string) string {
	name = strings.ToLower(name)
	if attribute, ok := strings.CutPrefix(name, "ce-"); ok {
		return "ce_" + attribute
	}
	return name
}

// parseMediaType drops a content type's parameters and quotes. Plain text says nothing of a format.
func parseMediaType(header []byte) string {
	media, _, _ := strings.Cut(string(header), ";")
	if media = strings.ToLower(strings.Trim(media, "\"' \t\r\n")); media == "text/plain" {
		return ""
	}
	return media
}

// isMessagePack reports whether a content type declares MessagePack.
func isMessagePack(contentType string) bool {
	switch contentType {
	case "application/msgpack", "application/x-msgpack", "application/vnd.msgpack":
		return true
	}
	return false
}

// isJSON reports whether a content type declares JSON.
func isJSON(contentType string) bool {
	switch contentType {
	case "", "application/json", "text/json", "application/x-ndjson", "application/ndjson",
		"application/jsonl", "application/jsonlines", "application/x-jsonlines", "application/gzip":
		return true
	}
	return strings.HasSuffix(contentType, "+json")
}

// isStructured reports whether the payload stands in the field "data" (CloudEvents
// in structured mode).
func isStructured(contentType string) bool {
	return contentType == "application/cloudevents+json" || contentType == "application/cloudevents-batch+json"
}
