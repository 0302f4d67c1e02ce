package analytics

import (
	"cmp"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/state"
)

// callTimes are the times of an analytics call, as they were sent.
type callTimes struct {
	settled       string // stated by the sender as true, or already corrected by a collector
	created, sent string // by the device's clock
	received      string // by a collector's clock

	neverAhead bool // without a send time, the receipt still bounds the device's time
	doubted    bool // a settled time after the receipt is the device's after all
}

// findEventTime returns received − (sent − created), in which the error of the device's clock cancels.
// That is Segment's and RudderStack's timestamp, and Snowplow's derived_tstamp. arrival stands in
// for a collector's time, unless it is 0. What is no time is returned, to be refused as such.
func (t *callTimes) findEventTime(arrival state.Time) string {
	if t.settled != "" && !t.doubted {
		return t.settled
	}
	if received, ok := wire.ParseTime(t.received); ok {
		arrival = received
	}
	if settled, _ := wire.ParseTime(t.settled); t.settled != "" && (settled <= arrival || arrival <= 0) {
		return t.settled
	}
	given := cmp.Or(t.created, t.settled, t.sent, t.received)
	created, ok := wire.ParseTime(given)
	if !ok || arrival <= 0 {
		return given
	}
	if sent, ok := wire.ParseTime(t.sent); ok {
		created = arrival - max(sent-created, 0) // the clock may have been set back in between
	} else if t.neverAhead {
		created = min(created, arrival)
	}
	return string(notation.AppendWall(nil, created))
}

// arrivalTime returns when the record came in, or 0. A replayed one came long before it was loaded.
func arrivalTime(r wire.Record) state.Time {
	if r.IsReplayed() {
		return 0
	}
	return r.Time()
}
