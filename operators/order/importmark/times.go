package importmark

import (
	"time"

	"anabranch.dev/state"
)

// Receipts and documents may share a number, and only their times tell them apart. This file says when two times
// are more likely one that was read in two ways.

const (
	zoneStep   = 15 * state.Minute // every zone's offset is a multiple of it
	zoneOffset = 14 * state.Hour   // the furthest that a zone is from UTC
	// shortestDay is that on which summer time begins. Two dates without a time are at least so far apart.
	shortestDay = 23 * state.Hour
)

func measureGap(a, b state.Time) state.Time { return max(a-b, b-a) }

// mayBeSameDay allows for one of two times being only a date, which may have been read as UTC in a zone west of it.
func mayBeSameDay(a, b state.Time) bool {
	if min(a, b)%state.Day == 0 && max(a, b)%state.Day != 0 {
		return measureGap(a, b) < state.Day+12*state.Hour
	}
	return measureGap(a, b) < state.Day
}

// mayBeOtherZone reports whether two times are equal, or as far apart as a zone can be from UTC.
func mayBeOtherZone(a, b state.Time) bool {
	gap := measureGap(a, b)
	return gap <= zoneOffset && gap%zoneStep == 0
}

// mayBeMisread is wider than [mayBeOtherZone]. It adds zones on both sides of UTC, a date that was read without its
// time of day, and a day that was taken for the month.
func mayBeMisread(a, b state.Time) bool {
	if gap := measureGap(a, b); gap < shortestDay {
		return gap%zoneStep == 0 && gap <= zoneOffset || gap%state.Hour == 0 || min(a, b)%state.Hour == 0
	}
	// The local date is that of UTC or one beside it, and summer time may hold on only one of the two dates.
	for _, offset := range [...]state.Time{0, -zoneOffset, zoneOffset} {
		local := a + offset
		year, month, day := time.UnixMicro(int64(local)).UTC().Date()
		swapped := state.TimeOf(time.Date(year, time.Month(day), int(month), 0, 0, 0, 0, time.UTC)) + local%state.Day
		if gap := measureGap(swapped, b+offset); day <= 12 && (gap == 0 || gap == state.Hour) {
			return true
		}
	}
	return false
}
