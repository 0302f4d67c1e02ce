package profile

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// The time zone that clicks report is part of the partial, because every click rewrites the partial anyway. A click
// that repeats the zone therefore writes no further row, and the zone does not depend on the order of clicks, merges
// and splits.

// HasTimezone reports whether a click has reported a time zone.
func (p *PartialProfile) HasTimezone() bool { return p.Timezone != "" }

// mergeTimezone keeps the newer of two reports. The zone's name breaks a tie.
func (p *PartialProfile) mergeTimezone(zone string, at state.Time) {
	if !p.HasTimezone() || at > p.TimezoneAt || at == p.TimezoneAt && zone > p.Timezone {
		p.Timezone, p.TimezoneAt = zone, at
	}
}

// FindTimezone returns the zone that the customer's clicks have reported, or "" if they have reported none. If the
// customer has been in a store since, the store's zone is the newer evidence, and is returned instead. findStoreZone
// returns "" for a location that is no store or has no zone.
func (p *PartialProfile) FindTimezone(findStoreZone func(location string) string) string {
	if !p.HasTimezone() {
		return ""
	}
	zone, newest := p.Timezone, p.TimezoneAt
	noteStore := func(location string, at state.Time) {
		if at <= newest {
			return
		}
		if storeZone := findStoreZone(location); storeZone != "" {
			zone, newest = storeZone, at
		}
	}
	for i := range p.Stays {
		noteStore(p.Stays[i].Location, p.Stays[i].Until)
	}
	// A visit is listed only once it has ended, and a purchase at a till triggers actions before that.
	if last := (event.Fact{Location: p.Last.Location, Channel: p.Last.Channel}); last.MayBeInStore() {
		noteStore(p.Last.Location, p.Last.Time)
	}
	return zone
}
