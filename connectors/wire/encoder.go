package wire

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/internal/lib/tracecontext"
	"anabranch.dev/operators"
)

// Encoder turns outgoing records into bytes: the envelope, the payload's fields
// beside it, and the cause. It implements [connectors.Encoder].
type Encoder struct {
	source  string
	topics  map[string]string
	program string
	privacy *Pseudonymiser

	recipientTypes []string
}

// Version is the version of this package's rules: what is refused, how
// identifiers are normalised, how values are written. Dead letters name it.
const Version = 3

// EncoderConfig configures an [Encoder].
type EncoderConfig struct {
	// Cluster is the cluster's name: records come from "anabranch/<cluster>".
	Cluster string
	// Topics maps the aliases of all topics, in and out, to Kafka's names.
	Topics map[string]string
	// Program is the version of the program, for dead letters.
	Program string
	// Privacy makes the codes of coupons. Without it they are left empty.
	Privacy *Pseudonymiser
	// RecipientTypes are the identifier types whose values the encoder decrypts. It omits all other recipients. Set it
	// only for records that go to Kafka.
	RecipientTypes []string
}

// Validate reports every fault.
func (c *EncoderConfig) Validate() error {
	var faults []error
	if c.Cluster == "" {
		faults = append(faults, errors.New("wire: the encoder's cluster name is missing"))
	}
	if len(c.RecipientTypes) > 0 && c.Privacy == nil {
		faults = append(faults, errors.New("wire: the encoder has recipient types, but no key"))
	}
	for alias, name := range c.Topics {
		if name == "" {
			faults = append(faults, fmt.Errorf("wire: topic %s has no Kafka name", alias))
		}
	}
	return errors.Join(faults...)
}

var _ connectors.BufferEncoder = (*Encoder)(nil)

// NewEncoder makes an Encoder.
func NewEncoder(cfg EncoderConfig) (*Encoder, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return &Encoder{source: "anabranch/" + cfg.Cluster, topics: cfg.Topics, program: cfg.Program, privacy: cfg.Privacy,
		recipientTypes: cfg.RecipientTypes}, nil
}

// Encode implements [connectors.Encoder]. The payload must be decoded.
func (e *Encoder) Encode(r *operators.Record) (connectors.OutRecord, error) {
	return e.EncodeInto(&connectors.OutBuffer{Bytes: make([]byte, 0, 1024)}, r)
}

// EncodeInto implements [connectors.BufferEncoder].
func (e *Encoder) EncodeInto(buf *connectors.OutBuffer, r *operators.Record) (connectors.OutRecord, error) {
	topic, ok := e.topics[r.Topic]
	switch {
	case !ok:
		return connectors.OutRecord{}, fmt.Errorf("record %s: topic %q has no Kafka name", r.ID, r.Topic)
	case r.Payload.Value == nil:
		return connectors.OutRecord{}, fmt.Errorf("record %s: its payload is not decoded", r.ID)
	}
	b, first := buf.Bytes, len(buf.Headers)
	added := func(longer []byte) []byte {
		from := len(b)
		b = longer
		return b[from:len(b):len(b)]
	}
	var value []byte
	if _, isTombstone := r.Payload.Value.(*operators.Tombstone); !isTombstone {
		value = added(e.appendValue(b, r))
	}
	key := added(append(b, r.Key...))
	headers := slices.Grow(buf.Headers, len(outHeaders))[:first+len(outHeaders)]
	h := headers[first:]
	copy(h, outHeaders)
	h[1].Value = added(append(b, r.ID...))
	h[2].Value = added(append(b, e.source...))
	h[3].Value = added(append(b, r.Type...))
	h[4].Value = added(notation.AppendWall(b, r.Time))
	if trace := r.Cause.Trace; trace != "" {
		parent := added(append(b, tracecontext.Parent(trace)...))
		headers = append(headers, connectors.Header{Key: headerTrace, Value: parent})
		if state := tracecontext.State(trace); state != "" {
			headers = append(headers, connectors.Header{Key: headerTraceState, Value: added(append(b, state...))})
		}
	}
	buf.Bytes, buf.Headers = b, headers
	return connectors.OutRecord{Topic: topic, Key: key, Value: value, Headers: slices.Clip(headers[first:])}, nil
}

