package sourcing

import (
	"cmp"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// This file finds the places that can't serve because they are deleted or closed, and gives the others their ranks.

// traits are what may keep a place from serving. A site has some and an order minds some, so that one test lets a plain place pass.
type traits uint8

const (
	hasLowScore traits = 1 << iota
	lacksPosition
	isDeleted
	hasClosedDays
	hasHours
)

func traitsOf(l *event.Location) (t traits) {
	if l.Lat == 0 && l.Lon == 0 {
		t |= lacksPosition
	}
	if len(l.Closed) > 0 {
		t |= hasClosedDays
	}
	if l.Opens != l.Closes {
		t |= hasHours
	}
	return t
}

// findSoon returns the time before which a place's next opening is of no concern to the order.
func (a *assessor) findSoon() state.Time {
	if a.hasPromiseAhead() {
		return min(a.PromisedBy, a.Now+usualClosure)
	}
	return a.Now + usualClosure
}

// listMinded returns the traits that matter to the order.
func (a *assessor) listMinded() traits {
	minded := hasLowScore | isDeleted | hasClosedDays
	if a.hasDistances && a.network.anyLocated {
		minded |= lacksPosition
	}
	if a.hasPromiseAhead() { // without one, a night makes no difference
		minded |= hasHours
	}
	return minded
}

// hasPromiseAhead reports whether there is a promise that can still be kept.
func (a *assessor) hasPromiseAhead() bool { return a.promisedBy() > a.Now }

// usualClosure is how long an order without a promise waits for a place as if it were open: a night, or a weekend.
const usualClosure = 3 * state.Day

// opening remembers when a location is next open, since that takes a time zone to work out.
type opening struct{ asked, opens, closes state.Time }

// findStart returns the first moment from a time on at which the location is open.
func (o *opening) findStart(zones *reference.TimeZones, l *event.Location, from state.Time) state.Time {
	if from < o.asked || from >= o.closes {
		o.asked = from
		o.opens, o.closes = zones.NextHours(l, from)
	}
	return max(from, o.opens)
}

// findStart returns when a location can begin with goods that are there from a time on.
func (a *assessor) findStart(l *event.Location, from state.Time) state.Time {
	if traitsOf(l)&^a.ignored&(hasHours|hasClosedDays) == 0 {
		return from
	}
	return new(opening).findStart(&a.network.Zones, l, from)
}

// opensTooLate reports whether a place that is closed from one time until another misses the promise, or would find
// its reservation expired.
func (a *assessor) opensTooLate(from, start state.Time) bool {
	if start == from {
		return false
	}
	return a.hasPromiseAhead() && start >= a.promisedBy() || start-from > max(usualClosure, a.Policy.ReservationTTL)
}

// opensInTime spares most stores [assessor.vetPlace]: those that have only their hours against them, and are known to open soon.
func (a *assessor) opensInTime(p *Place, found traits, supplied state.Time) bool {
	return found&^(hasHours|hasClosedDays) == 0 && supplied == 0 && p.hours.asked <= a.Now && a.Now < p.hours.closes && p.hours.opens < a.soon
}

// vetPlace ranks or excludes a place that has a trait which the order minds. Its goods are there from a time on.
func (a *assessor) vetPlace(p *Place, hours *opening, from state.Time) {
	found := p.traits & a.minded
	if found&isDeleted != 0 && (p.Why != WhyOtherStore || a.Store == "") {
		p.Why = whyDeleted
	}
	var r rank
	if found&hasLowScore != 0 {
		r |= rankLowScore
	}
	if found&lacksPosition != 0 {
		r |= rankNoDistance
	}
	if found&(hasClosedDays|hasHours) != 0 && p.Location != a.Preferred {
		start := hours.findStart(&a.network.Zones, p.row, from)
		if a.opensTooLate(from, start) {
			p.Why = cmp.Or(p.Why, WhyClosed)
		}
		if start-from > usualClosure && !a.hasPromiseAhead() {
			r |= rankClosed
		}
	}
	if r != rankUsual && p.rank != rankOwnStore {
		p.rank, a.anyRanked = r, true
	}
}
