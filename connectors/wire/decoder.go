package wire

import (
	"sync"
	"sync/atomic"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// Decoder turns records into events. It implements [connectors.Decoder].
type Decoder struct {
	privacy  *Pseudonymiser
	maxBytes int              // of a record
	scratch  sync.Pool        // of *txn
	custom   map[string]*kind // the types beyond those of operators/event
	formats  formatSet

	keepsKeys func() bool     // see KeepKeysIf
	inputs    map[string]bool // the types of a custom topology; nil for the shipped one
	typeHint  string          // lists them

	readLevel   func() int  // see FollowLevel; may be nil
	hasSubjects atomic.Bool // readLevel has reached feature.Subjects

	readFoundingLevel func() int  // see FollowFoundingLevel; may be nil
	isNewCluster      atomic.Bool // readFoundingLevel has reached feature.Subjects

	recipientTypes   []string // see SealRecipients
	storesRecipients func() bool

	takesReports bool // a custom topology takes the shipped tags.read
	replays      bool // see UseReplayClock

	countUnknown func(eventType, field string) // see CountUnknownFields

	plan *topology.Plan // see AddInputs; may be nil
}

// markType is the type of a replay mark: a record that says that nothing
// before its time follows in its partition.
const markType = "replay.mark"

var _ connectors.Decoder = (*Decoder)(nil)

// NewDecoder makes a Decoder whose events carry p's pseudonyms. It knows the input events of
// operators/event; [Decoder.AddInputs] adds those of a plan. Of other products' records it reads only
// those that formats describe.
func NewDecoder(p *Pseudonymiser, formats ...Format) *Decoder {
	d := &Decoder{privacy: p, maxBytes: MaxRecordBytes, custom: map[string]*kind{}, keepsKeys: func() bool { return false }}
	for _, f := range formats {
		d.formats.addFormat(f)
	}
	d.scratch.New = func() any { return &txn{decoder: d} }
	return d
}

// LimitRecordBytes lowers the record size limit below [MaxRecordBytes]. Call it before the first Decode.
func (d *Decoder) LimitRecordBytes(bytes int) { d.maxBytes = min(bytes, MaxRecordBytes) }

// KeepKeysIf makes the decoder leave blanks around names, and beacons, as they are sent if keep says so.
// That is for a cluster whose rows may be stored under such keys. All its nodes must answer alike.
// Call it before the first Decode.
func (d *Decoder) KeepKeysIf(keep func() bool) { d.keepsKeys = keep }

// UseReplayClock dates readers' reports and analytics calls by their own times, not by their records'.
// Call it before the first Decode.
func (d *Decoder) UseReplayClock() { d.replays = true }

// txn is the working state of one Decode, pooled between calls.
type txn struct {
	topic   string
	raw     *connectors.RawRecord
	headers headers
	doc     document.Document
	decoder *Decoder
	members [][]byte // of a record that turned out to be a batch
	root    uint32   // the object with the payload, none until it is known
	in      reader
	event   operators.Event // kept here so that the reader can set its strings
	records uint            // decoded with this memory

	lastKind   *kind    // see kindOf
	unknown    []string // fields of the event at hand
	shownNames shownNames

	siblings       []operators.Event // see Record.AddSiblings
	reservedEvents int               // see Record.ReserveEvents
	folding        folding
}

// maxKeptBytes bounds what is kept from record to record, so
// that one huge record doesn't cost memory for ever. It is applied every
// trimEvery records, so that a run of huge ones doesn't allocate for each.
const (
	maxKeptBytes = 1 << 16
	trimEvery    = 1 << 14
)

// Decode implements [connectors.Decoder]. A record gives one event, a batch one for each member, a
// control record or a mark none. Variants may follow an event: see variant.go.
func (d *Decoder) Decode(topic string, r *connectors.RawRecord, emit func(e operators.Event)) operators.Mark {
	if r.Control {
		return operators.Mark{}
	}
	tx := d.scratch.Get().(*txn)
	tx.beginRecord(topic, r)
	tx.reservedEvents = 0
	event, mark := tx.decodeRecord(d.maxBytes)
	if r.Pushed && event.Reject != nil && (event.Reject.Code == CodeTooLarge || event.Reject.Code == CodeTooManyValues) {
		tx.decodeLargeReport(ReportFactor * d.maxBytes)
	}
	switch {
	case tx.folding.hasReports:
		tx.folding.flushReports(emit)
	case tx.members != nil:
		tx.decodeBatch(tx.members, emit)
	case mark.Time == 0:
		tx.emitWithVariants(&event, emit)
	}
	tx.folding.endRecord() // not in tx.endRecord, which also runs between the members of a batch
	tx.endRecord()
	d.scratch.Put(tx)
	return mark
}

// Unmarshal reads the first event from JSON, as Decode does. A body without a type
// is taken to be of typeName, if that is not empty.
func (d *Decoder) Unmarshal(typeName string, body []byte) operators.Event {
	r := connectors.RawRecord{Value: body}
	if body == nil {
		r.Value = []byte{}
	}
	if typeName != "" {
		r.Headers = []connectors.Header{{Key: headerType, Value: []byte(typeName)}}
	}
	event, first := operators.Event{Type: markType, Reject: &operators.Reject{Code: CodeUnknownType}}, true
	d.Decode("", &r, func(e operators.Event) {
		if first {
			event, first = e, false
		}
	})
	return event
}

func (tx *txn) beginRecord(topic string, r *connectors.RawRecord) {
	tx.topic, tx.raw, tx.in.accountPrefix = topic, r, r.AccountPrefix
	tx.in.keepsFormer = r.KeepsFormerPseudonyms
	tx.headers.read(r.Headers)
	tx.root = document.None
	tx.in.doc, tx.in.decoder, tx.in.privacy = &tx.doc, tx.decoder, tx.decoder.privacy
	tx.in.beginVisit(nil, document.None)
}

// endRecord drops all references to the record.
func (tx *txn) endRecord() {
	tx.in.reset()
	tx.doc.Release()
	tx.records++
	if tx.records%trimEvery == 0 && (tx.doc.IsOversized() || cap(tx.in.buffer) > maxKeptBytes) {
		tx.doc, tx.in = document.Document{}, reader{}
	}
	tx.topic, tx.raw, tx.members, tx.headers, tx.event = "", nil, nil, headers{}, operators.Event{}
}

// decodeRecord returns a record's event or mark, or else sets members or folds a report.
func (tx *txn) decodeRecord(maxBytes int) (operators.Event, operators.Mark) {
	switch {
	case tx.raw.TooLarge, len(tx.raw.Value) > maxBytes:
		return tx.rejectRecord(CodeTooLarge), operators.Mark{}
	case tx.headers.dryRun:
		return tx.rejectRecord(CodeDryRun), operators.Mark{}
	case tx.raw.Value == nil:
		return tx.decodeDeletion(), operators.Mark{}
	}
	value, code := tx.unwrapValue(maxBytes)
	switch {
	case code != "":
		return tx.rejectRecord(code), operators.Mark{}
	case isMessagePack(tx.headers.contentType):
		tx.doc.ParseMessagePack(value)
	case (value[0] == '{' || value[0] == '[') && isJSON(tx.headers.contentType):
		tx.doc.ParseJSON(value)
	default:
		if f := tx.decoder.findXMLFormat(value); f != nil {
			return tx.decodeForeignDocument(f, value), operators.Mark{}
		}
		code = tx.parseText(value)
		if code != "" {
			return tx.rejectRecord(code), operators.Mark{}
		}
	}
	report := tx.classifyReport()
	var members [][]byte
	if report == noReport {
		members, code = tx.splitBatch()
		if code != "" {
			return tx.rejectRecord(code), operators.Mark{}
		}
		if members == nil {
			return tx.decodeDocument()
		}
	}
	// It is a report or a batch. Nobody else will look at the fields around its parts.
	if field := findDryRun(&tx.doc, 0); field != "" {
		return tx.rejectDryRun(field), operators.Mark{}
	}
	if report != noReport {
		tx.foldReport(report)
	}
	tx.members = members
	return operators.Event{}, operators.Mark{}
}

// NewKeylessDecoder returns a decoder with a dummy key, for tools that check events without a
// cluster. Its pseudonyms protect nothing and must not be stored.
func NewKeylessDecoder(formats ...Format) *Decoder {
	return NewDecoder(newPseudonymiser(Privacy{Key: Key{secret: make([]byte, MinKeyBytes)}}), formats...)
}
