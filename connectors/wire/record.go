package wire

import (
	"cmp"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Record is what a [Format] sees of the record that is being decoded, or of the member of its batch.
// What its methods return is valid only until that record is decoded, and must not be changed.
//
// It gives no access to the pseudonym key. A format gets pseudonyms by translating into one of our
// events, so that validation and pseudonymisation exist only once.
type Record struct{ tx *txn }

// Fault says why a record, or a part of one, is refused. Its zero value is no fault.
type Fault struct {
	Code  string
	Field string // at fault, if one is
	Hint  string // a fixed text that says what the sender probably did
}

// Document returns the parsed value. It is the same pointer for all records that a [Folder] sees.
func (r Record) Document() *document.Document { return &r.tx.doc }

// Topic returns the alias of the record's topic.
func (r Record) Topic() string { return r.tx.topic }

// Key returns the record's key.
func (r Record) Key() []byte { return r.tx.raw.Key }

// Time returns the record's timestamp, which is not positive if it has none.
func (r Record) Time() state.Time { return r.tx.raw.Time }

// Headers returns the record's headers.
func (r Record) Headers() []connectors.Header { return r.tx.headers.all }

// HeaderID returns the id that the headers give the event, if any.
func (r Record) HeaderID() []byte { return r.tx.headers.id }

// Hash returns the keyed hash by which a dead letter stands for the record's value.
func (r Record) Hash() []byte { return r.tx.in.privacy.hashRecord(r.tx.raw.Value) }

// IsReplayed reports whether the record was written long after its events: see [Decoder.UseReplayClock].
func (r Record) IsReplayed() bool { return r.tx.decoder.replays }

// KeepsKeys reports whether names must stay as they are sent: see [Decoder.KeepKeysIf].
func (r Record) KeepsKeys() bool { return r.tx.decoder.keepsKeys() }

// HasLevel reports whether a feature level is active: see [Decoder.FollowLevel].
func (r Record) HasLevel(level int) bool {
	return r.tx.decoder.readLevel == nil || r.tx.decoder.readLevel() >= level
}

// KnowsType reports whether the decoder has an event type of that name.
func (r Record) KnowsType(name []byte) bool { return r.tx.kindOf(name) != nil }

// CanLink reports whether the topology takes identity links.
func (r Record) CanLink() bool { return r.tx.decoder.canLink() }

// FindDryRun returns the document's outermost field that asks for a dry run, or "".
func (r Record) FindDryRun() string { return findDryRun(&r.tx.doc, 0) }

// TellUnknown reports a field that is ignored. Its name must have passed [ShownName].
func (r Record) TellUnknown(eventType, field string) { r.tx.tellField(eventType, field) }

// StampEvent gives an event that a format has made the record's offset and trace.
func (r Record) StampEvent(e *operators.Event) {
	e.Offset, e.Trace = r.tx.raw.Offset, r.tx.headers.trace
}

// Reject makes the event that stands for the whole record.
func (r Record) Reject(f Fault) operators.Event {
	in := &r.tx.in
	in.field, in.hint = f.Field, cmp.Or(f.Hint, in.hint)
	return r.tx.rejectRecord(f.Code)
}

// AddSiblings has events emitted after the one that the format returns. It takes over the slice.
func (r Record) AddSiblings(events []operators.Event) { r.tx.siblings = events }

// ReserveEvents counts events against the whole record, across the members of a batch. A format bounds
// [Record.ReservedEvents], because a record's events must fit into one entry of the log.
func (r Record) ReserveEvents(count int) { r.tx.reservedEvents += count }

// ReservedEvents returns the sum that was passed to [Record.ReserveEvents] for the record.
func (r Record) ReservedEvents() int { return r.tx.reservedEvents }

// DecodeTranslation decodes one of our events in JSON, with its envelope. If that does not parse, it returns
// only the code of the fault.
//
// The translation replaces the document. Only the last one gets variants, so a format decodes last the
// event that it returns.
func (r Record) DecodeTranslation(json []byte) (e operators.Event, code string) {
	tx := r.tx
	tx.in.reset()
	tx.headers.binary, tx.headers.translated = false, true
	tx.doc.ParseJSON(json)
	if tx.doc.Code != "" {
		return operators.Event{}, tx.doc.Code
	}
	e, _ = tx.decodeObject() // no format translates into a mark
	return e, ""
}

// Envelope is as much of our envelope as a reader's report has. What it lacks is zero.
type Envelope struct {
	Source, ID string
	Time, Sent state.Time
}

// ReadEnvelope reads an envelope from the headers and, if fromDocument is set, from the document's
// outermost object. It ignores an id unless withID is set.
func (r Record) ReadEnvelope(fromDocument, withID bool) (Envelope, Fault) {
	tx := r.tx
	in, h, object := &tx.in, &tx.headers, document.None
	if fromDocument {
		object = 0
	}
	in.beginVisit(nil, object)
	var e Envelope
	if fromDocument && tx.doc.HasMember(0, "source") || len(h.source) > 0 {
		e.Source = string(tx.envelopeField("source", h.source))
	}
	if withID {
		e.ID = string(tx.envelopeField("id", h.id))
	}
	var given bool
	e.Time, given = in.readTime("time")
	// A header that only repeats the record's timestamp says nothing of when the tags were read.
	if header, ok := notation.ParseRFC3339(h.time); ok && header != tx.raw.Time && (!given || h.binary) {
		e.Time = header
	}
	e.Sent, _ = in.readTime("sent")
	return e, Fault{Code: in.code, Field: in.field, Hint: in.hint}
}
