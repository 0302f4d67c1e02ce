package wire

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Format teaches a [Decoder] the records of another product. It sets the parts that it needs.
//
// Such records rarely say what they are, so the simple way would be to show each record to each
// format in turn. But nearly all records are our own events, and they must not pay for the formats.
// So the decoder asks a part only at the step where a record has turned out not to be ours:
//
//	the record is                                     the decoder asks
//	neither a JSON object or list, nor MessagePack    Documents, then Text
//	an object or list without one of our types        the Folder
//	an object that is no batch of ours                Batch, which is data and costs no call
//	an object without one of our types                DecodeCall
//	still of no known type, and no database's change  Documents
//
// Within a step, formats are asked in the order in which they were given, and the first that
// recognises the record decodes it. A record that none recognises is refused like any other that is
// malformed or has no known type.
//
// Each part must be a pure function of the record, because all nodes must decode alike.
type Format struct {
	// Text turns records that are not JSON into JSON.
	Text *Translator
	// Batch recognises an object that holds a list of events.
	Batch *BatchEnvelope
	// BatchDefaults are the fields that the members of a batch inherit from the object around them.
	BatchDefaults []string
	// DecodeCall reads objects that are translated into our events.
	DecodeCall CallDecoder
	// Documents reads records with a parser of its own.
	Documents *DocumentFormat
	// NewFolder makes what merges readers' reports into events of the type [TypeTagsRead]. Only the first
	// format that has one is asked.
	NewFolder func(r Record) Folder
}

// Translator turns text into JSON, which is then decoded as if it had been sent.
type Translator struct {
	// Matches reports whether the text, which is not empty, is in the format.
	Matches func(contentType string, text []byte) bool
	// Translate returns the JSON, or else the code of a fault. It may stop once it has written more than
	// maxBytes, since the record is then refused for its size.
	Translate func(text []byte, maxBytes int) (json []byte, code string)
	// WritesEvent is set if the JSON is one of our events. Fields that its type lacks are then not the
	// sender's doing, and are not told as unknown.
	WritesEvent bool
}

// BatchEnvelope describes an object whose Field begins with Prefix, and whose field List holds events.
type BatchEnvelope struct{ Field, Prefix, List string }

// CallDecoder decodes the record's document if that is one of the format's. typeName is the type that
// the document or a header names, if any. Further events are passed to [Record.AddSiblings].
type CallDecoder func(r Record, typeName []byte) (first operators.Event, recognised bool)

// DocumentFormat is a format that comes as XML or as JSON, and makes its events itself.
type DocumentFormat struct {
	// EventType is the type of its events. To a custom topology that does not take it, the format is unknown.
	EventType string
	// MatchesXML and MatchesObject report whether a text or a JSON object is in the format.
	MatchesXML    func(text []byte) bool
	MatchesObject func(doc *document.Document, object uint32) bool
	// Decode returns the first event, and passes the others to [Record.AddSiblings]. source is the
	// sender that the envelope names, if any.
	Decode func(r Record, text, source []byte) operators.Event
}

// formatSet holds the parts of a decoder's formats, by the step at which they are asked.
type formatSet struct {
	translators   []*Translator
	envelopes     []*BatchEnvelope
	batchDefaults []string
	callDecoders  []CallDecoder
	documents     []*DocumentFormat
	newFolder     func(Record) Folder
	reportText    *Translator // of the format with the folder; may be nil
}

func (s *formatSet) addFormat(f Format) {
	if f.Text != nil {
		s.translators = append(s.translators, f.Text)
	}
	if f.Batch != nil {
		s.envelopes = append(s.envelopes, f.Batch)
	}
	for _, name := range f.BatchDefaults {
		if !slices.Contains(s.batchDefaults, name) {
			s.batchDefaults = append(s.batchDefaults, name)
		}
	}
	if f.DecodeCall != nil {
		s.callDecoders = append(s.callDecoders, f.DecodeCall)
	}
	if f.Documents != nil {
		s.documents = append(s.documents, f.Documents)
	}
	if f.NewFolder != nil && s.newFolder == nil {
		s.newFolder, s.reportText = f.NewFolder, f.Text
	}
}

