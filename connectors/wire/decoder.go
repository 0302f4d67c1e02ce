package wire

import (
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/topology"
)

// Decoder turns records into events. It implements [connectors.Decoder].
type Decoder struct {
	privacy  *Pseudonymiser
	maxBytes int              // of a record
	scratch  sync.Pool        // of *decoding
	custom   map[string]*kind // the types beyond those of operators/event

	keepsKeys func() bool     // see KeepKeysIf
	inputs    map[string]bool // the types of a custom topology; nil for the shipped one
	typeHint  string          // lists them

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
// operators/event; [Decoder.AddInputs] adds those of a plan.
func NewDecoder(p *Pseudonymiser) *Decoder {
	d := &Decoder{privacy: p, maxBytes: MaxRecordBytes, custom: map[string]*kind{}, keepsKeys: func() bool { return false }}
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
	doc     document
	decoder *Decoder
	members [][]byte // of a record that turned out to be a batch
	root    uint32   // the object with the payload, none until it is known
	in      reader
	event   operators.Event // kept here so that the reader can set its strings
	records uint            // decoded with this memory

	lastKind *kind    // see kindOf
	unknown  []string // fields of the event at hand

	siblings     []operators.Event // of an analytics call about several products, all but the first
	siblingCount int               // in the whole record

	fold tagFold
}

// maxKeptNodes and maxKeptBytes bound what is kept from record to record, so
// that one huge record doesn't cost memory for ever. They are applied every
// trimEvery records, so that a run of huge ones doesn't allocate for each.
const (
	maxKeptNodes = 1 << 14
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
	tx.siblingCount = 0
	tx.fold.originCount, tx.fold.rejectCount = 0, 0
	event, mark := tx.decodeRecord(d.maxBytes)
	if r.Pushed && event.Reject != nil && (event.Reject.Code == CodeTooLarge || event.Reject.Code == CodeTooManyValues) {
		tx.decodeLargeReport(ReportFactor * d.maxBytes)
	}
	switch {
	case tx.fold.open:
		tx.flushFold(emit)
	case tx.members != nil:
		tx.decodeBatch(tx.members, emit)
	case mark.Time == 0:
		tx.emitWithVariants(&event, emit)
	}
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
	tx.topic, tx.raw = topic, r
	tx.headers.read(r.Headers)
	tx.root = none
	tx.in.doc, tx.in.decoder, tx.in.privacy = &tx.doc, tx.decoder, tx.decoder.privacy
	tx.in.beginVisit(nil, none)
}

// endRecord drops all references to the record.
func (tx *txn) endRecord() {
	tx.in.reset()
	clear(tx.doc.numbers)
	tx.doc.reset(nil)
	tx.records++
	if tx.records%trimEvery == 0 && (cap(tx.doc.nodes) > maxKeptNodes || cap(tx.in.buffer) > maxKeptBytes || cap(tx.doc.numbers) > maxKeptBytes) {
		tx.doc, tx.in = document{}, reader{}
	}
	tx.topic, tx.raw, tx.members, tx.headers, tx.event = "", nil, nil, headers{}, operators.Event{}
}

// decodeRecord returns a record's event or mark, or sets members or the fold.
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
		tx.doc.parseMessagePack(value)
	case isSpeedwayForm(value):
		tx.doc.parseJSON(translateSpeedwayForm(value, MaxRecordBytes))
	case tx.isEPCISXML(value):
		return tx.decodeEPCIS(value), operators.Mark{}
	case isSnowplowRow(value):
		tx.doc.parseJSON(translateSnowplowRow(value))
	case isCSV(tx.headers.contentType), tx.headers.contentType == "" && looksLikeRow(value):
		row := translateREES46(value)
		if row == nil {
			return tx.rejectRecord(CodeMalformedRow), operators.Mark{}
		}
		tx.headers.translated = tx.doc.parseJSON(row)
	case isJSON(tx.headers.contentType):
		tx.doc.parseJSON(value)
	default:
		return tx.rejectRecord(CodeContentType), operators.Mark{}
	}
	if report, enveloped := tx.isReport(); report {
		if tx.asksDryRun(0) {
			return tx.rejectRecord(CodeDryRun), operators.Mark{}
		}
		tx.foldReport(enveloped)
		return operators.Event{}, operators.Mark{}
	}
	switch tx.members, code = tx.splitBatch(); {
	case code != "":
		return tx.rejectRecord(code), operators.Mark{}
	case tx.members != nil && tx.asksDryRun(0):
		tx.members = nil
		return tx.rejectRecord(CodeDryRun), operators.Mark{}
	case tx.members != nil:
		return operators.Event{}, operators.Mark{}
	}
	return tx.decodeDocument()
}

