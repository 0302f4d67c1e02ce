package policy

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Calendar chooses the day on which a figure counts. Each exported method is one rule, and
// docs/reference/features/reports.md says which measure follows which. A new figure should use
// [Calendar.DateAtLocationOrDefault].
//
// The trade journal and unmet demand look up their locations themselves. Both follow [Calendar.DateAtLocation].
// A deleted location has no row, so every rule treats it as unknown.
//
// Zones and policies may change at any time, so a caller that may correct a figure later must store its day.
// The zero value is ready for use. It caches zones and policies, so keep it in [operators.Scratch].
type Calendar struct {
	zones reference.TimeZones

	lastDay  int64  // counted from 1970
	lastDate string // of that day

	actions     operators.BroadcastVersion // of defaultZone
	defaultZone string
	allocation  operators.BroadcastVersion // of localDays
	localDays   bool
}

// FindDefaultZone returns the time zone of figures without a location, and of customers whose own zone is unknown.
// "" is UTC.
func FindDefaultZone(r operators.Reader, policies operators.Broadcast[event.Policy]) string {
	return Actions(r, policies).Actions.Timezone
}

// DateAtLocation returns the date in a location's zone, such as 2026-11-20. An empty or unknown location uses UTC.
func (k *Calendar) DateAtLocation(r operators.Reader, locations operators.Broadcast[event.Location],
	location string, at state.Time) string {
	if l := locations.Get(r, location); l != nil {
		return k.formatDate(r, l.Timezone, at)
	}
	return k.formatDate(r, "", at)
}

// DateAtLocationOrDefault is [Calendar.DateAtLocation], but an empty location uses the default zone. An unknown
// location still uses UTC, so that it has the same days in all reports.
func (k *Calendar) DateAtLocationOrDefault(r operators.Reader, policies operators.Broadcast[event.Policy],
	locations operators.Broadcast[event.Location], location string, at state.Time) string {
	if location == "" {
		return k.formatDate(r, FindDefaultZone(r, policies), at)
	}
	return k.DateAtLocation(r, locations, location, at)
}

// DayInDefaultZone is the rule for figures that never have a location. It returns the days since 1970.
// An earlier time counts on day 0, since row keys have no sign.
func (k *Calendar) DayInDefaultZone(r operators.Reader, policies operators.Broadcast[event.Policy], at state.Time) int64 {
	changed := k.actions.Update(r)
	if changed {
		k.defaultZone = FindDefaultZone(r, policies)
		k.zones.UseLevel(operators.LevelOf(r))
	}
	day, _ := k.zones.LocalTime(k.defaultZone, at)
	return max(0, day)
}

// DayOfOrders is the rule for counts of orders and visits. It returns a time whose day in UTC is the day that counts:
// at itself, unless the allocation policy asks for local days.
func (k *Calendar) DayOfOrders(c operators.Context, policies operators.Broadcast[event.Policy],
	locations operators.Broadcast[event.Location], location string, at state.Time) state.Time {
	changed := k.allocation.Update(c)
	if changed {
		k.localDays = Allocation(c, policies).Allocation.LocalDays
		k.zones.UseLevel(c.Level())
	}
	if !k.localDays {
		return at
	}
	l := locations.Get(c, location)
	if l == nil {
		return at
	}
	day, _ := k.zones.LocalTime(l.Timezone, at)
	return state.Time(day) * state.Day
}

// formatDate reuses the last date, because most events have the date of the event before.
func (k *Calendar) formatDate(r operators.Reader, zone string, at state.Time) string {
	if zone != "" {
		k.zones.UseLevel(operators.LevelOf(r))
	}
	day, _ := k.zones.LocalTime(zone, at)
	if day != k.lastDay || k.lastDate == "" {
		k.lastDay, k.lastDate = day, k.zones.LocalDate(zone, at)
	}
	return k.lastDate
}
