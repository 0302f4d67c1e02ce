package wire

import (
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/operators"
)

// A reader's report is the one kind of record that does not become an event for each of its parts. It
// repeats the same tags many times a second, so a Folder merges its reads, also across the members of a
// batch. This file decides when the Folder is fed and when it is flushed.

// TypeTagsRead is the type of the events that a [Folder] makes.
const TypeTagsRead = "tags.read"

// ReportFactor is how many times the size of a record the tag reads in a request may have. A reader's
// webhook sends up to 10,000 events at once, and sends a refused batch again for ever.
const ReportFactor = 8

// Folder merges the readers' reports of one record into few events. It is used by one goroutine, for one
// record after another, and reads them through the [Record] that it was made with.
type Folder interface {
	// BeginRecord and EndRecord stand around all other calls for a record. EndRecord drops every reference to it.
	BeginRecord()
	EndRecord()
	// IsReport reports whether the document, an object or a list, is a reader's. typeName is the type that it
	// or a header names, if any. It is none of ours.
	IsReport(typeName []byte) bool
	// AddReport adds the document's reads. enveloped is set if its type is TypeTagsRead.
	AddReport(enveloped bool)
	// Flush returns the events for the reports that were added since the last call.
	Flush() []operators.Event
}

// reportKind says whether a document is a reader's report.
type reportKind uint8

const (
	noReport        reportKind = iota
	vendorReport               // as a reader writes it
	envelopedReport            // with our envelope, and so with an id of its own
)

// folding tracks what a Folder has been told, so that a record with one of our events costs no call of it.
type folding struct {
	folder     Folder // nil until a record needs it
	begun      bool   // the folder has been told of the current record
	hasReports bool   // it has some that are not flushed
}

// flushReports emits the events for the reports so far.
func (f *folding) flushReports(emit func(operators.Event)) {
	if !f.hasReports {
		return
	}
	f.hasReports = false
	for _, e := range f.folder.Flush() {
		emit(e)
	}
}

func (f *folding) endRecord() {
	if f.begun {
		f.folder.EndRecord()
		f.begun = false
	}
}

// beginFolding readies the folder for the current record, unless it is ready.
func (tx *txn) beginFolding() {
	f := &tx.folding
	if f.folder == nil {
		f.folder = tx.decoder.formats.newFolder(Record{tx})
	}
	if !f.begun {
		f.folder.BeginRecord()
		f.begun = true
	}
}

// classifyReport says whether the document just parsed is a reader's.
func (tx *txn) classifyReport() reportKind {
	d, name, decoder := &tx.doc, tx.headers.typ, tx.decoder
	if d.Code != "" || decoder.formats.newFolder == nil || decoder.inputs != nil && !decoder.takesReports {
		return noReport
	}
	root := &d.Nodes[0]
	if root.Kind == document.KindObject && !tx.headers.overrides(name) {
		if i, _ := d.FindMember(0, "type"); i != document.None {
			name = d.ValueText(&d.Nodes[i])
		}
	}
	switch {
	case root.Kind != document.KindObject && root.Kind != document.KindArray:
		return noReport
	case string(name) == TypeTagsRead:
		return envelopedReport
	case !tx.isForeignType(name):
		return noReport
	}
	tx.beginFolding()
	if tx.folding.folder.IsReport(name) {
		return vendorReport
	}
	return noReport
}

// foldReport hands the document just parsed to the folder.
func (tx *txn) foldReport(kind reportKind) {
	tx.beginFolding()
	tx.folding.folder.AddReport(kind == envelopedReport)
	tx.folding.hasReports = true
}

// foldMember folds a report that is a member of a batch. One with an id of its own is merged with no other.
func (tx *txn) foldMember(kind reportKind, emit func(operators.Event)) {
	if kind == vendorReport {
		tx.foldReport(kind)
		return
	}
	tx.folding.flushReports(emit)
	tx.foldReport(kind)
	tx.folding.flushReports(emit)
}

// decodeLargeReport gives a record that is too large for anything else a second chance, if it begins with tag
// reads. It folds them or sets members, each of which must be within the limits of a record.
func (tx *txn) decodeLargeReport(maxBytes int) {
	if len(tx.raw.Value) > maxBytes {
		return
	}
	value, code := tx.unwrapValue(maxBytes)
	if code != "" || isMessagePack(tx.headers.contentType) {
		return
	}
	if t := tx.decoder.formats.reportText; t != nil && t.Matches(tx.headers.contentType, value) {
		value, code = t.Translate(value, maxBytes)
		if code != "" || len(value) > maxBytes {
			return
		}
	}
	tx.doc = document.Document{Large: true}
	defer func() { tx.doc = document.Document{} }() // too large to keep
	tx.doc.ParseJSON(value)
	if kind := tx.classifyReport(); kind != noReport {
		tx.foldReport(kind)
		return
	}
	members, _ := tx.splitBatch() // whatever its fault, the record stays refused for its size
	if members == nil {
		return
	}
	tx.doc.ParseJSON(members[0])
	if tx.doc.Code == "" && (tx.classifyReport() != noReport || holdsType(&tx.doc, "tag.read")) {
		tx.members = members
	}
}

func holdsType(d *document.Document, name string) bool {
	return string(valueAt(d, 0).Member("type").Bytes()) == name
}
