package timezone

import "anabranch.dev/state"

// ReadingOf returns a minute of a local day as a reading. A reading is what a zone's clocks show, written as the
// time at which those of UTC show the same.
func ReadingOf(day, minute int64) state.Time {
	return state.Time(day*MinutesPerDay+minute) * state.Minute
}

// clockChange is the moment at which a zone's offset from UTC changes.
type clockChange struct{ at, before, after state.Time }

// findClockChange returns the change that bears on the readings between from and until, which are at most
// a day apart. No zone has two in such a time. If it has none, both offsets are equal.
func (z *Zones) findClockChange(zone string, from, until state.Time) clockChange {
	offsetAt := z.lookupZone(zone).findOffset
	early := from - state.Day
	c := clockChange{at: until + state.Day, before: offsetAt(early), after: offsetAt(until + state.Day)}
	for c.before != c.after && c.at-early > 1 {
		if middle := early + (c.at-early)/2; offsetAt(middle) == c.before {
			early = middle
		} else {
			c.at = middle
		}
	}
	return c
}

// TimeAt returns when a zone's clocks first show a minute of a local day, or jump over it. The minute may be
// beyond that day's end.
func (z *Zones) TimeAt(zone string, day, minute int64) state.Time {
	reading := ReadingOf(day, minute)
	c := z.findClockChange(zone, reading, reading)
	if reading-c.before < c.at {
		return reading - c.before
	}
	return max(c.at, reading-c.after)
}

// Period is a stretch of time. It is empty unless From is before Until.
type Period struct{ From, Until state.Time }

// ListPeriods returns when a zone's clocks are between two readings.
func (z *Zones) ListPeriods(zone string, from, until state.Time) [2]Period {
	c := z.findClockChange(zone, from, until)
	before, after := Period{from - c.before, min(until-c.before, c.at)}, Period{max(from-c.after, c.at), until - c.after}
	if before.Until == after.From {
		return [2]Period{{min(before.From, c.at), max(after.Until, c.at)}}
	}
	return [2]Period{before, after}
}
