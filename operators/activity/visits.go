package activity

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// CodeBeaconUnknown is the code of a ping of a beacon that nobody has described. It
// can be tried again when the description is there.
const CodeBeaconUnknown = "beacon_unknown"

// Visits follows one identifier, mostly a device: its key is a [PingKey] or
// [event.IdentifierKey].
//
// Somebody who comes in is told of at once, while he can still be served. What lasts,
// when a visit began and ended, follows from the pings' event times alone: they may come
// in any order that the lateness allows, twice, or a week later. So readings are kept
// until nothing older is expected, and only then is it decided what they mean. The
// arrival is told by a look at what is there so far, once in a visit, and taken back if
// older readings show that he only passed by.
//
// Devices of staff are nobody's visit. A scanned code, a sale at the till or a guide's
// help are evidence of a visit too, for persons whose device is not heard.
type Visits struct {
	Pinged   operators.In[event.BeaconPing]
	Evidence operators.In[event.PersonTold] // of persons in a store; see [EvidenceKey]
	Erased   operators.In[event.IdentifierErased]

	Told    operators.Out[event.PersonTold]    // to the identifier
	Counted operators.Out[event.OrdersCounted] // to the location: somebody was there
	Present operators.Out[event.PersonTold]    // to the location, when it is certain: who is there, and in which zone

	Beacons   operators.Broadcast[event.Beacon]
	Surveys   operators.Broadcast[reference.Survey]
	Locations operators.Broadcast[event.Location]
	Owners    operators.Broadcast[reference.Owner]

	tracks   operators.Table[Track]
	stays    operators.Table[Stays]
	evidence operators.Table[Evidence]
	erasures operators.Table[VisitErasure]
	silence  operators.Timer
}

// Stays are the newest visits to a place, so that pings which come again are known.
type Stays struct {
	Stays []Stay `v:"stays"` // in the order in which they were found to be over
}

// Evidence is what else says that a person is at a location.
type Evidence struct {
	Spans []Span `v:"spans"`
}

// VisitErasure is kept of an identifier of which nothing else may be left.
type VisitErasure struct {
	Time state.Time `v:"time"` // what happened up to then is not looked at
}

// Bounds of what is kept of one identifier.
const (
	maxPlaces  = 256 // heard at a time
	maxStays   = 64  // remembered of a place
	remembered = 31 * state.Day
)

// PingKey is the key of a device's pings.
func PingKey(e *event.BeaconPing) string { return event.IdentifierKey(deviceOf(e)) }

func deviceOf(e *event.BeaconPing) event.Identifier {
	return event.Identifier{Type: "device", Value: e.Device}
}

// Declare implements operators.Operator.
func (o *Visits) Declare(d *operators.Declaration) {
	o.tracks = operators.Keeps[Track](d, "tracks", operators.MaxRows(maxPlaces))
	o.stays = operators.Keeps[Stays](d, "stays", operators.Lifetime(remembered))
	o.evidence = operators.Keeps[Evidence](d, "evidence", operators.MaxRows(maxPlaces))
	o.erasures = operators.Keeps[VisitErasure](d, "erasures", operators.MaxRows(1), operators.Lifetime(remembered))
	o.Told = operators.Emits[event.PersonTold](d, "person.told")
	o.Counted = operators.Emits[event.OrdersCounted](d, "orders.counted")
	o.Present = operators.Emits[event.PersonTold](d, "person.present")
	o.Beacons = operators.Reads[event.Beacon](d, "beacons")
	o.Surveys = operators.Reads[reference.Survey](d, "surveys")
	o.Locations = operators.Reads[event.Location](d, "locations")
	o.Owners = operators.Reads[reference.Owner](d, "owners")
	o.Pinged = operators.On(d, "beacon.ping", o.pinged)
	o.Evidence = operators.On(d, "visit.evidence", o.seen)
	o.Erased = operators.On(d, "identifier.erased", o.erase)
	o.silence = operators.OnTimer(d, "silence", operators.LogClock, o.silent)
	operators.ReadsWatermark(d)
}

// pinged takes what a device has heard of a beacon.
func (o *Visits) pinged(c operators.Context, e *event.BeaconPing) error {
	row := reference.SignalRow(&e.Beacon)
	b := o.Beacons.Get(c, row)
	p, best := &person{o: o, c: c, id: deviceOf(e)}, repeated
	switch {
	case b == nil && p.isErased():
		return nil // a dead letter would name him
	case b == nil:
		return operators.Rejectf(CodeBeaconUnknown, "beacon %s", row)
	}
	if b.Location != "" {
		best = max(best, p.hear(&Track{Place: b.Location}, row, b, e.RSSI))
	}
	if b.District != "" {
		best = max(best, p.hear(&Track{District: true, Place: b.District}, row, b, e.RSSI))
	}
	switch best {
	case repeated:
		return operators.ErrDuplicate
	case late:
		return operators.Rejectf(operators.CodeLate, "ping of %s, later ones are decided", c.EventTime())
	}
	return nil
}