// outHeaders are the headers of an outgoing record, with the values that all share.
var outHeaders = []connectors.Header{
	0: {Key: headerSpecVersion, Value: []byte("1.0")},
	1: {Key: headerID}, 2: {Key: headerSource}, 3: {Key: headerType}, 4: {Key: headerTime},
	5: {Key: headerContentType, Value: []byte("application/json")},
}

// Value returns the record's JSON for the live feed. Unlike on Kafka, a tombstone has the common fields.
func (e *Encoder) Value(r *operators.Record) ([]byte, error) {
	if r.Payload.Value == nil {
		return nil, fmt.Errorf("record %s: its payload is not decoded", r.ID)
	}
	return e.appendValue(make([]byte, 0, 1024), r), nil
}

func (e *Encoder) appendValue(b []byte, r *operators.Record) []byte {
	w := writer{b: append(b, '{')}
	w.writeString("id", r.ID)
	w.writeString("source", e.source)
	w.writeString("type", r.Type)
	w.Time("time", &r.Time)
	w.writeString("key", r.Key)
	w.Uint("number", &r.Number)
	if d, ok := r.Payload.Value.(*operators.DeadLetter); ok {
		e.writeDeadLetter(&w, d)
	} else {
		e.openRecipients(e.addCouponCode(r.Payload.Value)).Visit(&w)
		w.BeginStruct("cause")
		e.writeCause(&w, &r.Cause)
		w.EndStruct()
	}
	return append(w.b, '}')
}

// writeCause writes the fields of a cause: a position in Kafka, or the source of an
// API event.
func (e *Encoder) writeCause(w *writer, c *operators.Cause) {
	if c.Topic == "" {
		w.writeString("source", c.Source)
	} else {
		w.writeString("topic", e.topicName(c.Topic))
		w.Int("partition", &c.Partition)
		w.Int("offset", &c.Offset)
	}
	w.writeString("id", c.ID)
}

// topicName is Kafka's name of a topic, or its alias if it has none (any more).
func (e *Encoder) topicName(alias string) string {
	if name, ok := e.topics[alias]; ok {
		return name
	}
	return alias[strings.IndexByte(alias, ':')+1:] // an added topic is INPUT:NAME
}

// writeDeadLetter writes where a message came from and why it could not be applied.
func (e *Encoder) writeDeadLetter(w *writer, d *operators.DeadLetter) {
	w.writeString("reason", d.Code)
	w.writeString("stage", d.Stage)
	w.writeString("failed", d.Type)
	w.writeString("failed_key", ShownKey(d.Key))
	w.BeginStruct("origin")
	e.writeCause(w, &d.Cause)
	if d.Cause.Topic != "" {
		w.writeString("topic_id", d.TopicID)
		w.writeString("source", d.Cause.Source)
	}
	w.Int("index", &d.Cause.Index)
	w.Time("time", &d.Cause.Time)
	w.EndStruct()
	w.Bytes("hash", &d.Hash)
	w.BeginStruct("fields")
	for i := range d.Fields {
		w.writeString(d.Fields[i].Name, d.Fields[i].Value)
	}
	w.EndStruct()
	w.BeginStruct("versions")
	wire := int64(Version)
	w.Int("wire", &wire)
	w.writeString("program", e.program)
	w.EndStruct()
}

// identifierKey is the key of an identifier: its type and its pseudonym.
var identifierKey = regexp.MustCompile(`^[a-z][0-9a-z_-]*:[0-9a-f]{32}$`)

// ShownKey shortens a pseudonym in a key to six digits, for display.
func ShownKey(key string) string {
	if identifierKey.MatchString(key) {
		return key[:strings.IndexByte(key, ':')+7]
	}
	return key
}
