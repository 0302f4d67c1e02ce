package stream

import (
	"encoding/binary"
	"encoding/hex"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// maxRows bounds the open windows or waiting events of one key.
//
// Limit (operators): Open windows or buffered events per stream key.
// Beyond (refusal): The message fails with `too_many_rows`.
const maxRows = 1 << 20

// formatKey returns a row key that sorts as n does. It is text, as dead letters show timers' ids.
//
//	n with its sign bit flipped (8 bytes, big endian), as 16 hexadecimal digits
//
// Row keys sort by their bytes. The fixed width makes that the order of the numbers, and the flipped bit
// puts the negative ones first.
func formatKey[N ~int64](n N) string {
	var raw [8]byte
	binary.BigEndian.PutUint64(raw[:], uint64(n)^1<<63)
	return hex.EncodeToString(raw[:])
}

// checkOpen refuses an event if the stage's clock has reached the time by which it was needed.
func checkOpen(c operators.Context, neededBy state.Time) error {
	if neededBy <= c.Watermark() {
		return operators.Rejectf(operators.CodeLate, "time %s came when results were final up to %s", c.EventTime(), c.Watermark())
	}
	return nil
}

// setFinalTimer sets a timer that will be neither cleared nor replaced, which is cheaper.
func setFinalTimer(c operators.Context, t operators.Timer, id string, due state.Time) {
	if !operators.EngineOf(c).EnqueueTimer(t.TimerPort, id, due, nil) {
		t.Set(c, id, due)
	}
}

// visitValue visits a nested value, whose type the operator's signature has checked.
func visitValue(v state.Visitor, name string, value any) {
	v.BeginStruct(name)
	value.(state.Visitable).Visit(v)
	v.EndStruct()
}

// timed is an event with its time.
type timed[E any] struct {
	time  state.Time
	event E
}

func (t *timed[E]) Visit(v state.Visitor) {
	v.Time("time", &t.time)
	visitValue(v, "event", &t.event)
}

// arrivals numbers the events that a key holds. Its row goes with the last of them.
type arrivals struct{ table operators.Table[arrivalRow] }

type arrivalRow struct{ last, held int64 }

func (r *arrivalRow) Visit(v state.Visitor) {
	v.Int("last", &r.last)
	v.Int("held", &r.held)
}

func declareArrivals(d *operators.Declaration) arrivals {
	return arrivals{operators.Keeps[arrivalRow](d, "arrivals", operators.MaxRows(1))}
}

// holdEvent returns the call's number, and a row key that sorts by event time and then by that.
// The key is the [formatKey] of the time followed by that of the number, so that of a time alone sorts
// before all events of that time.
func (a arrivals) holdEvent(c operators.Context) (number int64, row string) {
	r, _ := a.table.Get(c, "")
	a.table.Set(c, "", arrivalRow{r.last + 1, r.held + 1})
	return r.last + 1, formatKey(c.EventTime()) + formatKey(r.last+1)
}

func (a arrivals) releaseEvent(c operators.Context) {
	if r, _ := a.table.Get(c, ""); r.held > 1 {
		a.table.Set(c, "", arrivalRow{r.last, r.held - 1})
	} else {
		a.table.Delete(c, "")
	}
}