// silent looks for places where nothing more is to come.
func (o *Visits) silent(c operators.Context, _ string) error {
	p := &person{o: o, c: c, id: identifierOf(c.Key())}
	var tracks []Track
	o.tracks.Scan(c, "", func(_ string, t *Track) bool {
		tracks = append(tracks, *t)
		return true
	})
	next := state.Time(0)
	for i := range tracks {
		next = sooner(next, p.leave(&tracks[i]))
	}
	if next = sooner(next, p.reviewEvidence()); next != 0 {
		o.silence.Set(c, "", c.LogTime()+next)
	}
	return nil
}

func sooner(a, b state.Time) state.Time {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

func placeRow(district bool, place string) string {
	if district {
		return hold.Key("district", place)
	}
	return hold.Key("location", place)
}

// How evidence that is no signal is put together.
const (
	together = 30 * state.Minute // evidence with no more between is of one visit
	around   = 5 * state.Minute  // so long before or after a stay that was heard it is of that one
)

// EvidenceKey is the key under which a person's evidence of a visit is looked at: his
// device's if he has one, so that it meets what beacons say.
func EvidenceKey(ids []event.Identifier) string {
	for _, i := range ids {
		if i.Type == "device" {
			return event.IdentifierKey(i)
		}
	}
	return event.IdentifierKey(ids[0])
}

// seen takes evidence that a person is at a location.
func (o *Visits) seen(c operators.Context, e *event.PersonTold) error {
	p, place := &person{o: o, c: c, id: identifierOf(c.Key())}, e.Fact.Location
	if place == "" || p.isErased() || p.isStaff() {
		return nil
	}
	row, _ := o.evidence.Get(c, place)
	spans, at := AddSpan(row.Spans, Span{From: c.EventTime(), Until: c.EventTime(), Count: 1,
		Kind: e.Fact.Kind, Heard: c.LogTime()}, together)
	if s := &spans[at]; !s.Told && !p.heardAround(place, s) {
		s.Told = true
		p.tell(&Track{Place: place}, &event.Fact{Kind: event.FactVisitStarted, Time: s.From, Reason: s.Kind,
			Source: e.Fact.Source, ID: e.Fact.ID})
	}
	o.evidence.Set(c, place, Evidence{Spans: spans})
	o.silence.Set(c, "", c.LogTime()+SpanPatience)
	return nil
}

// evidenceAt is the evidence of a visit that somebody is on whose signal is heard since some
// time, or nil.
func (p *person) evidenceAt(t *Track, since state.Time) *Span {
	if t.District {
		return nil
	}
	row, _ := p.o.evidence.Get(p.c, t.Place)
	i := slices.IndexFunc(row.Spans, func(s Span) bool { return s.From-around <= since && since <= s.Until+around })
	if i < 0 {
		return nil
	}
	return &row.Spans[i]
}

// heardAround says whether beacons tell of a visit that the evidence is of.
func (p *person) heardAround(place string, s *Span) bool {
	row := placeRow(false, place)
	if t, ok := p.o.tracks.Get(p.c, row); ok {
		if since, ok := t.present(p.place(&t)); ok && since <= s.Until+around {
			return true
		}
	}
	past, _ := p.o.stays.Get(p.c, row)
	return slices.ContainsFunc(past.Stays, func(stay Stay) bool {
		return stay.From <= s.Until+around && s.From <= stay.Until+around
	})
}

// reviewEvidence tells of visits that only evidence speaks of, when they are over; it
// says how long to wait for the next.
func (p *person) reviewEvidence() (wait state.Time) {
	rows := map[string][]Span{}
	var places []string
	p.o.evidence.Scan(p.c, "", func(place string, e *Evidence) bool {
		rows[place] = e.Spans
		places = append(places, place)
		return true
	})
	for _, place := range places {
		over, left, next := SplitEndedSpans(p.c, rows[place], together)
		for i := range over {
			if s := &over[i]; !p.heardAround(place, s) {
				p.tell(&Track{Place: place}, &event.Fact{Kind: event.FactVisitEnded, Time: s.From, Until: s.Until, Reason: s.Kind,
					Source: source, ID: place + "@" + s.From.String()})
			}
		}
		if wait = sooner(wait, next); len(left) == 0 {
			p.o.evidence.Delete(p.c, place)
		} else if len(over) > 0 {
			p.o.evidence.Set(p.c, place, Evidence{Spans: left})
		}
	}
	return wait
}

const rowErased = "erased"

// erase deletes all that is kept of an identifier, and remembers to leave late pings
// aside. An older erasure that comes late finds nothing of its time.
func (o *Visits) erase(c operators.Context, e *event.IdentifierErased) error {
	if before, erased := o.erasures.Get(c, rowErased); erased && e.Time <= before.Time {
		return nil
	}
	clearTable(c, o.tracks)
	clearTable(c, o.stays)
	clearTable(c, o.evidence)
	o.silence.Clear(c, "")
	o.erasures.Set(c, rowErased, VisitErasure{Time: e.Time})
	return nil
}

func clearTable[R any](c operators.Context, t operators.Table[R]) {
	var rows []string
	t.Scan(c, "", func(row string, _ *R) bool {
		rows = append(rows, row)
		return true
	})
	for _, row := range rows {
		t.Delete(c, row)
	}
}

// isErased says whether the event at hand happened before the identifier was erased.
func (p *person) isErased() bool {
	e, erased := p.o.erasures.Get(p.c, rowErased)
	return erased && p.c.EventTime() <= e.Time
}
