package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// PlaceHours says whether a location is open at the time that a question is about.
type PlaceHours struct {
	Open      bool       `v:"open"`       // whether the location is open
	Timezone  string     `v:"timezone"`   // the location's time zone
	LocalTime string     `v:"local_time"` // as 2026-11-20T09:30+08:00
	OpensAt   state.Time `v:"opens_at"`   // set if it is closed
	ClosesAt  state.Time `v:"closes_at"`  // set if it is open, unless it never closes
}

func describeHours(zones *reference.TimeZones, l *event.Location, at state.Time) *PlaceHours {
	h := &PlaceHours{Open: zones.IsOpen(l, at), Timezone: cmp.Or(l.Timezone, "UTC"), LocalTime: zones.FormatLocalTime(l.Timezone, at)}
	if h.Open {
		h.ClosesAt = zones.NextChange(l, at)
	} else {
		h.OpensAt = zones.NextChange(l, at)
	}
	return h
}

// hoursCache describes the hours of one answer's locations, all at one time. The stores of a chain share few
// schedules, and describing one costs as much as the rest of a place.
type hoursCache struct {
	at      state.Time
	entries [8]cachedHours // the oldest is replaced
	added   int
}

type cachedHours struct {
	location *event.Location
	hours    *PlaceHours
}

// findHours returns what [describeHours] does. Locations may share the result, so it must not be changed.
func (c *hoursCache) findHours(zones *reference.TimeZones, l *event.Location) *PlaceHours {
	for _, known := range c.entries[:min(c.added, len(c.entries))] {
		if haveSameHours(known.location, l) {
			return known.hours
		}
	}
	hours := describeHours(zones, l, c.at)
	c.entries[c.added%len(c.entries)] = cachedHours{l, hours}
	c.added++
	return hours
}

// haveSameHours compares all fields that [describeHours] depends on.
func haveSameHours(a, b *event.Location) bool {
	return a.Opens == b.Opens && a.Closes == b.Closes && a.Timezone == b.Timezone && slices.Equal(a.Closed, b.Closed)
}

// resolveTime returns the time that a question is about. The log time of a quiet group stands still, so the
// asker's clock may be ahead of it.
func (q *StockQuestion) resolveTime(r operators.Reader) state.Time {
	switch {
	case q.At != 0:
		return q.At
	case operators.IsReplay(r):
		return r.LogTime()
	}
	return max(q.Now, r.LogTime())
}

// markClosed marks the places of an alert whose locations are closed, so that nobody is sent there.
func (tx *txn) markClosed(places []event.StockThere) {
	for i := range places {
		l := tx.o.lookupLocation(tx.c, places[i].Location)
		places[i].Closed = l != nil && !tx.zones.IsOpen(l, tx.c.LogTime())
	}
}
