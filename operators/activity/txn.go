package activity

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// txn is the working state of one call of [Visits]. It updates one identifier's tracks and
// stays, and emits their facts.
type txn struct {
	o  *Visits
	c  operators.Context
	id event.Identifier
}

func (tx *txn) isStaff() bool { return reference.IsStaff(tx.c, tx.o.StaffIndex, tx.c.Key()) }

// Outcomes of a reading. A ping's outcome is the greatest of its readings'.
const (
	repeated = iota // it changes nothing
	late            // it could have changed a final result
	applied
)

// recordReading adds a reading to the track of one of a beacon's places. t is memory for its next version.
func (tx *txn) recordReading(t *Track, b *knownBeacon, p *beaconPlace, rssi state.Decimal) int {
	o, c := tx.o, tx.c
	row, at := p.row, c.EventTime()-c.EventTime()%state.Second
	before := o.tracks.Stored(c, row)
	known := before != nil
	if t.District, t.Place = p.district, p.name; known {
		*t = *before
	} else if tx.isErased() || tx.isStaff() {
		return applied
	} else if tx.isRepeatedReading(row, at) {
		return repeated
	}
	r := Reading{At: at, Beacon: t.addBeacon(b.row, b.Beacon), RSSI: rssi}
	if r.Beacon < 0 {
		operators.CountForgotten(c, "beacon_pings", 1)
		return applied
	}
	if !known && tx.absorbReading(row, t, &r) {
		return applied
	}
	if !known || t.Detector.Last == 0 && at < t.Readings[0].At { // a batch may begin with the newest
		tx.resumeBackground(row, t, at)
	} else if at <= t.Detector.Last {
		return tx.classifyLate(row, t, &r)
	}
	wasIdle := !known || t.lastHeard() == t.Detector.Last // its timer may be minutes away
	if !t.addReading(r) {
		return repeated
	}
	t.Heard = c.LogTime()
	place := t.newSite(p.survey, c.Level())
	if !place.legacy {
		t.noteDelay(c, !known)
	}
	// An older reading makes no other reading final. It may belong to a batch that begins with the newest.
	if at == t.lastHeard() || len(t.Readings) > maxReadings || place.legacy {
		tx.emitStays(t, t.advanceDetector(c, place))
	}
	if t.Announced == 0 {
		if since, ok := t.presentSince(place); ok && !tx.isRepeatedStay(t, since, t.lastHeard()) {
			tx.emitArrival(t, since)
		}
	} else if t.isFalseArrival(place) {
		tx.withdrawArrival(t)
	}
	o.tracks.Put(c, row, t)
	if wasIdle {
		o.silenceTimer.Set(c, "", c.LogTime()+SpanGrace)
	}
	return applied
}

// maxAttenuation clamps signals, in dB below a milliwatt.
const maxAttenuation = 200 * state.One

func (tx *txn) findSurvey(t *Track) *reference.Survey {
	if t.District {
		return nil
	}
	return tx.o.Surveys.Get(tx.c, t.Place)
}

// classifyLate classifies a reading that the detector has passed. It is harmless inside a
// known stay, or if too weak to begin one.
func (tx *txn) classifyLate(row string, t *Track, r *Reading) int {
	at := t.newSite(nil, tx.c.Level())
	if at.scaledStrength(r) < state.One || tx.isNearKnownStay(row, t, r.At, at.maxSilence) {
		return repeated
	}
	return late
}

// isNearKnownStay reports whether a time belongs to a known stay, including the approach,
// during which the signal is already strong.
func (tx *txn) isNearKnownStay(row string, t *Track, at, silence state.Time) bool {
	before := max(smoothingWindow, silence)
	if m := &t.Detector; m.isPresent() && at >= m.Entered-before {
		return true
	}
	past, _ := tx.o.stays.Get(tx.c, row)
	if n := len(past.Stays); t.Detector.State == stateEnded && n > 0 && at >= past.Stays[n-1].From {
		return true
	}
	return slices.ContainsFunc(past.Stays, func(s Stay) bool {
		if s.Passed { // a strong reading after it could have made it a visit
			return at >= s.From-smoothingWindow && at <= s.Last
		}
		return at >= s.From-before && at <= max(s.Until, s.Scanned)+silence
	})
}

