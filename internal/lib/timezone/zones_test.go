package timezone_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/lib/timezone"
	"anabranch.dev/state"
)

func TestDay(t *testing.T) {
	t.Setenv("ZONEINFO", t.TempDir()) // what the host has must not matter
	var zones timezone.Zones
	for _, test := range []struct{ zone, at, want string }{
		{"", "2026-06-01T23:59:59Z", "2026-06-01"},
		{"Asia/Shanghai", "2026-06-01T15:59:59Z", "2026-06-01"},
		{"Asia/Shanghai", "2026-06-01T16:00:00Z", "2026-06-02"},
		{"America/New_York", "2026-06-01T03:59:59Z", "2026-05-31"},
		{"Europe/Berlin", "2026-03-28T23:00:00Z", "2026-03-29"}, // the night before summer time
		{"Europe/Berlin", "2026-03-29T21:59:59Z", "2026-03-29"}, // the shorter day
		{"Europe/Berlin", "2026-03-29T22:00:00Z", "2026-03-30"},
		{"Europe/Berlin", "2087-07-01T22:00:00Z", "2087-07-02"}, // by rule, beyond the table
		{"No/Such", "2026-06-01T23:00:00Z", "2026-06-01"},
		{"Europe", "2026-06-01T23:00:00Z", "2026-06-01"}, // a folder
		{"../Europe/Berlin", "2026-06-01T23:00:00Z", "2026-06-01"},
	} {
		at, err := time.Parse(time.RFC3339, test.at)
		if err != nil {
			t.Fatal(err)
		}
		for range 2 { // read, and remembered
			if got := zones.LocalDate(test.zone, state.TimeOf(at)); got != test.want {
				t.Errorf("Day(%q, %s) = %s; want %s", test.zone, test.at, got, test.want)
			}
		}
	}
}

// The clock agrees with the calendar of the library at every hour of some years,
// and a second around it, in zones that change their time in every way.
func TestClock(t *testing.T) {
	var zones timezone.Zones
	step := state.Hour * 7
	for _, zone := range []string{"", "Asia/Shanghai", "Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "Pacific/Apia", "Asia/Kathmandu"} {
		where, err := time.LoadLocation(zone)
		if err != nil {
			t.Fatal(err)
		}
		for at := state.TimeOf(time.Date(1968, 1, 1, 0, 0, 0, 0, time.UTC)); at < state.TimeOf(time.Date(2031, 1, 1, 0, 0, 0, 0, time.UTC)); at += step {
			for _, at := range []state.Time{at - 1, at} {
				local := at.Wall().In(where)
				wantDay := time.Date(local.Year(), local.Month(), local.Day(), 0, 0, 0, 0, time.UTC).Unix() / 86400
				wantMinute := int64(local.Hour()*60 + local.Minute())
				if day, minute := zones.LocalTime(zone, at); day != wantDay || minute != wantMinute {
					t.Fatalf("Clock(%q, %s) = %d, %d; want %d, %d", zone, at, day, minute, wantDay, wantMinute)
				}
			}
		}
	}
}

func TestWindowsZones(t *testing.T) {
	table, err := os.ReadFile("windowszones.txt")
	if err != nil {
		t.Fatal(err)
	}
	var zones timezone.Zones
	for line := range strings.Lines(string(table)) {
		name, _, _ := strings.Cut(line, "=")
		if zone := timezone.Translate(name); zones.HasZone(name) || !zones.HasZone(zone) {
			t.Errorf("Translate(%q) = %q; want an IANA zone for a name that is none", name, zone)
		}
	}
}
