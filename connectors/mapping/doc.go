// Package mapping turns the records of a topic that somebody else designed into events, as
// docs/reference/mappings.md describes.
//
// A mapping is compiled once, against the fields of the event types that it names. For each record it
// writes events in JSON and has [wire.Decoder] read them, so that validation and pseudonyms exist only
// once. The same record and mapping always give the same events; earlier records decide only whether
// a tombstone is ignored or refused. Only [Decoder.Prepare] does I/O, and the package starts no goroutine.
//
// Start at [Decoder.Decode]. record.go unpacks a record, rule.go compiles rules and event.go applies them.
// The parts of a rule are in field.go, value.go, path.go and condition.go. change.go adds what is known of a database.
// A [FileMapper] applies the same rules to the files of an import: table.go binds paths to columns, and group.go joins rows.
package mapping
