package importmark

import "anabranch.dev/state"

// Receipts and documents may share a number, and only their times tell them apart. This file says when two times
// are more likely one that was read in two ways.

const (
	zoneStep   = 15 * state.Minute // every zone's offset is a multiple of it
	zoneOffset = 14 * state.Hour   // the furthest that a zone is from UTC
)

func measureGap(a, b state.Time) state.Time { return max(a-b, b-a) }

// mayBeSameDay allows for one of two times being only a date, which may have been read as UTC in a zone west of it.
func mayBeSameDay(a, b state.Time) bool {
	if min(a, b)%state.Day == 0 && max(a, b)%state.Day != 0 {
		return measureGap(a, b) < state.Day+12*state.Hour
	}
	return measureGap(a, b) < state.Day
}

// isOtherZone reports whether two times differ by the offset of a zone, to the second. Times without seconds
// prove nothing, since one pair in 15 does so by chance.
func isOtherZone(a, b state.Time) bool {
	gap := measureGap(a, b)
	return a%state.Minute != 0 && gap <= zoneOffset && gap%zoneStep == 0
}
