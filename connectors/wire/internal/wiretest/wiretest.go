// Package wiretest has the records and helpers that the tests of package wire and of its formats share.
//
// It does not import wire, so that the tests inside that package can use it. Start at [Decode].
package wiretest

import (
	"anabranch.dev/connectors"
	"anabranch.dev/operators"
)

// Failer is what a test or a property has to fail with.
type Failer interface {
	Helper()
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// Decode decodes one record that must give exactly one event.
func Decode(t Failer, d connectors.Decoder, r connectors.RawRecord) operators.Event {
	t.Helper()
	var events []operators.Event
	mark := d.Decode("sales", &r, func(e operators.Event) { events = append(events, e) })
	if len(events) != 1 || mark.Time != 0 {
		t.Fatalf("Decode(%q) gave %d events and mark %v; want 1 and none", r.Value, len(events), mark)
	}
	return events[0]
}

// Collect decodes a record and returns all that it gives.
func Collect(d connectors.Decoder, r connectors.RawRecord) (events []operators.Event, mark operators.Mark) {
	mark = d.Decode("sales", &r, func(e operators.Event) { events = append(events, e) })
	return events, mark
}

// FieldOf returns the value of a reject's field, or "".
func FieldOf(fields []operators.Field, name string) string {
	for _, f := range fields {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}

// WithMembers puts members in front of an object's.
func WithMembers(members, object string) string { return "{" + members + "," + object[1:] }
