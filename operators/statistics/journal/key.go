package journal

import (
	"fmt"

	"anabranch.dev/state"
)

// A key is an hour and the sender. The hour is that of log time, so live events, late ones and imports all fill the same
// page, and earlier hours can leave memory. But it is never long before an entry's day, even if log time lags behind.
// So a report can pass over the keys from before its period.

// lastHour, of the year 2084, also stands for all later ones. So hours have six digits, and keys sort by time.
const lastHour = 999_999

func nameKey(hour int64, sender string) string { return fmt.Sprintf("%06d/%s", hour, sender) }

// chooseHour returns the hour of the key for an entry of some day.
func chooseHour(logTime state.Time, day int64) int64 {
	const hoursPerDay = int64(state.Day / state.Hour)
	dayBefore := (day - 1) * hoursPerDay // no time zone begins the day that early
	return min(max(0, int64(logTime/state.Hour), dayBefore), lastHour)
}

// FindFirstKey returns where the keys begin that have all entries from a day on which were written since a log time.
func FindFirstKey(firstDay int64, since state.Time) string {
	return nameKey(chooseHour(since, firstDay), "")
}
