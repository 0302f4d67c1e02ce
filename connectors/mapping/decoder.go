package mapping

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/registry"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
)

// Decoder decodes the records of one topic by its mapping. It is safe for concurrent use.
type Decoder struct {
	events        *wire.Decoder
	schemas       *registry.Registry // may be nil
	keys, values  *registry.Subject
	topic, source wire.Value
	types         map[string]*target
	scratch       sync.Pool // of *txn

	capture
	format           string
	rules            []*rule
	paths            []*path
	keyPaths         []*path // see [listKeyPaths]
	isEmpty          bool    // the mapping says nothing, so the records may have any form that events have
	isFile           bool    // it serves a [FileMapper]
	readsKey         bool
	tombstonesDelete bool
	findsDeletions   bool // it has no format, and does not read Debezium's marks itself

	// If the mapping is silent about tombstones, the last row tells whether ignoring one would lose a deletion.
	checksTombstones bool
	needsTombstone   atomic.Bool

	refusedIfNew error // see [Decoder.CheckNew]
}

var (
	_ connectors.Decoder    = (*Decoder)(nil)
	_ connectors.Preparer   = (*Decoder)(nil)
	_ connectors.Compiler   = (*Decoder)(nil)
	_ connectors.NewChecker = (*Decoder)(nil)
)

const (
	formatDebezium = "debezium"
	formatOutbox   = "outbox"
)

// formats takes the names of encodings too, although each record tells its own.
var formats = map[string]string{formatDebezium: formatDebezium, formatOutbox: formatOutbox, "json": "", "avro": "", "protobuf": ""}

// New compiles a topic's mapping, and reports all its faults. events must know the plan's types already.
// schemas is nil if there is no registry.
func New(t connectors.Topic, events *wire.Decoder, schemas *registry.Registry) (*Decoder, error) {
	var spec object
	text := json.NewDecoder(strings.NewReader(cmp.Or(t.Mapping, "{}")))
	text.UseNumber()
	if err := text.Decode(&spec); err != nil {
		return nil, fmt.Errorf("mapping: expected key-value pairs: %w", err)
	}
	shapes, apiOnly := events.ListTopicShapes()
	c := compiler{types: map[string]*target{}, apiOnly: apiOnly, isStored: t.Version > 0}
	for _, shape := range shapes {
		c.types[shape.Type] = describeType(shape)
	}
	if spec["format"] != nil {
		c.format = readChoice(&c, "mapping.format", spec["format"], formats)
		delete(spec, "format")
	}
	db := c.compileCapture(spec)
	d := &Decoder{capture: db, events: events, schemas: schemas, topic: makeText(t.Name), source: makeText("kafka/" + t.Name), types: c.types,
		format: c.format, isEmpty: len(spec) == 0 && c.format == "", tombstonesDelete: c.format == ""}
	if db.tables == nil {
		d.rules = c.compileRules(spec)
		c.checkOrderRows(d.rules, &db)
	}
	if spec["tombstones"] != nil {
		d.tombstonesDelete = readChoice(&c, "mapping.tombstones", spec["tombstones"], map[string]bool{"delete": true, "ignore": false})
	}
	if err := errors.Join(c.faults...); err != nil {
		return nil, err
	}
	d.keys, d.values = registry.NewSubjects(t.Name)
	if c.format == formatDebezium {
		d.keyPaths = listKeyPaths(d.rules)
	}
	d.refusedIfNew = c.refusedIfNew
	d.paths, d.readsKey = c.paths, c.format == formatDebezium || hasRoot(c.paths, "$key")
	d.checksTombstones = c.format == formatDebezium && spec["tombstones"] == nil && slices.ContainsFunc(d.rules, (*rule).canDelete)
	d.findsDeletions = c.format == "" && !d.isEmpty && !strings.Contains(t.Mapping, "__deleted") && !strings.Contains(t.Mapping, "__op")
	d.scratch.New = func() any { return newTxn(d) }
	return d, nil
}

func hasRoot(paths []*path, name string) bool {
	return slices.ContainsFunc(paths, func(p *path) bool { return p.rootName == name })
}

