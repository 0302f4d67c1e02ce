package sim

import (
	"errors"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

var (
	errDenied   = &connectors.RefusedError{Cause: errors.New("no right to Write")}
	errTooLarge = &connectors.RefusedError{Cause: errors.New("too large"), TooLarge: true}
)

// refusals is what the broker refuses to a group. Each ends after a while, as if a person had
// mended it, except for the limit on batches, which delivery has to live with.
type refusals struct {
	idsUntil    state.Time // no right on the transactional ids
	topic       string     // no right on it
	topicUntil  state.Time
	record      string // id of one that is too large
	recordUntil state.Time
	maxRecords  int // in a transaction; 0: any number
}

func (w *world) drawRefusalEnd() state.Time { return w.now + w.randomTime(0, state.Second) }

// refusesOpen reports whether the right on the transactional ids is missing, and sometimes takes it.
func (w *world) refusesOpen(r *refusals) bool {
	if w.brokerFails(200) {
		r.idsUntil = w.drawRefusalEnd()
	}
	if w.now >= r.idsUntil {
		return false
	}
	w.countPath("open refused")
	return true
}

// refuseRecords returns the broker's refusal of a transaction, or nil. Sometimes it begins one.
func (w *world) refuseRecords(r *refusals, records []*operators.Record) error {
	if w.brokerFails(30) {
		switch one := records[w.rng.IntN(len(records))]; w.rng.IntN(3) {
		case 0:
			r.topic, r.topicUntil = one.Topic, w.drawRefusalEnd()
		case 1:
			r.record, r.recordUntil = one.ID, w.drawRefusalEnd()
		default:
			r.maxRecords = w.rng.IntN(8)
		}
	}
	switch {
	case w.now < r.topicUntil && slices.ContainsFunc(records, func(rec *operators.Record) bool { return rec.Topic == r.topic }):
		w.countPath("topic refused")
		return errDenied
	case w.now < r.recordUntil && slices.ContainsFunc(records, func(rec *operators.Record) bool { return rec.ID == r.record }):
		w.countPath("record too large")
		return errTooLarge
	case r.maxRecords > 0 && len(records) > r.maxRecords:
		w.countPath("batch too large")
		return errTooLarge
	}
	return nil
}
