package mapping

import (
	"errors"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/debezium"
	"anabranch.dev/connectors/registry"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/timezone"
	"anabranch.dev/internal/lib/tracecontext"
	"anabranch.dev/operators"
)

// txn is the working state of one Decode, pooled between calls.
type txn struct {
	record
	decoder *Decoder
	parser  wire.Parser
	zones   timezone.Zones
	out     []byte // the event at hand, in JSON
	texts   []byte // of computed values
	events  []operators.Event
	collect func(operators.Event) // adds to events

	// Only a [FileMapper] uses these.
	table      Table
	file       FileEvents
	lacksLines bool // the event at hand
}

// record is the part of a txn that each record begins afresh.
type record struct {
	scope
	alias  string
	raw    connectors.RawRecord // with JSON in place of what a schema has encoded
	mapped connectors.RawRecord // the event at hand, as wire gets it
	change debezium.Change

	schemaName string    // of the value
	joined     *rowGroup // the rows of the current event, if its rule joins rows

	// The deletion at hand is implied by Debezium's tombstone, or by an update of what its row is about. It only deletes state.
	isImplied bool

	root, key, row, before, source wire.Value
	id                             wire.Value // the default, once it is known

	fault         *operators.Reject // the first one
	work, written int
}

// scope is the place in a loop.
type scope struct {
	item, parent             wire.Value
	position, parentPosition int
}

// The limits of one record. Work is counted in bytes and members looked at.
const (
	// Limit (events): Total size of the events mapped from one record.
	// Beyond (refusal): The record is rejected with `too_large`.
	maxWrittenBytes = 4 * wire.MaxRecordBytes
	maxWork         = 32 << 20
	itemWork        = 16
)

const opTombstone = "tombstone"

func newTxn(d *Decoder) *txn {
	tx := &txn{decoder: d}
	tx.collect = func(e operators.Event) {
		if tx.events = append(tx.events, e); connectors.IsVariant(&e) {
			tx.written += len(wire.MarshalEvent(&tx.events[len(tx.events)-1]))
		}
	}
	return tx
}

func (tx *txn) endRecord() {
	clear(tx.events)
	clear(tx.texts)
	tx.parser.Reset()
	tx.record, tx.events, tx.texts = record{}, tx.events[:0], tx.texts[:0]
	if cap(tx.out)+cap(tx.texts) > wire.MaxRecordBytes || cap(tx.events) > wire.MaxItems {
		tx.out, tx.texts, tx.events = nil, nil, nil
	}
}

func (tx *txn) isOverLimit() bool {
	return tx.work > maxWork || tx.written+len(tx.out) > maxWrittenBytes || len(tx.events) > wire.MaxBatchEvents
}

// setFault notes the first fault. Its detail must not quote the record.
func (tx *txn) setFault(code, detail string) {
	if tx.fault == nil {
		tx.fault = &operators.Reject{Code: code, Fields: []operators.Field{{Name: operators.FieldDetail, Value: shortenText(detail)}}}
	}
}

func shortenText(text string) string { return strings.ToValidUTF8(text[:min(len(text), 500)], "") }

func (tx *txn) failValue(at, why string) wire.Value {
	tx.setFault(wire.CodeMappingFailed, at+": "+why)
	return wire.Value{}
}

func (tx *txn) readText(v wire.Value) []byte {
	text := v.Bytes()
	tx.work += 1 + len(text)
	return text
}

// unpackRecord parses the record's value and key.
func (tx *txn) unpackRecord() {
	d := tx.decoder
	if d.isKeyFramed(&tx.raw) {
		tx.raw.Key, _ = tx.decodeFramed("key", d.keys, tx.raw.Key)
	}
	if d.isValueFramed(&tx.raw) {
		tx.raw.Value, tx.schemaName = tx.decodeFramed("value", d.values, tx.raw.Value)
		tx.raw.Unpacked = len(tx.raw.Value)
		tx.raw.Headers = slices.DeleteFunc(slices.Clone(tx.raw.Headers), func(h connectors.Header) bool { return h.Key == "content-type" })
	}
	if tx.key = tx.parseLoosely(d.selectKey(&tx.raw)); tx.fault == nil && tx.raw.Value != nil {
		tx.root, tx.fault = d.events.ParseRecord(&tx.parser, &tx.raw)
	}
	for _, h := range tx.raw.Headers { // the others would change how the mapped event is read
		name := strings.ToLower(h.Key)
		isTrace := strings.HasSuffix(name, tracecontext.ParentHeader) || strings.HasSuffix(name, tracecontext.StateHeader)
		if isTrace || wire.IsDryRun(h.Key, string(h.Value)) {
			if len(tx.mapped.Headers) < wire.MaxUnknownNames {
				tx.mapped.Headers = append(tx.mapped.Headers, h)
			}
		}
	}
}

func (tx *txn) decodeFramed(part string, subject *registry.Subject, data []byte) (text []byte, schemaName string) {
	text, schemaName, err := tx.decoder.schemas.AppendJSON(make([]byte, 0, 4*len(data)), subject.FindFrame(data, tx.raw.Headers))
	if errors.Is(err, registry.ErrSchemaUnknown) {
		tx.setFault(wire.CodeSchemaUnknown, part+": "+err.Error())
	} else if err != nil {
		tx.setFault(wire.CodeEncoding, part+": "+err.Error())
	}
	return text, schemaName
}