// findTranslator returns the translator of a text, or nil.
func (s *formatSet) findTranslator(contentType string, text []byte) *Translator {
	for _, t := range s.translators {
		if t.Matches(contentType, text) {
			return t
		}
	}
	return nil
}

// findBatchList returns the list of events in a format's envelope, or [document.None].
func (s *formatSet) findBatchList(d *document.Document) uint32 {
	for _, e := range s.envelopes {
		mark, _ := d.FindMember(0, e.Field)
		if mark == document.None || !hasPrefix(d.ValueText(&d.Nodes[mark]), e.Prefix) {
			continue
		}
		if list := d.LooseAt(0).FindMember(e.List); list.HasKind(document.KindArray) {
			return list.Node()
		}
	}
	return document.None
}

// CheckFormats reports the inputs of the plan that only a format can read, and that none of the decoder's
// formats does. All their records would become dead letters. Call it after [Decoder.AddInputs].
func (d *Decoder) CheckFormats() error {
	if d.plan == nil {
		return nil
	}
	var faults []error
	for _, in := range d.plan.Inputs {
		missing := false
		switch in.Port.New().(type) {
		case *event.TagsRead:
			missing = in.Type == TypeTagsRead && d.formats.newFolder == nil
		case *event.EPCISEvent:
			missing = in.Type == event.TypeEPCIS &&
				!slices.ContainsFunc(d.formats.documents, func(f *DocumentFormat) bool { return f.EventType == in.Type })
		}
		if missing {
			faults = append(faults, fmt.Errorf("event type %s: no format decodes this type: use app.Main, "+
				"which includes the retail formats, or pass retailwire.Formats to the decoder", in.Type))
		}
	}
	return errors.Join(faults...)
}

// takesType reports whether the topology has an input of a type. The shipped one has all.
func (d *Decoder) takesType(name string) bool { return d.inputs == nil || d.inputs[name] }

// findXMLFormat returns the format of an XML document, or nil.
func (d *Decoder) findXMLFormat(text []byte) *DocumentFormat {
	for _, f := range d.formats.documents {
		if f.MatchesXML(text) && d.takesType(f.EventType) {
			return f
		}
	}
	return nil
}

// isForeignType reports whether a type, which may be empty, could be another product's. A name with a dot
// is ours even if nobody knows it.
func (tx *txn) isForeignType(name []byte) bool {
	return bytes.IndexByte(name, '.') < 0 && tx.kindOf(name) == nil
}

// parseText parses a value that is neither MessagePack nor plainly JSON. It returns the code of a fault
// that leaves no document.
func (tx *txn) parseText(value []byte) (code string) {
	formats, contentType := &tx.decoder.formats, tx.headers.contentType
	switch t := formats.findTranslator(contentType, value); {
	case t != nil:
		json, code := t.Translate(value, MaxRecordBytes)
		if code != "" {
			return code
		}
		parsed := tx.doc.ParseJSON(json)
		tx.headers.translated = parsed && t.WritesEvent
		return ""
	case isJSON(contentType):
		tx.doc.ParseJSON(value)
		return ""
	case len(formats.translators) == 0: // the code's description names CSV
		return tx.withHint(CodeContentType, "this program reads only JSON and MessagePack")
	}
	return CodeContentType
}

// findDocumentFormat returns the format of the JSON object, or of its CloudEvent's data, with that
// object's text. It returns nil if there is none.
func (tx *txn) findDocumentFormat(structured bool) (*DocumentFormat, []byte) {
	d, object := &tx.doc, uint32(0)
	if structured {
		object, _ = d.FindMember(0, "data")
	}
	if object == document.None || d.Nodes[object].Kind != document.KindObject || isMessagePack(tx.headers.contentType) {
		return nil, nil
	}
	for _, f := range tx.decoder.formats.documents {
		if tx.decoder.takesType(f.EventType) && f.MatchesObject(d, object) {
			return f, d.SourceOf(object)
		}
	}
	return nil, nil
}

// decodeForeignDocument has a format decode one of its documents.
func (tx *txn) decodeForeignDocument(f *DocumentFormat, text []byte) operators.Event {
	source := tx.uncheckedField("source", tx.headers.source)
	tx.in.checkString("source", source)
	if tx.in.code != "" {
		return tx.rejectRecord(tx.in.code)
	}
	return f.Decode(Record{tx}, text, source)
}