// isRepeatedReading reports whether a reading lies in a past stay and can be ignored. The last readings
// of a stay without [Stay.Last] can't: later ones are smoothed with them.
func (tx *txn) isRepeatedReading(row string, at state.Time) bool {
	past, _ := tx.o.stays.Get(tx.c, row)
	return slices.ContainsFunc(past.Stays, func(s Stay) bool {
		return at >= s.From && at <= max(s.Until-smoothingWindow, s.Last, s.Scanned)
	})
}

// absorbReading reports whether a new reading would have extended a visit that has ended. Neither it nor the readings
// that follow it may begin another, so it moves [Stay.Closed]. After a pass they may, because nothing was counted.
func (tx *txn) absorbReading(row string, t *Track, r *Reading) bool {
	past, _ := tx.o.stays.Get(tx.c, row)
	i := slices.IndexFunc(past.Stays, func(s Stay) bool { return !s.Passed && r.At > s.Last && r.At <= s.Closed })
	if i < 0 {
		return false
	}
	operators.CountForgotten(tx.c, "late_beacon_pings", 1)
	at := t.newSite(nil, tx.c.Level())
	silence := at.maxSilence
	if s := &past.Stays[i]; s.Last-s.From <= briefScan {
		silence = max(silence, backgroundSilence)
	}
	if closed := r.At + silence; at.scaledStrength(r) >= state.One && closed > past.Stays[i].Closed {
		stays := slices.Clone(past.Stays)
		stays[i].Closed = closed
		tx.o.stays.Set(tx.c, row, Stays{Stays: stays})
	}
	if at.isNear(r) {
		tx.storeScans(t, r.At, 0)
	}
	return true
}

// isRepeatedStay reports whether a stay is a past one whose pings came again. It can seem to
// begin earlier, because repeated readings are skipped.
func (tx *txn) isRepeatedStay(t *Track, from, until state.Time) bool {
	if tx.o.stays.Count(tx.c) == 0 {
		return false
	}
	past, _ := tx.o.stays.Get(tx.c, placeRow(t.District, t.Place))
	return slices.ContainsFunc(past.Stays, func(s Stay) bool {
		beginsInside := from >= s.From-smoothingWindow
		switch {
		case s.Last == 0: // stored by an earlier level
			return beginsInside && until <= s.Until+exitDelay
		case s.Passed:
			return beginsInside && until <= s.Last
		}
		// If a pass before the visit is sent again with it, the two seem to be one longer visit.
		return (beginsInside || until >= s.From) && until <= max(s.Last, s.Scanned)
	})
}

// emitStays emits the facts of final stays.
func (tx *txn) emitStays(t *Track, stays []Stay) {
	for i := range stays {
		s := &stays[i]
		switch {
		case s.From == 0:
			tx.storeScans(t, s.Scanned, s.Scans)
		case tx.isRepeatedStay(t, s.From, max(s.From, s.Until)):
		case s.InZone:
			tx.emitZoneChange(t, s)
		case s.Until == 0:
			tx.emitPresence(t, &event.Fact{Kind: event.FactVisitStarted, Time: s.From})
			if t.Announced == 0 {
				tx.emitArrival(t, s.From)
			}
		case s.Passed:
			tx.storeStay(t, s)
			if t.Announced != 0 {
				tx.withdrawArrival(t)
			}
		default:
			t.Announced = 0
			tx.storeStay(t, s)
			tx.emitDeparture(t, s)
		}
	}
}

