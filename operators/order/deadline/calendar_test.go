package deadline

import (
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// A calendar agrees with a walk by half hours, whatever it was asked before. The days lie around the changes to summer time.
func TestCalendarCountsOpeningHours(t *testing.T) {
	const step, march = 30 * state.Minute, 20_513 * state.Day
	var zones reference.TimeZones
	var remembered calendars
	hours := rapid.SampledFrom([]string{"", "00:00", "02:30", "09:00", "18:30", "24:00"})
	rapid.Check(t, func(t *rapid.T) {
		l := &event.Location{Opens: hours.Draw(t, "opens"), Closes: hours.Draw(t, "closes"),
			Timezone: rapid.SampledFrom([]string{"", "Europe/Berlin", "America/New_York", "Asia/Kolkata"}).Draw(t, "zone"),
			Closed:   rapid.SliceOfN(rapid.SampledFrom([]string{"sat", "sun", "2026-03-30"}), 0, 3).Draw(t, "closed")}
		for range 5 {
			from := march + state.Time(rapid.IntRange(0, 30*48).Draw(t, "from"))*step
			work, limit := state.Time(rapid.IntRange(0, 100).Draw(t, "work"))*step, from+9*state.Day
			wantEnd, wantDone := from, state.Time(0)
			for ; wantDone < work && wantEnd < limit; wantEnd += step {
				if zones.IsOpen(l, wantEnd) {
					wantDone += step
				}
			}
			c := remembered.findCalendar(l)
			c.beginAt(from)
			if end, done := c.workFrom(from, work, limit); end != wantEnd || done != wantDone {
				t.Fatalf("workFrom(%s, %d) = %s, %d; want %s, %d", from, work, end, done, wantEnd, wantDone)
			}
		}
	})
}
