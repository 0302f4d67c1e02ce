package textfile

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"anabranch.dev/internal/lib/timezone"
)

var (
	errUnknownZone   = errors.New("is not a date with a known time of day and zone")
	errAmbiguousZone = errors.New("has an abbreviation that several time zones use")
)

// zoneMinutes has the offsets of the abbreviations that have one usual meaning.
var zoneMinutes = map[string]time.Duration{
	"WET": 0, "WEST": 60, "CET": 60, "CEST": 120, "MET": 60, "MEST": 120, "MEZ": 60, "MESZ": 120, "EET": 120, "EEST": 180, "MSK": 180,
	"EST": -300, "EDT": -240, "MST": -420, "MDT": -360, "PST": -480, "PDT": -420, "AKST": -540, "AKDT": -480, "HST": -600,
	"NST": -210, "NDT": -150, "BRT": -180, "WAT": 60, "SAST": 120, "EAT": 180, "PKT": 300, "WIB": 420, "ICT": 420, "HKT": 480, "SGT": 480,
	"JST": 540, "KST": 540, "AWST": 480, "ACST": 570, "ACDT": 630, "AEST": 600, "AEDT": 660, "NZST": 720, "NZDT": 780,
}

var ambiguousZones = []string{"CST", "CDT", "BST", "IST", "AST", "ADT", "GST", "SST"}

// railsZones has those zone names of Ruby on Rails that are not the city of an IANA name.
var railsZones = map[string]string{
	"Eastern Time (US & Canada)": "America/New_York", "Central Time (US & Canada)": "America/Chicago",
	"Mountain Time (US & Canada)": "America/Denver", "Pacific Time (US & Canada)": "America/Los_Angeles",
	"Atlantic Time (Canada)": "America/Halifax", "Indiana (East)": "America/Indiana/Indianapolis",
	"Alaska": "America/Juneau", "Arizona": "America/Phoenix", "Saskatchewan": "America/Regina", "Newfoundland": "America/St_Johns",
	"Guadalajara": "America/Mexico_City", "Central America": "America/Guatemala", "Quito": "America/Lima",
	"Brasilia": "America/Sao_Paulo", "Georgetown": "America/Guyana", "Greenland": "America/Godthab",
	"Mid-Atlantic": "Atlantic/South_Georgia", "Cape Verde Is.": "Atlantic/Cape_Verde",
	"Edinburgh": "Europe/London", "Bern": "Europe/Zurich", "St. Petersburg": "Europe/Moscow",
	"West Central Africa": "Africa/Algiers", "Pretoria": "Africa/Johannesburg",
	"Abu Dhabi": "Asia/Muscat", "Ekaterinburg": "Asia/Yekaterinburg", "Islamabad": "Asia/Karachi", "Chennai": "Asia/Kolkata",
	"Mumbai": "Asia/Kolkata", "New Delhi": "Asia/Kolkata", "Sri Jayawardenepura": "Asia/Colombo", "Hanoi": "Asia/Bangkok",
	"Beijing": "Asia/Shanghai", "Osaka": "Asia/Tokyo", "Sapporo": "Asia/Tokyo",
	"Hawaii": "Pacific/Honolulu", "Midway Island": "Pacific/Midway", "American Samoa": "Pacific/Pago_Pago", "Samoa": "Pacific/Apia",
	"Solomon Is.": "Pacific/Guadalcanal", "New Caledonia": "Pacific/Noumea", "Marshall Is.": "Pacific/Majuro",
	"Wellington": "Pacific/Auckland", "Nuku'alofa": "Pacific/Tongatapu", "Tokelau Is.": "Pacific/Fakaofo", "Chatham Is.": "Pacific/Chatham",
}

// findZone reads what follows a time. The time is that of the returned zone, less the offset. near is within a day of it.
func findZone(text string, usual *time.Location, near time.Time) (zone *time.Location, offset time.Duration, err error) {
	if offset, ok := parseOffset(text); ok {
		return time.UTC, offset, nil
	}
	// The user's zone has the first say on an abbreviation, in either half of the year.
	if len(text) <= len("AEST") {
		for _, days := range []time.Duration{0, -120, 120} {
			if name, seconds := near.Add(days * 24 * time.Hour).In(usual).Zone(); name == text {
				return time.UTC, time.Duration(seconds) * time.Second, nil
			}
		}
	}
	if minutes, found := zoneMinutes[text]; found {
		return time.UTC, minutes * time.Minute, nil
	}
	if slices.Contains(ambiguousZones, text) {
		return nil, 0, errAmbiguousZone
	}
	// In "(GMT+01:00) Berlin", the offset is that of the winter.
	if label, name, found := strings.Cut(text, ") "); found && (strings.HasPrefix(label, "(GMT") || strings.HasPrefix(label, "(UTC")) {
		text = name
	}
	zone, err = loadZone(text)
	return zone, 0, err
}

// isZone reports whether text after a clock is a zone. Directly after it, -12:00 may be the end of a range.
func isZone(text string) bool {
	_, _, err := findZone(strings.TrimSpace(text), time.UTC, time.Time{})
	return !errors.Is(err, errUnknownZone) && text[0] != '-'
}

// parseOffset reads Z, UTC, +01, -0500, +05:30 or GMT+1.
func parseOffset(text string) (offset time.Duration, ok bool) {
	name, rest := cutAnyPrefix(text, "Z", "z", "UTC", "utc", "GMT", "gmt", "(UTC)")
	if rest == "" || rest == " UTC" || rest == "[UTC]" {
		return 0, name != ""
	}
	sign, rest := cutAnyPrefix(strings.TrimPrefix(rest, " "), "+", "-", "−")
	hours, rest := cutDigits(rest)
	minutes := "00"
	if len(hours) > 2 {
		hours, minutes = hours[:len(hours)-2], hours[len(hours)-2:]
	} else if strings.HasPrefix(rest, ":") {
		minutes, rest = cutDigits(rest[1:])
	}
	if sign == "" || hours == "" || len(hours) > 2 || len(minutes) != 2 || readInt(hours) > 15 || readInt(minutes) > 59 {
		return 0, false
	}
	offset = time.Duration(60*readInt(hours)+readInt(minutes)) * time.Minute
	if sign != "+" {
		offset = -offset
	}
	// JavaScript, Java and Go add the zone's name, which says nothing more.
	return offset, rest == "" || strings.HasPrefix(rest, " (") || rest[0] == '[' || isZoneName(rest)
}

func isZoneName(text string) bool {
	return text[0] == ' ' && !strings.ContainsAny(text, digits) && isZone(text)
}

// loadedZones caches zones by name. It holds only those that exist, so it is bounded.
var loadedZones sync.Map

// loadZone finds a zone by its name with IANA or Rails.
func loadZone(name string) (*time.Location, error) {
	cached, _ := loadedZones.Load(name)
	if zone, ok := cached.(*time.Location); ok {
		return zone, nil
	}
	path := strings.ReplaceAll(cmp.Or(railsZones[name], name), " ", "_")
	for _, region := range []string{"", "Europe/", "America/", "Asia/", "Australia/", "Africa/", "Pacific/", "Atlantic/"} {
		if zone, err := timezone.ReadZone(region + path); err == nil {
			loadedZones.Store(strings.Clone(name), zone)
			return zone, nil
		}
	}
	return nil, errUnknownZone
}
