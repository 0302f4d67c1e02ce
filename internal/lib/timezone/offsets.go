package timezone

import (
	"time"

	"anabranch.dev/state"
)

// zone remembers the offsets of the days that it was last asked about. Package time parses the zone's rule anew for
// each time after its last listed change, and an order asks about the same few days for each of its places.
type zone struct {
	clocks *time.Location
	days   [32]dayOffset // by day, modulo their number
}

// dayOffset is a zone's offset during a day of UTC. No zone changes twice in a day.
type dayOffset struct {
	day      int64
	offset   state.Time
	isKnown  bool
	isSteady bool // the clocks do not change on that day
}

// findOffset returns how far the zone's clocks are ahead of UTC. A nil zone is UTC.
func (z *zone) findOffset(t state.Time) state.Time {
	if z == nil {
		return 0
	}
	day := FloorDiv(int64(t), int64(state.Day))
	d := &z.days[uint64(day)%uint64(len(z.days))]
	if !d.isKnown || d.day != day {
		midnight := state.Time(day) * state.Day
		offset := z.computeOffset(midnight)
		*d = dayOffset{day: day, offset: offset, isKnown: true, isSteady: offset == z.computeOffset(midnight+state.Day)}
	}
	if d.isSteady {
		return d.offset
	}
	return z.computeOffset(t)
}

func (z *zone) computeOffset(t state.Time) state.Time {
	_, seconds := t.Wall().In(z.clocks).Zone()
	return state.Time(seconds) * state.Second
}

// readClocks returns a time as the zone's clocks show it.
func (z *zone) readClocks(t state.Time) time.Time {
	if z == nil {
		return t.Wall().UTC()
	}
	return t.Wall().In(z.clocks)
}
