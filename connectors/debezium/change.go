// Package debezium reads the change records that Debezium writes: envelopes and flattened
// rows, with or without Kafka Connect's schema. It turns Connect's encodings of decimals,
// dates and times into plain JSON, and knows nothing of events.
//
// It does no I/O, and its errors never quote a value. Start at [ReadChange].
package debezium

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// Change is what happened to one row of a table.
type Change struct {
	// Op is c (created), r (read by a snapshot), u (updated), d (deleted), t (the table was
	// truncated) or tombstone. It is empty for heartbeats and other records about no row.
	// A flattened row that does not say counts as updated.
	Op string
	// These are plain JSON, or nil. The Row of a deletion is the old row, or else the key.
	// They may share memory with the record.
	Row, Before, Key, Source []byte
	// Time is when the database made the change, or 0 if the record does not say.
	Time state.Time
	// Position differs between changes, and is the same if Debezium sends one again. It is
	// empty for snapshots, and for records without a key or a place in the database's log.
	Position string
	// Order sorts as the changes of a row were made. It is empty if the record has no place in the database's log.
	Order string
	// SharedOrder is the prefix of Order that all changes of a compressed transaction share. It is set only for
	// MySQL's changes that have a Position.
	SharedOrder string
	// Sent is when Debezium processed the change, or 0 if the record does not say.
	Sent state.Time
	// Snapshot is Debezium's word for a snapshot's row, such as true, last or incremental.
	Snapshot string
	// Transaction is the id of the change's transaction, and Number its place there. Both are zero without transaction metadata.
	Transaction string
	Number      int64
	// End is set for the record that closes a transaction.
	End *End
	// NeedsTombstone is set for a flattened row without __deleted. Only a tombstone will tell of its deletion.
	NeedsTombstone bool

	sentKey []byte // before [unquoteDocumentKey], which must not change the ids of earlier releases
}

// ReadChange reads a record whose value is JSON, or nil for a tombstone.
// A key that is not JSON is read as a string.
func ReadChange(key, value []byte, headers []connectors.Header) (c Change, err error) {
	if c.Key, err = readJSONOrText(key); err != nil {
		return Change{}, fmt.Errorf("key: %w", err)
	}
	c.sentKey, c.Key = c.Key, unquoteDocumentKey(c.Key)
	if value != nil && !json.Valid(value) {
		return Change{}, errors.New("the value is not JSON")
	}
	if value, err = removeSchema(bytes.TrimSpace(value)); err != nil {
		return Change{}, err
	}
	if value == nil {
		return Change{Op: "tombstone", Row: c.Key, Key: c.Key}, nil
	}
	value = unquoteObject(value)
	switch record := splitObject(value); {
	case !isObject(value):
		err = errors.New("the value is neither a Debezium envelope nor a flattened row")
	case isEnvelope(record):
		err = c.readEnvelope(record)
	case isBoundary(record):
		c.End, err = readEnd(record)
	case !isMetadata(record):
		err = c.readFlattened(value, record, headers)
	}
	if err != nil {
		return Change{}, err
	}
	return c, nil
}

func isEnvelope(o object) bool {
	return o.has("op") && (o.has("after") || o.has("before") || isObject(o.get("source")))
}

// isMetadata recognises heartbeats and changes of a table's definition.
func isMetadata(o object) bool {
	return len(o) == 1 && o.has("ts_ms") || isObject(o.get("source")) && (o.has("ddl") || o.has("tableChanges"))
}

func (c *Change) readEnvelope(o object) error {
	c.Op, c.Source = readText(o.get("op")), o.get("source")
	c.Row, c.Before = unquoteObject(o.get("after")), unquoteObject(o.get("before"))
	if c.Op == "d" {
		c.Row = c.Before
	}
	transaction := splitObject(o.get("transaction"))
	c.readTransaction(transaction.get("id"), transaction.get("total_order"))
	return c.completeChange(splitObject(c.Source), readTime(o))
}

// readFlattened reads what the transformation ExtractNewRecordState leaves: the row, and parts
// of the envelope in fields or headers whose names begin with two underscores.
func (c *Change) readFlattened(value []byte, fields object, headers []connectors.Header) error {
	for _, h := range headers {
		if strings.HasPrefix(h.Key, "__") && !strings.HasPrefix(h.Key, "__debezium") {
			v, err := readJSONOrText(h.Value)
			if err != nil {
				return fmt.Errorf("header: %w", err)
			}
			fields = append(fields, member{escapeName(h.Key), v})
		}
	}
	var envelope, source object
	for _, f := range fields {
		name, added := bytes.CutPrefix(f.name, []byte("__"))
		switch {
		case !added || f.value == nil:
		case slices.Contains([]string{"op", "deleted", "ts_ms", "ts_us", "ts_ns"}, string(name)):
			envelope = append(envelope, member{name, f.value})
		default:
			if name = bytes.TrimPrefix(name, []byte("source_")); len(source) < maxSourceFields && !source.has(string(name)) {
				source = append(source, member{name, f.value})
			}
		}
	}
	c.Op, c.Row = cmp.Or(readText(envelope.get("op")), "u"), value
	c.NeedsTombstone = c.Op != "d" && !envelope.has("deleted")
	if readText(envelope.get("deleted")) == "true" {
		c.Op = "d"
	}
	if source != nil {
		c.Source = source.joinMembers()
	}
	c.readTransaction(source.get("transaction_id"), source.get("transaction_total_order"))
	return c.completeChange(source, readTime(envelope))
}

// maxSourceFields is more than any connector has. It bounds the search for repeated names.
const maxSourceFields = 64

// completeChange does what envelopes and flattened rows have in common. sent is when Debezium saw the change.
func (c *Change) completeChange(source object, sent state.Time) error {
	c.Time, c.Sent = cmp.Or(readTime(source), sent), sent
	switch c.Op {
	case "m": // an application's message in PostgreSQL's log
		c.Op = ""
		return nil
	case "t":
		return nil
	case "d":
		if c.Row == nil {
			c.Row = c.Key
		}
	case "c", "r", "u":
		if !isObject(c.Row) {
			return errors.New("the Debezium envelope has no row in its 'after' field")
		}
	default:
		return errors.New("op must be one of c, r, u, d, t, m")
	}
	if c.Row == nil {
		return errors.New("the delete event has neither the old row nor a key")
	}
	c.Row = restoreUnavailable(c.Row, c.Before)
	if c.Op == "r" {
		c.Snapshot = readText(source.get("snapshot"))
	}
	if place := findLogPlace(source); place != nil {
		c.Order = formatPosition(source, place.order)
		if c.Op != "r" && c.Key != nil {
			c.Position = place.hashChange(c, source)
			c.SharedOrder = formatPosition(source, place.order[:place.shared])
		}
	}
	return nil
}

func readTime(o object) state.Time {
	if us, err := strconv.ParseInt(readText(o.get("ts_us")), 10, 64); err == nil && us > 0 {
		return state.Time(us)
	}
	if ms, err := strconv.ParseInt(readText(o.get("ts_ms")), 10, 64); err == nil && ms > 0 && ms < math.MaxInt64/1000 {
		return state.Time(ms * 1000)
	}
	return 0
}