// Decode implements [connectors.Decoder]. A record gives at least one event, which may be a reject, unless it is a mark.
func (d *Decoder) Decode(alias string, r *connectors.RawRecord, emit func(operators.Event)) operators.Mark {
	if r.Control || d.events.IsTooLarge(r) || d.isEmpty && !d.isValueFramed(r) && !d.isKeyFramed(r) {
		return d.events.Decode(alias, r, emit)
	}
	tx := d.scratch.Get().(*txn)
	defer d.scratch.Put(tx)
	defer tx.endRecord()
	tx.alias, tx.raw = alias, *r
	tx.unpackRecord()
	if r.Unpacked = tx.raw.Unpacked; tx.fault == nil && tx.needsNoMapping() {
		return d.events.Decode(alias, &tx.raw, emit)
	}
	if tx.fault == nil {
		tx.readChange()
	}
	switch {
	case tx.fault != nil:
	case d.tables != nil:
		tx.readEnd()
	default:
		tx.applyRules()
		tx.deleteFormerItem()
	}
	if tx.isImplied && (tx.fault != nil || slices.ContainsFunc(tx.events, isRejected)) { // the deletion has had that fault
		tx.fault = nil
		tx.setFault(operators.CodeIgnored, ignoredTombstone)
	}
	if tx.fault != nil {
		// It has no id, so that a redrive does not take it for the first of several events.
		tx.events = append(tx.events[:0], operators.Event{Offset: r.Offset, Type: unmappedType, Source: string(d.source.Bytes()),
			Trace: wire.ReadTrace(r.Headers), Reject: tx.fault})
	} else {
		r.Unpacked = max(r.Unpacked, tx.written)
	}
	// One of several events keeps the hash of its own text, by which a redrive tells it from the others.
	if why := tx.events[0].Reject; len(tx.events) == 1 && why != nil && why.Code != operators.CodeIgnored {
		why.Hash = d.events.HashRecord(r.Value)
	}
	if d.format == formatDebezium && tx.change.SharedOrder != "" {
		tx.markBinlog()
	}
	if d.transactions != "" && tx.change.Op != "" {
		tx.markTransaction()
	}
	for i := range tx.events {
		emit(tx.events[i])
	}
	return operators.Mark{}
}

func isRejected(e operators.Event) bool { return e.Reject != nil }

// unmappedType stands for the type of a record that has not become an event. A node knows by
// this name that a redrive has to apply all of the record's events.
const unmappedType = "record"

func (d *Decoder) isValueFramed(r *connectors.RawRecord) bool {
	return d.schemas != nil && d.values.IsFramed(r.Value, r.Headers)
}

func (d *Decoder) isKeyFramed(r *connectors.RawRecord) bool {
	return d.schemas != nil && d.keys.IsFramed(d.selectKey(r), r.Headers)
}

// selectKey returns the key only if it is needed, since a binary key may look as if it had a schema.
func (d *Decoder) selectKey(r *connectors.RawRecord) []byte {
	if d.readsKey || r.Value == nil && d.tombstonesDelete {
		return r.Key
	}
	return nil
}

// IsPrepared implements [connectors.Preparer].
func (d *Decoder) IsPrepared(r *connectors.RawRecord) bool {
	return r.Control || (!d.isValueFramed(r) || d.schemas.HasSchema(d.values.FindFrame(r.Value, r.Headers))) &&
		(!d.isKeyFramed(r) || d.schemas.HasSchema(d.keys.FindFrame(r.Key, r.Headers)))
}

// Prepare implements [connectors.Preparer].
func (d *Decoder) Prepare(ctx context.Context, r *connectors.RawRecord) (err error) {
	if !r.Control && d.isValueFramed(r) {
		err = d.schemas.FetchSchema(ctx, d.values.FindFrame(r.Value, r.Headers))
	}
	if err == nil && !r.Control && d.isKeyFramed(r) {
		err = d.schemas.FetchSchema(ctx, d.keys.FindFrame(r.Key, r.Headers))
	}
	return err
}

// IsCompiling implements [connectors.Compiler].
func (d *Decoder) IsCompiling(r *connectors.RawRecord) bool {
	return d.isValueFramed(r) && d.schemas.IsCompiling(d.values.FindFrame(r.Value, r.Headers)) ||
		d.isKeyFramed(r) && d.schemas.IsCompiling(d.keys.FindFrame(r.Key, r.Headers))
}

// ListEmptyPaths returns the paths that were followed but have not led to a value in any record so far.
// They may be misspelled.
func (d *Decoder) ListEmptyPaths() (texts []string) {
	for _, p := range d.paths {
		if p.missed.Load() && !slices.Contains(texts, p.text) &&
			!slices.ContainsFunc(d.paths, func(q *path) bool { return q.text == p.text && q.found.Load() }) {
			texts = append(texts, p.text)
		}
	}
	return texts
}
