// Package timezone converts between instants and what the clocks of a time zone show.
//
// Every machine gives the same answers, because the zones come from an embedded copy of IANA's data. The
// package never asks the host for a zone or for the time, so operators may use it.
//
// Start at [Zones].
package timezone

import (
	"archive/zip"
	"bytes"
	_ "embed" // the zones
	"fmt"
	"io/fs"
	"strings"
	"time"

	"anabranch.dev/state"
)

//go:embed zoneinfo.zip
var zoneinfo []byte

// archive is opened once, because each query begins with an empty cache of zones.
var archive, errArchive = zip.NewReader(bytes.NewReader(zoneinfo), int64(len(zoneinfo)))

// windowsZones has a line for each zone of Windows, with the IANA zone that CLDR's table of that name
// gives as its default. Like the zones, it must be the same on all replicas.
//
//go:embed windowszones.txt
var windowsZones string

// Translate returns the IANA name of a zone that Windows names, and any other name as it is.
func Translate(name string) string {
	if strings.Contains(name, "/") || name == "" || name == "UTC" {
		return name
	}
	for line := range strings.Lines(windowsZones) {
		if windows, iana, _ := strings.Cut(line, "="); strings.EqualFold(windows, name) {
			return strings.TrimSpace(iana)
		}
	}
	return name
}

// Zones converts times to local days and hours. Its zero value is ready for use. It caches
// zones and is not safe for concurrent use.
//
// Zones come from an embedded copy of Go's IANA data, never from the host, because replicas must
// agree. A newer copy changes results, so it needs a feature level; see [Zones.UseLevel].
type Zones struct {
	known    map[string]*zone
	isLegacy bool

	lastName string // most lookups repeat the last one
	last     *zone
}

// LocalDate is the calendar day of a time in a zone, as 2026-11-20. An empty zone is UTC, and so is an
// unknown one that was stored below feature.ZoneNames.
func (z *Zones) LocalDate(zone string, t state.Time) string {
	return z.lookupZone(zone).readClocks(t).Format(time.DateOnly)
}

// lookupZone caches only zones that exist, of which there are about 600. It returns nil for UTC.
func (z *Zones) lookupZone(name string) *zone {
	if name == z.lastName {
		return z.last
	}
	if name == "" || name == "UTC" {
		return nil
	}
	if l, known := z.known[name]; known {
		z.lastName, z.last = name, l
		return l
	}
	read := ReadZone
	if z.isLegacy {
		read = readLegacyZone
	}
	l, err := read(name)
	if err != nil {
		return nil
	}
	if z.known == nil {
		z.known = map[string]*zone{}
	}
	z.known[name] = &zone{clocks: l}
	return z.known[name]
}

// ReadZone returns the zone of an IANA name. It caches nothing.
func ReadZone(name string) (*time.Location, error) {
	if errArchive != nil {
		return nil, fmt.Errorf("embedded time zones: %w", errArchive)
	}
	return readArchivedZone(archive, name)
}

func readArchivedZone(zones fs.FS, name string) (*time.Location, error) {
	data, err := fs.ReadFile(zones, name)
	if err != nil {
		return nil, fmt.Errorf("time zone %q: %w", name, err)
	}
	l, err := time.LoadLocationFromTZData(name, data)
	if err != nil {
		return nil, fmt.Errorf("time zone %q: %w", name, err)
	}
	return l, nil
}

// MinutesPerDay is the length of a day on which the clocks do not change.
const MinutesPerDay = int64(state.Day / state.Minute)

// LocalTime returns local time as days since 1 January 1970 and minutes since midnight.
func (z *Zones) LocalTime(zone string, t state.Time) (day, minute int64) {
	seconds := int64(t / state.Second)
	if t%state.Second < 0 {
		seconds--
	}
	offset := z.lookupZone(zone).findOffset(t) / state.Second
	minutes := FloorDiv(seconds+int64(offset), 60)
	day = FloorDiv(minutes, MinutesPerDay)
	return day, minutes - day*MinutesPerDay
}

// FloorDiv divides by a positive number and rounds down, so that a time before 1970 falls on the right day.
func FloorDiv(a, b int64) int64 {
	if a < 0 {
		return -((b - 1 - a) / b)
	}
	return a / b
}

// HasZone reports whether there is a zone of this name; an empty one is UTC.
func (z *Zones) HasZone(zone string) bool {
	if zone == "" || zone == "UTC" {
		return true
	}
	z.lookupZone(zone)
	return z.known[zone] != nil
}

// FormatLocalTime writes what a zone's clocks show, to the minute, as 2026-11-20T09:30+08:00.
func (z *Zones) FormatLocalTime(zone string, t state.Time) string {
	return z.lookupZone(zone).readClocks(t).Format("2006-01-02T15:04-07:00")
}