// decodeDocument decodes what was just parsed as one event.
func (tx *txn) decodeDocument() (operators.Event, operators.Mark) {
	switch {
	case tx.doc.code != "":
		return tx.rejectRecord(tx.withHint(tx.doc.code, tx.doc.syntaxHint())), operators.Mark{}
	case tx.doc.nodes[0].kind != kindObject:
		return tx.rejectRecord(CodeNotAnObject), operators.Mark{}
	}
	return tx.decodeObject()
}

// decodeObject decodes a document that is an object: envelope, then payload.
func (tx *txn) decodeObject() (operators.Event, operators.Mark) {
	in := &tx.in
	tx.root = 0
	in.beginVisit(nil, 0)
	if call := tx.readAnalytics(); call != nil {
		if tx.asksDryRun(0) {
			return tx.rejectCall(call, CodeDryRun, in.field), operators.Mark{}
		}
		return tx.decodeAnalytics(call), operators.Mark{}
	}
	structured := tx.isStructuredEvent()
	if structured && tx.headers.trace == "" {
		tx.headers.setTrace(tx.uncheckedField(headerTrace, nil))
	}
	name := tx.envelopeField("type", tx.headers.typ)
	if string(name) == markType {
		return tx.decodeMark()
	}
	k := tx.kindOf(name)
	if (k == nil || len(tx.headers.typ) > 0 && k.unwraps) && !structured && tx.unwrapChange() {
		return tx.decodeObject()
	}
	if k == nil {
		if text := tx.findEPCIS(structured); text != nil && !tx.asksDryRun(0) {
			return tx.decodeEPCIS(text), operators.Mark{}
		}
		in.failWithHint(CodeUnknownType, "type", tx.decoder.typeHint)
		return tx.rejectRecord(in.code), operators.Mark{}
	}
	tx.event = operators.Event{Offset: tx.raw.Offset, Type: k.name, Trace: tx.headers.trace}
	if id := tx.envelopeField("id", tx.headers.id); id == nil {
		in.failField(CodeIDMissing, "id")
	} else if isScientific(id) {
		in.failField(CodeIdentifierMangled, "id")
	} else {
		in.setString(&tx.event.ID, id)
	}
	in.setString(&tx.event.Source, tx.envelopeField("source", tx.headers.source))
	tx.event.Time = tx.envelopeTime()
	if structured {
		tx.collectUnknown(0, nil, cloudEventNames)
		tx.root = tx.findData()
	}
	if k.id != nil {
		return tx.decodeReference(k), operators.Mark{}
	}
	if tx.headers.change.deleted {
		in.beginVisit(nil, tx.root) // no other fault of a deleted row is worth mending
		in.failField(CodeDeletion, "")
	}
	return tx.decodePayload(k), operators.Mark{}
}

func (tx *txn) decodeMark() (operators.Event, operators.Mark) {
	t := tx.envelopeTime()
	if tx.in.code != "" {
		return tx.rejectRecord(tx.in.code), operators.Mark{}
	}
	return operators.Event{}, operators.Mark{Time: t}
}

// decodePayload visits the payload into a new value of the kind and completes
// the event.
func (tx *txn) decodePayload(k *kind) operators.Event {
	in := &tx.in
	if in.code == "" && tx.doc.nodes[tx.root].size > MaxItems {
		in.failField(CodeTooManyItems, "")
	}
	if in.code == "" {
		in.beginVisit(k, tx.root)
		value, newest := k.make(), in.privacy
		in.privacy = newest.versionAt(tx.event.Time)
		if p, ok := value.(*event.PolicyPublished); ok {
			p.PresetSections(func(section string) bool { return in.findField(section) != none })
		}
		if k.verbatim {
			value.Visit(verbatimReader{in})
		} else {
			value.Visit(in)
		}
		in.privacy = newest
		tx.event.Payload.Value = value
		if in.code == "" && !tx.doc.isAllRead(tx.root) && !tx.headers.translated {
			tx.collectUnknown(tx.root, nil, envelopeNames)
		}
	}
	if len(tx.unknown) > 0 {
		tx.tellUnknown()
	}
	if in.code != "" {
		return tx.rejectRecord(in.code)
	}
	in.flushStrings()
	return tx.event
}

// NewKeylessDecoder returns a decoder with a dummy key, for tools that check events without a
// cluster. Its pseudonyms protect nothing and must not be stored.
func NewKeylessDecoder() *Decoder {
	return NewDecoder(newPseudonymiser(Privacy{Key: Key{secret: make([]byte, MinKeyBytes)}}))
}
