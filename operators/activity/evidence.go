package activity

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file derives visits from what a person does in a store, where no device is heard.

const (
	evidenceGap   = 30 * state.Minute // largest gap within one visit
	evidenceSlack = 5 * state.Minute  // evidence this close to a detected stay belongs to it
	maxLiveLag    = state.Minute      // of a watermark behind log time
)

// EvidenceKey prefers a person's device, so that evidence and pings meet at one key.
func EvidenceKey(ids []event.Identifier) string {
	for _, i := range ids {
		if i.Type == "device" {
			return event.IdentifierKey(i)
		}
	}
	return event.IdentifierKey(ids[0])
}

// recordEvidence starts or extends a visit from activity in a store.
func (o *Visits) recordEvidence(c operators.Context, e *event.ActivityRecorded) error {
	tx, place := &txn{o: o, c: c, id: event.IdentifierOf(c.Key())}, e.Fact.Location
	if place == "" || tx.isErased() && !tx.optsIn(e) || tx.isStaff() {
		return nil
	}
	if f := &e.Fact; f.IsImported(c) { // the visit is long over, so nothing more is awaited
		tx.emitFact(&Track{Place: place}, &event.Fact{Kind: event.FactVisitEnded, Time: f.Time, Until: f.Time, Reason: f.Kind, Source: f.Source, ID: f.ID})
		return nil
	}
	spans, at := AddSpan(o.evidence.findSpans(c, place), Span{From: c.EventTime(), Until: c.EventTime(), Count: 1,
		Kind: e.Fact.Kind, Heard: c.LogTime()}, evidenceGap)
	if s := &spans[at]; !s.Announced && !tx.isCoveredByBeacons(place, s) {
		s.Announced = true
		tx.emitFact(&Track{Place: place}, &event.Fact{Kind: event.FactVisitStarted, Time: s.From, Reason: s.Kind,
			Source: e.Fact.Source, ID: e.Fact.ID})
	}
	o.evidence.storeSpans(c, place, spans)
	o.silenceTimer.Set(c, "", c.LogTime()+tx.awaitEvidence())
	return nil
}

// awaitEvidence returns how long the timer can wait after new evidence. Only a watermark that keeps
// up with log time tells when a visit will end: that of a replay may leap.
func (tx *txn) awaitEvidence() state.Time {
	o, c := tx.o, tx.c
	if c.Level() < feature.FewEvidence || c.LogTime()-c.Watermark() > maxLiveLag || o.tracks.Count(c) > 0 {
		return SpanGrace
	}
	wait := 2 * evidenceGap
	for _, e := range o.evidence.listPlaces(c) {
		for i := range e.Spans {
			wait = min(wait, SpanWait(c, e.Spans[i].Until, e.Spans[i].Heard, evidenceGap))
		}
	}
	return max(wait, SpanGrace)
}

// evidenceAt returns the evidence that belongs to a stay beginning at since, or nil.
func (tx *txn) evidenceAt(t *Track, since state.Time) *Span {
	if t.District {
		return nil
	}
	spans := tx.o.evidence.findSpans(tx.c, t.Place)
	i := slices.IndexFunc(spans, func(s Span) bool { return s.From-evidenceSlack <= since && since <= s.Until+evidenceSlack })
	if i < 0 {
		return nil
	}
	return &spans[i]
}

// isCoveredByBeacons reports whether pings already show the visit that s is evidence of.
func (tx *txn) isCoveredByBeacons(place string, s *Span) bool {
	if tx.o.tracks.Count(tx.c) == 0 && tx.o.stays.Count(tx.c) == 0 {
		return false
	}
	row := placeRow(false, place)
	if t, ok := tx.o.tracks.Get(tx.c, row); ok {
		if since, ok := t.presentSince(t.newSite(tx.findSurvey(&t), tx.c.Level())); ok && since <= s.Until+evidenceSlack {
			return true
		}
	}
	past, _ := tx.o.stays.Get(tx.c, row)
	return slices.ContainsFunc(past.Stays, func(stay Stay) bool {
		return !stay.Passed && stay.From <= s.Until+evidenceSlack && s.From <= stay.Until+evidenceSlack
	})
}

// closeEvidence emits the ended visits that only evidence shows, and returns the next wait.
func (tx *txn) closeEvidence() (wait state.Time) {
	for _, e := range tx.o.evidence.listPlaces(tx.c) {
		place := e.Place
		over, left, next := splitEndedSpans(tx.c, e.Spans, evidenceGap)
		for i := range over {
			if s := &over[i]; !tx.isCoveredByBeacons(place, s) {
				tx.emitFact(&Track{Place: place}, &event.Fact{Kind: event.FactVisitEnded, Time: s.From, Until: s.Until, Reason: s.Kind,
					Source: visitSource, ID: place + "@" + s.From.String()})
			}
		}
		if wait = ShorterWait(wait, next); len(over) > 0 {
			tx.o.evidence.storeSpans(tx.c, place, left)
		}
	}
	return wait
}
