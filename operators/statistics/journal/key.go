package journal

import (
	"strconv"
	"strings"

	"anabranch.dev/state"
)

// A key is an hour and the sender. The hour is that of log time, so live events, late ones and imports all fill the same
// page, and earlier hours can leave memory. But it is never long before an entry's day, even if log time lags behind.
// So a report can pass over the keys from before its period.

// Between these hours, of the years 1981 and 2084, keys have equally many digits and so sort by time.
const firstSortedHour, lastSortedHour = 100_000, 999_999

func nameKey(hour int64, sender string) string { return strconv.FormatInt(hour, 10) + "/" + sender }

// chooseHour returns the hour of the key for an entry of some day.
func chooseHour(logTime state.Time, day int64) int64 {
	const hoursPerDay = int64(state.Day / state.Hour)
	dayBefore := (day - 1) * hoursPerDay // no time zone begins the day that early
	return max(int64(logTime/state.Hour), min(dayBefore, lastSortedHour))
}

// KeyRange is the keys from some hour on.
type KeyRange struct {
	Start     string // none of them sorts before it
	firstHour int64
}

// FindKeys returns the keys with all entries from a day on that were written between two log times.
func FindKeys(firstDay int64, since, until state.Time) KeyRange {
	k := KeyRange{firstHour: chooseHour(since, firstDay)}
	if firstSortedHour <= k.firstHour && until/state.Hour <= lastSortedHour {
		k.Start = nameKey(k.firstHour, "")
	}
	return k
}

// BeginsAfter reports whether a key is of an hour before the range.
func (k KeyRange) BeginsAfter(key string) bool {
	digits, _, _ := strings.Cut(key, "/")
	hour, err := strconv.ParseInt(digits, 10, 64)
	return err == nil && hour < k.firstHour
}
