package reference_test

import (
	"testing"
	"time"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// The property test of package inventory compares hours with a search minute by minute.

func parseUTC(t *testing.T, text string) state.Time {
	t.Helper()
	at, err := time.Parse("2006-01-02 15:04", text)
	if err != nil {
		t.Fatal(err)
	}
	return state.TimeOf(at)
}

func TestTimeAt(t *testing.T) {
	var zones reference.TimeZones
	for _, test := range []struct {
		zone, date string
		minute     int64
		want       string
	}{
		{"Asia/Kolkata", "2026-03-29", 26 * 60, "2026-03-29 20:30"},
		{"Europe/Berlin", "2026-03-29", 150, "2026-03-29 01:00"},    // skipped
		{"America/New_York", "2026-03-08", 150, "2026-03-08 07:00"}, // skipped
		{"America/Santiago", "2026-09-06", 0, "2026-09-06 04:00"},   // the day begins at 01:00
		{"Europe/Berlin", "2026-10-25", 150, "2026-10-25 00:30"},    // shown twice
		{"Europe/Berlin", "2026-10-25", 180, "2026-10-25 02:00"},
		{"Pacific/Apia", "2011-12-30", 600, "2011-12-30 10:00"}, // the whole day was skipped
	} {
		day, _ := reference.ParseDay(test.date)
		if got := zones.TimeAt(test.zone, day, test.minute); got != parseUTC(t, test.want) {
			t.Errorf("TimeAt(%s, %s, %d) = %s; want %s", test.zone, test.date, test.minute, got, test.want)
		}
	}
}

func TestNextHours(t *testing.T) {
	var zones reference.TimeZones
	for _, test := range []struct{ from, until, closed, at, opens, closes string }{
		{"18:00", "02:00", "sun", "2026-06-06 23:00", "2026-06-06 16:00", "2026-06-07 00:00"}, // Saturday's hours
		{"18:00", "02:00", "sun", "2026-06-07 00:00", "2026-06-08 16:00", "2026-06-09 00:00"},
		{"", "", "2026-03-28", "2026-03-28 12:00", "2026-03-28 23:00", "2026-03-29 22:00"},    // a day of 23 hours
		{"02:10", "02:50", "wed", "2026-03-28 12:00", "2026-03-30 00:10", "2026-03-30 00:50"}, // Sunday's are skipped
		{"18:00", "02:30", "wed", "2026-10-25 00:00", "2026-10-24 16:00", "2026-10-25 00:30"},
		{"18:00", "02:30", "wed", "2026-10-25 00:30", "2026-10-25 01:00", "2026-10-25 01:30"}, // it is 02:00 again
	} {
		l := &event.Location{Timezone: "Europe/Berlin", Opens: test.from, Closes: test.until, Closed: []string{test.closed}}
		if opens, closes := zones.NextHours(l, parseUTC(t, test.at)); opens != parseUTC(t, test.opens) || closes != parseUTC(t, test.closes) {
			t.Errorf("NextHours(%+v) = %s, %s", test, opens, closes)
		}
	}
}

func TestOpen(t *testing.T) {
	var zones reference.TimeZones
	for _, test := range []struct {
		opens, closes, at string
		want              bool
	}{
		{"10:00", "22:00", "2026-06-01T02:00:00Z", true}, // 10:00 in Shanghai
		{"10:00", "22:00", "2026-06-01T01:59:59Z", false},
		{"10:00", "22:00", "2026-06-01T14:00:00Z", false},
		{"18:00", "02:00", "2026-06-01T17:59:00Z", true}, // over midnight
		{"18:00", "02:00", "2026-06-01T18:00:00Z", false},
		{"", "", "2026-06-01T18:00:00Z", true},
		{"00:00", "00:00", "2026-06-01T18:00:00Z", true},
		{"25:00", "02:00", "2026-06-01T18:00:00Z", true},
	} {
		at, err := time.Parse(time.RFC3339, test.at)
		if err != nil {
			t.Fatal(err)
		}
		if got := zones.IsOpen(&event.Location{Timezone: "Asia/Shanghai", Opens: test.opens, Closes: test.closes}, state.TimeOf(at)); got != test.want {
			t.Errorf("Open(%s to %s, %s) = %v; want %v", test.opens, test.closes, test.at, got, test.want)
		}
	}
}
