package wire

import (
	"slices"

	"anabranch.dev/state"
)

// A sensor's event is worth more than its optional measurements: a lost tag makes a count wrong, while a lost signal
// strength only weakens the evidence. So an unreadable measurement stays unread, and is told as an unknown field.

// optionalMeasurements lists those fields by event type. An antenna is not among them, because it decides what a read
// means.
var optionalMeasurements = map[string][]string{
	"tag.read":    {"rssi_dbm", "first_seen", "last_seen", "count"},
	"beacon.ping": {"tx_power_dbm"},
}

// rereadSensorEvent visits an event again if its first fault is in an optional measurement. Only a second visit is
// lenient, so that well-formed events pay nothing for it.
func (r *reader) rereadSensorEvent(value state.Visitable, root uint32) {
	if optional := optionalMeasurements[r.kind.name]; slices.Contains(optional, r.field) {
		r.beginVisit(r.kind, root)
		value.Visit(sensorReader{r, optional})
	}
}

// sensorReader is a reader that drops the unreadable values of some fields.
type sensorReader struct {
	*reader
	optional []string
}

func (r sensorReader) Int(name string, p *int64) {
	r.reader.Int(name, p)
	dropUnreadable(r, name, p)
}

func (r sensorReader) Decimal(name string, p *state.Decimal) {
	r.reader.Decimal(name, p)
	dropUnreadable(r, name, p)
}

func (r sensorReader) Time(name string, p *state.Time) {
	r.reader.Time(name, p)
	dropUnreadable(r, name, p)
}

func dropUnreadable[T ~int64](r sensorReader, name string, p *T) {
	if r.isFaultIn(name) && slices.Contains(r.optional, name) {
		*p = 0
		r.leaveUnread(name)
	}
}
