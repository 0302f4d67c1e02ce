package wire

import (
	"bytes"
	"encoding/json"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/operators"
)

// decodeBatch decodes each member like a record of its own, so that a bad one does not affect the
// others. Members inherit the record's headers. Batches do not nest.
func (tx *txn) decodeBatch(members [][]byte, emit func(operators.Event)) {
	topic, shared := tx.topic, tx.headers
	record := &connectors.RawRecord{Offset: tx.raw.Offset, Time: tx.raw.Time, Key: tx.raw.Key,
		OnUnknown: tx.raw.OnUnknown, AccountPrefix: tx.raw.AccountPrefix,
		KeepsFormerPseudonyms: tx.raw.KeepsFormerPseudonyms}
	for _, header := range []*[]byte{&shared.id, &shared.source, &shared.typ} {
		if len(*header) > MaxStringBytes { // refused alike, without each member reading all of it
			*header = bytes.Repeat([]byte{'?'}, MaxStringBytes+1)
		}
	}
	added := 0
	emitCounted := func(e operators.Event) {
		if connectors.IsVariant(&e) {
			variant := e // so that other events stay off the heap
			added += len(MarshalEvent(&variant))
		}
		emit(e)
	}
	for i, member := range members {
		tx.endRecord()
		record.Value = member
		tx.beginRecord(topic, record)
		tx.headers = shared
		if len(shared.id) > 0 { // under one id, all but the first would be duplicates
			tx.headers.id = fmt.Appendf(nil, "%s/%d", shared.id, i)
		}
		if isMessagePack(shared.contentType) {
			tx.doc.ParseMessagePack(member)
		} else {
			tx.doc.ParseJSON(member)
		}
		if kind := tx.classifyReport(); kind != noReport {
			tx.foldMember(kind, emit)
			continue
		}
		if tx.doc.Code == "" { // an event comes after the reads before it, but a damaged line does not part them
			tx.folding.flushReports(emit)
		}
		event, mark := tx.decodeDocument()
		if mark.Time != 0 {
			event = tx.rejectRecord(tx.withHint(CodeUnknownType,
				"a replay.mark cannot be part of a batch: send it as a separate record"))
		} else if added > maxVariantBytes && event.Reject == nil {
			event = tx.rejectRecord(tx.withHint(CodeTooLarge,
				"the batch has too many customer identifiers: send smaller batches"))
		}
		tx.emitWithVariants(&event, emitCounted)
	}
	tx.folding.flushReports(emit)
}

// splitBatch returns the members of the document just parsed, or nil if it is no batch.
func (tx *txn) splitBatch() (members [][]byte, code string) {
	d, packed := &tx.doc, isMessagePack(tx.headers.contentType)
	if d.Code != "" {
		if packed {
			return nil, ""
		}
		return splitLines(d.Source)
	}
	list := tx.batchList()
	if list == document.None {
		return nil, ""
	}
	size := int(d.Nodes[list].Size)
	if size == 0 || size > MaxBatchEvents {
		return nil, CodeBatchSize
	}
	start, total, objects := d.Nodes[list].From, 0, 0
	var defaults []batchDefault
	if list != 0 {
		defaults = findBatchDefaults(d, tx.decoder.formats.batchDefaults)
	}
	for i := list + 1; len(members) < size; i = d.Nodes[i].Next {
		n := &d.Nodes[i]
		var member []byte
		switch {
		case packed: // a node lacks its header, which follows the value before
			member, start = d.Source[start:n.To], n.To
		case list != 0 && n.Kind == document.KindObject && n.Size > 0:
			member = withBatchDefaults(d, i, defaults)
		default:
			member = d.SourceOf(i)
		}
		if total += len(member); total > maxBatchBytes {
			return nil, tx.withHint(CodeTooLarge,
				"the batch's context counts towards the size limit once for each event: send smaller batches")
		}
		if n.Kind == document.KindObject {
			objects++
		}
		members = append(members, member)
	}
	if objects == 0 {
		return nil, CodeNotAnObject
	}
	tx.raw.Unpacked = max(tx.raw.Unpacked, total)
	return members, ""
}

// maxBatchBytes bounds a batch's members together with their copies of its defaults.
//
// Limit (events): Total size of an event batch, counting the fields that its events share (the context) once per event.
// Beyond (refusal): The batch is rejected with `too_large`.
const maxBatchBytes = 4 * MaxRecordBytes

// maxVariantBytes bounds the variants of a batch, because a record's events must fit into one entry
// of the log.
const maxVariantBytes = 8 * MaxRecordBytes

// batchList returns the array that holds a batch's members, or none. An event may have a field
// "batch" of its own.
func (tx *txn) batchList() uint32 {
	d := &tx.doc
	switch d.Nodes[0].Kind {
	case document.KindArray:
		return 0
	case document.KindObject:
		if list, twice := d.FindMember(0, "batch"); list != document.None && !twice && d.Nodes[list].Kind == document.KindArray &&
			len(tx.headers.typ) == 0 && !d.HasMember(0, "type") {
			return list
		}
		return tx.decoder.formats.findBatchList(d)
	}
	return document.None
}

// batchDefault is a field of a batch that its members inherit: see [Format.BatchDefaults].
type batchDefault struct {
	name string
	node uint32
}

// findBatchDefaults is called once for a batch, since a lookup may scan all its fields.
func findBatchDefaults(d *document.Document, names []string) (defaults []batchDefault) {
	for _, name := range names {
		if i, _ := d.FindMember(0, name); i != document.None {
			defaults = append(defaults, batchDefault{name, i})
		}
	}
	return defaults
}

// withBatchDefaults returns a member of a batch with what it inherits from the envelope. An object that
// both have is merged; of a repeated field, translations read the first.
func withBatchDefaults(d *document.Document, member uint32, defaults []batchDefault) []byte {
	text := []byte{'{'}
	for _, field := range defaults {
		name, shared := field.name, field.node
		value := d.SourceOf(shared)
		if own, _ := d.FindMember(member, name); own != document.None {
			a, b := &d.Nodes[own], &d.Nodes[shared]
			if a.Kind != document.KindObject || b.Kind != document.KindObject || b.Size == 0 {
				continue
			}
			if a.Size > 0 {
				value = fmt.Appendf(nil, "%s,%s", d.Source[a.From:a.To-1], value[1:])
			}
		}
		text = fmt.Appendf(text, "%q:%s,", name, value)
	}
	return append(text, d.SourceOf(member)[1:]...)
}

// splitLines returns the lines of NDJSON, or nil for other text. The first or the last line must
// be a whole object, which tells it from one damaged document that spans lines.
func splitLines(text []byte) (lines [][]byte, code string) {
	for line := range bytes.Lines(text) {
		if len(bytes.TrimSpace(line)) > 0 {
			lines = append(lines, bytes.TrimPrefix(line, []byte(byteOrderMark)))
		}
		if len(lines) > MaxBatchEvents {
			break
		}
	}
	isObject := func(line []byte) bool { return hasPrefix(line, "{") && json.Valid(line) }
	opensList := func(line []byte) bool {
		return hasPrefix(line, "[") || bytes.HasSuffix(bytes.TrimSpace(line), []byte("["))
	}
	switch {
	case len(lines) < 2, !isObject(bytes.TrimSpace(lines[0])) && (opensList(lines[0]) || !isObject(lines[len(lines)-1])):
		return nil, ""
	case len(lines) > MaxBatchEvents:
		return nil, CodeBatchSize
	}
	return lines, ""
}
