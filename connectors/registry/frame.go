package registry

import (
	"encoding/binary"
	"fmt"

	"anabranch.dev/connectors"
)

// Subject stands for the keys or the values of one topic. An id is unique only within one of a registry's
// contexts, which the registry finds by the subject's name.
type Subject struct {
	name string
	// These are names of headers.
	confluentID, globalID, contentID, encoding, message string
}

// NewSubjects returns the subjects of a topic, named as Confluent's serializers do by default.
func NewSubjects(topic string) (key, value *Subject) {
	return newSubject(topic, "key"), newSubject(topic, "value")
}

func newSubject(topic, part string) *Subject {
	apicurio, message := "apicurio."+part, "apicurio.protobuf.type"
	if part == "key" {
		message += ".key"
	}
	return &Subject{name: topic + "-" + part, message: message, confluentID: "__" + part + "_schema_id",
		globalID: apicurio + ".globalId", contentID: apicurio + ".contentId", encoding: apicurio + ".encoding"}
}

// idKind says how a record names its schema.
type idKind uint8

const (
	plainID   idKind = iota
	guid             // Confluent's, which is the same in all contexts
	globalID         // Apicurio's, of one version of an artifact
	contentID        // Apicurio's, of a schema's text
)

// schemaID names a schema for one subject.
type schemaID struct {
	subject string
	number  int64
	guid    [16]byte
	kind    idKind
}

func (id schemaID) String() string {
	switch g := id.guid; id.kind {
	case guid:
		return fmt.Sprintf("%x-%x-%x-%x-%x", g[:4], g[4:6], g[6:8], g[8:10], g[10:])
	case globalID:
		return fmt.Sprint("with globalId ", id.number)
	case contentID:
		return fmt.Sprint("with contentId ", id.number)
	}
	return fmt.Sprint(id.number)
}

func (id schemaID) isApicurio() bool { return id.kind == globalID || id.kind == contentID }

// Frame is a key or value that names its schema.
type Frame struct {
	id schemaID
	payload
	err error // about a header
}

// payload is what a schema decodes.
type payload struct {
	body []byte
	// Protobuf needs to know which message of the schema the body is. Confluent says so by indexes after
	// the id, and Apicurio by a name in a header.
	selector   []byte
	isInHeader bool // the id is, and so is the selector
	isByName   bool
}

// Confluent's ids are these, before the data or in a header. Protobuf's indexes follow them.
//
//	0 (1 byte) | id (4, big endian, signed)
//	1 (1 byte) | GUID (16)
//
// Apicurio's headers hold an id in 8 bytes, big endian.
const (
	plainIDBytes    = 5
	guidBytes       = 17
	apicurioIDBytes = 8
)

// IsFramed reports whether a key or value names a schema.
func (s *Subject) IsFramed(data []byte, headers []connectors.Header) bool {
	return hasPlainID(data) || data != nil && s.findIDHeader(headers) != nil
}

func hasPlainID(b []byte) bool { return len(b) >= plainIDBytes && b[0] == 0 }

func readPlainID(b []byte) int64 { return int64(int32(binary.BigEndian.Uint32(b[1:]))) }

// findIDHeader returns the last header with an id, as the vendors' deserializers do.
func (s *Subject) findIDHeader(headers []connectors.Header) (found *connectors.Header) {
	for i := range headers {
		switch h := &headers[i]; {
		case h.Value == nil:
		case h.Key == s.confluentID, h.Key == s.globalID, h.Key == s.contentID:
			found = h
		case h.Key == s.encoding && string(h.Value) == "JSON": // Avro's JSON, which is read like any other
			return nil
		}
	}
	return found
}

// FindFrame splits a key or value that [Subject.IsFramed]. A header comes first, since Avro may begin with a zero.
func (s *Subject) FindFrame(data []byte, headers []connectors.Header) Frame {
	f := Frame{id: schemaID{subject: s.name}}
	h := s.findIDHeader(headers)
	if h == nil {
		f.id.number, f.body = readPlainID(data), data[plainIDBytes:]
		return f
	}
	f.body, f.isInHeader = data, true
	switch v := h.Value; {
	case h.Key != s.confluentID && len(v) == apicurioIDBytes:
		f.id.kind, f.id.number = globalID, int64(binary.BigEndian.Uint64(v))
		if h.Key == s.contentID {
			f.id.kind = contentID
		}
		f.selector, f.isByName = s.findMessageName(headers), true
	case h.Key == s.confluentID && hasPlainID(v):
		f.id.number, f.selector = readPlainID(v), v[plainIDBytes:]
	case h.Key == s.confluentID && len(v) >= guidBytes && v[0] == 1:
		f.id.kind, f.id.guid, f.selector = guid, [16]byte(v[1:]), v[guidBytes:]
	default:
		f.err = fmt.Errorf("the header %s does not contain a schema id", h.Key)
	}
	return f
}

// findMessageName reads the last header in which Apicurio names a Protobuf message.
func (s *Subject) findMessageName(headers []connectors.Header) (name []byte) {
	for _, h := range headers {
		if h.Key == s.message {
			name = h.Value
		}
	}
	return name
}
