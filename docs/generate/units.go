package main

import (
	"strconv"

	"anabranch.dev/state"
)

// durationUnits has the largest unit first.
var durationUnits = []struct {
	length           state.Time
	singular, plural string
}{
	{state.Day, "day", "days"},
	{state.Hour, "hour", "hours"},
	{state.Minute, "minute", "minutes"},
	{state.Second, "second", "seconds"},
	{state.Millisecond, "ms", "ms"},
}

// formatDuration returns a duration in the largest unit that divides it.
func formatDuration(d state.Time) string {
	for _, unit := range durationUnits {
		switch {
		case d == unit.length:
			return "1 " + unit.singular
		case d%unit.length == 0:
			return formatCount(int64(d/unit.length)) + " " + unit.plural
		}
	}
	return formatCount(int64(d)) + " µs"
}

// formatBytes returns a size in the largest unit that divides it. One KiB stays "1,024 bytes",
// as the descriptions of the codes have it.
func formatBytes(n int64) string {
	const kib, mib, gib = 1 << 10, 1 << 20, 1 << 30
	switch {
	case n >= gib && n%gib == 0:
		return formatCount(n/gib) + " GiB"
	case n >= mib && n%mib == 0:
		return formatCount(n/mib) + " MiB"
	case n > kib && n%kib == 0:
		return formatCount(n/kib) + " KiB"
	}
	return formatCount(n) + " bytes"
}

// formatCount returns a natural number with commas between its thousands.
func formatCount(n int64) string {
	digits := strconv.FormatInt(n, 10)
	for at := len(digits) - 3; at > 0; at -= 3 {
		digits = digits[:at] + "," + digits[at:]
	}
	return digits
}
