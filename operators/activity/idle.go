package activity

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file is what the silence timer does to a track.

// closeTrack ends a track that no ping can extend, or returns how long to wait.
func (tx *txn) closeTrack(row string, t *Track) (wait state.Time) {
	c, m := tx.c, &t.Detector
	at := t.newSite(nil, c.Level())
	if at.legacy {
		at.survey = tx.findSurvey(t)
		return tx.closeLegacyTrack(row, t, at)
	}
	lead := t.clockLead() // the watermark follows the other devices' clocks
	hasReadings := t.lastHeard() > m.Last
	if hasReadings {
		if wait = SpanWait(c, t.lastHeard()+state.Second-lead, t.Heard, maxDisorder); wait > 0 {
			return tx.watchTrack(row, t, at, wait)
		}
		tx.flushTrack(t, at)
	}
	wait = max(SpanWait(c, m.deadline(at)-lead, t.Heard, state.Second), t.awaitUpload(c, at))
	if wait > 0 {
		if hasReadings {
			tx.emitDoubt(t)
			tx.o.tracks.Set(c, row, *t)
		}
		return wait
	}
	tx.emitStays(t, m.expire(at, nil))
	if t.Announced != 0 {
		tx.withdrawArrival(t)
	}
	tx.o.tracks.Delete(c, row)
	return 0
}

// flushTrack consumes all readings of a device that has fallen silent. Fitting rooms need its zone before the pause
// is over.
func (tx *txn) flushTrack(t *Track, at *site) {
	at.survey = tx.findSurvey(t)
	tx.emitStays(t, t.consumeThrough(at, t.lastHeard()))
	if t.Announced != 0 && !t.Detector.isPresent() {
		tx.withdrawArrival(t)
	}
	if t.isPrompt() && !t.District { // the next ping begins a new scan, which is not smoothed with these
		t.Readings = t.Readings[len(t.Readings)-1:]
	}
}

// watchTrack checks a track whose pings still arrive, and returns when to check again.
func (tx *txn) watchTrack(row string, t *Track, at *site, wait state.Time) state.Time {
	m := &t.Detector
	hasFaded := m.State == stateLeaving && m.Last-m.Since >= exitDelay
	if (hasFaded || !t.isPrompt()) && t.needsDoubt() {
		tx.emitDoubt(t)
		tx.o.tracks.Set(tx.c, row, *t)
	}
	isSteady := t.isPrompt() && m.State == stateInside && tx.c.LogTime()-t.Heard < maxDisorder
	if isSteady && m.isConfirmed() && t.lastHeard() <= m.deadline(at) {
		return max(wait, 2*SpanGrace) // the start is reported and the end is far off
	}
	return wait
}

// KindVisitDoubted is no fact. It tells a location that a visitor's open stay no longer shows where they are: they may
// have left, or their pings may be late. It is sent once per visit, with the visit's start as its time.
const KindVisitDoubted = "visit.doubted"

func (t *Track) needsDoubt() bool {
	return !t.District && t.Detector.isConfirmed() && t.Doubted != t.Detector.Entered
}

func (tx *txn) emitDoubt(t *Track) {
	if !t.needsDoubt() {
		return
	}
	t.Doubted = t.Detector.Entered
	if !tx.isRepeatedStay(t, t.Doubted, t.Doubted) {
		tx.emitPresence(t, &event.Fact{Kind: KindVisitDoubted, Time: t.Doubted})
	}
}