// needsNoMapping reports whether the record is a replay mark or, under an empty mapping, something that only
// wire understands, such as a batch or a CloudEvent.
func (tx *txn) needsNoMapping() bool {
	name := tx.findEnvelopeField(tx.root, "type", "ce_type").Bytes()
	return string(name) == "replay.mark" ||
		tx.decoder.isEmpty && tx.raw.Value != nil && (tx.root.Kind != wire.Object || tx.decoder.types[string(name)] == nil || tx.root.Member("specversion").Kind != wire.Absent)
}

// readChange finds the row in a record, and what has happened to it.
func (tx *txn) readChange() {
	switch format := tx.decoder.format; {
	case format == formatDebezium:
		tx.readDebezium()
	case tx.raw.Value == nil:
		tx.change.Op, tx.root = opTombstone, tx.key
	case format == formatOutbox:
		tx.readOutbox()
	case tx.decoder.findsDeletions && tx.isMarkedDeleted():
		tx.change.Op = "d"
	}
	switch d := tx.decoder; {
	case tx.change.Op == "", d.tables != nil:
	case tx.change.Op != opTombstone:
		d.needsTombstone.Store(tx.change.NeedsTombstone)
		if d.tombstonesDelete && tx.change.NeedsTombstone {
			tx.change.Time = 0 // so that rows and tombstones both have Kafka's time
		}
	case d.checksTombstones && d.needsTombstone.Load():
		tx.setFault(wire.CodeDeletion, `the rows are flattened without __deleted, `+
			`so this tombstone is the only sign of the deletion; set "tombstones: delete"`)
	case d.checksTombstones && tx.canReadTombstone():
		tx.change.Op, tx.isImplied = "d", true
	case !d.tombstonesDelete:
		tx.setFault(operators.CodeIgnored, ignoredTombstone)
	}
}

const ignoredTombstone = `the record is a tombstone; if your connector sends no delete event before a tombstone, ` +
	`set "tombstones: delete"`

// isMarkedDeleted recognises a flattened deletion. It has the old row's values, which must not be taken for new ones.
func (tx *txn) isMarkedDeleted() bool {
	row := tx.root.UnwrapSchema()
	return string(row.Member("__deleted").Bytes()) == "true" || row.Member("__op").IsText("d") || string(tx.findHeader("__op").Bytes()) == "d"
}

func (tx *txn) readDebezium() {
	var err error
	if tx.change, err = debezium.ReadChange(tx.raw.Key, tx.root.Bytes(), tx.raw.Headers); err != nil {
		tx.setFault(wire.CodeMappingFailed, err.Error())
	} else if tx.change.Op == "" && tx.decoder.tables == nil {
		tx.setFault(operators.CodeIgnored, "the record is a Debezium heartbeat or other metadata")
	}
	if tx.root = tx.parseOnce(&tx.row, tx.change.Row); tx.key.Kind == wire.Object {
		tx.key = tx.parseLoosely(tx.change.Key)
	}
}

// readOutbox finds the message in a change of an outbox table, or in what Debezium's EventRouter has made of one.
func (tx *txn) readOutbox() {
	value := tx.root.UnwrapSchema()
	isEnvelope := value.Member("op").Kind == wire.Text && (value.Member("source").Kind == wire.Object || value.Member("after").Kind == wire.Object)
	if isEnvelope || value.Member("payload").Kind != wire.Absent || value.Member("__deleted").Kind != wire.Absent || value.Member("__op").Kind != wire.Absent {
		tx.readDebezium()
	} else {
		tx.row = value
	}
	if op := tx.change.Op; op == "d" || op == "t" || op == "u" && (isEnvelope || value.Member("__op").Kind != wire.Absent) {
		tx.setFault(operators.CodeIgnored, "only inserts into an outbox table are treated as messages")
	}
	tx.root, tx.id = tx.row.Member("payload"), tx.findHeader("id")
	if tx.id.Kind == wire.Absent && tx.change.Op != "" {
		tx.id = tx.row.Member("id")
	}
	if tx.root.Kind == wire.Absent {
		tx.root = tx.row
	}
	tx.root = tx.parseEmbedded(tx.root)
}

// parseLoosely reads a key or header, which is JSON or else plain text.
func (tx *txn) parseLoosely(text []byte) wire.Value {
	if tx.work += len(text); len(text) > 0 && (text[0] == '{' || text[0] == '[' || text[0] == '"') {
		if v, code := tx.parser.ParseJSON(text); code == "" {
			return v.UnwrapSchema()
		}
	}
	return wire.NewValue(wire.Text, text)
}

func (tx *txn) parseOnce(v *wire.Value, text []byte) wire.Value {
	if v.Kind == wire.Absent && len(text) > 0 {
		var code string
		if *v, code = tx.parser.ParseJSON(text); code != "" {
			tx.setFault(code, "the change's row: "+wire.DescribeCode(code))
		}
	}
	return *v
}

func (tx *txn) parseEmbedded(v wire.Value) wire.Value {
	tx.checkAvailable("a column with JSON", v)
	inner, code := tx.parser.ParseEmbedded(v)
	if code != "" {
		tx.readText(v) // a failure is not cached, so it counts as work
		tx.setFault(code, "the JSON inside a string: "+wire.DescribeCode(code))
	}
	return inner
}

// checkAvailable refuses what Debezium writes for a large column that an update has left as it was.
func (tx *txn) checkAvailable(at string, v wire.Value) {
	if tx.isUnavailable(v) {
		tx.failValue(at, "Debezium omitted the column's value; "+replicaIdentityHint)
	}
}

func (tx *txn) isUnavailable(v wire.Value) bool {
	return tx.change.Op != "" && v.IsText(debezium.Unavailable)
}
