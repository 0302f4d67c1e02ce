package reference

import (
	"slices"
	"time"

	"anabranch.dev/internal/lib/timezone"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A local day is a number of days since 1 January 1970, as [TimeZones.LocalTime] returns it.

// weekdays are the names by which reference data close a day of the week, from that of day 0.
var weekdays = [...]string{"thu", "fri", "sat", "sun", "mon", "tue", "wed"}

// maxClosed bounds a list of closed days.
//
// Limit (reference): Closed days per location or delivery service.
// Beyond (refusal): The record is rejected with `reference_invalid`.
const maxClosed = 400

// FormatDay writes a local day as 2026-11-20.
func FormatDay(day int64) string { return (state.Time(day) * state.Day).Wall().Format(time.DateOnly) }

// ParseDay is the inverse of [FormatDay].
func ParseDay(date string) (day int64, ok bool) {
	t, err := time.Parse(time.DateOnly, date)
	return timezone.FloorDiv(t.Unix(), 60*minutesPerDay), err == nil
}

// IsClosedOn reports whether a list of closed days has a local day, by its weekday or its date.
func IsClosedOn(closed []string, day int64) bool {
	if len(closed) == 0 {
		return false
	}
	if slices.Contains(closed, weekdays[day-timezone.FloorDiv(day, 7)*7]) {
		return true
	}
	isDate := func(text string) bool { return len(text) > len(weekdays[0]) }
	return slices.ContainsFunc(closed, isDate) && slices.Contains(closed, FormatDay(day))
}

// checkClosed refuses a list of closed days that can't be read, or after which no day is open.
func checkClosed(kind operators.Public, name string, closed []string) error {
	if len(closed) > maxClosed {
		return rejectInvalid("%s %s: %d closed days, at most %d", kind, name, len(closed), maxClosed)
	}
	for _, day := range closed {
		if _, isDate := ParseDay(day); !isDate && !slices.Contains(weekdays[:], day) {
			return rejectInvalid("%s %s: closed on %q, want mon, tue, wed, thu, fri, sat, sun or a date such as 2026-12-25", kind, name, day)
		}
	}
	if !slices.ContainsFunc(weekdays[:], func(day string) bool { return !slices.Contains(closed, day) }) {
		return rejectInvalid("%s %s: closed on every day of the week", kind, name)
	}
	return nil
}

// readHours returns a location's hours in minutes from the start of the day on which they begin. Missing or
// equal hours are the whole day. Only the hours from 24:00 to 00:00 are empty.
func readHours(l *event.Location) (from, until int64) {
	from, hasFrom := ParseMinute(l.Opens)
	until, hasUntil := ParseMinute(l.Closes)
	switch {
	case !hasFrom || !hasUntil || from == until:
		return 0, minutesPerDay
	case until < from:
		return from, until + minutesPerDay
	}
	return from, until
}

// IsOpen reports whether a location's clocks show a time within the hours of a day on which it is not closed.
// Hours that span midnight belong to the day on which they begin.
func (z *TimeZones) IsOpen(l *event.Location, t state.Time) bool {
	from, until := readHours(l)
	if until-from == minutesPerDay && len(l.Closed) == 0 {
		return true
	}
	day, minute := z.LocalTime(l.Timezone, t)
	if minute < from {
		day, minute = day-1, minute+minutesPerDay
	}
	return minute < until && !IsClosedOn(l.Closed, day)
}

// IsOpenStore reports whether a customer can walk into a location at t. It is nil if no record describes it.
func (z *TimeZones) IsOpenStore(r operators.Reader, l *event.Location, t state.Time) bool {
	return l != nil && !l.IsRemote(r) && z.IsOpen(l, t)
}

// never is how far off the hours of a location are that has none.
const never = 100 * 365 * state.Day

// NextHours returns the first opening hours of a location that end after t. They begin no later than t
// exactly if [TimeZones.IsOpen]. A location without hours is open for each whole day on which it is not closed.
// Clocks that are put back may interrupt a day's hours, which then count as two.
func (z *TimeZones) NextHours(l *event.Location, t state.Time) (opens, closes state.Time) {
	from, until := readHours(l)
	opens, closes = t+never, t+never
	today, _ := z.LocalTime(l.Timezone, t)
	// The loop ends, since checkClosed leaves a weekday open. It looks at tomorrow in any case, because clocks may be put back over midnight.
	for day := today - 1; from < until && (opens == closes || day <= today+1); day++ {
		if IsClosedOn(l.Closed, day) {
			continue
		}
		for _, p := range z.ListPeriods(l.Timezone, timezone.ReadingOf(day, from), timezone.ReadingOf(day, until)) {
			if p.From < p.Until && p.Until > t && p.From < opens {
				opens, closes = p.From, p.Until
			}
		}
	}
	return opens, closes
}

// NextChange returns when a location that is open at t closes, or one that is closed opens. It returns 0 if that never happens.
func (z *TimeZones) NextChange(l *event.Location, t state.Time) state.Time {
	from, until := readHours(l)
	if from == until || until-from == minutesPerDay && len(l.Closed) == 0 {
		return 0
	}
	opens, closes := z.NextHours(l, t)
	if opens > t {
		return opens
	}
	for z.IsOpen(l, closes) {
		if until-from == minutesPerDay { // whole days follow each other without a break, up to the next closed one
			today, _ := z.LocalTime(l.Timezone, closes)
			day, found := findClosedDay(l.Closed, today)
			if !found {
				return 0
			}
			closes = max(closes, z.TimeAt(l.Timezone, day, 0)-1)
		}
		_, closes = z.NextHours(l, closes)
	}
	return closes
}

// findClosedDay returns the first closed day after a local day.
func findClosedDay(closed []string, after int64) (first int64, found bool) {
	for _, name := range closed {
		day, _ := ParseDay(name)
		if i := int64(slices.Index(weekdays[:], name)); i >= 0 {
			day = i + 7*(timezone.FloorDiv(after-i, 7)+1)
		}
		if day > after && (!found || day < first) {
			first, found = day, true
		}
	}
	return first, found
}