func (tx *txn) storeStay(t *Track, s *Stay) {
	row := placeRow(t.District, t.Place)
	past, _ := tx.o.stays.Get(tx.c, row)
	stays := append(slices.Clip(past.Stays), *s)
	operators.CountForgotten(tx.c, "past_stays", len(stays)-maxStays)
	tx.o.stays.Set(tx.c, row, Stays{Stays: stays[max(0, len(stays)-maxStays):]})
}

// visitSource is the source of facts that are derived from many events.
const visitSource = event.SourceVisit

// emitArrival reports a provisional arrival at once, attributed to the current event.
func (tx *txn) emitArrival(t *Track, since state.Time) {
	t.Announced = since
	if s := tx.evidenceAt(t, since); s != nil && s.Announced {
		return
	}
	f := event.Fact{Kind: event.FactVisitStarted, Time: since, Source: tx.c.Cause().Source, ID: tx.c.Cause().ID}
	if t.District {
		f.Kind = event.FactDistrictEntered
	}
	tx.emitFact(t, &f)
}

// withdrawArrival takes a provisional arrival back, unless other evidence supports the visit
// and will end it.
func (tx *txn) withdrawArrival(t *Track) {
	since := t.Announced
	t.Announced = 0
	if tx.evidenceAt(t, since) != nil {
		return
	}
	f := event.Fact{Kind: event.FactVisitWithdrawn, Time: since, Until: since, Source: visitSource, ID: t.Place + "@" + since.String()}
	if t.District {
		f.Kind = event.FactDistrictWithdrawn
	}
	tx.emitFact(t, &f)
}

// emitDeparture emits and counts a completed stay.
func (tx *txn) emitDeparture(t *Track, s *Stay) {
	f := event.Fact{Kind: event.FactVisitEnded, Time: s.From, Until: s.Until, Source: visitSource, ID: t.Place + "@" + s.From.String()}
	if t.District {
		f.Kind = event.FactDistrictLeft
	}
	if msg := tx.emitFact(t, &f); msg != nil && !t.District {
		tx.o.Present.Emit(tx.c, t.Place, msg)
		channel := cmp.Or(msg.Fact.Channel, "own_store")
		tx.o.Counted.Emit(tx.c, t.Place, &event.OrdersCounted{Location: t.Place, Channel: channel, Time: s.From, Visits: 1})
	}
}

// emitZoneChange emits the entry to or exit from a named zone.
func (tx *txn) emitZoneChange(t *Track, s *Stay) {
	if t.District || s.Zone == "" {
		return
	}
	f := event.Fact{Kind: event.FactZoneEntered, Time: s.From, Until: s.Until, Zone: s.Zone,
		Source: visitSource, ID: t.Place + "/" + s.Zone + "@" + s.From.String()}
	if s.Until != 0 {
		f.Kind = event.FactZoneLeft
	}
	if msg := tx.emitFact(t, &f); msg != nil {
		tx.o.Present.Emit(tx.c, t.Place, msg)
	}
}

// emitFact sends a fact to the identifier and returns the message. For an employee's it returns nil.
func (tx *txn) emitFact(t *Track, f *event.Fact) *event.ActivityRecorded {
	if tx.isStaff() {
		return nil
	}
	msg := tx.newMessage(t, f)
	tx.o.Activity.Emit(tx.c, event.IdentifierKey(tx.id), msg)
	return msg
}

// emitPresence sends a fact to the location, for attributing try-ons.
func (tx *txn) emitPresence(t *Track, f *event.Fact) {
	if t.District || tx.isStaff() {
		return
	}
	tx.o.Present.Emit(tx.c, t.Place, tx.newMessage(t, f))
}

func (tx *txn) newMessage(t *Track, f *event.Fact) *event.ActivityRecorded {
	msg := &event.ActivityRecorded{Identifiers: []event.Identifier{tx.id}, Fact: *f}
	if t.District {
		msg.Fact.District = t.Place
		return msg
	}
	msg.Fact.Location = t.Place
	if l := tx.o.Locations.Get(tx.c, t.Place); l != nil {
		msg.Fact.Channel = l.Channel
	}
	return msg
}
