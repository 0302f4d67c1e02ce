package report

import (
	"time"

	"anabranch.dev/state"
)

// formatDayNumber takes the days since 1970.
func formatDayNumber(day int64) string {
	return (state.Time(day) * state.Day).Wall().Format(time.DateOnly)
}

// countDays is the inverse of [formatDayNumber].
func countDays(day string) int64 { return parseDay(day).Unix() / int64(state.Day/state.Second) }
