package deadline

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// calendar counts in the opening hours of the locations that share it.
//
// Working out one day takes a time zone, and every order looks many days ahead. So it remembers the days that it
// has worked out. No answer depends on what it remembers.
type calendar struct {
	zones        *reference.TimeZones
	location     *event.Location
	isAlwaysOpen bool

	from    state.Time // periods has all that end after it, up to its last
	periods []period

	timetables map[*event.DeliveryService]*timetable
}

type period struct{ opens, closes state.Time }

// rememberedPast is how far behind a question a calendar may begin. A question walks over those days.
const rememberedPast = 3 * state.Day

// beginAt makes sure that the periods begin no later than a time, and not long before it.
func (c *calendar) beginAt(t state.Time) {
	if t < c.from || t > c.from+rememberedPast {
		c.from, c.periods = t-state.Day, c.periods[:0]
	}
}

// addPeriod works out the period that follows the last.
func (c *calendar) addPeriod() {
	after := c.from
	if len(c.periods) > 0 {
		after = c.periods[len(c.periods)-1].closes
	}
	opens, closes := c.zones.NextHours(c.location, after)
	c.periods = append(c.periods, period{max(opens, after), closes})
}

// workFrom works from a time on, until some work is done or a limit is reached. It returns when that is, and what is done by then.
// It must follow a beginAt that is no later.
func (c *calendar) workFrom(from, work, limit state.Time) (end, done state.Time) {
	if from >= limit || work == 0 {
		return min(from, limit), 0
	}
	if c.isAlwaysOpen {
		done = min(work, limit-from)
		return from + done, done
	}
	for i := 0; ; i++ {
		if i == len(c.periods) {
			c.addPeriod()
		}
		p := c.periods[i]
		opens := max(p.opens, from)
		open := max(0, min(p.closes, limit)-opens)
		if done+open >= work {
			return opens + work - done, work
		}
		done += open
		if p.closes >= limit {
			return limit, done
		}
	}
}

// addOpenTime returns when the location has been open for some time, or the limit if that comes first.
func (c *calendar) addOpenTime(from, work, limit state.Time) state.Time {
	end, _ := c.workFrom(from, work, limit)
	return end
}

// measureOpenTime returns how long the location is open between two times.
func (c *calendar) measureOpenTime(from, until state.Time) state.Time {
	_, done := c.workFrom(from, never, until)
	return done
}

// timetable remembers the departures of a service that follow one, as a calendar remembers periods.
type timetable struct {
	after      state.Time
	departures []departure
}

type departure struct{ leaves, arrives state.Time }

// findLastDeparture returns the last departure from a first one on that arrives in time, and leaves by a limit.
// It is the first if no other does.
func (c *calendar) findLastDeparture(service *event.DeliveryService, first, arrivesBy, limit state.Time) state.Time {
	t := c.timetables[service]
	if t == nil || t.after != first {
		t = &timetable{after: first}
		c.timetables[service] = t
	}
	last := first
	for i := 0; ; i++ {
		if i == len(t.departures) {
			leaves, arrives, runs := sourcing.FindDeparture(c.zones, service, c.location, last)
			if !runs || leaves <= last {
				return last
			}
			t.departures = append(t.departures, departure{leaves, arrives})
		}
		next := t.departures[i]
		if next.arrives > arrivesBy || next.leaves > limit {
			return last
		}
		last = next.leaves
	}
}

// calendars finds the calendar of a location. Most stores of a chain share a few.
type calendars struct {
	zones   reference.TimeZones
	byRow   map[*event.Location]*calendar // a row never changes, it is replaced
	byHours map[string]*calendar
}

// maxRemembered bounds the memory that replaced rows of locations and services take.
const maxRemembered = 1 << 14

var undescribed event.Location

func (cs *calendars) findCalendar(l *event.Location) *calendar {
	l = cmp.Or(l, &undescribed)
	c := cs.byRow[l]
	if c != nil && len(c.timetables) < maxRemembered {
		return c
	}
	if c != nil || cs.byRow == nil || len(cs.byRow) >= maxRemembered {
		cs.byRow, cs.byHours = map[*event.Location]*calendar{}, map[string]*calendar{}
	}
	hours := operators.RowKey(append([]string{l.Timezone, l.Opens, l.Closes}, l.Closed...)...)
	if cs.byHours[hours] == nil {
		cs.byHours[hours] = &calendar{zones: &cs.zones, location: l, isAlwaysOpen: isAlwaysOpen(l), timetables: map[*event.DeliveryService]*timetable{}}
	}
	cs.byRow[l] = cs.byHours[hours]
	return cs.byRow[l]
}

func isAlwaysOpen(l *event.Location) bool { return l.Opens == l.Closes && len(l.Closed) == 0 }
