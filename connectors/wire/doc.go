// Package wire turns the bytes of records into events and outgoing records into
// bytes. The outside form is JSON, in the shape of docs/reference/topics; records may
// also come in as MessagePack with the same names, and either may be the payload
// of a CloudEvent.
//
// [Decoder] is a pure function of a record: the same bytes give the same events
// on every node, at any time. It checks everything that can be judged from the
// bytes alone (syntax, limits, required fields, units, closed lists) and gives
// every fault one stable code, in code.go. What needs knowledge, such as an
// unknown store or a clock that is off, is judged in the core.
//
// Privacy begins here. Identifiers of persons leave Decode only as keyed
// pseudonyms ([Pseudonymiser]); every string field of an input event has a privacy
// class in its tag (docs/reference/declaring-events.md). Rejects show only the fields that
// shown.go selects, and of these only values that look like codes. The values of chosen identifier types are
// also kept, encrypted (recipient.go).
//
// Package document checks JSON and MessagePack and cuts them into the same
// nodes; from there on there is one path. Types are decoded and encoded
// through their Visit methods: their rules are derived from their tags once, in
// kind.go and field.go. Users' types without tags go by the names in legacy.go.
//
// The records of other products, such as RFID readers and analytics tools, are read only
// by a decoder that was given their [Format]. Package retailwire lists those of retail.
// Nothing registers itself, and a record without its format becomes a dead letter.
//
// How values are written:
//
//   - times: RFC 3339 in UTC, to the microsecond; null when not set
//   - durations: fields ending in _us, whole microseconds as a JSON number
//   - money and other decimals: strings with two to six places ("2.55")
//   - lat, lon and fields ending in _dbm: JSON numbers without trailing zeros (51.5)
//   - hashes: lower-case hexadecimal
//
// How they are read: a record is unwrapped (encoding.go) and split (batch.go); numbers, times, names
// and contacts each get one spelling (package notation, identifier.go); null
// and "" stand for a field that is not there; unknown fields are ignored and told
// (unknown.go); a known field given twice is refused.
//
// No goroutines; a Decoder, an Encoder and a Pseudonymiser are safe for
// concurrent use. Start at [Decoder.Decode], then object.go and reader.go.
package wire
