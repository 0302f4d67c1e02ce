// Package duetime compares the times at which timers, reminders and expiries are due.
//
// A due time of 0 means that nothing is due. That keeps empty rows and zero values valid, but min and <=
// would take it for the earliest time of all. The package reads no clock and keeps no state.
//
// Start at [Earlier].
package duetime

import (
	"math"

	"anabranch.dev/state"
)

// Max is later than every time that a clock reaches.
const Max = state.Time(math.MaxInt64)

// Earlier returns the earlier of two due times, or 0 if both are 0.
func Earlier(a, b state.Time) state.Time {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// ComesBy reports whether something is due, at t or before.
func ComesBy(due, t state.Time) bool { return due != 0 && due <= t }
