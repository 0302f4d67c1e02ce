package wire

import (
	"maps"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
)

// This file and value.go are what package mapping needs of a Decoder.

// Reasons for which a record of a topic with a mapping is refused.
const (
	// CodeMappingUnmatched: the record meets the condition of no rule.
	//
	// Advice: The field `detail` lists the tested paths.
	CodeMappingUnmatched = "mapping_unmatched"
	// CodeMappingFailed: a value cannot be converted as the mapping says.
	//
	// Advice: The field `detail` gives the position in the mapping.
	CodeMappingFailed = "mapping_failed"
	// CodeSchemaUnknown: the schema registry does not know the record's schema.
	//
	// Advice: Redrive once the schema is registered.
	CodeSchemaUnknown = "schema_unknown"
)

// ListTopicShapes returns the event types that may come from a topic, and the names of those that only the
// API takes. A type without tags has no Root, and a reader's batch has only its name.
func (d *Decoder) ListTopicShapes() (shapes []Shape, apiOnly []string) {
	kinds := maps.Clone(kindsByName)
	kinds[TypeTagsRead] = &kind{}
	maps.Copy(kinds, d.custom)
	for _, name := range slices.Sorted(maps.Keys(kinds)) {
		if d.plan == nil || d.plan.Input(name) != nil && d.plan.Input(name).Topic != "" {
			shapes = append(shapes, Shape{name, kinds[name].make, kinds[name].root})
		}
	}
	if d.plan != nil {
		for _, in := range d.plan.Inputs {
			if in.Topic == "" {
				apiOnly = append(apiOnly, in.Type)
			}
		}
	}
	return shapes, apiOnly
}

// HashRecord returns the keyed hash by which a dead letter stands for a record's value.
func (d *Decoder) HashRecord(value []byte) []byte { return d.privacy.hashRecord(value) }

// IsTooLarge reports whether a record is refused for its size.
func (d *Decoder) IsTooLarge(r *connectors.RawRecord) bool {
	return r.TooLarge || len(r.Value) > d.maxBytes
}

// ParseRecord parses a record's value, which is JSON or MessagePack in any encoding that events may have.
func (d *Decoder) ParseRecord(p *Parser, r *connectors.RawRecord) (Value, *operators.Reject) {
	doc := p.takeDocument()
	if doc.ParseJSON(r.Value) {
		return valueAt(doc, 0), nil
	}
	tx := d.scratch.Get().(*txn)
	defer d.scratch.Put(tx)
	tx.beginRecord("", r)
	defer tx.endRecord()
	value, code := tx.unwrapValue(d.maxBytes)
	switch {
	case code != "":
		return Value{}, tx.rejectRecord(code).Reject
	case isMessagePack(tx.headers.contentType):
		doc.ParseMessagePack(value)
	default:
		doc.ParseJSON(value)
	}
	if doc.Code != "" {
		tx.doc.Code, tx.doc.At = doc.Code, doc.At
		return Value{}, tx.rejectRecord(tx.withHint(doc.Code, syntaxHint(doc))).Reject
	}
	return valueAt(doc, 0), nil
}
