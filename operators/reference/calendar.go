package reference

import (
	"archive/zip"
	"bytes"
	_ "embed" // the zones
	"fmt"
	"io"
	"time"

	"anabranch.dev/state"
)

//go:embed zoneinfo.zip
var zoneinfo []byte

const dateLayout = "2006-01-02"

// TimeZones reads time zones and remembers them. Its zero value is ready for use.
//
// Time zones come from the IANA data that are embedded here, a copy of what Go ships,
// and never from the host: replicas on different machines must agree. A newer copy
// changes results and belongs to an update of the whole cluster.
//
// A [TimeZones] remembers the zones it has read. It belongs to one caller: nothing here
// locks.
type TimeZones struct {
	known   map[string]*time.Location
	archive *zip.Reader
}

// Day is the calendar day of a time in a zone, as 2026-11-20. An empty or
// unknown zone is UTC.
func (z *TimeZones) Day(zone string, t state.Time) string {
	return t.Wall().In(z.zone(zone)).Format(dateLayout)
}

// zone remembers only zones that exist, of which there are about 600.
func (z *TimeZones) zone(name string) *time.Location {
	if name == "" || name == "UTC" {
		return time.UTC
	}
	if l, known := z.known[name]; known {
		return l
	}
	l, err := z.read(name)
	if err != nil {
		return time.UTC
	}
	if z.known == nil {
		z.known = map[string]*time.Location{}
	}
	z.known[name] = l
	return l
}

func (z *TimeZones) read(name string) (*time.Location, error) {
	if z.archive == nil {
		archive, err := zip.NewReader(bytes.NewReader(zoneinfo), int64(len(zoneinfo)))
		if err != nil {
			return nil, fmt.Errorf("embedded time zones: %w", err)
		}
		z.archive = archive
	}
	f, err := z.archive.Open(name)
	if err != nil {
		return nil, fmt.Errorf("time zone %q: %w", name, err)
	}
	data, err := io.ReadAll(f)
	if err != nil {
		return nil, fmt.Errorf("time zone %q: %w", name, err)
	}
	l, err := time.LoadLocationFromTZData(name, data)
	if err != nil {
		return nil, fmt.Errorf("time zone %q: %w", name, err)
	}
	return l, nil
}

const minutesPerDay = int64(state.Day / state.Minute)

// Clock is what a calendar and a clock on the wall show in a zone: the number of
// days since the first of January 1970, and the minutes since midnight.
func (z *TimeZones) Clock(zone string, t state.Time) (day, minute int64) {
	seconds := int64(t / state.Second)
	if t%state.Second < 0 {
		seconds--
	}
	_, offset := t.Wall().In(z.zone(zone)).Zone()
	minutes := floorDiv(seconds+int64(offset), 60)
	day = floorDiv(minutes, minutesPerDay)
	return day, minutes - day*minutesPerDay
}

func floorDiv(a, b int64) int64 {
	if a < 0 {
		return -((b - 1 - a) / b)
	}
	return a / b
}

// Knows says whether there is a zone of this name; an empty one is UTC.
func (z *TimeZones) Knows(zone string) bool {
	if zone == "" || zone == "UTC" {
		return true
	}
	z.zone(zone)
	return z.known[zone] != nil
}

// ParseMinute reads a time of day as "21:30", in minutes since midnight; "24:00" is
// the end of the day.
func ParseMinute(clock string) (minute int64, ok bool) {
	if len(clock) != 5 || clock[2] != ':' {
		return 0, false
	}
	for _, i := range [...]int{0, 1, 3, 4} {
		if clock[i] < '0' || clock[i] > '9' {
			return 0, false
		}
	}
	hours := int64(clock[0]-'0')*10 + int64(clock[1]-'0')
	minutes := int64(clock[3]-'0')*10 + int64(clock[4]-'0')
	return hours*60 + minutes, hours < 24 && minutes < 60 || clock == "24:00"
}

// MinuteBetween says whether a time of day is in [from, until), which may go over
// midnight. From and until the same are no time at all.
func MinuteBetween(minute, from, until int64) bool {
	if from <= until {
		return from <= minute && minute < until
	}
	return minute >= from || minute < until
}

// Open says whether a place with such opening hours is open. One that names none,
// or opens when it closes, is always.
func (z *TimeZones) Open(zone, opens, closes string, t state.Time) bool {
	from, opening := ParseMinute(opens)
	until, closing := ParseMinute(closes)
	if !opening || !closing || from == until {
		return true
	}
	_, minute := z.Clock(zone, t)
	return MinuteBetween(minute, from, until)
}
